// How the server finds the program of a file, and follows changes on disk.
const fs = require("node:fs");
const { assert, editorTest } = require("./editor.js");

const helper = "func helper() -> i64 do 1 end\n";
const caller = (imports) => `${imports}\nfunc main() do println(helper()) end\n`;

const withLibrary = {
    "janus.toml": '[project]\nentry = "src/main.jan"\nimports = ["lib"]\n',
    "src/main.jan": caller("import tools"),
    "checks/extra.jan": caller("import tools"),
    "lib/tools.jan": helper,
};
editorTest("janus.toml applies to every file below it", withLibrary, async (editor) => {
    for (const file of ["src/main.jan", "checks/extra.jan"]) {
        editor.open(file);
        assert.deepEqual(await editor.codes(file), []);
    }
    editor.close("checks/extra.jan");
    const edit = await editor.request("rename", "lib/tools.jan", "‸helper", { newName: "aid" });
    assert.deepEqual(editor.apply(edit), ["lib/tools.jan", "checks/extra.jan", "src/main.jan"]);
    assert.equal(editor.text("lib/tools.jan"), helper.replace("helper", "aid"));
});

const twoPrograms = {
    "client.jan": caller("import shared.tools"),
    "server.jan": caller("import shared.tools"),
    "alone.jan": `${helper}func main() do println(helper()) end\n`,
    "base.jan": "let one = 1\n",
    "shared/tools.jan": "import base\nfunc helper() -> i64 do one end\n",
};
editorTest("a file is checked through the files that import it", twoPrograms, async (editor) => {
    // On its own, this file would not find `base`.
    editor.open("shared/tools.jan");
    assert.deepEqual(await editor.codes("shared/tools.jan"), []);
    const uses = await editor.request("references", "shared/tools.jan", "‸helper");
    assert.deepEqual(
        uses.map(({ uri }) => editor.file(uri)),
        ["client.jan", "server.jan"],
    );
});

const together = { "main.jan": caller(""), "tools.jan": helper };
editorTest("files that use each other's names form one program", together, async (editor) => {
    editor.open("tools.jan");
    editor.open("main.jan");
    assert.deepEqual(await editor.codes("main.jan"), []);
    const [run] = await editor.request("codeLens", "main.jan");
    assert.deepEqual(run.command.arguments[0].args, ["run", "main.jan", "tools.jan"]);
});

const apart = { "main.jan": helper + caller(""), "draft.jan": helper };
editorTest("files that do not need each other stay apart", apart, async (editor) => {
    editor.open("draft.jan");
    assert.deepEqual(await editor.codes("draft.jan"), []);
    assert.deepEqual(await editor.request("references", "draft.jan", "‸helper"), []);
});

editorTest("an import may name a file that is not saved yet", {}, async (editor) => {
    editor.open("main.jan", caller("import tools"));
    assert.deepEqual(await editor.codes("main.jan"), ["S4001"]);
    editor.open("tools.jan", helper);
    await editor.until(() => editor.latestCodes("main.jan").length === 0);
    editor.change("tools.jan", `import main\n${helper}`);
    await editor.until(() =>
        [...editor.latestCodes("main.jan"), ...editor.latestCodes("tools.jan")].includes("S4003"),
    );
    assert.equal(await editor.request("definition", "main.jan", "‸helper"), null);
});

editorTest("a text without a file is checked too", {}, async (editor) => {
    const textDocument = {
        uri: "untitled:Untitled-1",
        languageId: "janus",
        version: 1,
        text: caller(""),
    };
    editor.notify("textDocument/didOpen", { textDocument });
    await editor.until(() => editor.published.length > 0);
    assert.deepEqual(
        [editor.published[0].uri, editor.published[0].diagnostics[0].code],
        [textDocument.uri, "S0002"],
    );
});

const misspelt = { ...withLibrary, "janus.toml": '[project]\nentri = "src/main.jan"\n' };
editorTest(
    "a mistake in janus.toml is shown once, and its fix is noticed",
    misspelt,
    async (editor) => {
        editor.open("src/main.jan");
        assert.deepEqual(await editor.codes("src/main.jan"), ["S4001"]);
        await editor.until(() => editor.messages.length > 0);
        assert.match(editor.messages.pop(), /janus.toml:2: \[project\] takes only/);
        editor.open("checks/extra.jan");
        await editor.codes("checks/extra.jan");
        fs.writeFileSync(editor.path("janus.toml"), withLibrary["janus.toml"]);
        await editor.until(() => editor.latestCodes("src/main.jan").length === 0);
    },
);

const manifest = '[package]\nname = "geo"\nentry = "lib.jan"\n';
const user = (source) => `[project]\nentry = "main.jan"\n[dependencies]\ngeo = { ${source} }\n`;
const withPackage = {
    "app/janus.toml": user('path = "../geo"'),
    "app/main.jan": caller("import geo.tools"),
    "geo/janus.toml": manifest,
    "geo/lib.jan": "",
    "geo/tools.jan": `${helper}message M { Go }
grain Map(key: i64) implements M do
    var count: i64
    receive do | Go => count += 1 end
end\n`,
};
editorTest("a package is completed, and renamed with its own name", withPackage, async (editor) => {
    editor.open("app/main.jan");
    assert.deepEqual(await editor.codes("app/main.jan"), []);
    for (const [place, label] of Object.entries({ "import ge‸": "geo", "geo.to‸": "tools" })) {
        const { items } = await editor.request("completion", "app/main.jan", place);
        assert.ok(items.some((item) => item.label === label));
    }
    editor.close("app/main.jan");
    editor.open("geo/tools.jan");
    editor.apply(await editor.request("rename", "geo/tools.jan", "‸Map", { newName: "Chart" }));
    assert.match(editor.text("geo/tools.jan"), /@name\("geo.tools.Map"\)/);
});

const commit = "a".repeat(40);
const unfetched = {
    "janus.toml": user(`git = "https://example.invalid/geo", commit = "${commit}"`),
    "main.jan": caller("import geo"),
};
editorTest("a git package is awaited, and never changed", unfetched, async (editor) => {
    editor.open("main.jan");
    assert.deepEqual(await editor.codes("main.jan"), ["S4001"]);
    await editor.until(() => editor.messages.length > 0);
    assert.match(editor.messages.pop(), /run `janusc fetch`/);
    const copy = `${process.env.JANUS_CACHE_DIR}/packages/${commit}`;
    fs.mkdirSync(`${copy}.new`, { recursive: true });
    fs.writeFileSync(`${copy}.new/lib.jan`, helper);
    fs.writeFileSync(`${copy}.new/janus.toml`, manifest);
    fs.renameSync(`${copy}.new`, copy);
    await editor.until(() => editor.latestCodes("main.jan").length === 0);
    const renamed = editor.request("rename", "main.jan", "‸helper", { newName: "aid" });
    await assert.rejects(renamed, /fetched package/);
});
