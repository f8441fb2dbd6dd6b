"""Runs PostgreSQL on the machine `primary`, and optionally a `standby` and a `pooler`."""

import contextlib
import glob
import shutil
import subprocess
from pathlib import Path

from network import SUBNET
from processes import Failure, Process, run, wait_until

# PostgreSQL and pgbouncer refuse to run as root.
UNPRIVILEGED = ["setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups"]


def find_programs():
    """Returns the folder with the programs of the newest installed server, or None."""
    folders = [Path(path).parent for path in glob.glob("/usr/lib/postgresql/*/bin/initdb")]
    return max(folders, key=lambda folder: float(folder.parent.name), default=None)


class Database:
    """The store of a lab. Its files are in the current folder."""

    def __init__(self, network, standby=None, pool_mode=None):
        """`standby` is "synchronous" or "asynchronous", and `pool_mode` is a mode of pgbouncer."""
        self._network = network
        self._programs = find_programs()
        self.processes = {}
        self._create_primary()
        hosts = ["primary"]
        if standby:
            self._create_standby(standby == "synchronous")
            hosts.append("standby")
        if pool_mode:
            self._create_pooler(pool_mode)
            hosts = ["pooler"]
        self.url = f"postgresql://janus@{','.join(map(network.address, hosts))}/postgres"

    def start(self, name="primary", environment=()):
        """Starts a server or the pooler, and waits until it answers."""
        command = [self._programs / "postgres", "-D", name]
        if name == "pooler":
            command = ["/usr/sbin/pgbouncer", "pooler.ini"]
        command = [*self._network.prefix(name), *UNPRIVILEGED, "env", *environment, *command]

        def answers():
            # A server exits at once while the children of a killed one still exist.
            if name not in self.processes or not self.processes[name].is_running():
                self.processes[name] = Process(command, name + ".log")
            with contextlib.suppress(Failure):
                return self.sql("SELECT 1", name)
            return False

        wait_until(answers, f"the {name} answers")

    def sql(self, statement, name="primary"):
        return run(*self._psql(name), "-c", statement)

    def promote(self):
        self.sql("SELECT pg_promote()", "standby")

    @contextlib.contextmanager
    def row_locked(self, grain):
        """Locks the row of a grain, as a forgotten transaction in psql does."""
        with subprocess.Popen(
            self._psql("primary"), stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
        ) as session:
            rows = f"janus_grains WHERE position('{grain}' IN key) > 0"
            print(f"BEGIN; SELECT 1 FROM {rows} FOR UPDATE;", file=session.stdin, flush=True)
            session.stdout.readline()
            yield

    def _psql(self, name):
        address = self._network.address(name)
        return [self._programs / "psql", "-XAtq", "-h", address, "-U", "janus", "postgres"]

    def _create_machine(self, name):
        self._network.add(name)
        Path(name).mkdir(mode=0o700)
        shutil.chown(name, "nobody")

    def _create_primary(self):
        self._create_machine("primary")
        options = ["--no-sync", "--no-locale", "--wal-segsize=4", "-A", "trust", "-U", "janus"]
        run(*UNPRIVILEGED, self._programs / "initdb", *options, "primary")
        with open("primary/pg_hba.conf", "a") as rules:
            rules.write(f"host all,replication all {SUBNET}.0/24 trust\n")
        with open("primary/postgresql.conf", "a") as settings:
            settings.write(
                "listen_addresses = '*'\n"
                "unix_socket_directories = ''\n"
                "shared_buffers = 32MB\n"
                "dynamic_shared_memory_type = mmap\n"
            )
        self.start("primary")

    def _create_standby(self, is_synchronous):
        self._create_machine("standby")
        source = ["-h", self._network.address("primary"), "-U", "janus"]
        options = ["--no-sync", "--write-recovery-conf", "--checkpoint=fast", "-D", "standby"]
        run(*UNPRIVILEGED, self._programs / "pg_basebackup", *source, *options)
        self.start("standby")
        if is_synchronous:
            self.sql("ALTER SYSTEM SET synchronous_standby_names = '*'")
            self.sql("SELECT pg_reload_conf()")
        state = "sync" if is_synchronous else "async"
        query = "SELECT sync_state FROM pg_stat_replication"
        wait_until(lambda: self.sql(query) == state, "the standby replicates")

    def _create_pooler(self, pool_mode):
        self._network.add("pooler")
        Path("pooler_users").write_text('"janus" ""\n')
        Path("pooler.ini").write_text(
            "[databases]\n"
            f"postgres = host={self._network.address('primary')}\n"
            "[pgbouncer]\n"
            "listen_addr = *\n"
            "listen_port = 5432\n"
            "unix_socket_dir =\n"
            "auth_type = trust\n"
            "auth_file = pooler_users\n"
            f"pool_mode = {pool_mode}\n"
        )
        self.start("pooler")
