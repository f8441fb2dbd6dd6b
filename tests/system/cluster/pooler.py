"""Checks that a store finds its primary behind PgBouncer, whatever the pooler says at login.

The pooler must be in session mode. One that switches connections is refused.
"""

import shutil
from pathlib import Path

from nodes import ANY_PORT, configure, join
from postgresql import UNPRIVILEGED, Server
from processes import Process, Skip, await_output, expect_equal, expect_output, expect_refusal, run

if not shutil.which("pgbouncer"):
    raise Skip("pgbouncer is not installed")
a = Server("a").create().start()
a.sql("ALTER SYSTEM SET fsync = off")  # a standby would spend seconds on syncing its copy
b = Server("b").create_standby_of(a).start()

for server, port in (a, 6432), (b, 6433):
    Path(f"{port}.ini").write_text(
        "[databases]\n"
        f"keeps = host={server.host} dbname=postgres user=janus pool_mode=session\n"
        f"swaps = host={server.host} dbname=postgres user=janus pool_mode=transaction\n"
        f"both = host={b.host},{a.host} dbname=postgres user=janus pool_mode=session\n"
        "[pgbouncer]\n"
        f"unix_socket_dir = {server.host}\n"
        f"listen_port = {port}\n"
        "auth_type = any\n"
    )
    pooler = Process([*UNPRIVILEGED, "pgbouncer", f"{port}.ini"], f"pooler_{server.name}.log")
    pooler.await_log("process up")
first_pooler = f"host={a.host}&port=6432"
both_poolers = f"postgresql:///keeps?host={a.host},{b.host}&port=6432,6433"
configure(cluster="shop", listen=ANY_PORT)

# The refused program leaves no lock on a connection that other clients get.
expect_refusal("use its session mode", "shop", "--store", f"postgresql:///swaps?{first_pooler}")
expect_equal(a.sql("SELECT count(*) FROM pg_locks WHERE locktype = 'advisory'"), "0")

# A cluster works through the poolers, and `doctor` names the session of a person who holds a lock.
node = join("node", "shop", "--serve", "--store", both_poolers)
lock = "BEGIN; LOCK janus_grains IN ROW SHARE MODE; SELECT pg_sleep(600)"
Process([*a.psql(), "-c", lock], "person.log")
doctor = ["janusc", "cluster", "doctor", "--store", both_poolers]
await_output("(user janus, application psql) holds a lock", *doctor)
node.drain()


def check_write(store, item):
    run("shop", "--store", store, input=f"add ann {item}\n")
    expect_output(item, "janusc", "state", "get", "main.Cart", "ann", "--store", store)


# The remaining programs run without a cluster, which would wait for lost members after a failover.
configure(cluster=None, listen=None)

# This pool hands out the standby at every second connection.
check_write(f"postgresql:///both?{first_pooler}", "apples")

# The first pooler still accepts logins, and the second one still announces a standby.
a.kill()
b.promote()
check_write(both_poolers, "pears")

# The first pooler now announces a primary, although its server has become a standby.
(a.data / "standby.signal").touch()
a.start()
check_write(both_poolers, "plums")
