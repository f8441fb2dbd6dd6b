// Diagnostics, hover, inlay types, semantic tokens and lenses.
const { assert, editorTest } = require("./editor.js");
const bank = require("./bank.js");

const main = "src/main.jan";
const account = "src/account.jan";

editorTest("diagnostics follow the text, also in files that are not open", bank, async (editor) => {
    editor.open(account);
    assert.deepEqual(await editor.diagnostics(account), []);
    editor.change(account, bank[account].replace("func balance_of", "func balance_off"));
    const [problem] = await editor.diagnostics(account);
    assert.match(problem.message, /undefined function `balance_of`[^]*help: did you mean/);
    assert.deepEqual(problem.range.start, editor.position(account, "assert(‸balance_of"));
    await editor.until(() => editor.latestCodes(main).join() === "S0002");
    editor.close(account);
    await editor.until(
        () => editor.latestCodes(main).length + editor.latestCodes(account).length === 0,
    );
});

editorTest(
    "hover shows the declaration, its comment, and whether it waits",
    bank,
    async (editor) => {
        const hover = async (file, place) =>
            (await editor.request("hover", file, place)).contents.value;
        for (const text of [bank[main], bank[main] + "func broken() do nothing( end\n"]) {
            editor.open(main, text);
            assert.match(
                await hover(main, "‸balance_of"),
                /^```janus\nfunc balance_of\(owner: String, timeout: i64 = 100\) -> i64\n```\n\nReturns the balance.*\n\n\*\*Waits/,
            );
            assert.match(await hover(main, "= ‸doubled"), /Does not wait/);
        }
        assert.match(await hover(account, ".‸ask"), /func ask\(message[^]*Waits/);
        assert.match(await hover(account, ".‸push"), /Adds an element at the end/);
        assert.match(await hover(main, ".‸map"), /`map\(f\)`/);
        assert.match(await hover(main, "[‸total]"), /let total: i64/);
        assert.match(
            await hover(main, ".‸Deposit"),
            /AccountMsg.Deposit \{ amount: i64, note: String \}[^]*Adds money/,
        );
        assert.match(
            await hover(main, "‸Account("),
            /grain Account\(owner: String\) implements AccountMsg[^]*Holds/,
        );
        assert.doesNotMatch(await hover(account, "Account(‸owner: "), /Holds/);
        assert.match(await hover(main, "import ‸account"), /Accounts and their messages/);
        assert.match(await hover(main, '"gi‸ft"'), /String/);
    },
);

editorTest("inlay hints show the types that are not written", bank, async (editor) => {
    const range = { start: { line: 0, character: 0 }, end: { line: 999, character: 0 } };
    const hints = await editor.request("inlayHint", main, undefined, { range });
    const lines = bank[main].split("\n");
    assert.deepEqual(
        hints.map(
            ({ position, label }) =>
                lines[position.line].slice(0, position.character).match(/\w+$/) + label,
        ),
        ["ann: ActorRef[AccountMsg]", "p: Point", "total: i64", "row: AccountRow", "n: i64"],
    );
});

const copying = `var log: [i64] := []
func added(xs: [i64], x: i64) -> [i64] do xs ++ [x] end
func main() do
    var xs := added(log, 0)
    var m := {0: [0]}
    for i in 0..9 do
        xs = added(xs, i)
        log = log ++ [i]
        m.update(0, [], |group| added(group, i))
        log = added(‸log, i)
        println(‸xs ++ [i])
        xs = [i] ++ ‸xs
        if let Some(group) = m.get(0) do m[0].push(group.len) end
        if let Some(group) = m.get(0) do
            ‸m[0].push(i)
            println(group)
        end
    end
end
`;
const withCopies = { "main.jan": copying.replaceAll("‸", "") };

editorTest("inlay hints show what a loop copies", withCopies, async (editor) => {
    const range = { start: { line: 0, character: 0 }, end: { line: 999, character: 0 } };
    editor.open("main.jan");
    for (const marked of [copying, copying.replace("do xs ++", "do\n    xs ++")]) {
        editor.change("main.jan", marked.replaceAll("‸", ""));
        const hints = await editor.request("inlayHint", "main.jan", undefined, { range });
        assert.deepEqual(
            hints.filter(({ label }) => label === "copy").map(({ position }) => position),
            marked
                .split("\n")
                .map((text, line) => ({ line, character: text.indexOf("‸") }))
                .filter(({ character }) => character >= 0),
        );
    }
});

editorTest("semantic tokens classify the names", bank, async (editor) => {
    const { tokenTypes, tokenModifiers } = editor.capabilities.semanticTokensProvider.legend;
    const { data } = await editor.request("semanticTokens/full", account);
    const lines = bank[account].split("\n");
    const tokens = [];
    for (let at = 0, line = 0, column = 0; at < data.length; at += 5) {
        line += data[at];
        column = (data[at] === 0 ? column : 0) + data[at + 1];
        const modifiers = tokenModifiers.filter((_, bit) => data[at + 4] & (1 << bit));
        tokens.push(
            [lines[line].substr(column, data[at + 2]), tokenTypes[data[at + 3]], ...modifiers].join(
                " ",
            ),
        );
    }
    for (const wanted of [
        "Account class declaration",
        "Deposit event",
        "balance property",
        "owner parameter",
        "balance_of function async",
        "ask method defaultLibrary async",
        "push method defaultLibrary",
        "Entry struct",
    ]) {
        assert.ok(tokens.includes(wanted), `${wanted} is not among ${tokens}`);
    }
});

const nested = {
    ...bank,
    [main]: `import shop.cart\n${bank[main]}`,
    "src/shop/cart.jan":
        'import account\ntest "an \\"empty\\" cart" do assert(balance_of("a") == 0) end\n',
};
editorTest("lenses carry command lines that janusc accepts", nested, async (editor) => {
    const commands = async (file) =>
        (await editor.request("codeLens", file)).map((lens) => lens.command);
    const [run] = await commands(main);
    assert.deepEqual([run.command, run.arguments[0].args], ["janus.run", ["run", main]]);
    const [test, simulate] = await commands("src/shop/cart.jan");
    assert.deepEqual([test.command, simulate.command], ["janus.runTest", "janus.simulateTest"]);
    const { cwd, args } = simulate.arguments[0];
    assert.equal(cwd, editor.folder);
    assert.deepEqual(
        [args[0], ...args.slice(-3)],
        ["test", "--filter", 'an "empty" cart', "--sim"],
    );
    assert.equal(editor.janusc("check", ...args.slice(1, -3)).status, 0);
});
