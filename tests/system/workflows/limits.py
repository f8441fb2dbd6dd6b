"""Checks that a node bounds its running effects, and that sleeping workflows leave its memory."""

from pathlib import Path

from processes import expect_equal, wait_until
from service import Service

MAX_EFFECTS = 4096
MAX_IDLE_GRAINS = 2048
CROWD = MAX_EFFECTS + 100


def await_events(event, count):
    pattern = rf'workflow_events_total\S*event="{event}"'
    wait_until(lambda: service.metric(pattern) == count, f"{count} have {event}", interval=0.5)


service = Service("limits")
service.get(f"start/crowd/crowd/{CROWD}")
await_events("started", CROWD)
wait_until(lambda: len(service.effects()) >= MAX_EFFECTS, "the effects have begun", interval=0.5)
service.await_log(rf"effects of the type \S*Flow have to wait, because {MAX_EFFECTS} of them")

# Neither another type nor an effect whose result is awaited waits in line.
Path("other").touch()
service.get("pay/other")
service.get("ids/other")
service.get("start/last/effects")
expect_equal(service.get("result/last"), "ok")
# The line keeps moving although no effect of the crowd ends.
wait_until(lambda: len(service.effects()) > CROWD, "the bound has grown", interval=0.5)

# The crowd causes memory pressure, so the sleepers leave. Only the scan can bring them back.
service.get("start/sleeper/long_nap/100")
await_events("started", CROWD + 102)
wait_until(lambda: service.metric("grains{") == CROWD, "the sleepers have left", seconds=60)
Path("crowd").touch()
await_events("done", CROWD + 102)
wait_until(lambda: service.metric("grains{") <= MAX_IDLE_GRAINS, "ended workflows have left")
