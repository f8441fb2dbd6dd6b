// Quick fixes, renaming and formatting. Each test applies the edits and looks at the result.
const fs = require("node:fs");
const { assert, editorTest, protocol } = require("./editor.js");
const bank = require("./bank.js");

const main = "src/main.jan";
const account = "src/account.jan";

const actionsAt = (editor, file, range) =>
    editor.request("codeAction", file, undefined, { range, context: { diagnostics: [] } });

// Applies the first fix of the first diagnostic, and returns the new text, which must be correct.
async function fixed(editor, text) {
    editor.open("fix.jan", text);
    const [problem] = await editor.diagnostics("fix.jan");
    assert.ok(problem, `no diagnostic for ${text}`);
    const [action] = await actionsAt(editor, "fix.jan", problem.range);
    assert.ok(action, `no fix for ${problem.message}`);
    editor.apply(action.edit);
    assert.deepEqual(await editor.diagnostics("fix.jan"), [], editor.text("fix.jan"));
    return editor.text("fix.jan");
}

const inMain = (body) => `func main() -> !void do\n    ${body}\nend\n`;

editorTest("hints become quick fixes", {}, async (editor) => {
    const point = "struct P { size: i64 }\n";
    const counter = (body) =>
        `message M { Add }\nactor A implements M do\n    receive do\n        | Add => println(1)\n    end\nend\n${inMain(body)}`;
    for (const [source, wrong, right] of [
        [inMain("let total = 1\n    println(@)"), "totl", "total"],
        [point + inMain("println(P { size: 1 }.@)"), "sise", "size"],
        [inMain("@ 1\n    n += 1\n    println(n)"), "let n =", "var n :="],
        [inMain("@n = 1\n    println(n)"), "", "let "],
        [inMain('fs.read("a")@\n    println(1)'), "", "?"],
        [`${point}impl P { func f(self) -> i64 do @size end }\n`, "", "self."],
        [`func f(n: &mut i64) do n += 1 end\n${inMain("var n := 1\n    f(@n)")}`, "", "&mut "],
        [`async func f() -> i64 do 1 end\n${inMain("println(@f())")}`, "", "await "],
        [counter("(spawn A).@(.Add)"), "cast", "send"],
        [counter("(spawn A).send(.@)"), "Addd", "Add"],
        ["grain G do\n    @ var n: i64\nend\n", "@transeint", "@transient"],
        ["@ Line { x: i64 }\n", "strct", "struct"],
        ["import std.@\n", "mth", "math"],
    ]) {
        assert.equal(await fixed(editor, source.replace("@", wrong)), source.replace("@", right));
    }
});

// In each source, «old→new» marks what the fix changes.
async function expectFixes(editor, sources) {
    const change = /«([^→]*)→([^»]*)»/g;
    for (const source of sources) {
        const text = await fixed(editor, source.replace(change, "$1"));
        assert.equal(text, source.replace(change, "$2"));
    }
}

const func = (head, ...lines) => `func ${head} do\n    ${lines.join("\n    ")}\nend\n`;

editorTest("the syntax of other languages is fixed", {}, (editor) =>
    expectFixes(editor, [
        inMain("var n := 1\n    n«++→ += 1»\n    println(n)"),
        inMain("var n := 1\n    n«--→ -= 1»\n    println(n)"),
        inMain(`println(«'text'→"text"»)`),
        inMain(`let text: String = «'a'→"a"»\n    println(text)`),
        inMain("«i64 n→let n: i64» = 1\n    println(n)"),
        inMain("println([1].map(«n =>→|n|» n + 1))"),
        "«type P struct→struct P» { x: i64 }\n",
        "struct P { «var →»x: i64 }\n",
        "«public →»func f() do end\n",
        func("f(n«→:» i64)", "println(n)"),
        func("f(«i64 n→n: i64»)", "println(n)"),
        func("f() -> (i64, i64)", "return «1, 2→(1, 2)»"),
        inMain("var n «=→:=» 1\n    n += 1\n    println(n)"),
        func("f(b: bool)", "if b do f(b)« end→»", "else f(b) end"),
        func("f(n: i64) -> f64", "«f64(n)→(n as f64)».sqrt()"),
        func("f(n: i64) -> f64", "«f64(n + 1)→((n + 1) as f64)»"),
        "error E { Bad }\n" + func("f() -> !void", "«throw→fail» E.Bad"),
        func("f(task: Task[i64])", "println(«task.await→await task»)"),
        func("f(n: &mut i64)", "n«++→ += 1»"),
    ]),
);

