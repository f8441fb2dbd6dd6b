"""Checks that run.py reports failures and skips, and that a killed test leaves nothing behind."""

import signal
import sys
from pathlib import Path

from processes import SKIPPED, Process, attempt, expect_output, wait_until


def test_of(*lines):
    Path("inner.py").write_text("\n".join(["from processes import *", *lines]))
    return [sys.executable, "-B", Path(__file__).with_name("run.py"), ".", "inner.py"]


expect_output("skipped: no tool", *test_of("raise Skip('no tool')"), code=SKIPPED)
expect_output("expected 'b'", *test_of("expect_output('b', 'echo', 'a')"), code=1)
expect_output("the exit code 2", *test_of("expect_refusal('a', 'echo', 'a')"), code=1)
ends_early = test_of("Process(['echo', 'last words'], 'a.log').await_log('is up')")
expect_output("==> a.log <==\nlast words", *ends_early, code=1)

leaves_orphan = test_of(
    "print(run('sh', '-c', 'tail -f /dev/null >out 2>&1 & echo $!'), Path.cwd())", "signal.pause()"
)
test = Process(leaves_orphan, "test.log")
orphan, folder = test.await_log(r"^(\d+) (/.*)")
test.signal(signal.SIGKILL)
wait_until(lambda: not Path(folder).exists(), "the folder is removed")
# The command line of a zombie is empty.
wait_until(lambda: not attempt("cat", f"/proc/{orphan}/cmdline").stdout, "the orphan has ended")
