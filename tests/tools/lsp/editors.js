// What real editors do: Neovim 0.7 and 0.12, Helix 25.07 and eglot. Each test names the behaviour
// that was observed, and checks how the server copes with it.
const fs = require("node:fs");
const { assert, editorTest, folderWith, protocol, test } = require("./editor.js");
const { changing, converse, initialize, notification, opening, request } = require("./wire.js");

const program = {
    "main.jan": "import tools\nfunc main() do println(helper()) end\n",
    "tools.jan": "func helper() -> i64 do 1 end\n",
};
const at = (line, character) => ({ line, character });

const wide = { "main.jan": 'func main() do\n    let n = 1\n    println("é😀", n, m)\nend\n' };
for (const [offered, chosen, column] of [
    [["utf-32", "utf-8", "utf-16"], "utf-8", 22],
    [["utf-32"], "utf-16", 19],
    [undefined, "utf-16", 19],
]) {
    editorTest(
        `columns count ${chosen} if the editor offers ${offered}`,
        wide,
        async (editor) => {
            assert.equal(editor.capabilities.positionEncoding, chosen);
            editor.open("main.jan");
            assert.deepEqual(
                (await editor.diagnostics("main.jan"))[0].range.start,
                at(2, column + 3),
            );
            assert.deepEqual(await editor.request("prepareRename", "main.jan", at(2, column)), {
                start: at(2, column),
                end: at(2, column + 1),
            });
        },
        { general: { positionEncodings: offered } },
    );
}

editorTest(
    "Neovim 0.12 shows pulled, pushed and outdated diagnostics alike",
    wide,
    async (editor) => {
        assert.equal(editor.capabilities.diagnosticProvider, undefined);
        editor.open("main.jan");
        await editor.diagnostics("main.jan");
        editor.published = [];
        // The server is stopped while the edits arrive, so it finds all of them at once.
        editor.server.kill("SIGSTOP");
        for (const name of ["a", "b", "c"])
            editor.change("main.jan", `func main() do ${name}() end\n`);
        await editor.notify("$/nothing", {});
        editor.server.kill("SIGCONT");
        await editor.diagnostics("main.jan");
        assert.deepEqual(
            editor.published.map(({ version }) => version),
            [3],
        );
        // Opening the file again clears the editor's diagnostics, although the text is the same.
        editor.open("main.jan");
        assert.deepEqual(await editor.codes("main.jan"), ["S0002"]);
    },
    { textDocument: { diagnostic: {} } },
);

editorTest("Neovim's ranges end after the last line", program, async (editor) => {
    assert.equal(editor.capabilities.textDocumentSync.change, protocol.TextDocumentSyncKind.Full);
    editor.open("tools.jan");
    editor.notify("textDocument/didChange", {
        textDocument: { uri: editor.uri("tools.jan"), version: 1 },
        contentChanges: [{ range: { start: at(0, 24), end: at(7, 3) }, text: "2   end" }],
    });
    assert.deepEqual(await editor.request("formatting", "tools.jan"), [
        { range: { start: at(0, 0), end: at(1, 0) }, newText: "func helper() -> i64 do 2 end\n" },
    ]);
});

test("an outdated rename would be applied in part", () => {
    const uri = `file://${folderWith(program)}/tools.jan`;
    const rename = (id) =>
        request(id, "textDocument/rename", {
            textDocument: { uri },
            position: at(0, 5),
            newName: "aid",
        });
    const { response } = converse(
        initialize,
        opening(uri, program["tools.jan"]),
        rename(1),
        changing(uri, 1, { text: program["tools.jan"] + "\n" }),
        rename(2),
    );
    assert.equal(response(1).error.code, protocol.LSPErrorCodes.ContentModified);
    assert.deepEqual(Object.keys(response(2).result.changes), [
        uri,
        uri.replace("tools.jan", "main.jan"),
    ]);
});

editorTest("a rename leaves other files unsaved", program, async (editor) => {
    editor.open("main.jan", undefined, 7);
    const edit = await editor.request("rename", "main.jan", "‸helper", { newName: "aid" });
    assert.deepEqual(
        edit.documentChanges.map(({ textDocument }) => textDocument.version),
        [7, null],
    );
    editor.apply(edit);
    assert.deepEqual(await editor.codes("main.jan"), []);
    assert.deepEqual(editor.show(await editor.request("definition", "main.jan", "‸aid")), [
        "tools.jan: func ‸aid() -> i64 do 1 end",
    ]);
});