editorTest("values of the wrong type are converted", {}, (editor) => {
    const read = func("read() -> !String", '"a"');
    return expectFixes(editor, [
        func("f(n: i64) -> i32", "n«→ as i32»"),
        func("f(n: i64) -> i32", "return «n+1→(n+1) as i32»"),
        func("f(n: [i64]) -> i32", "n[1 + 1].abs()«→ as i32»"),
        func("f(n: i64, x: f64) -> f64", "x / n«→ as f64»"),
        func("f(n: i64, x: f64) -> f64", "«n * 2→(n * 2) as f64» + x"),
        func("f(n: i64) -> String", '«n→$"{n}"»'),
        func("f(n: i64) -> String", '"n: " ++ «n→$"{n}"»'),
        func("f(n: ?i64)", "if n«→ != null» do println(1) end"),
        func("f(n: ?i64) -> bool", "not «n→(n != null)»"),
        "type Id = unique i64\n" + func("f(n: i64) -> Id", "«n→Id(n)»"),
        "type Id = unique i64\n" + func("f(id: Id) -> i64", "id«→ as i64»"),
        read + func("f() -> ?String", "read()«→.ok()»"),
        read + inMain("let text: String = read()«→?»\n    println(text)"),
        read + inMain("println(read()«→?».len)"),
        func("g() -> !i64", "1") + inMain("println(1 + g()«→?»)"),
        func("g() -> ![i64]", "[1]") + inMain("for n in g()«→?» do println(n) end"),
        func("f(n: i64)", "for i in «→0..<»n do println(i) end"),
        func("f(text: String)", "for c in text«→.chars()» do println(c) end"),
        func("f(text: String) -> String", "text.trim«→()»"),
        "struct P { x: i64, y: i32 }\n" +
            func("f(x: i64, y: i64) -> P", "P { «y→y: y as i32», x }"),
    ]);
});

editorTest("statements and declarations are fixed", {}, async (editor) => {
    const error = "error E { Bad }\n";
    const actor = (head, member = "") => `message M { Add(i64), Get(Reply[i64]) }
actor ${head} do
    ${member}
    receive do
        | Add(n) => println(n)
        | Get(reply) => reply.send(1)
    end
end
`;
    const counter = actor("A implements M");
    const shape = "trait T { func f(self, n: i64) }\nstruct P { x: i64 }\n";
    const method = "\n    func f(self, n: i64) do\n        todo()\n    end\n";
    await expectFixes(editor, [
        func("f()«→ -> !void»", 'println(fs.read("a")?)'),
        func("f() -> «→!»i64", 'let text = fs.read("a")?', "text.len"),
        error + func("f()«→ -> void ! E»", "fail E.Bad"),
        error + func("f() -> i64«→ ! E»", "fail E.Bad"),
        error + inMain("«→fail »E.Bad when args().is_empty\n    println(1)"),
        inMain("var n := 1\n    n «==→=» 2\n    println(n)"),
        func("f()", "f«→()»", "println(1)"),
        func("f(n: i64) -> i64", "«→var n := n\n    »n += 1", "n"),
        "struct P { x: i64 }\nimpl P { func f(«→self») -> i64 do self.x end }\n",
        "struct P { x: i64 }\nimpl P { func f(«→self, »n: i64) -> i64 do self.x + n end }\n",
        `${shape}impl T for P {«→${method}»}\n`,
        `${shape}impl T for P {«\n→${method}»}\n`.replaceAll("\n", "\r\n"),
        shape + func("f(t: «→&dyn »T)", "t.f(1)"),
        actor("A«→ implements M»"),
        actor("A(size: i64)«→ implements M»"),
        actor("A implements M", "«func on_start()→on_start» do println(1) end"),
        inMain("println(Context.new().has(.fs_rea«→d»))"),
        counter + inMain("let a = «→spawn »A()\n    a.send(.Add(1))"),
        counter + func("f(a: «A→ActorRef[M]»)", "a.send(.Add(1))"),
        counter + func("f(a: ActorRef[M])", "a.«Add(1)→send(.Add(1))»"),
        counter + func("f(a: ActorRef[M]) -> i64", "a.«Get()→ask(.Get)» ?? 0"),
    ]);
});

