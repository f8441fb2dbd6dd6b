"""Makes the accounts of transactions.jan pay each other, and its users compete for names.

Every request has a key, and is repeated until its outcome is known. Meanwhile a session on each
database server keeps reading the SQL views.
"""

import asyncio
import itertools
import math
import random
import threading
import time
from collections import Counter, defaultdict
from dataclasses import dataclass

from processes import Process, attempt, wait_until
from workload import request

ACCOUNTS = [f"account{number}" for number in range(18)]
TOTAL = 1000 * len(ACCOUNTS)  # as in transactions.jan
REFUSED_MULTIPLE = 10  # as in transactions.jan
TRANSFERS_PER_SECOND = 30
TRANSFERS_PER_RACE = 8  # after so many transfers, three users ask for one name at once
MAX_PENDING = 40  # requests; this bounds the backlog of an outage
MAX_REQUEST_SECONDS = 120
# No fault may cause these errors.
FORBIDDEN_ERRORS = {"ActorCrashed", "Deadlock", "TransactionTooLarge", "TransactionNotSupported"}
# The last column shows that the reader has seen many different states.
READER_QUERY = (
    "SELECT sum(balance), (SELECT count(name) - count(DISTINCT name) FROM users),"
    " sum(balance * balance) FROM accounts"
)


@dataclass
class Request:
    """A transfer or a change of a name. `is_accepted` is None while its outcome is unknown."""

    number: int
    grains: list  # the payer and the payees, or the user
    name: str = ""
    start: float = 0
    end: float = math.inf
    is_accepted: bool | None = None
    attempts: int = 0


def transfer_violations(transfers, entries, loss_time):
    """Requires each transfer once in all its accounts, or in none if it was refused or lost."""
    found = defaultdict(list)
    for account, numbers in entries.items():
        for number in numbers:
            found[number].append(account)
    for transfer in transfers:
        accounts = sorted(found[transfer.number])
        is_lost = not accounts and transfer.start < loss_time
        if transfer.is_accepted != (transfer.number % REFUSED_MULTIPLE != 0):
            yield f"this transfer has the wrong outcome: {transfer}"
        elif accounts != (sorted(transfer.grains) if transfer.is_accepted else []) and not is_lost:
            yield f"the accounts {accounts} have an entry for {transfer}"


def name_violations(renames, final_names, loss_time):
    """A user certainly has a name from the reply until the next request that replaces it begins."""
    by_user, holders = defaultdict(list), defaultdict(list)
    for rename in renames:
        if rename.is_accepted is None:
            yield f"this request has no outcome: {rename}"
        elif rename.is_accepted:
            by_user[rename.grains[0]].append(rename)
    for user, name in final_names.items():
        accepted = by_user[user]
        for rename, later in itertools.zip_longest(accepted, accepted[1:]):
            until = later.start if later else math.inf
            # A lost name is free again at some time after the failover.
            until = min(until, loss_time) if rename.start < loss_time else until
            holders[rename.name].append((rename.end, until, user))
        allowed = [accepted[-1].name] if accepted else [""]
        if accepted and accepted[-1].start < loss_time:
            allowed = ["", *(rename.name for rename in accepted)]
        if name not in allowed:
            yield f"{user} has the name {name!r} instead of one of {allowed}"
    for name, periods in holders.items():
        for one, other in itertools.combinations(periods, 2):
            if max(one[0], other[0]) < min(one[1], other[1]):
                yield f"{one[2]} and {other[2]} had the name {name} at the same time"
    for name, count in Counter(filter(None, final_names.values())).items():
        if count > 1:
            yield f"{count} users have the name {name}"


