"""Transactions and unique fields meet many kills, partitions and a failover."""

import itertools
import random
from time import sleep

from transaction_workload import ACCOUNTS, TransactionWorkload

from . import scenario
from .failovers import fail_over

KILLS_PER_PARTITION = 6
SETTINGS = {"program": "faults_transactions", "starts_workload": False}

# Each lasts longer than the hold limit, and the last one long enough for an eviction.
PARTITIONS = [
    (2, lambda lab, node, others: lab.network.cut(node, others[0])),
    (2, lambda lab, node, others: lab.network.cut(node, list(lab.database.servers))),
    (2, lambda lab, node, others: lab.process(node).freeze()),
    (7, lambda lab, node, others: lab.network.cut(node, [*others, *lab.database.servers])),
]


def hit_requests(lab):
    lab.transfers.await_progress()
    lab.transfers.burst()
    sleep(random.uniform(0.005, 0.04))


def kill_and_partition(lab, kills, partitions):
    for number in range(kills):
        node, *others = random.sample("abc", 3)
        if number % KILLS_PER_PARTITION == 0:
            seconds, begin = next(partitions)
            hit_requests(lab)
            begin(lab, node, others)
            sleep(seconds)
            lab.process(node).resume()
            lab.heal()
            lab.await_ready(*"abc")
        hit_requests(lab)
        lab.kill(node)
        lab.start(node)
        for account in random.sample(ACCOUNTS, 4):  # so that no node is left without accounts
            lab.call(node, f"/migrate/{account}/{node}")


def run_with_failover(lab, lose_primary):
    lab.transfers = TransactionWorkload(lab)
    partitions = itertools.cycle(PARTITIONS)
    kill_and_partition(lab, lab.kills // 2, partitions)
    lose_primary()
    kill_and_partition(lab, lab.kills - lab.kills // 2, partitions)
    lab.transfers.await_progress()
    print(f"  {lab.kills} kills")


@scenario(standby="synchronous", **SETTINGS)
def transactions_with_synchronous_failover(lab):
    """Nodes are killed (see --kills) and cut off during transactions, and no commit is lost."""

    def lose_primary():
        hit_requests(lab)
        fail_over(lab)

    run_with_failover(lab, lose_primary)


@scenario(standby="asynchronous", **SETTINGS)
def transactions_with_asynchronous_failover(lab):
    """The same, but the failover loses the last transactions, each as a whole."""

    def lose_primary():
        lab.transfers.await_progress()
        lab.network.cut(["primary"], ["standby"])
        hit_requests(lab)
        fail_over(lab)
        lab.transfers.allow_loss_of_earlier_transfers()

    run_with_failover(lab, lose_primary)
