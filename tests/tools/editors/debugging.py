"""Debugs the program in bank/ through `janusc dap`. JANUS_GDB and JANUS_CXX select the tools."""

import os
import shutil
import tempfile
import unittest

from dap_client import Editor

BANK = os.path.join(os.path.dirname(os.path.realpath(__file__)), "bank")
MAIN, RATES = os.path.join(BANK, "main.jan"), os.path.join(BANK, "rates.jan")


def line(mark, path=MAIN):
    with open(path) as source:
        return next(at for at, text in enumerate(source, 1) if f"// ({mark})" in text)


def texts(variables):
    return {name: variable["value"] for name, variable in variables.items()}


class Session(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        self.editor = Editor()
        self.addCleanup(self.editor.close)

    def run_to(self, mark, launch=None, **point):
        self.editor.launch(program=MAIN, **(launch or {}))
        made = self.editor.set_breakpoints(MAIN, {"line": line(mark), **point})
        self.assertEqual([(True, line(mark))], [(each["verified"], each["line"]) for each in made])
        self.editor.start()
        stop = self.editor.stop()
        self.assertEqual("breakpoint", stop["reason"])
        self.assertEqual([made[0]["id"]], stop["hitBreakpointIds"])

    def stack(self):
        return [(frame["name"], frame["line"]) for frame in self.editor.frames()]

    def step(self, command, name, number):
        self.assertEqual("step", self.editor.resume(command)["reason"])
        self.assertEqual((name, number), self.stack()[0])

    def test_values_are_readable(self):
        self.run_to("last")
        scopes = self.editor.scopes()
        self.assertEqual(["Arguments", "Locals"], list(scopes))
        self.assertEqual({"pair": '(75, "Bob")'}, texts(scopes["Locals"]))
        arguments = scopes["Arguments"]
        self.assertEqual(["self", "customer", "amounts"], list(arguments))
        self.assertEqual("[5, 10, 20, 40]", arguments["amounts"]["value"])
        self.assertEqual('Customer { name: "Bob", tier: .Gold }', arguments["customer"]["value"])
        state = self.editor.children(arguments["self"])
        self.assertEqual(
            {"owner": '"Ada"', "balance": "75", "entries": "[5, 10]", "tiers": '{"Bob": .Gold}'}
            | {"last": "null"},
            texts(state),
        )
        self.assertEqual(0, state["owner"]["variablesReference"])
        self.assertEqual({"[0]": "5", "[1]": "10"}, texts(self.editor.children(state["entries"])))
        self.assertEqual({'["Bob"]': ".Gold"}, texts(self.editor.children(state["tiers"])))

    def test_expressions_are_janus(self):
        self.run_to("deposited")
        for expression, result in {
            "entries": "[5, 10]",
            "self.entries[1] * -7 / 4": "-17",
            "-balance % 4": "-3",
            "pair.1": '"Bob"',
            "last.tier == .Gold and last.tier != Tier.Basic and last != null": "true",
            'tiers["Bob"]': ".Gold",
            'tiers.contains("Eve") or amounts.is_empty or not true': "false",
            "amounts.len + owner.len": "7",
            "entries[2]": "The value has no element 2.",
            "nothing": "There is no variable `nothing` here.",
            "owner + 1": "The types in `owner + 1` do not fit together.",
            "1 +": "The debugger cannot read the expression `1 +`.",
        }.items():
            self.assertEqual(result, self.editor.evaluate(expression), expression)
        self.assertEqual('"Ada"', self.editor.evaluate("owner", "hover"))
        # `last` would be an ambiguous command of gdb.
        self.assertIn('name: "Bob"', self.editor.evaluate("last", "repl"))
        actors = self.editor.evaluate("info actors", "repl")
        self.assertIn("AccountMsg.Deposit", actors)
        self.assertRegex(actors, r"main +(running|ready|waiting) ")
        self.assertIn("no variable `nothing`", self.editor.evaluate("nothing", "repl"))

    def test_condition_in_a_loop(self):
        self.run_to("add", condition='large == true and customer.name == "Bob" and balance > 15')
        self.assertEqual([("Account.Deposit", line("add"))], self.stack())
        scopes = self.editor.scopes()
        self.assertEqual({"amount": "40", "large": "true"}, texts(scopes["Locals"]))
        self.assertEqual(["self", "customer", "amounts"], list(scopes["Arguments"]))

    def test_hit_count_and_log_points(self):
        self.editor.launch(program=MAIN)
        self.editor.set_breakpoints(
            MAIN,
            {"line": line("add"), "hitCondition": "3"},
            {"line": line("sleep"), "logMessage": "{note} costs {amount + fee}"},
            {"line": line("pause"), "logMessage": "a pause costs {millis}"},
            {"line": line("print")},
        )
        self.editor.start()
        self.editor.stop()
        self.assertEqual("20", self.editor.evaluate("amount"))
        self.editor.resume("continue")
        self.assertEqual([("main", line("print"))], self.stack())
        logged = [text for text in self.editor.output.splitlines() if "costs" in text]
        self.assertEqual(["rent costs 110", "car costs 220", "a pause costs 2"], logged)

    def test_bad_breakpoints_are_explained(self):
        self.editor.launch(program=MAIN)
        made = self.editor.set_breakpoints(
            MAIN,
            {"line": line("add"), "condition": "amount >"},
            {"line": line("fee") - 1, "condition": "missing"},
            {"line": line("add"), "hitCondition": "often"},
            {"line": line("test")},
        )
        self.assertEqual([False, True, False, False], [each["verified"] for each in made])
        self.assertIn("cannot read the expression", made[0]["message"])
        self.assertEqual(line("fee"), made[1]["line"])
        self.assertIn("hit count", made[2]["message"])
        self.editor.start()
        self.editor.stop()
        self.assertIn("no variable `missing`", self.editor.output)

    def test_steps_across_a_wait(self):
        self.run_to("settle", condition="amount == 100")
        self.step("stepIn", "settle", line("fee"))
        self.step("stepIn", "fee", line("tenth", RATES))
        self.assertEqual(RATES, self.editor.frames()[0]["source"]["path"])
        self.assertEqual([("settle", line("fee")), ("Account.Slowly", line("settle"))],
                         self.stack()[1:])
        self.step("next", "fee", line("tenth", RATES) + 1)
        self.step("stepOut", "settle", line("sleep"))
        self.step("next", "settle", line("rest"))
        self.assertEqual([("settle", line("rest")), ("Account.Slowly (waiting)", 0)], self.stack())
        scopes = self.editor.scopes()
        self.assertEqual({"amount": "100", "note": '"rent"'}, texts(scopes["Arguments"]))
        self.assertEqual({"fee": "10"}, texts(scopes["Locals"]))
        self.step("next", "settle", line("settled"))
        self.step("next", "Account.Slowly", line("book"))
        self.step("next", "Account.Slowly", line("end of Slowly"))
        self.assertEqual("169", self.editor.evaluate("balance"))

    def test_next_passes_over_a_call_that_waits(self):
        self.run_to("settle", hitCondition="2")
        self.step("next", "Account.Slowly", line("book"))
        self.assertEqual("183", self.editor.evaluate("settled"))

    def test_next_goes_round_a_loop(self):
        self.run_to("add", hitCondition="3")
        for offset in 1, 2, -1, 0, 1, 2, 3:
            self.step("next", "Account.Deposit", line("add") + offset)

    def test_panic_stops_at_its_line(self):
        self.run_to("ask")
        self.step("next", "main", line("print"))
        stop = self.editor.resume("continue")
        text = "index 7 out of bounds for length 2"
        self.assertEqual(("exception", text), (stop["reason"], stop["text"]))
        self.assertEqual([("Account.Entry", line("panic"))], self.stack())
        self.assertEqual("7", self.editor.evaluate("at"))
        details = self.editor.request("exceptionInfo", threadId=self.editor.thread)
        self.assertEqual(text, details["description"])
        self.editor.request("continue", threadId=self.editor.thread)
        self.editor.wait_for_output("crashed\n")
        self.assertEqual(0, self.editor.event("exited")["body"]["exitCode"])
        self.assertNotIn("Breakpoint", self.editor.output)

    def test_panics_can_be_ignored(self):
        self.editor.launch(program=MAIN)
        self.editor.request("setExceptionBreakpoints", filters=[])
        self.editor.start()
        self.assertEqual("exited", self.editor.event("stopped", "exited")["event"])

    def test_a_test_can_be_debugged(self):
        self.run_to("test", launch={"test": "a tenth"})
        self.assertEqual({"fee": "5"}, texts(self.editor.scopes()["Locals"]))

    def test_a_module_stands_for_its_project(self):
        with tempfile.TemporaryDirectory(prefix="a project ") as folder:
            shutil.copytree(BANK, f"{folder}/src")
            with open(f"{folder}/janus.toml", "w") as project:
                project.write('[project]\nentry = "src/main.jan"\n')
            rates = f"{folder}/src/rates.jan"
            self.editor.launch(program=rates)
            self.editor.set_breakpoints(rates, {"line": line("tenth", RATES)})
            self.editor.start()
            self.editor.stop()
            self.assertEqual(os.path.realpath(rates), self.editor.frames()[0]["source"]["path"])

    def test_the_tests_of_a_module_in_a_subfolder(self):
        with tempfile.TemporaryDirectory() as folder:
            os.mkdir(f"{folder}/accounts")
            main = shutil.copy(MAIN, f"{folder}/accounts")
            shutil.copy(RATES, folder)
            self.editor.launch(program=main, test=True, moduleRoot=folder)
            self.editor.set_breakpoints(main, {"line": line("test")})
            self.editor.start()
            self.editor.stop()
            self.assertEqual("5", self.editor.evaluate("fee"))

    def test_build_errors_reach_the_editor(self):
        with tempfile.NamedTemporaryFile("w", suffix=".jan") as source:
            print("func main() do println(missing) end", file=source, flush=True)
            response = self.editor.response(self.editor.send("launch", program=source.name))
        self.assertFalse(response["success"])
        self.assertIn("undefined identifier `missing`", response["message"])
        self.assertIn("println(missing)", self.editor.output)
        response = self.editor.response(self.editor.send("launch", program="absent.jan"))
        self.assertIn("There is no file", response["message"])


if __name__ == "__main__":
    unittest.main()
