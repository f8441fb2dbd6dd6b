"""A process outside a cluster trusts neither a lock that it has lost nor a mere setting."""

from pathlib import Path

from postgresql import Server
from processes import Process, expect_equal, expect_output, run, wait_until

program = run("janusc", "run", "--no-run", Path(__file__).with_name("former_primary.jan"))


def execute(process, command):
    number = len(process.logged("^result")) + 1
    process.send(command)
    return int(process.await_log(f"result {number}: (.*)"))


server = Server().create().start()
server.sql("CREATE ROLE cut_off LOGIN SUPERUSER")
first = Process([program, "--store", server.url(user="cut_off")], "first.log", reads_input=True)
expect_equal(execute(first, "add"), 1)
server.sql("ALTER ROLE cut_off NOLOGIN")
server.sql("SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity"
           " WHERE usename = 'cut_off'")
wait_until(lambda: "not permitted to log in" in server.process.log(), "the loss is noticed")
expect_output("result 1: 2", program, "--store", server.url(), input="add\n")
expect_equal(execute(first, "get"), -1)
server.sql("ALTER ROLE cut_off LOGIN")
wait_until(lambda: (count := execute(first, "get")) != -1 and not expect_equal(count, 2),
           "the grain is loaded again")
first.kill()

# Without WAL senders, PostgreSQL shows the setting but never waits.
server.sql("ALTER SYSTEM SET synchronous_standby_names = '*'")
server.sql("ALTER SYSTEM SET max_wal_senders = 0")
server.sql("SELECT pg_create_physical_replication_slot('standby')")
server.kill()
server.start()
expect_output("no synchronous one", program, "--store", server.url(), input="add\n")
