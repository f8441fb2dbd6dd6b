// Completion and signature help, mostly in code that is still incomplete.
const { assert, editorTest } = require("./editor.js");
const bank = require("./bank.js");

const main = "src/main.jan";
const account = "src/account.jan";

// Types a line before the line that contains `before`, and sends a request at its ‸ or its end.
function typing(editor, method, line, file = main, before = "    println([total]") {
    const text = bank[file].replace(before, () => `    ${line.replace("‸", "")}\n${before}`);
    editor.documents.has(file) ? editor.change(file, text) : editor.open(file, text);
    const marked = line.includes("‸") ? line : `${line}‸`;
    return editor.request(method, file, `    ${marked}\n${before}`);
}

const items = async (editor, ...where) => (await typing(editor, "completion", ...where)).items;
const labels = async (...typed) => (await items(...typed)).map(({ label }) => label);

async function offers(editor, line, wanted, unwanted = [], ...where) {
    const found = await labels(editor, line, ...where);
    assert.deepEqual(
        wanted.filter((name) => !found.includes(name)),
        [],
        `${line} offers ${found}`,
    );
    assert.deepEqual(
        unwanted.filter((name) => found.includes(name)),
        [],
        line,
    );
}

editorTest("a dot offers the members of the receiver's type", bank, async (editor) => {
    await offers(
        editor,
        "let sum = p.x + p.",
        ["x", "y", "area", "doubled"],
        ["len", "balance_of"],
    );
    await offers(editor, "ann.", ["send", "ask", "stop"], ["balance", "post"]);
    await offers(editor, "[p].first?.", ["x"], ["unwrap"]);
    await offers(editor, "(1, p).", ["0", "1"], ["2"]);
    await offers(editor, 'println($"{p.', ["x"]);
    await offers(editor, "[p].map(|each| each.", ["y"]);
    await offers(editor, "sleep(total.", ["seconds", "abs", "clamp", "checked_add"]);
    await offers(editor, "crypto.hmac_sha256([p].first?.", ["x"]);
    await offers(
        editor,
        "self.",
        ["balance", "owner", "remind", "post", "enlist"],
        [],
        account,
        "            visits +=",
    );
    const refusing = "    | _ when balance < 0 => reply.";
    await offers(editor, refusing, ["send", "fail"], ["ok", "wait"], account, "        | Close");
    const push = (await items(editor, '["a"].pu')).find(({ label }) => label === "push");
    assert.match(push.detail, /^func push\(self, \w+: String\)$/);
});

const logs = {
    [main]: `grain Log do
    var lines: Table[i64, String]
    on_activate do
    lines.clear()
    end
end
`,
};

editorTest("a table offers its own methods, with their manual", logs, async (editor) => {
    editor.open(main, logs[main].replace("clear()", ""));
    const found = (await editor.request("completion", main, "lines.‸")).items;
    const names = found.map(({ label }) => label);
    assert.ok(["set", "before", "remove_range"].every((name) => names.includes(name)));
    assert.ok(!["len", "keys", "cursor", "discard"].some((name) => names.includes(name)));
    editor.change(main, logs[main]);
    const hover = await editor.request("hover", main, "lines.cl‸ear");
    assert.match(hover.contents.value, /Removes all entries, without reading/);
    const types = (await editor.request("completion", main, "lines: Tab‸le")).items;
    assert.ok(types.some(({ label }) => label === "Table"));
});

editorTest("a dot offers the members of types, grains and modules", bank, async (editor) => {
    await offers(editor, "Account.", ["all", "by_city", "count_by_city"], ["by_balance", "get"]);
    await offers(editor, "let m = AccountMsg.", ["Deposit", "Close"]);
    await offers(editor, "account.", ["balance_of", "Entry"], ["doubled"]);
    await offers(editor, "math.", ["sqrt"], ["String"]);
    await offers(editor, "cluster.", ["nodes", "idle"]);
    await offers(editor, "let r: http.", ["Request"]);
    await offers(editor, "let top = i64.", ["MAX"]);
});

editorTest("messages are completed with their fields", bank, async (editor) => {
    const found = await items(editor, "ann.ask(.");
    assert.deepEqual(
        found.map(({ textEdit }) => textEdit.newText),
        ["Deposit { amount: $1, note: $2 }", "Balance", "Close"],
    );
    assert.equal(found[0].documentation.value, "Adds money to the account.");
    assert.deepEqual(await labels(editor, "ann.send(.Deposit { amount: 1, "), ["note"]);
    assert.deepEqual(await labels(editor, "let q = Point { "), ["x", "y"]);
    const arms = await items(editor, "| Dep", account, "        | Close");
    assert.deepEqual(
        arms.map(({ textEdit }) => textEdit.newText),
        ["Deposit { amount, note }"],
    );
    assert.deepEqual(await labels(editor, "| Deposit { ", account, "        | Close"), [
        "amount",
        "note",
    ]);
});

editorTest("a word offers locals, declarations, modules and keywords", bank, async (editor) => {
    assert.equal((await labels(editor, "println(to"))[0], "total");
    await offers(editor, "let v = ba", ["balance_of", "base64"], ["balance"]);
    await offers(editor, "r", ["return", "random"], ["row"]);
    await offers(editor, "let e: En", ["Entry"]);
    await offers(editor, 'balance_of("x", ti', ["timeout: "]);
    await offers(
        editor,
        "println(a",
        ["amount", "assert"],
        ["ann"],
        account,
        "            visits +=",
    );
    await offers(editor, "import ", ["account", "std"], ["main"], main, "struct Point");
    await offers(editor, "import std.net.", ["http"], [], main, "struct Point");
    await offers(editor, "@uni", ["unique"], [], account, "    var entries");
    await offers(editor, "@tra", ["transient"], [], account, "    var entries");
});

editorTest("nothing is offered where no name belongs", bank, async (editor) => {
    for (const line of ["// p.", 'println("p.‸")', "for i in 0..", "let to"]) {
        assert.deepEqual(await labels(editor, line), [], line);
    }
});

editorTest("signature help follows the arguments", bank, async (editor) => {
    async function active(line) {
        const { signatures, activeParameter } = await typing(editor, "signatureHelp", line);
        const { label, parameters } = signatures[0];
        return label.slice(...parameters[activeParameter].label);
    }
    assert.equal(await active("balance_of("), "owner: String");
    assert.equal(await active('balance_of(["a", "b"].join(","), '), "timeout: i64 = 100");
    assert.equal(await active("balance_of(timeout: "), "timeout: i64 = 100");
    assert.equal(await active("println(doubled(‸))"), "point: Point");
    assert.match(await active("[p].push("), /: Point$/);
    assert.equal(await active("ann.ask(.Balance, "), "timeout: i64 = 5000");
    assert.equal(await active("ann.send(.Deposit { amount: 1, "), "note: String");
    assert.equal(await active("Account("), "owner: String");
    assert.equal((await typing(editor, "signatureHelp", "sleep(")).signatures.length, 2);
    assert.equal(await typing(editor, "signatureHelp", "doubled(p)"), null);
});

editorTest("members are offered in the computed key of a map", bank, async (editor) => {
    await offers(editor, "let m = { (p.‸): 1 }", ["x"]);
});
