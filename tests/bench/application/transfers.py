"""The part `transfers` of `./dev bench application`: transactions, posts and Go with plain SQL."""

import asyncio
import functools
import itertools
import random
import time

import accounts
from accounts import CONNECTIONS, HOT_ACCOUNTS, LOW_RATE, TRANSFER_TAIL
from nodes import fetch
from processes import wait_until
from servers import Service, build_go, start_janus

NODES = 3
# With a smaller table the server would scan it, and lock the two rows in any order.
GO_ROWS = 100_000
PAIRS = 20_000  # are drawn before a measurement, which may go through them several times
ZIPF_WEIGHTS = list(itertools.accumulate(rank**-1.5 for rank in range(1, HOT_ACCOUNTS + 1)))


def uniform(numbers):
    return random.sample(numbers, 2)


def one_hot_account(numbers):
    pair = random.sample(numbers[1:], 2)
    if random.random() < 0.8:
        pair[random.randrange(2)] = numbers[0]
    return pair


def zipf(numbers):
    while len(set(pair := random.choices(numbers, cum_weights=ZIPF_WEIGHTS, k=2))) == 1:
        pass
    return pair


class Load:
    """Sends transfers to one route of a service, and checks the balances afterwards."""

    def __init__(self, service, bank, route, seconds):
        self._service, self._bank, self._route, self._seconds = service, bank, route, seconds
        self.longest_wait = 0  # for a response in the last measurement, in seconds

    def cost(self, rate=None):
        """Returns the CPU microseconds and the database's commits for each uniform transfer."""
        count, before = asyncio.run(self._send(uniform, rate))
        time.sleep(TRANSFER_TAIL if self._route == "post" else 0)
        after = self._service.usage()
        self._check()
        commits = self._bank.database.postgresql.commits(before, after)
        return (after.cpu_seconds - before.cpu_seconds) * 1e6 / count, commits / count

    def rate(self, draw):
        """Returns the transfers per second. A post counts only when its deposit has arrived."""
        count, before = asyncio.run(self._send(draw, None))
        end = None

        def has_all_money():
            nonlocal end
            end = time.monotonic()
            total = fetch(self._service.url + "/total", " ".join(map(str, self._bank.hot)))
            return int(total) == HOT_ACCOUNTS

        wait_until(has_all_money, "all deposits have arrived", interval=0)
        self._check()
        time.sleep(TRANSFER_TAIL if self._route == "post" else 0)  # spares the next measurement
        return count / (end - before.seconds)

    def _check(self):
        hot = self._bank.hot
        for part in hot[:1], hot[1::2], hot[2::2]:
            self._bank.check(self._service, part)

    async def _send(self, draw, rate):
        """Without a rate, all connections stay busy. Returns the count and the usage before."""
        connections = [await self._service.connect(number) for number in range(CONNECTIONS)]
        pairs = itertools.cycle([draw(self._bank.hot) for _ in range(PAIRS)])
        delays = itertools.repeat(0)
        if rate:
            delays = sorted(random.uniform(0, self._seconds) for _ in range(rate * self._seconds))
        requests = zip(delays, pairs)
        count = self.longest_wait = 0

        async def send_share(connection):
            nonlocal count
            for delay, (payer, payee) in requests:
                if rate:
                    await asyncio.sleep(before.seconds + delay - time.monotonic())
                elif time.monotonic() > before.seconds + self._seconds:
                    return
                start = time.monotonic()
                await connection.request(f"GET /{self._route}/{payer}/{payee}")
                self.longest_wait = max(self.longest_wait, time.monotonic() - start)
                self._bank.changes[payer] -= 1
                self._bank.changes[payee] += 1
                count += 1

        before = self._service.usage()
        await asyncio.gather(*map(send_share, connections))
        for connection in connections:
            connection.close()
        return count, before


def measure(start, bank, route, seconds):
    with start() as service:
        warm_up = [(account, None) for account in bank.hot]
        asyncio.run(accounts.send_requests(service, bank, "read", warm_up, 0))
        Load(service, bank, route, 1).rate(uniform)  # prepares the statements
        load = Load(service, bank, route, seconds)
        low_cpu, commits = load.cost(LOW_RATE)
        return {
            f"commits of 100, {LOW_RATE}/s": 100 * commits,
            f"CPU microseconds, {LOW_RATE}/s": low_cpu,
            "CPU microseconds, busy": load.cost()[0],
            "per second, uniform": load.rate(uniform),
            "per second, one account in 80 %": load.rate(one_hot_account),
            "per second, Zipf 1.5": load.rate(zipf),
            "longest wait in ms, Zipf 1.5": 1000 * load.longest_wait,
        }


def compare_transfers(bench):
    go, go_bank = build_go("accounts"), accounts.create_go_bank(bench.postgresql, GO_ROWS)
    start_go = functools.partial(Service, go_bank.database, [go, go_bank.database.url])
    seconds = bench.options.seconds
    systems = {"Go": functools.partial(measure, start_go, go_bank, "transfer", seconds)}
    for build in bench.builds:
        program = build.program("transfers")
        for title, route in ("posts", "post"), ("transactions", "transfer"):
            bank = accounts.create_janus_bank(bench.postgresql, program, HOT_ACCOUNTS)
            start = functools.partial(start_janus, bank.database, program, NODES)
            systems[build.title(title)] = functools.partial(measure, start, bank, route, seconds)
    bench.compare(f"transfers, on {NODES} nodes", systems)