editorTest("a private function is exported", { "lib.jan": "" }, async (editor) => {
    editor.open("lib.jan", "pub func f() do end\n/// Is private.\nfunc g() do end\n");
    editor.open("fix.jan", "use lib.{g}\n" + inMain("g()"));
    const [{ range }] = await editor.diagnostics("fix.jan");
    editor.apply((await actionsAt(editor, "fix.jan", range))[0].edit);
    assert.match(editor.text("lib.jan"), /private.\npub func g/);
    editor.change("fix.jan", editor.text("fix.jan"));
    assert.deepEqual(await editor.diagnostics("fix.jan"), []);

    editor.change("lib.jan", "pub func f() do end\nfunc other() do end; func g() do end\n");
    assert.deepEqual(await actionsAt(editor, "fix.jan", range), []);
});

editorTest("no fix breaks the code or hides a mistake", {}, async (editor) => {
    for (const text of [
        func("f(x: f64)", "var n: i64 := 1", "n += x", "println(n)"),
        func("f() -> String", 'fs.read("a")'),
        inMain(`println('say "a"')`),
        func("f(n: i64 ! Error) -> String", "n"),
        func("f(n: ?i64) -> String", "n"),
        func("f(data: Bytes) -> String", '"data: " + data'),
        func("f(data: Bytes) -> String", "String(data)"),
        func("f(data: Bytes) -> String", "str(data)"),
        func("f(text: String) -> i64", "i64(text)"),
        func("f(sum: i64, n: i64) -> f64", "sum / n"),
        func("f(part: i64, all: i64, x: f64) -> f64", "part / all * 100 * x"),
        func("f(b: ?bool)", "if b do println(1) end"),
        func("f()", "return", "println(1)"),
        "struct P { x: i64 }\n" + func("f(p: P)", "p.x = 1"),
        "message M { Stop }\n" + func("f(a: ActorRef[M])", "a.Stop(1)"),
        func("f()", "static var n := 0", "n += 1"),
        func("f(n: &mut i64)", "println(n++)"),
        inMain(`println('it\\'s')`),
        func("f() -> (i64, i64)", "return 1,", "    2"),
    ]) {
        editor.open("fix.jan", text);
        const [{ range }] = await editor.diagnostics("fix.jan");
        assert.deepEqual(await actionsAt(editor, "fix.jan", range), [], text);
    }
});

editorTest("missing arms are added to a receive", {}, async (editor) => {
    const actor = (arms) => `message M { A, B { x: i64, y: i64 }, C(i64, Reply[i64]) }
actor Worker implements M do
    receive do
        | A => println(1)  // first
${arms}    end
end
`;
    const added = "        | B { x, y } => todo()\n        | C(value1, reply) => todo()\n";
    assert.equal(await fixed(editor, actor("")), actor(added));

    // The action is also offered without a warning, and keeps the last arm last.
    const rest = "        | _ => println(2)\n";
    editor.open("fix.jan", actor(rest));
    const start = editor.position("fix.jan", "‸receive");
    editor.apply((await actionsAt(editor, "fix.jan", { start, end: start }))[0].edit);
    assert.equal(editor.text("fix.jan"), actor(added + rest));
    assert.deepEqual(await actionsAt(editor, "fix.jan", { start, end: start }), []);

    editor.open("fix.jan", actor("").replace(/ *\| A.*\n/, ""));
    editor.apply((await actionsAt(editor, "fix.jan", { start, end: start }))[0].edit);
    assert.equal(editor.text("fix.jan"), actor(added).replace(/println.*/, "todo()"));
});

editorTest("missing arms are added to a match", {}, async (editor) => {
    const days = (arms) => `enum Day { Mo, Tu, We, Th, Fr, Sa, Su }
func f(day: Day) -> i64 do
    match day do
        | Mo => 1
${arms}    end
end
`;
    const added = ["Tu", "We", "Th", "Fr", "Sa", "Su"].map((day) => `        | ${day} => todo()\n`);
    assert.equal(await fixed(editor, days("")), days(added.join("")));
    const empty = days("").replace("        | Mo => 1\n", "").replace(" -> i64", "");
    assert.match(await fixed(editor, empty), /day do\n {8}\| Mo => todo[^]*Su => todo\(\)\n {4}end/);
    assert.match(
        await fixed(editor, inMain("match args().first do | Some(a) => println(a) end")),
        /null => todo/,
    );
    assert.match(
        await fixed(editor, days("").replaceAll("\n", "\r\n")),
        /1\r\n +\| Tu => todo\(\)\r\n/,
    );
});

