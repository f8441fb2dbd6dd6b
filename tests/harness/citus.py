"""Runs a private Citus cluster from an installation of PostgreSQL that has the extension."""

import glob
import itertools
import os
from pathlib import Path

from postgresql import Server
from processes import attempt, run, wait_until

SETTINGS = """
shared_preload_libraries = citus
wal_level = logical
max_worker_processes = 24
wal_receiver_status_interval = 1s
citus.enable_statistics_collection = off
citus.node_conninfo = 'sslmode=disable'
"""
MISSING = """no installation of PostgreSQL has the extension Citus.
Install Citus 14.0 as its makers describe. If its PostgreSQL is not in /usr/lib/postgresql, set
JANUS_CITUS_BIN to the folder with initdb and pg_config. The user `nobody` must be able to
run them."""


def find_citus():
    """Returns the folder with the programs of a PostgreSQL that has Citus, or None."""
    given = os.environ.get("JANUS_CITUS_BIN")
    for folder in map(Path, [given] if given else glob.glob("/usr/lib/postgresql/*/bin")):
        if (folder / "pg_config").exists():
            shared = attempt(folder / "pg_config", "--sharedir").stdout.strip()
            if Path(shared, "extension/citus.control").exists():
                return folder
    return None


def _configure_and_start(server):
    with open(server.data / "postgresql.conf", "a") as settings:
        settings.write(f"{SETTINGS}citus.local_hostname = '{server.host}'\n")
    return server.start()


class Citus:
    """A coordinator and its workers. With a `network` of the fault lab, each has a machine."""

    def __init__(self, workers, network=None, name="citus"):
        self._network = network
        self._name = name
        self._numbers = itertools.count(1)
        self.coordinator = self._start_server()
        self.sql(f"SELECT citus_set_coordinator_host('{self.coordinator.host}', 5432)")
        self.workers = []
        for _ in range(workers):
            self.add_worker()
        self.sql("CREATE ROLE app LOGIN; GRANT CREATE ON DATABASE postgres TO app")

    def _new_server(self):
        name = f"{self._name}{next(self._numbers)}"
        if not self._network:
            return Server(name, programs=find_citus())
        self._network.add(name)
        return Server(name, self._network.address(name), self._network.prefix(name), find_citus())

    def _start_server(self):
        server = self._new_server().create()
        _configure_and_start(server).sql("CREATE EXTENSION citus")
        return server

    def sql(self, statement):
        """Runs a statement on the coordinator, as the superuser."""
        return self.coordinator.sql(statement)

    def add_worker(self):
        self.workers.append(self._start_server())
        self.sql(f"SELECT citus_add_node('{self.workers[-1].host}', 5432)")
        return self.workers[-1]

    def add_standby(self, worker, is_synchronous):
        standby = _configure_and_start(self._new_server().create_standby_of(worker))
        worker.await_standby(is_synchronous)
        return standby

    def fail_over(self, worker, standby):
        """Kills the worker, and does what a failover manager would do."""
        worker.kill()
        standby.promote()
        standby.sql("ALTER SYSTEM RESET synchronous_standby_names")
        standby.sql("SELECT pg_reload_conf()")
        self.sql(
            f"SELECT citus_update_node(nodeid, '{standby.host}', 5432, force => true)"
            f" FROM pg_dist_node WHERE nodename = '{worker.host}'"
        )
        self.workers[self.workers.index(worker)] = standby
        synced = "SELECT bool_and(metadatasynced) FROM pg_dist_node"
        wait_until(lambda: self.sql(synced) == "t", "all workers know the new address")

    def drop_schemas(self):
        for name in self.sql("SELECT nspname FROM pg_namespace WHERE nspname ~ '^test_'").split():
            self.sql(f"DROP SCHEMA {name} CASCADE")


class Schema:
    """An empty place for a store, which belongs to a role without special rights."""

    _numbers = itertools.count(1)

    def __init__(self, citus):
        self._citus = citus
        self.name = f"test_{next(self._numbers)}"
        citus.sql(f"CREATE SCHEMA {self.name} AUTHORIZATION app")

    def url(self, server=None):
        server = server or self._citus.coordinator
        return server.url(user="app") + f"&options=-csearch_path%3D{self.name}"

    def psql(self, server=None):
        return [*self._citus.coordinator.psql()[:-1], self.url(server)]

    def sql(self, statement, server=None):
        return run(*self.psql(server), "-c", statement)

    def shards_of(self, worker):
        return self.sql(
            "SELECT shardid FROM pg_dist_shard JOIN pg_dist_shard_placement USING (shardid)"
            f" WHERE logicalrelid = 'janus_grains'::regclass AND nodename = '{worker.host}'"
        ).split()

    def move_shard_sql(self, source, target):
        shard = self.shards_of(source)[0]
        return (
            f"SELECT citus_move_shard_placement({shard}, '{source.host}', 5432,"
            f" '{target.host}', 5432, 'force_logical')"
        )
