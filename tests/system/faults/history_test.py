"""Checks that the lab's judges detect each kind of invalid history, and accept valid ones."""

import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "harness"))

import group_workload
import history
import linearizability
import table_workload
import transaction_workload
import transfers
from history import Call
from transaction_workload import Request
from transfers import Statement, Transfer

APPEND_7 = ["call append 0 7", "done append 0 7 1"]


def check(*lines):
    calls, items = linearizability.parse(line + " ." for line in lines)
    return " ".join(linearizability.all_violations(calls, items))


def check_copy(grain, items, copy, may_lose_sends=False):
    calls = [
        Call(item, True, item, item + 0.5, "ok", item, grain=grain, was_copied=item != 1)
        for item in items
    ]
    final_items = {grain: items, grain + "-copy": copy}
    return " ".join(history.violations(calls, final_items, may_lose_sends))


class Linearizability(unittest.TestCase):
    def test_a_call_without_a_reply_may_or_may_not_take_effect(self):
        unanswered = ["call append 0 8", "call append 0 9"]
        self.assertEqual("", check(*APPEND_7, *unanswered, "has entry 0 7", "has entry 0 9"))

    def test_concurrent_calls_may_take_effect_in_either_order(self):
        calls = ["call append 0 8", *APPEND_7, "done append 0 8 2"]
        self.assertEqual("", check(*calls, "has entry 0 7", "has entry 0 8"))

    def test_each_violation_is_found(self):
        read = "call length 0 8"
        for expected, lines in {
            "acknowledged and lost": APPEND_7,
            "2 times": [*APPEND_7, "has entry 0 7", "has entry 0 7"],
            "no call appended it": [*APPEND_7, "has entry 0 7", "has entry 1 7"],
            "is at position 2": ["call append 0 8", *APPEND_7, "has entry 0 8", "has entry 0 7"],
            "stale read": [*APPEND_7, read, "done length 0 8 0", "has entry 0 7"],
            "saw an item that was lost": ["call append 0 7", read, "done length 0 8 1"],
            "before the call began": [read, "done length 0 8 1", *APPEND_7, "has entry 0 7"],
        }.items():
            self.assertIn(expected, check(*lines))

    def test_a_refused_call_must_have_no_effect(self):
        found = linearizability.violations([Call(7, True, 0, 1, "refused")], [7])
        self.assertIn("was refused", next(found))

    def test_a_read_must_not_see_an_item_that_was_replaced(self):
        calls = [Call(7, True, 0), Call(8, True, 0), Call(9, False, 1, 2, "ok", 1, last_item=7)]
        self.assertIn("was lost", next(linearizability.violations(calls, [8])))


class Tables(unittest.TestCase):
    def check(self, **texts):
        parse = table_workload.Contents.parse
        contents = {name.replace("_", "-"): parse(text) for name, text in texts.items()}
        return " ".join(table_workload.state_violations(contents))

    def test_fields_and_tables_must_agree(self):
        valid, undone = "2;1:9 2:8;8:2 9:1;1:9 2:8", "1;1:7;7:1;1:7"
        self.assertEqual("", self.check(a=valid, a_copy=valid, b="0;;;"))
        self.assertIn("its length", self.check(a="3;1:9 2:8;8:2 9:1;1:9 2:8"))
        self.assertIn("its index", self.check(a="2;1:9 2:8;9:1;1:9 2:8"))
        self.assertIn("removals", self.check(a="2;1:9 2:8;8:2 9:1;2:8"))
        self.assertIn("its copy", self.check(a=valid, a_copy="1;1:9;9:1;1:9"))
        self.assertIn("undone", self.check(a=undone, a_copy=undone))

    def test_a_dump_must_show_one_instant(self):
        def check(a, b, start=0):
            calls = [Call(1, True, 1, 2, "ok", 1, grain="a")]
            calls += [Call(2, True, 3, 4, "ok", 1, grain="b")]
            dumped, final = {"a": a, "b": b}, {"a": [1], "b": [2]}
            return " ".join(table_workload.dump_violations(calls, dumped, final, start))

        self.assertEqual("", check([], []) + check([1], [], start=3.5) + check([1], [2], start=5))
        self.assertIn("call 1", check([], [2]))
        self.assertIn("call 2", check([1], [], start=5))
        self.assertIn("beginning", check([3], []))


class Copies(unittest.TestCase):
    def test_a_send_may_be_lost_only_with_a_node(self):
        self.assertIn("were lost", check_copy("send", [1, 2], [2]))
        self.assertEqual("", check_copy("send", [1, 2], [2], may_lose_sends=True))

    def test_sends_arrive_once_in_order_and_after_the_commit(self):
        self.assertIn("twice", check_copy("send", [1, 2], [1, 2, 2], True))
        self.assertIn("another order", check_copy("send", [1, 2], [2, 1], True))
        self.assertIn("without storing it", check_copy("send", [1], [1, 2], True))

    def test_only_an_unacknowledged_ask_may_be_late_or_lost(self):
        self.assertEqual("", check_copy("ask", [1, 2, 3], [2, 3, 1]))
        self.assertIn("were lost", check_copy("ask", [1, 2, 3], [1, 3], True))


