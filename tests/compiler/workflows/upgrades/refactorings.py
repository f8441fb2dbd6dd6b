"""refactorings.py JANUSC: `schema diff` must accept everyday refactorings of order.jan.

The list was written before the check that judges it. Do not adapt an entry to the compiler.
"""

import subprocess
import sys
import tempfile
from pathlib import Path

# The refactorings that `schema diff` does not accept. The test fails if one of them passes.
KNOWN_NOT_TO_PASS = {
    "move a declaration to the top",  # Instances at the earlier steps have not set the variable.
}

GRAIN = "grain Order("
FIRST_LINE = "        fail OrderError.Empty when"
LABEL = '            let label = step.run("label", || print_label(purchase.customer, line.sku))?\n'
SHIP = ('            step.ask("ship", Carrier("post"), '
        ".Ship { label: label, quantity: line.quantity })?\n")
APPROVAL = """\
        if amount > 1000 do
            step.until("approval", || decision != null, timeout: 3.days)?
            fail OrderError.Rejected unless decision == true
        end
"""
FOLLOW_UP = """\
func follow_up(recipient: String, subject: String) -> !void do
    step.run("confirm", || send_mail(recipient, subject))?
    step.sleep("settle in", 7.days)?
    step.run("survey", || send_mail(recipient, "How did we do?"))?
end
"""
FOLLOW_UP_CALL = 'follow_up(purchase.customer, "Your order has arrived")?'


def insert(text, before):
    return before, text + before


