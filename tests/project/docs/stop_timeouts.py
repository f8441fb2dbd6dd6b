"""Checks that each deployment which we generate or show ends its shutdown before it is killed."""

import re
import sys
from pathlib import Path

ROOT = Path(sys.argv[1])
# After --drain, the last grains get --shutdown to deactivate. Their last commit and the quarantine
# then get a second each.
LAST_WRITES_SECONDS = 2
# Each file has the setting for the time of the kill, and the default of its platform in seconds.
DOCKER = r"stop_grace_period: (\d+)s", 10
SYSTEMD = r"TimeoutStopSec=(\d+)", 90
KUBERNETES = r"terminationGracePeriodSeconds: (\d+)", 30
DEPLOYMENTS = {
    "templates/project/service/Dockerfile.in": DOCKER,
    "templates/project/service/@name@.service.in": SYSTEMD,
    "examples/deployment/shop.service": SYSTEMD,
    "examples/deployment/kubernetes.yaml": KUBERNETES,
    "docs/tutorial/08-cluster.md": SYSTEMD,
}


def seconds_of(option, text):
    given = re.search(rf'(?:--{option}|JANUS_{option.upper()})[=", ]+(\w+)', text)
    manual = (ROOT / "docs/reference/options.md").read_text()
    value = given or re.search(rf"\| `--{option} TIME` \|.*?`(\d+s)` \|", manual)
    return int(value[1].removesuffix("s"))


problems = []
for path, (setting, default) in DEPLOYMENTS.items():
    text = re.sub(r"(?m)^\s*#.*", "", (ROOT / path).read_text())
    kill = min(map(int, re.findall(setting, text)), default=default)
    end = seconds_of("drain", text) + seconds_of("shutdown", text) + LAST_WRITES_SECONDS
    if end >= kill:
        problems.append(f"{path}: the shutdown may take {end} s, but is killed after {kill} s")
sys.exit("\n".join(problems) or 0)
