// A small editor for the tests. It speaks to `janusc lsp` through Microsoft's protocol library, and
// applies edits with the library that VS Code's servers use.
const assert = require("node:assert/strict");
const { spawn, spawnSync } = require("node:child_process");
const { once } = require("node:events");
const fs = require("node:fs");
const path = require("node:path");
const { test } = require("node:test");
const { fileURLToPath, pathToFileURL } = require("node:url");
const protocol = require("vscode-languageserver-protocol/node");
const { TextDocument } = require("vscode-languageserver-textdocument");

const repository = path.resolve(__dirname, "../../..");

const likeVsCode = {
    workspace: { workspaceEdit: { documentChanges: true } },
    textDocument: {
        completion: { completionItem: { snippetSupport: true } },
        hover: { contentFormat: ["markdown", "plaintext"] },
        documentSymbol: { hierarchicalDocumentSymbolSupport: true },
        signatureHelp: {
            signatureInformation: { parameterInformation: { labelOffsetSupport: true } },
        },
    },
};

// Makes a new folder with these files, and returns its real path.
function folderWith(files) {
    const folder = fs.realpathSync(fs.mkdtempSync("project-"));
    for (const [name, text] of Object.entries(files)) {
        fs.mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
        fs.writeFileSync(path.join(folder, name), text);
    }
    return folder;
}

// Returns the Janus files below a folder of the repository.
function sourcesBelow(folder) {
    return fs.readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
        const file = path.join(folder, entry.name);
        return entry.isDirectory() ? sourcesBelow(file) : file.endsWith(".jan") ? [file] : [];
    });
}

// Files are named by their paths relative to the editor's folder.
class Editor {
    documents = new Map();
    published = []; // the parameters of every publishDiagnostics
    messages = []; // the texts of showMessage and logMessage
    #wake = () => {};

    async start(folder, capabilities = likeVsCode) {
        this.folder = folder;
        this.server = spawn(process.env.JANUSC, ["lsp"], { stdio: ["pipe", "pipe", "inherit"] });
        this.exited = once(this.server, "exit");
        this.connection = protocol.createProtocolConnection(this.server.stdout, this.server.stdin);
        this.connection.onClose(() => {
            this.connection.dispose();
            this.#wake();
        });
        const collect = (type, add) =>
            this.connection.onNotification(type, (params) => {
                add(params);
                this.#wake();
            });
        collect(protocol.PublishDiagnosticsNotification.type, (params) =>
            this.published.push(params),
        );
        collect(protocol.ShowMessageNotification.type, ({ message }) =>
            this.messages.push(message),
        );
        collect(protocol.LogMessageNotification.type, ({ message }) => this.messages.push(message));
        this.connection.listen();
        const result = await this.connection.sendRequest(protocol.InitializeRequest.type, {
            processId: process.pid,
            rootUri: this.uri(""),
            capabilities,
        });
        this.capabilities = result.capabilities;
        await this.connection.sendNotification(protocol.InitializedNotification.type, {});
        return this;
    }

    async stop() {
        await this.connection.sendRequest(protocol.ShutdownRequest.type);
        await this.connection.sendNotification(protocol.ExitNotification.type);
        assert.deepEqual(await this.exited, [0, null]);
    }

    path = (file) => path.resolve(this.folder, file);
    uri = (file) => pathToFileURL(this.path(file)).href;
    file = (uri) => path.relative(this.folder, fileURLToPath(uri));
    text = (file) => this.document(file).getText();
    notify = (method, params) => this.connection.sendNotification(method, params);

    document(file) {
        const saved = () => fs.readFileSync(this.path(file), "utf8").replace(/^\uFEFF/, "");
        return this.documents.get(file) ?? TextDocument.create(this.uri(file), "janus", 0, saved());
    }

    open(file, text = this.text(file), version = 0) {
        const uri = this.uri(file);
        this.published = this.published.filter((params) => params.uri !== uri);
        this.documents.set(file, TextDocument.create(uri, "janus", version, text));
        this.notify("textDocument/didOpen", {
            textDocument: { uri, languageId: "janus", version, text },
        });
    }

    change(file, text, version = this.document(file).version + 1) {
        const uri = this.uri(file);
        this.documents.set(file, TextDocument.create(uri, "janus", version, text));
        this.notify("textDocument/didChange", {
            textDocument: { uri, version },
            contentChanges: [{ text }],
        });
    }

    close(file) {
        this.documents.delete(file);
        this.notify("textDocument/didClose", { textDocument: { uri: this.uri(file) } });
    }

    // Returns the position of the ‸ in a piece of the file's text, such as "account.‸send".
    position(file, marked) {
        const offset = this.text(file).indexOf(marked.replace("‸", ""));
        assert.notEqual(offset, -1, `${file} lacks ${marked}`);
        return this.document(file).positionAt(offset + marked.indexOf("‸"));
    }

    // Sends a request about a file. `place` is a marked piece of text, a position, or undefined.
    request(method, file, place, more = {}) {
        const position = typeof place === "string" ? this.position(file, place) : place;
        const params = { textDocument: { uri: this.uri(file) }, position, ...more };
        return this.connection.sendRequest(`textDocument/${method}`, params);
    }

    async until(condition) {
        while (!condition()) {
            assert.ok(this.server.stdout.readable, "the server has ended");
            await new Promise((resolve) => (this.#wake = resolve));
        }
    }

    latest = (file) => this.published.findLast(({ uri }) => uri === this.uri(file));
    latestCodes = (file) => this.latest(file)?.diagnostics.map(({ code }) => code) ?? [];

    // Waits for the diagnostics of the current text of an open file.
    async diagnostics(file) {
        await this.until(() => this.latest(file)?.version === this.document(file).version);
        return this.latest(file).diagnostics;
    }

    codes = async (file) => (await this.diagnostics(file)).map(({ code }) => code);

    // Applies a WorkspaceEdit without saving, as editors do. Returns the names of the files.
    apply({ documentChanges, changes }) {
        const lists =
            documentChanges?.map((change) => [change.textDocument.uri, change.edits]) ??
            Object.entries(changes);
        const files = lists.map(([uri, edits]) => {
            const file = this.file(uri);
            if (!this.documents.has(file)) this.open(file);
            this.change(file, TextDocument.applyEdits(this.document(file), edits));
            return file;
        });
        // The server may check between two changes. The next diagnostics include all of them.
        for (const file of files.slice(0, -1)) this.change(file, this.text(file));
        return files;
    }

    // Returns each location as "file: its line", with ‸ at the start of the range.
    show(locations) {
        return [locations ?? []].flat().map(({ uri, range: { start } }) => {
            const line = this.text(this.file(uri)).split("\n")[start.line];
            const marked = line.slice(0, start.character) + "‸" + line.slice(start.character);
            return `${this.file(uri)}: ${marked.trim()}`;
        });
    }

    // Runs janusc in the editor's folder.
    janusc(...args) {
        return spawnSync(process.env.JANUSC, args, { cwd: this.folder, encoding: "utf8" });
    }
}

// Defines a test that has an editor on a folder, or on a new folder with these files.
function editorTest(name, files, body, capabilities) {
    test(name, async () => {
        const folder = typeof files === "string" ? files : folderWith(files);
        const editor = await new Editor().start(folder, capabilities);
        try {
            await body(editor);
            assert.deepEqual(editor.messages, []);
            await editor.stop();
        } finally {
            editor.server.kill();
        }
    });
}

module.exports = {
    assert,
    Editor,
    editorTest,
    folderWith,
    protocol,
    repository,
    sourcesBelow,
    test,
};
