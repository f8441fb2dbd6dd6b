"""usage: run.py PROGRAMS TEST.py [ARGUMENT...]

Runs a test that starts processes. The test is a plain script that imports the modules of this
folder. It runs in an empty folder, with the folder PROGRAMS on the path and with the caller's
folder in $OLDPWD. If the test fails, the end of each log is printed.
"""

import contextlib
import os
import runpy
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import traceback
from pathlib import Path

import postgresql
import processes

LOG_LINES_SHOWN = 30


def clean_up(group, folder):
    with contextlib.suppress(ProcessLookupError):
        os.killpg(group, signal.SIGKILL)
    postgresql.remove_shared_memory(folder)

    # The children of PostgreSQL leave the group, and may write until they notice its death.
    def remove_folder():
        shutil.rmtree(folder, ignore_errors=True)
        return not folder.exists()

    processes.wait_until(remove_folder, f"{folder} is removed")


@contextlib.contextmanager
def sandbox():
    """Enters a temporary folder, and removes it and all children even if this process is killed.

    The children share a process group. A watchdog cleans up when its socket to this process closes.
    The watchdog is forked twice, because CTest kills all descendants of a test at a timeout.
    """
    folder = Path(tempfile.mkdtemp(prefix="janus-"))
    folder.chmod(0o711)  # PostgreSQL may run as another user
    group_leader = subprocess.Popen("cat", stdin=subprocess.PIPE, process_group=0)
    to_watchdog, to_test = socket.socketpair()
    if os.fork() == 0:
        os.setsid()
        if os.fork() == 0:
            to_watchdog.close()
            to_test.recv(1)
            clean_up(group_leader.pid, folder)
        os._exit(0)
    to_test.close()
    processes.process_group = group_leader.pid
    os.environ.update(OLDPWD=os.getcwd(), PWD=str(folder))
    os.chdir(folder)
    try:
        yield
    finally:
        to_watchdog.shutdown(socket.SHUT_WR)
        to_watchdog.recv(1)  # returns when the watchdog has ended


def print_logs():
    for log in sorted(Path().glob("*.log")):
        lines = log.read_text(errors="replace").splitlines()
        print(f"==> {log} <==", *lines[-LOG_LINES_SHOWN:], "", sep="\n")


def main():
    if len(sys.argv) < 3:
        return __doc__
    programs, test = map(os.path.abspath, sys.argv[1:3])
    os.environ["PATH"] = f"{programs}:{os.environ['PATH']}:/usr/sbin"
    sys.argv = sys.argv[2:]
    sys.stdout.reconfigure(line_buffering=True)
    with sandbox():
        signal.signal(signal.SIGTERM, signal.default_int_handler)
        try:
            runpy.run_path(test, run_name="__main__")
        except processes.Skip as reason:
            print("skipped:", reason)
            return processes.SKIPPED
        except (Exception, KeyboardInterrupt):
            print_logs()
            traceback.print_exc()
            return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