# Each entry has a name, the number of things that it renames or moves, and pairs of an old and a
# new text. Every occurrence of the old text is replaced.
REFACTORINGS = [
    ("name a literal with a local constant", 0, [
        ("2.days", "delivery_time"),
        insert("        let delivery_time = 2.days\n", FIRST_LINE)]),
    ("name a literal with a module constant", 0, [
        ("> 1000", "> APPROVAL_LIMIT"),
        insert("const APPROVAL_LIMIT = 1000\n\n", GRAIN)]),
    ("name a repeated field of the input", 0, [
        ("purchase.customer", "customer"),
        insert("        let customer = purchase.customer\n", FIRST_LINE)]),
    ("name a repeated grain", 0, [
        ('Stock("main")', "stock"),
        insert('        let stock = Stock("main")\n', "        let hold")]),
    ("name a condition", 0, [
        ("if amount > 1000", "let needs_approval = amount > 1000\n        if needs_approval")]),
    ("name a part of an expression", 0, [
        ("+ shipping_fee(purchase.total)", "+ fee"),
        insert("        let fee = shipping_fee(purchase.total)\n", "        let amount")]),

    ("rename a variable", 1, [
        ("let hold =", '@was("hold") let reservation ='),
        ("hold: hold", "hold: reservation")]),
    ("rename a step", 1, [
        ('step.sleep("delivery"', '@was("delivery") step.sleep("in transit"')]),
    ("rename a step that has a result", 1, [
        ('let receipt = step.run("charge"', '@was(step: "charge") let receipt = step.run("pay"')]),
    ("rename a compensation", 1, [
        ('step.run("refund"', '@was("refund") step.run("pay back"')]),
    ("rename a helper with steps", 1, [
        ("follow_up", "after_sale"),
        ("func after_sale", '@was("follow_up") func after_sale')]),
    ("rename a plain helper", 0, [("shipping_fee", "postage")]),
    ("rename a parameter of a helper", 1, [
        ("recipient", "address"),
        ("follow_up(address", 'follow_up(@was("recipient") address')]),
    ("rename the input", 0, [("purchase", "order")]),
    ("rename a loop variable", 1, [
        ("for line in", '@was("line") for item in'),
        ("line.", "item.")]),
    ("rename a field of the grain", 1, [
        ("decision", "verdict"),
        ("var verdict", '@was("decision") var verdict')]),

    ("extract a plain helper", 0, [
        ("purchase.total + shipping_fee(purchase.total)", "amount_due(purchase)"),
        insert("func amount_due(purchase: Purchase) -> i64 do\n"
               "    purchase.total + shipping_fee(purchase.total)\nend\n\n", GRAIN)]),
    ("extract the body of a loop", 1, [
        (LABEL + SHIP, "            ship_line(purchase.customer, line)?\n"),
        insert('@was("on_run") func ship_line(customer: String, line: Line) -> !void do\n'
               + LABEL.replace("purchase.", "") + SHIP + "end\n\n", GRAIN)]),
    ("extract a branch into a method", 1, [
        (APPROVAL, "        await_approval(amount)?\n"),
        insert('    @was("on_run") func await_approval(amount: i64) -> !void do\n'
               + APPROVAL + "    end\n\n", "    on_run")]),
    ("inline a plain helper", 0, [
        ("shipping_fee(purchase.total)", "(if purchase.total >= 50 do 0 else 5 end)")]),
    ("inline a helper with steps", 0, [
        (FOLLOW_UP, ""),
        (FOLLOW_UP_CALL,
         'step.run("confirm", || send_mail(purchase.customer, "Your order has arrived"))?\n'
         'step.sleep("settle in", 7.days)?\n'
         'step.run("survey", || send_mail(purchase.customer, "How did we do?"))?')]),
    ("turn a literal of a helper into a parameter", 0, [
        ("7.days", "delay"),
        ("subject: String)", "subject: String, delay: Duration)"),
        ('has arrived")', 'has arrived", 7.days)')]),
    ("reorder the parameters of a helper", 0, [
        ("recipient: String, subject: String", "subject: String, recipient: String"),
        (FOLLOW_UP_CALL, 'follow_up("Your order has arrived", purchase.customer)?')]),

    ("write a guard as an if", 0, [
        ("fail OrderError.Empty when purchase.lines.is_empty",
         "if purchase.lines.is_empty do\n            fail OrderError.Empty\n        end")]),
    ("add types and comments", 0, [
        ("let amount =", "// Shipping is charged with the goods.\n        let amount: i64 ="),
        ("let receipt =", "let receipt: String ="),
        ("var parcels :=", "var parcels: i64 :=")]),
    ("move a declaration to the top", 0, [
        ("        var parcels := 0\n", ""),
        insert("        var parcels := 0\n", FIRST_LINE)]),
    ("add a log line", 0, [
        insert('        log.info($"order {id} is paid")\n', '        Ledger("sales")')]),
    ("tune the retries of an effect", 0, [("attempts: 5", "attempts: 8, timeout: 30.seconds")]),
    ("reword a mail", 0, [("How did we do?", "Tell us what you think")]),
    ("add a query", 0, [
        ("Decide { yes: bool }", "Decide { yes: bool }, Status(Reply[WorkflowStatus])"),
        ("receive do | Decide { yes } => decision = yes end",
         "receive do\n        | Decide { yes } => decision = yes\n"
         "        | Status(reply) => reply.send(status)\n    end")]),
]


def refactored(source, replacements):
    for old, new in replacements:
        assert old in source, f"order.jan lacks {old!r}"
        source = source.replace(old, new)
    return source


def main(janusc, folder):
    released = Path(__file__).with_name("order.jan")
    schema, edited = folder / "old.json", folder / "order.jan"
    schema.write_bytes(subprocess.check_output([janusc, "schema", "show", released]))
    passed = surprises = 0
    for name, renamed, replacements in REFACTORINGS:
        source = refactored(released.read_text(), replacements)
        assert source.count("@was") <= renamed, f"'{name}' has too many annotations"
        edited.write_text(source)
        diff = subprocess.run([janusc, "schema", "diff", schema, edited], text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
        passed += diff.returncode == 0
        if (diff.returncode == 0) == (name in KNOWN_NOT_TO_PASS):
            surprises += 1
            print(f"FAILED: {name}: the exit code {diff.returncode} contradicts KNOWN_NOT_TO_PASS")
            print(diff.stdout)
    print(f"{passed} of {len(REFACTORINGS)} refactorings pass")
    return 1 if surprises else 0


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as work:
        sys.exit(main(sys.argv[1], Path(work)))