class Groups(unittest.TestCase):
    def check(self, **heard):
        published = {"a": ["1", "2", "3"], "b": ["4"]}
        events = {node: text.split() for node, text in heard.items()}
        return " ".join(group_workload.violations(published, events))

    def test_a_gap_excuses_only_the_items_in_its_place(self):
        self.assertEqual("", self.check(a="1 4 2 3", b="1 gap 3"))
        self.assertIn("missed 2 without a gap", self.check(a="gap 1 3 4"))
        self.assertIn("missed 3 without a gap", self.check(a="1 gap 2 4"))

    def test_all_members_need_one_order(self):
        self.assertIn("different orders", self.check(a="1 4 2 3", b="1 2 4 3"))
        self.assertIn("after a later item", self.check(a="gap 2 1 gap"))
        self.assertIn("twice", self.check(a="1 2 3 4 9 9"))


class Transfers(unittest.TestCase):
    def check(self, payer, payee, responses=("ok 1",), losable=()):
        """The account a pays 1, 2 and 10 to b. `responses` belong to the first transfer."""
        requested = [
            Transfer(amount, "a", "b", responses=list(each))
            for amount, each in ((1, responses), (2, ["ok 2"]), (10, ["ok 3"]))
        ]
        statements = {"a": Statement.parse(payer), "b": Statement.parse(payee)}
        return " ".join(transfers.violations(requested, statements, set(losable)))

    def test_a_transfer_is_deposited_or_refunded_once(self):
        self.assertEqual("", self.check("-3;1 2 10;;10", "3;;1 2;"))
        for expected, payer, payee in [
            ("is -1 instead of 0", "-3;1 2 10;;10", "2;;2;"),
            ("is 4 instead of 0", "-3;1 2 10;;10", "7;;1 2;"),
            ("0 times in the deposits", "-3;1 2 10;;10", "2;;2;"),
            ("2 times in the deposits", "-3;1 2 10;;10", "4;;1 1 2;"),
            ("0 times in the withdrawals", "-2;2 10;;10", "2;;2;"),
            ("2 times in the withdrawals", "-4;1 2 10 1;;10", "4;;1 2 1;"),
            ("0 times in the refunds", "-13;1 2 10;;", "3;;1 2;"),
            ("further entries", "-3;1 2 10;;10", "13;;1 2 10;"),
            ("not in the order", "-3;1 2 10;;10", "3;;2 1;"),
            ("never requested", "-3;1 2 10;;10", "10;;1 2 7;"),
        ]:
            self.assertIn(expected, self.check(payer, payee))

    def test_the_responses_agree_with_the_statements(self):
        statements = "-3;1 2 10;;10", "3;;1 2;"
        self.assertEqual("", self.check(*statements, ["refused Overloaded", "ok 1", "ok 1"]))
        self.assertIn("its responses were", self.check(*statements, ["ok 1", "ok 4"]))
        self.assertIn("was refused", self.check(*statements, ["refused Overloaded"]))

    def test_a_transfer_may_be_lost_only_as_a_whole(self):
        whole = "-2;2 10;;10", "2;;2;"
        self.assertNotIn("transfer of 1 ", self.check(*whole, losable=[1]))
        self.assertIn("transfer of 1 ", self.check(*whole))
        self.assertIn("is -1 instead of 0", self.check("-3;1 2 10;;10", "2;;2;", losable=[1]))
        self.assertIn("is 1 instead of 0", self.check("-2;2 10;;10", "3;;1 2;", losable=[1]))


class Transactions(unittest.TestCase):
    def test_a_transfer_is_in_all_its_accounts_once_or_is_lost_whole(self):
        def check(payer, payee, loss_time=0):
            requested = [Request(1, ["a", "b"], start=1, is_accepted=True)]
            requested.append(Request(10, ["a", "b"], start=1, is_accepted=False))
            entries = {"a": payer, "b": payee}
            return list(transaction_workload.transfer_violations(requested, entries, loss_time))

        self.assertFalse(check([1], [1]) or check([], [], loss_time=2))
        for payer, payee in ([], []), ([1], []), ([1, 1], [1, 1]), ([1, 10], [1]):
            self.assertTrue(check(payer, payee))
        self.assertTrue(check([1], [], loss_time=2))

    def test_a_name_has_one_user_at_a_time(self):
        def check(second_gets_it, final_names):
            history = [(1, "u", "ann"), (5, "u", "anna"), (second_gets_it, "v", "ann")]
            renames = [Request(0, [user], name, at, at + 1, True) for at, user, name in history]
            return " ".join(transaction_workload.name_violations(renames, final_names, 0))

        self.assertEqual("", check(4, {"u": "anna", "v": "ann"}))
        self.assertIn("at the same time", check(3, {"u": "anna", "v": "ann"}))
        self.assertIn("2 users have the name", check(4, {"u": "ann", "v": "ann"}))


class Recovery(unittest.TestCase):
    def test_an_outage_lasts_until_the_last_slow_reply(self):
        calls = [Call(1, True, 10, 15), Call(2, True, 12, 16, "ok"), Call(3, True, 17, 17, "ok")]
        self.assertIsNone(history.recovery_time(calls, 10, 19))
        calls.append(Call(4, True, 19, 19, "ok"))
        self.assertEqual(6, history.recovery_time(calls, 10, 19))
        calls.append(Call(5, True, 11))
        self.assertIsNone(history.recovery_time(calls, 10, 19))


if __name__ == "__main__":
    unittest.main()
