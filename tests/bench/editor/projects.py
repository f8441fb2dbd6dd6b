"""Generates the same project in Janus and in Go, and lists the lines that are typed into it.

A project has files of 250 lines. Each file holds two copies of a template, and its code calls
that of an earlier file. All files use a base module. Ten Go files make a package.
"""

from dataclasses import dataclass
from pathlib import Path

LINES_PER_FILE = 250
FILES_PER_PACKAGE = 10
HERE = Path(__file__).parent


@dataclass
class Snippet:
    """Lines that are typed before the line that begins with `anchor`. `#` becomes a new number."""

    anchor: str
    lines: list
    is_in_base: bool = False


@dataclass
class Project:
    language: str
    parts: list
    base: Path
    snippets: list


def parts_of(template, number, qualifier=""):
    """Returns the text of both parts of a file. The first calls the file at half its number."""
    text = (HERE / template).read_text()
    first, second = 2 * number, 2 * number + 1
    earlier = 2 * (number // 2) + 1 if number else first
    return "".join(
        text.replace("@N", str(own)).replace("@P", str(called)).replace("@Q", prefix)
        for own, called, prefix in ((first, earlier, qualifier), (second, first, ""))
    )


def write(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    return path


def janus_project(root, files):
    write(root / "janus.toml", '[project]\nname = "shop"\nentry = "main.jan"\n')
    parts = []
    for number in range(files):
        head = "import base\n" + (f"import part{number // 2}\n" if number else "")
        parts.append(write(root / f"part{number}.jan", head + parts_of("part.jan.in", number)))
    leaves = range(files // 2, files)
    write(
        root / "main.jan",
        "".join(f"import part{number}\n" for number in leaves)
        + "\nfunc main() do\n"
        + "".join(f"    println(fill{2 * number + 1}(3))\n" for number in leaves)
        + "end\n",
    )
    base = write(root / "base.jan", (HERE / "base.jan.in").read_text())
    return Project("janus", parts, base, JANUS_SNIPPETS + JANUS_DECLARATIONS)


def go_project(root, files):
    write(root / "go.mod", "module shop\n\ngo 1.24\n")
    parts = []
    for number in range(files):
        package, other = (f"p{one // FILES_PER_PACKAGE}" for one in (number, number // 2))
        is_foreign = other != package
        head = f'package {package}\n\nimport "fmt"\nimport "shop/base"\n'
        head += f'import "shop/{other}"\n' if is_foreign else ""
        text = parts_of("part.go.in", number, f"{other}." if is_foreign else "")
        parts.append(write(root / package / f"part{number}.go", head + text))
    base = write(root / "base" / "base.go", (HERE / "base.go.in").read_text())
    return Project("go", parts, base, GO_SNIPPETS + GO_DECLARATIONS)


# The snippets go into a method, plain functions, a handler, a function that waits, a function that
# every file calls, and a generic function that every file instantiates.
JANUS_SNIPPETS = [
    Snippet("return sum - percent", ["sum += self.lines.len as i64 * self.id"]),
    Snippet("if total > limit", ["let rest# = clamp_to(limit - order.total(), 0, limit)"]),
    Snippet("let items = order", ['log.info($"order {order.id} is {size}")']),
    Snippet("return counts", ["for order in orders do", '    counts.set("all", #)', "end"]),
    Snippet("reply.send(enough)", ["if order.discount > # do", "    moved += order.id", "end"]),
    Snippet("if not taken", ['let left# = stock.ask(.Count { item: order.customer }) ?? 0']),
    Snippet("return order", ['order.add("nut", order.lines.map(|line| line.count).sum())']),
    Snippet("return scaled / 100", ["let rounded# = (scaled + rate.abs()) / 100"], True),
    Snippet("return null when", ["let half# = items.len / 2"], True),
]
GO_SNIPPETS = [
    Snippet("return sum - base", ["sum += len(self.Lines) * self.Id"]),
    Snippet("if total > limit", ["total += base.ClampTo(limit-order.Total(), 0, limit)"]),
    Snippet("return fmt.Sprintf", ['fmt.Printf("order %d is %s", order.Id, size)']),
    Snippet("return counts", ["for _, one := range orders {", '    counts["all"] = one.Id', "}"]),
    Snippet("take.Reply <-", ["if order.Discount > # {", "    stock.moved += order.Id", "}"]),
    Snippet("if !<-reply", ["stock.moved += stock.items[order.Customer] + len(reply)"]),
    Snippet("return order", ['order.Add("nut", base.LastOf(order.Lines).Count+order.Id)']),
    Snippet("return scaled / 100", ["scaled += (scaled + max(rate, -rate)) / 100"], True),
    Snippet("if count > 0", ["count = min(count, len(items))"], True),
]

# These snippets add a field to a struct, the signature of a function, and an arm to a handler.
JANUS_DECLARATIONS = [
    Snippet("discount: i64", ["weight#: i64 = 0,"]),
    Snippet("func describe", ["func audit#(count: i64, name: String) do", "end"]),
    Snippet("| Count { item,", ["| Count { reply } when moved > # => reply.send(0)"]),
]
GO_DECLARATIONS = [
    Snippet("Discount int", ["Weight# int"]),
    Snippet("func Describe", ["func Audit#(count int, name string) {", "}"]),
    Snippet("case take :=", ["case <-make(chan int, #):"]),
]
