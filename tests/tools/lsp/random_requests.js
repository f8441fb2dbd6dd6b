// Sends every request at random and impossible positions, while random edits destroy the examples.
// `SEED=7 ROUNDS=500` in the environment makes another, longer run.
const path = require("node:path");
const { assert, editorTest, protocol, repository, sourcesBelow } = require("./editor.js");

let state = Number(process.env.SEED ?? 1);
const below = (limit) => (state = (state * 48271) % 2147483647) % limit;
const pick = (list) => list[below(list.length)];

const insertions = [
    ".",
    "?.",
    "(",
    ")",
    "{",
    "}",
    "[",
    '"',
    '$"{',
    "|",
    "@",
    ",",
    ":",
    "\n",
    " do ",
    " end ",
    "😀",
    "match ",
    "func ",
    "self.",
];

function damaged(text) {
    const at = below(text.length + 1);
    const [before, after] = [text.slice(0, at), text.slice(at)];
    return pick([
        () => before + pick(insertions) + after,
        () => before + after.slice(below(40)),
        () => before + after.replace(/^.*/, ""),
        () => before + after.replace(/\w+/, pick(text.match(/\w+/g) ?? ["x"])),
    ])();
}

function anyPosition(document) {
    const impossible = [-1, 0.5, 10000, 2 ** 31, 2 ** 53, 1e300];
    return below(5) > 0
        ? document.positionAt(below(document.getText().length + 1))
        : { line: pick([...impossible, below(50)]), character: pick(impossible) };
}

const methods = [
    "completion",
    "signatureHelp",
    "definition",
    "declaration",
    "implementation",
    "references",
    "documentHighlight",
    "documentSymbol",
    "codeAction",
    "prepareRename",
    "rename",
    "formatting",
    "hover",
    "inlayHint",
    "semanticTokens/full",
    "codeLens",
];

const examples = path.join(repository, "examples");
editorTest("no request fails on broken files", examples, async (editor) => {
    const files = sourcesBelow(examples);
    for (let round = 0; round < Number(process.env.ROUNDS ?? 20); ++round) {
        const file = pick(files);
        editor.open(file);
        for (let edit = 0; edit < 5; ++edit) {
            editor.change(file, damaged(editor.text(file)));
            for (const method of methods) {
                const [start, end] = [
                    anyPosition(editor.document(file)),
                    anyPosition(editor.document(file)),
                ];
                await editor
                    .request(method, file, start, { range: { start, end }, newName: "renamed" })
                    .catch((error) => {
                        const isRefusal =
                            /ename/.test(method) &&
                            error.code === protocol.LSPErrorCodes.RequestFailed;
                        assert.ok(
                            isRefusal,
                            `${method} at ${JSON.stringify(start)}: ${error}\n${editor.text(file)}`,
                        );
                    });
            }
            await editor.diagnostics(file);
        }
        editor.close(file);
    }
});