editorTest("missing arms leave block comments whole", {}, async (editor) => {
    const match = (rest) => inMain(`match args().first do | Some(a) => println(a) ${rest}`);
    assert.match(await fixed(editor, match("/* one */ end")), /\/\* one \*\/\n +\| null => todo/);
    const twoLines = match("/* one\n two */\n    end");
    assert.match(await fixed(editor, twoLines), /two \*\/\n +\| null => todo/);
});

// Renames, checks that the program is still correct, and returns the lines that have changed.
async function renamed(editor, file, place, newName) {
    const before = [main, account].flatMap((name) => editor.text(name).split("\n"));
    const files = editor.apply(await editor.request("rename", file, place, { newName }));
    for (const name of files) assert.deepEqual(await editor.diagnostics(name), []);
    const lines = files.flatMap((name) => editor.text(name).split("\n"));
    return lines.filter((line) => !before.includes(line)).map((line) => line.trim());
}

editorTest("a rename reaches every use, and expands shorthands", bank, async (editor) => {
    assert.equal((await renamed(editor, main, "‸balance_of", "funds")).length, 3);
    assert.equal((await renamed(editor, main, "‸timeout: 50", "limit")).length, 3);
    assert.equal((await renamed(editor, main, "p.‸area", "size")).length, 3);
    assert.equal((await renamed(editor, main, "struct ‸Point", "Dot")).length, 5);
    assert.deepEqual(await renamed(editor, account, "+= ‸amount", "sum"), [
        "| Deposit { amount: sum, note } => do",
        "balance += sum",
        "entries.push(Entry { amount: sum, note: note })",
    ]);
    assert.deepEqual(await renamed(editor, main, "5, ‸note", "text"), [
        'ann.send(.Deposit { amount: 5, text: "gift" })',
        'Deposit { amount: i64, @was("note") text: String },',
        "| Deposit { amount: sum, text: note } => do",
        '| Close => Account("bank").post(.Deposit { amount: balance, text: owner })',
    ]);
});

const trip = {
    [account]: "",
    [main]: `struct Leg { miles: i64 }
grain Trip(id: i64) implements Workflow[Leg, i64] do
    on_run(leg) do
        let fare = leg.miles
        step.sleep("travel", 1.days)?
        let tip = fare / 10
        return tip
    end
end
`,
};

editorTest("renaming what a workflow stores strands no instance", trip, async (editor) => {
    const first = async (...rename) => (await renamed(editor, main, ...rename))[0];
    assert.equal(await first("let ‸fare", "price"), '@was("fare") let price = leg.miles');
    assert.equal(await first("let ‸tip", "extra"), "let extra = price / 10");
    assert.equal(await first("{ ‸miles", "length"), 'struct Leg { @was("miles") length: i64 }');
});

const blog = {
    [account]: "",
    [main]: `@index(author, created)
grain Article(author: String, slug: String) do
    @column var created: i64
end
func main() -> !void do
    println(Article.count_by_author_and_created("ann")?)
end
`,
};

editorTest("a rename reaches compound indexes and their queries", blog, async (editor) => {
    assert.deepEqual(await renamed(editor, main, "author, ‸created", "day"), [
        "@index(author, day)",
        '@was("created") @column var day: i64',
        'println(Article.count_by_author_and_day("ann")?)',
    ]);
    assert.equal((await renamed(editor, main, "Article(‸author", "writer")).length, 3);
});

const tour = {
    [account]: "",
    [main]: `pub func book(mut seat: i64) -> !void do
    seat += 1
    step.run("book", || println(seat))?
end
func plain(number: i64) -> i64 do number end
grain Tour(id: i64) implements Workflow[[(i64, i64)], void] do
    on_run(legs) do
        for from, miles in legs do
            book(plain(from + miles))?
        end
        @was(step: "count") let (low, high) = step.run("bounds", || (1, 2))?
        if let Some(leg) = legs.first do
            step.run("show", || println(leg, low, high))?
        end
        for quick in legs do println(quick) end
    end
end
`,
};

