"""Makes the accounts of accounts.jan pay each other, and judges their final statements."""

import asyncio
import itertools
import math
import random
import threading
import time
from collections import Counter
from dataclasses import dataclass, field

from workload import request

TRANSFERS_PER_SECOND = 20
REFUSED_MULTIPLE = 10  # as in accounts.jan
DUPLICATE_SHARE = 0.25  # of the transfers are requested twice at once
# A sender's backoff can have grown to a minute when the fault ends.
SETTLE_TIMEOUT = 90  # seconds


@dataclass
class Transfer:
    """A transfer, with the responses to all requests for it. Its unique amount is also its key."""

    amount: int
    payer: str
    payee: str
    start: float = 0
    responses: list = field(default_factory=list)

    def path(self):
        return f"/pay/{self.payer}/{self.payee}/{self.amount}"

    def positions(self):
        """Returns the positions among the payer's withdrawals that the responses have reported."""
        return {int(response[3:]) for response in self.responses if response.startswith("ok")}

    def was_refused(self):
        return all(response.startswith("refused") for response in self.responses)


@dataclass
class Statement:
    """The state of an account. Each list holds amounts in the order of their commits."""

    balance: int
    withdrawals: list
    deposits: list
    refunds: list

    @staticmethod
    def parse(text):
        balance, *lists = text.split(";")
        return Statement(int(balance), *([int(word) for word in each.split()] for each in lists))


def violations(transfers, statements, losable=frozenset()):
    """Yields what is wrong with the statements of all accounts once every post has arrived.

    The store may have lost the transfers of the `losable` amounts, but each only as a whole.
    """
    total = sum(statement.balance for statement in statements.values())
    entries = {transfer.amount: Counter() for transfer in transfers}
    for account, statement in statements.items():
        for kind in ("withdrawals", "deposits", "refunds"):
            for amount in getattr(statement, kind):
                if amount in entries:
                    entries[amount][account, kind] += 1
                else:
                    yield f"the {kind} of {account} include {amount}, which was never requested"
    if total != 0:
        yield f"the total of all accounts is {total} instead of 0"

    checked = [t for t in transfers if t.amount not in losable or entries[t.amount]]
    for transfer in checked:
        is_losable = transfer.amount in losable
        if problem := _check_transfer(transfer, entries[transfer.amount], statements, is_losable):
            yield f"the transfer of {transfer.amount} {problem}"
    for payer, payee in itertools.permutations(statements, 2):
        amounts = {t.amount for t in checked if t.payer == payer and t.payee == payee}
        deposits = [amount for amount in statements[payee].deposits if amount in amounts]
        arrived = set(deposits)
        if deposits != [amount for amount in statements[payer].withdrawals if amount in arrived]:
            yield f"the deposits of {payee} are not in the order of the withdrawals of {payer}"


def _check_transfer(transfer, entries, statements, is_losable):
    if transfer.was_refused():
        return "was refused, but has had an effect" if entries else None
    is_returned = transfer.amount % REFUSED_MULTIPLE == 0
    credit = (transfer.payer, "refunds") if is_returned else (transfer.payee, "deposits")
    for account, kind in ((transfer.payer, "withdrawals"), credit):
        if (count := entries[account, kind]) != 1:
            return f"appears {count} times in the {kind} of {account}"
    if sum(entries.values()) != 2:
        return f"has further entries: {dict(entries)}"
    position = statements[transfer.payer].withdrawals.index(transfer.amount) + 1
    if transfer.positions() != {position} and not is_losable:
        return f"is withdrawal {position}, but its responses were {transfer.responses}"
    return None


class TransferWorkload:
    """Puts two accounts on each node, and requests transfers from then until `finish`."""

    def __init__(self, lab, nodes):
        self.accounts = [f"account-{node}{number}" for node in nodes for number in (1, 2)]
        self.transfers = []
        self.is_paused = False
        self._lab = lab
        self._losable_before = -math.inf
        self._is_stopping = False
        for account in self.accounts:
            lab.place(account, account[-2])
        self._thread = threading.Thread(target=asyncio.run, args=[self._run()], daemon=True)
        self._thread.start()

    def allow_loss_of_earlier_transfers(self):
        """Accepts that any transfer so far has no effect, because the store has lost writes."""
        self._losable_before = time.monotonic()

    def finish(self):
        """Ends the workload, waits until its posts have arrived, and returns the violations."""
        self._is_stopping = True
        self._thread.join()
        losable = {t.amount for t in self.transfers if t.start < self._losable_before}
        checked = [t for t in self.transfers if t.amount not in losable and not t.was_refused()]
        self._lab.expect(checked, "no transfer was accepted")
        unknown = [transfer for transfer in checked if not transfer.positions()]
        # The key makes a repetition safe, so afterwards no transfer has an unknown outcome. Some
        # acknowledged transfers are repeated too, because their keys must have survived the faults.
        for transfer in unknown + checked[::5]:
            transfer.responses.append("ok " + self._lab.call_any_node(transfer.path()))

        begun = time.monotonic()
        while (found := self._violations(losable)) and time.monotonic() < begun + SETTLE_TIMEOUT:
            time.sleep(0.5)
        print(
            f"  {len(checked)} transfers, of which {len(unknown)} had an unknown outcome;"
            f" waited {time.monotonic() - begun:.1f} s for their posts"
        )
        return found

    def _violations(self, losable):
        statements = {
            account: Statement.parse(self._lab.call_any_node("/statement/" + account))
            for account in self.accounts
        }
        return list(violations(self.transfers, statements, losable))

    async def _run(self):
        tasks = []
        while not self._is_stopping:
            if not self.is_paused:
                payer, payee = random.sample(self.accounts, 2)
                transfer = Transfer(len(self.transfers) + 1, payer, payee, time.monotonic())
                self.transfers.append(transfer)
                for _ in range(2 if random.random() < DUPLICATE_SHARE else 1):
                    tasks.append(asyncio.create_task(self._request(transfer)))
            await asyncio.sleep(1 / TRANSFERS_PER_SECOND)
        await asyncio.gather(*tasks)

    async def _request(self, transfer):
        address = self._lab.network.address(random.choice(self._lab.serving_nodes()))
        transfer.responses.append(await request(address, transfer.path()))