editorTest("after 'save as', editors name the wrong file", program, async (editor) => {
    editor.open("tools.jan", "func other() do end\n");
    editor.notify("textDocument/didSave", {
        textDocument: { uri: editor.uri("tools.jan") },
        text: program["tools.jan"],
    });
    editor.notify("textDocument/didChange", {
        textDocument: { uri: editor.uri("never-opened.jan"), version: 3 },
        contentChanges: [{ text: "(" }],
    });
    editor.open("main.jan");
    assert.deepEqual(await editor.codes("main.jan"), ["S0002"]);
    assert.equal(editor.latest("never-opened.jan"), undefined);
});

editorTest("Neovim on Linux watches no files", program, async (editor) => {
    const shows = (codes) => editor.until(() => editor.latestCodes("main.jan").join() === codes);
    editor.open("main.jan");
    assert.deepEqual(await editor.codes("main.jan"), []);
    fs.writeFileSync(editor.path("tools.jan"), "func other() do end\n");
    await shows("S0002");
    fs.rmSync(editor.path("tools.jan"));
    await shows("S4001");
    fs.writeFileSync(editor.path("tools.jan"), program["tools.jan"]);
    await shows("");
});

const odd = "a b+é@[1]";
editorTest(
    "each editor spells a URI in its own way",
    { [`${odd}/main.jan`]: program["main.jan"] },
    async (editor) => {
        const uri = `${editor.uri("")}/a%20b%2b%c3%a9%40%5b1%5d/tools.jan`;
        editor.notify("textDocument/didOpen", {
            textDocument: { uri, version: 0, text: program["tools.jan"] },
        });
        assert.equal((await editor.request("definition", `${odd}/main.jan`, "‸helper")).uri, uri);
        assert.equal((await editor.request("definition", `${odd}/tools.jan`, at(0, 5))).uri, uri);
    },
);

editorTest("Helix keeps symbolic links", {}, async (editor) => {
    const real = folderWith(program);
    fs.symlinkSync(real, editor.path("link"));
    editor.open("link/main.jan");
    assert.equal(
        (await editor.request("definition", "link/main.jan", "‸helper")).uri,
        editor.uri("link/tools.jan"),
    );
    editor.open(`${real}/tools.jan`, "func other() do end\n");
    await editor.until(() => editor.latestCodes("link/main.jan").join() === "S0002");
});

const crlf = {
    ...program,
    "tools.jan": "\uFEFFfunc helper() -> i64 do 1 end\r\n\r\nlet two = helper()\r\n",
};
editorTest("the buffer differs from the disk, and versions start again", crlf, async (editor) => {
    const uses = async () => {
        const context = { includeDeclaration: true };
        const found = await editor.request("references", "main.jan", "‸helper", { context });
        return found.slice(1).map(({ range }) => range.start);
    };
    assert.deepEqual(await uses(), [at(0, 5), at(2, 10)]);
    editor.open("tools.jan", editor.text("tools.jan").replaceAll("\r", ""), 9);
    assert.deepEqual(await uses(), [at(0, 5), at(2, 10)]);
    editor.change("tools.jan", `/* \r */ ${editor.text("tools.jan")}`, 0);
    assert.deepEqual(await uses(), [at(0, 13), at(2, 10)]);
    assert.deepEqual(await editor.codes("tools.jan"), []);
});

editorTest(
    "Neovim 0.7 has no snippets, and prepares a rename unasked",
    program,
    async (editor) => {
        editor.open("main.jan", "import tools\nfunc main() do hel end\nlet two = helper()\n");
        const [item] = (await editor.request("completion", "main.jan", "hel‸")).items;
        assert.deepEqual(
            [item.textEdit.newText, item.insertTextFormat],
            ["helper", protocol.InsertTextFormat.PlainText],
        );
        assert.deepEqual(
            (await editor.request("prepareRename", "main.jan", "‸helper")).start,
            at(2, 10),
        );
        assert.equal(
            (await editor.request("documentSymbol", "main.jan"))[0].location.uri,
            editor.uri("main.jan"),
        );
    },
    {},
);

test("params may be null or missing, and exit may never come", () => {
    for (const params of [null, undefined]) {
        const { status, response } = converse(
            request(1, "initialize", params),
            notification("initialized", params),
            request(2, "shutdown", params),
        );
        assert.deepEqual([status, response(2).result], [0, null]);
    }
});