editorTest("renaming a pattern's name, a parameter or a helper adds @was", tour, async (editor) => {
    const first = async (...rename) => (await renamed(editor, main, ...rename))[0];
    assert.equal(await first("‸miles in", "km"), '@was("from", "miles") for from, km in legs do');
    assert.equal(await first("‸from, km", "at"), '@was("from", "miles") for at, km in legs do');
    assert.match(await first("(‸low, high) =", "min"), /^@was\("low", "high", step: "count"\)/);
    assert.match(await first("Some(‸leg)", "one"), /^@was\("leg"\) if let Some\(one\)/);
    assert.match(await first("mut ‸seat", "place"), /^pub func book\(@was\("seat"\) mut place:/);
    assert.match(await first("func ‸book", "reserve"), /^@was\("book"\) pub func reserve\(/);
    assert.match(await first("func ‸reserve", "book"), /^pub func book\(/);
    assert.doesNotMatch(await first("for ‸quick", "fast"), /@was/);
    assert.doesNotMatch(await first("(‸number:", "value"), /@was/);
    assert.doesNotMatch(await first("func ‸plain", "same"), /@was/);
});

const sale = {
    [account]: "",
    [main]: `message PayMsg { Pay }
func pay(to: GrainRef[PayMsg]) -> !void do
    step.sleep("wait", 1.days)?
    to.post(.Pay)
end
grain Sale(id: i64) implements Workflow[GrainRef[PayMsg], void] do
    on_run(to) do pay(to)? end
    on_returned(_to, message) do
        let _payment: PayMsg = message
    end
end
`,
};

editorTest("on_returned follows the edits of a helper and of its call", sale, async (editor) => {
    editor.open(main);
    assert.deepEqual(await editor.codes(main), []);
    for (const [before, after, code] of [
        ["pay(to)?", "println(to)", "S2001"],
        ["to.post(.Pay)", "println(to)", "S2001"],
        ['step.sleep("wait", 1.days)?', "println(to)", "P0010"],
    ]) {
        editor.change(main, sale[main].replace(before, after));
        assert.ok((await editor.codes(main)).includes(code), before);
        editor.change(main, sale[main]);
        assert.deepEqual(await editor.codes(main), []);
    }
});

editorTest("renaming what is stored or sent loses no data", bank, async (editor) => {
    fs.writeFileSync(editor.path("old.json"), editor.janusc("schema", "show", main).stdout);
    const first = async (...rename) => (await renamed(editor, account, ...rename))[0];
    assert.equal(await first("var ‸balance", "cash"), '@was("balance") var cash: i64');
    assert.equal(await first("var ‸cash", "money"), '@was("balance") var money: i64');
    assert.equal(await first("‸Close,", "Shut"), '@was("Close") Shut,');
    assert.equal(
        await first("{ ‸amount", "sum"),
        'struct Entry { @was("amount") sum: i64, note: String }',
    );
    assert.equal(await first("message ‸AccountMsg", "Order"), '@was("account.AccountMsg")');
    assert.deepEqual(await renamed(editor, main, "row.‸city", "town"), [
        'for row in Account.by_town("Oslo", limit: null)? do println(row.town) end',
        '@was("city") @index var town: String',
    ]);
    for (const file of [main, account]) fs.writeFileSync(editor.path(file), editor.text(file));
    const diff = editor.janusc("schema", "diff", "old.json", main);
    // The comparison needs the runtime's tool, which a build of janusc alone lacks.
    assert.ok(diff.status === 0 || diff.stderr.includes("janus-state"), diff.stdout + diff.stderr);

    assert.equal(await first("var ‸money", "balance"), "var balance: i64");
    assert.equal(await first("var ‸visits", "calls"), "@transient var calls: i64");
    assert.deepEqual(
        (await renamed(editor, main, "Point { ‸x", "left")).filter((line) => /@was/.test(line)),
        [],
    );
});

const team = {
    [account]: "",
    [main]: `grain Box do
    var size: i64
end
actor Worker(size: i64) do
    on_start do println(size) end
end
supervisor Team do
    child Worker(size: 1)
end
func main() do
    println(Team.start().child("Worker").is_alive())
end
`,
};
editorTest("a grain keeps its stored name, and a child its id", team, async (editor) => {
    assert.deepEqual(await renamed(editor, main, "‸Box", "Case"), [
        '@name("main.Box")',
        "grain Case do",
    ]);
    assert.deepEqual(await renamed(editor, main, "‸Case", "Box"), ["grain Box do"]);
    assert.match((await renamed(editor, main, "‸Worker", "Hand")).join(), /child\("Hand"\)/);
    assert.equal((await renamed(editor, main, "Hand(‸size: 1", "count")).length, 3);
});

const moves = {
    [account]: "",
    [main]: `enum Move { Up { by: i64 }, Down { by: i64 } }
func size(move: Move) -> i64 do
    match move do
        | Up { by } | Down { by } => by
    end
end
`,
};
editorTest("a rename reaches every alternative of a pattern", moves, async (editor) => {
    assert.deepEqual(await renamed(editor, main, "=> ‸by", "n"), [
        "| Up { by: n } | Down { by: n } => n",
    ]);
    assert.match((await renamed(editor, main, "Down { ‸by: i64", "far"))[1], /Down { far: n }/);
});

const shelf = {
    [account]: "",
    [main]: "grain Shelf(id: i64) do\r\n    @index var size: i64\r\nend\r\n",
};
editorTest("a grain with an index keeps its only stored name", shelf, async (editor) => {
    await renamed(editor, main, "‸Shelf", "Rack");
    await renamed(editor, main, "‸Rack", "Stand");
    assert.match(editor.text(main), /^@name\("main.Shelf"\)\r\ngrain Stand/);
});

const door = {
    [account]: "",
    [main]: `struct Door { id: i64 }
impl Door { func release(self) do println(self.id) end }
impl Door { func knock(self) do println(self.id) end }
struct Book { id: i64 }
impl Book { func close(self) do println(self.id) end }
func main() do
    using door = Door { id: 1 } do door.knock() end
end
`,
};
editorTest("a rename does not change what `using` calls", door, async (editor) => {
    const rename = (place, newName) => editor.request("rename", main, place, { newName });
    await assert.rejects(rename("‸release", "shut"), /`using` at main.jan:7 .* `release`/);
    await assert.rejects(rename("‸knock", "close"), /`using` at main.jan:7 .* `close`/);
    assert.equal((await renamed(editor, main, "‸close", "shut")).length, 1);
});

editorTest("a rename that would break the program is refused", bank, async (editor) => {
    const refusal = (message) => ({ code: protocol.LSPErrorCodes.RequestFailed, message });
    editor.open(
        main,
        bank[main] +
            "extern func labs(n: i64) -> i64\nfunc f(a: i64) -> i64 do\n    let b = 1\n    a + b\nend\n",
    );
    for (const [place, newName, reason] of [
        ["let ‸total", "while", /is a keyword/],
        ["let ‸total", "2x", /not a valid name/],
        ["let ‸total", "a b", /not a valid name/],
        ["let ‸total", "", /not a valid name/],
        ["Point { ‸x", "y", /would cause an error at main.jan:3/],
        ["struct ‸Point", "Shape", /declared twice/],
        ["let ‸b =", "a", /would refer to another declaration|declared twice/],
        ["func ‸doubled", "balance_of", /would cause an error|would refer/],
    ]) {
        await assert.rejects(
            editor.request("rename", main, place, { newName }),
            refusal(reason),
            newName,
        );
    }
    for (const [place, reason] of [
        [".‸map", /the language defines it/],
        ["func ‸main", /the program starts there/],
        ["import ‸account", /rename its file/],
        ["‸labs", /name in C\+\+/],
        ["‸return", /not on a name/],
    ]) {
        await assert.rejects(editor.request("prepareRename", main, place), refusal(reason), place);
    }
    editor.change(main, bank[main].replace("    let p =", "    ) ) doubled\n    let p ="));
    await assert.rejects(
        editor.request("rename", main, "func ‸doubled", { newName: "twice" }),
        refusal(/an error hides what `doubled`/),
    );
});

editorTest("formatting equals janusc fmt, and leaves broken code alone", bank, async (editor) => {
    editor.open(main, bank[main].replaceAll("    ", "\t ").replace(" * ", "*"));
    editor.apply({ changes: { [editor.uri(main)]: await editor.request("formatting", main) } });
    assert.equal(editor.text(main), bank[main]);
    assert.deepEqual(await editor.request("formatting", main), []);
    editor.change(main, "func   main( do\n");
    assert.deepEqual(await editor.request("formatting", main), []);
});

editorTest("surprising code has quick fixes", { "fix.jan": "" }, async (editor) => {
    for (const [wrong, right] of [
        ['0.."a".len', '0..<"a".len'],
        ["[1].first ?? 0 + 1", "([1].first ?? 0) + 1"],
        ["'a'", "('a' as char)"],
        ['["a"].map(|key| { key: 1 })', '["a"].map(|key| { (key): 1 })'],
    ]) {
        assert.equal(await fixed(editor, inMain(`println(${wrong})`)), inMain(`println(${right})`));
    }
});