class TransactionWorkload:
    """Runs on a thread of its own from its construction until `finish`."""

    def __init__(self, lab):
        self.transfers = []
        self._renames = []
        self._lab = lab
        self._errors = Counter()
        self._names = {}  # of the users that have one
        self._idle_users = []  # those of them that have no request in progress
        self._freed_names = []
        self._loss_time = -math.inf
        self._tasks = set()
        self._is_stopping = False
        for account, node in zip(ACCOUNTS, itertools.cycle(lab.serving_nodes())):
            lab.call_any_node("/open/" + account)
            lab.place(account, node)
        self._readers = [self._start_reader(server) for server in lab.database.servers.values()]
        self._loop = asyncio.new_event_loop()
        self._thread = threading.Thread(
            target=self._loop.run_until_complete, args=[self._run()], daemon=True
        )
        self._thread.start()

    def burst(self):
        """Begins several requests at once, so that a fault in the next milliseconds hits some."""
        self._loop.call_soon_threadsafe(self._begin_requests, TRANSFERS_PER_RACE)

    def await_progress(self):
        """Waits until some of the transfers that begin from now on have been committed."""
        first = len(self.transfers)
        wait_until(
            lambda: sum(bool(each.is_accepted) for each in self.transfers[first:]) >= 10,
            "transfers succeed",
            interval=0.02,
        )

    def allow_loss_of_earlier_transfers(self):
        """Accepts that any request so far has no effect, because the store has lost writes."""
        self._loss_time = time.monotonic()

    def finish(self):
        """Ends the workload, and returns the violations."""
        self._is_stopping = True
        self._thread.join()
        ask = self._lab.call_any_node
        entries = {each: list(map(int, ask("/entries/" + each).split())) for each in ACCOUNTS}
        names = {user: ask("/name/" + user) for user in {each.grains[0] for each in self._renames}}
        stored = set().union(*entries.values())
        lost = sum(bool(each.is_accepted) and each.number not in stored for each in self.transfers)
        for kind, requests in ("transfers", self.transfers), ("requests for names", self._renames):
            accepted = sum(bool(each.is_accepted) for each in requests)
            repeated = sum(each.attempts > 1 for each in requests)
            print(f"  {len(requests)} {kind}: {accepted} accepted, {repeated} repeated")
        print(f"  {lost} acknowledged transfers were lost; the errors were {dict(self._errors)}")
        return [
            *(f"a caller got {error}" for error in FORBIDDEN_ERRORS & self._errors.keys()),
            *self._reader_violations(),
            *transfer_violations(self.transfers, entries, self._loss_time),
            *name_violations(self._renames, names, self._loss_time),
        ]

    @staticmethod
    def _start_reader(server):
        def sees_total():
            return attempt(*server.psql(), "-c", READER_QUERY).stdout.startswith(f"{TOTAL}|")

        wait_until(sees_total, f"the {server.name} has the SQL views and all accounts")
        reader = Process(server.psql(), f"reader_{server.name}.log", reads_input=True)
        reader.send(READER_QUERY + " \\watch 0.02")
        return reader

    def _reader_violations(self):
        if not self._readers[-1].is_running():
            yield "the SQL reader of the surviving server has ended"
        for reader in self._readers:
            rows = reader.logged(r"^(-?\d*)\|(\d+)\|(\d*)$")
            print(f"  {reader.name} has read {len(rows)} totals in {len(set(rows))} states")
            if len(set(rows)) < 10:
                yield f"{reader.name} has seen too little"
            for total, duplicates, _ in set(rows):
                if (total, duplicates) != (str(TOTAL), "0"):
                    yield f"{reader.name} has seen the total {total} and {duplicates} equal names"

    async def _run(self):
        while not self._is_stopping:
            if len(self._tasks) < MAX_PENDING:
                self._begin_requests(1)
            await asyncio.sleep(1 / TRANSFERS_PER_SECOND)
        await asyncio.gather(*self._tasks)

    def _begin_requests(self, transfer_count):
        for _ in range(transfer_count):
            number = len(self.transfers) + 1
            transfer = Request(number, random.sample(ACCOUNTS, random.choice([2, 2, 3])))
            self.transfers.append(transfer)
            payer, *payees = transfer.grains
            self._begin(self._repeat(transfer, f"/pay/{number}/{payer}/{'+'.join(payees)}"))
            if number % TRANSFERS_PER_RACE == 0:
                self._begin_race(self._freed_names.pop() if self._freed_names else f"name{number}")

    def _begin_race(self, name):
        for _ in range(3):
            number = len(self._renames) + 1
            user = f"user{number}"
            if self._idle_users and random.random() < 0.6:
                user = self._idle_users.pop(random.randrange(len(self._idle_users)))
            self._renames.append(Request(number, [user], name))
            self._begin(self._rename(self._renames[-1], user))

    def _begin(self, coroutine):
        task = asyncio.create_task(coroutine)
        self._tasks.add(task)
        task.add_done_callback(self._tasks.remove)

    async def _rename(self, rename, user):
        await self._repeat(rename, f"/rename/{rename.number}/{user}/{rename.name}")
        if rename.is_accepted:
            if user in self._names:
                self._freed_names.append(self._names[user])
            self._names[user] = rename.name
        if user in self._names:
            self._idle_users.append(user)

    async def _repeat(self, one, path):
        one.start = time.monotonic()
        while time.monotonic() < one.start + MAX_REQUEST_SECONDS:
            one.attempts += 1
            node = random.choice(self._lab.serving_nodes())
            response = await request(self._lab.network.address(node), path)
            if response in ("ok", "failed closed", "failed UniqueViolation"):
                one.is_accepted, one.end = response == "ok", time.monotonic()
                return
            self._errors[response.partition(" ")[2]] += 1
            await asyncio.sleep(0.2)
