"""Samples what the nodes and the store use, plots it, and checks that it levels off."""

import contextlib
import csv
import os
import statistics
import time
from dataclasses import dataclass
from pathlib import Path

from deployment import NODES
from processes import Failure

INTERVAL = 10  # seconds
COLOURS = ["#1f77b4", "#d95f02", "#1b9e77"]
LEFT, WIDTH, HEIGHT, GAP = 60, 860, 130, 60  # the layout of a panel, in pixels

# The last part of the run is compared with the part before it. A quantity that grows steadily from
# zero gains 19% between the two.
EARLIER, LATER = (0.7, 0.85), (0.85, 1.0)
TOLERATED_GROWTH = 0.05


@dataclass
class Panel:
    title: str
    columns: list
    noise: float  # this much growth is tolerated in addition to TOLERATED_GROWTH


PANELS = [
    Panel("Anonymous memory (MiB)", [f"{name}_memory_mib" for name in NODES], noise=1),
    Panel("Open descriptors", [f"{name}_descriptors" for name in NODES], noise=5),
    Panel("Size of the store (MiB)", ["store_mib"], noise=2),
    Panel("Rows of grains", ["store_rows"], noise=100),
    Panel("Finished orders per second", ["orders_per_second"], noise=float("inf")),
]


def anonymous_mib(process):
    """Leaves out the pages of the executable and its libraries, which the kernel evicts at will."""
    _, resident, mapped, *_ = map(int, Path(f"/proc/{process.pid}/statm").read_text().split())
    return round((resident - mapped) * os.sysconf("SC_PAGE_SIZE") / 2**20, 1)


class Sampler:
    """Writes samples.csv. A value is missing if its node or the store was away."""

    def __init__(self, deployment, shoppers):
        self._deployment = deployment
        self._shoppers = shoppers
        self._start = time.monotonic()
        self._rows = []

    def elapsed(self):
        return time.monotonic() - self._start

    def run(self, stopping):
        columns = ["seconds", *(column for panel in PANELS for column in panel.columns)]
        with open("samples.csv", "w", buffering=1) as file:
            writer = csv.DictWriter(file, columns, lineterminator="\n")
            writer.writeheader()
            last_seconds = last_count = 0
            while not stopping.wait(INTERVAL - self.elapsed() % INTERVAL):
                seconds, count = self.elapsed(), self._shoppers.finished_count()
                rate = round((count - last_count) / (seconds - last_seconds), 1)
                last_seconds, last_count = seconds, count
                self._rows.append({"seconds": round(seconds), "orders_per_second": rate})
                self._measure(self._rows[-1])
                writer.writerow(self._rows[-1])

    def growing_columns(self):
        """Yields a complaint for each column that has not levelled off."""
        for panel in PANELS:
            for column in panel.columns:
                earlier, later = self._median(column, *EARLIER), self._median(column, *LATER)
                if later > earlier * (1 + TOLERATED_GROWTH) + panel.noise:
                    yield f"{column} has grown from {earlier:g} to {later:g}"

    def plot(self, events):
        """Writes samples.svg, with a vertical line for each pair of a time and a description."""
        parts = []
        for index, panel in enumerate(PANELS):
            top = GAP * 2 // 3 + index * (HEIGHT + GAP)
            group = f'<g transform="translate({LEFT} {top})">'
            parts += [group, *self._draw(panel, events), "</g>"]
        size = f'width="{WIDTH + 2 * LEFT}" height="{len(PANELS) * (HEIGHT + GAP) + GAP // 3}"'
        Path("samples.svg").write_text(
            f'<svg xmlns="http://www.w3.org/2000/svg" {size} font-family="sans-serif" '
            'font-size="12">\n<rect width="100%" height="100%" fill="white"/>\n'
            + "\n".join(parts)
            + "\n</svg>\n"
        )

    def _measure(self, row):
        for name, node in self._deployment.nodes.items():
            with contextlib.suppress(OSError):
                descriptors, memory = len(os.listdir(f"/proc/{node.pid}/fd")), anonymous_mib(node)
                if memory > 0:
                    row.update({f"{name}_descriptors": descriptors, f"{name}_memory_mib": memory})
        with contextlib.suppress(Failure):
            query = "SELECT pg_database_size(current_database()), count(*) FROM janus_grains"
            size, count = map(int, self._deployment.primary.sql(query).split("|"))
            row.update(store_mib=round(size / 2**20, 1), store_rows=count)

    def _points(self, column):
        return [(row["seconds"], row[column]) for row in self._rows if column in row]

    def _median(self, column, first, last):
        end = self._rows[-1]["seconds"]
        values = [value for at, value in self._points(column) if first <= at / end <= last]
        return statistics.median(values or [0])

    def _draw(self, panel, events):
        end = self._rows[-1]["seconds"]
        peak = max([1, *(value for column in panel.columns for _, value in self._points(column))])
        yield f'<text y="-10" font-weight="bold">{panel.title}</text>'
        for seconds, description in events:
            line = f'<path d="M{seconds / end * WIDTH:.0f} 0v{HEIGHT}" stroke="#ccc">'
            yield f"{line}<title>{description}</title></path>"
        yield f'<path d="M0 0v{HEIGHT}h{WIDTH}" fill="none" stroke="#555"/>'
        yield f'<text x="-6" y="5" text-anchor="end">{peak:g}</text>'
        yield f'<text x="-6" y="{HEIGHT}" text-anchor="end">0</text>'
        for tick in range(7):
            place = f'x="{WIDTH * tick // 6}" y="{HEIGHT + 16}" text-anchor="middle"'
            yield f"<text {place}>{end * tick / 6 / 60:.1f} min</text>"
        for index, (column, colour) in enumerate(zip(panel.columns, COLOURS)):
            points = " ".join(
                f"{seconds / end * WIDTH:.1f},{HEIGHT * (1 - value / peak):.1f}"
                for seconds, value in self._points(column)
            )
            yield f'<polyline points="{points}" fill="none" stroke="{colour}" stroke-width="1.5"/>'
            yield f'<text x="{480 + 130 * index}" y="-10" fill="{colour}">{column}</text>'
