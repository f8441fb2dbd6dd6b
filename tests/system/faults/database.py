"""Runs PostgreSQL on the machine `primary`, and optionally a `standby` and a `pooler`."""

import contextlib
import subprocess
from pathlib import Path

from postgresql import Server


class Pooler(Server):
    """A pgbouncer, which looks like a server to its clients."""

    def create_for(self, primary, pool_mode):
        Path("pooler_users").write_text('"janus" ""\n')
        Path("pooler.ini").write_text(
            "[databases]\n"
            f"postgres = host={primary.host}\n"
            "[pgbouncer]\n"
            "listen_addr = *\n"
            "listen_port = 5432\n"
            "unix_socket_dir =\n"
            "auth_type = trust\n"
            "auth_file = pooler_users\n"
            f"pool_mode = {pool_mode}\n"
        )
        return self

    def command(self):
        return ["/usr/sbin/pgbouncer", "pooler.ini"]


class Database:
    """The store of a lab. Its files are in the current folder."""

    def __init__(self, network, standby=None, pool_mode=None):
        """`standby` is "synchronous" or "asynchronous", and `pool_mode` is a mode of pgbouncer."""
        self._network = network
        self.servers = {}
        primary = self._add(Server, "primary").create().start()
        hosts = ["primary"]
        if standby:
            self._add(Server, "standby").create_standby_of(primary).start()
            primary.await_standby(is_synchronous=standby == "synchronous")
            hosts.append("standby")
        if pool_mode:
            self._add(Pooler, "pooler").create_for(primary, pool_mode).start()
            hosts = ["pooler"]
        self.url = f"postgresql://janus@{','.join(map(network.address, hosts))}/postgres"

    def start(self, name="primary", environment=()):
        """Starts a server or the pooler, and waits until it responds."""
        self.servers[name].start(environment)

    def sql(self, statement):
        return self.servers["primary"].sql(statement)

    def promote(self):
        self.servers["standby"].promote()

    @contextlib.contextmanager
    def row_locked(self, grain):
        """Locks the row of a grain, as a forgotten transaction in psql does."""
        psql = self.servers["primary"].psql()
        with subprocess.Popen(
            psql, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
        ) as session:
            rows = f"janus_grains WHERE position('{grain}' IN key) > 0"
            print(f"BEGIN; SELECT 1 FROM {rows} FOR UPDATE;", file=session.stdin, flush=True)
            session.stdout.readline()
            yield

    def _add(self, kind, name):
        self._network.add(name)
        self.servers[name] = kind(name, self._network.address(name), self._network.prefix(name))
        return self.servers[name]
