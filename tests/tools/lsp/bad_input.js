// Invalid messages and hostile texts get an error or an empty result, and the server continues.
const { assert, editorTest, protocol, test } = require("./editor.js");
const {
    changing,
    converse,
    frame,
    initialize,
    notification,
    opening,
    request,
} = require("./wire.js");

const { ErrorCodes, LSPErrorCodes } = protocol;
const uri = `file://${process.cwd()}/main.jan`;
const text = "func main() do println(1) end\n";
const position = { line: 0, character: 5 };
const hover = (id, params = { textDocument: { uri }, position }) =>
    request(id, "textDocument/hover", params);

test("damaged messages do not disturb the next one", () => {
    for (const damaged of [
        frame("{not json"),
        frame(""),
        frame("[]"),
        frame("7"),
        frame("[".repeat(100000)),
        frame('{"id": 1}'),
        frame('{"id": 1, "method": 2}'),
        frame(Buffer.from([0xff, 0xfe])),
        "Content-Type: text/plain\r\n\r\n",
        "Content-Length: -1\r\n\r\n",
        "Content-Length: 1e99\r\n\r\n\n",
        "Content-Length: 99999999999999999999\r\n\r\n",
        'Content-Length: 3\r\n\r\n{"too": "short"}',
    ]) {
        const { messages, response } = converse(
            initialize,
            opening(uri, text),
            damaged,
            hover("next"),
        );
        const errors = messages.filter(({ error }) => error).map(({ error }) => error.code);
        assert.ok(
            [ErrorCodes.ParseError, ErrorCodes.InvalidRequest].includes(errors[0]),
            String(damaged),
        );
        assert.match(response("next").result.contents.value, /func main/);
    }
    assert.equal(converse(initialize, "Content-Length: 100\r\n\r\n{").status, 1);
});

test("requests out of order, unknown or with wrong parameters get errors", () => {
    const { response, status } = converse(
        opening(uri, text),
        hover(1),
        initialize,
        request(2, "initialize", {}),
        request(3, "no/such", {}),
        notification("no/such", {}),
        notification("textDocument/didOpen", { textDocument: 5 }),
        opening(uri, text),
        hover(4, null),
        hover(5, { textDocument: { uri }, position: { line: "0" } }),
        request(6, "shutdown"),
        hover(7),
        notification("exit"),
        hover(8),
    );
    assert.deepEqual(
        [1, 2, 3, 4, 5, 7].map((id) => response(id).error.code),
        [
            ErrorCodes.ServerNotInitialized,
            ErrorCodes.InvalidRequest,
            ErrorCodes.MethodNotFound,
            ErrorCodes.InvalidParams,
            ErrorCodes.InvalidParams,
            ErrorCodes.InvalidRequest,
        ],
    );
    assert.deepEqual([status, response(8)], [0, undefined]);
    assert.equal(converse(initialize, notification("exit")).status, 1);
});

test("unknown documents have no results", () => {
    const uris = [
        uri,
        "",
        "file://",
        "file:///",
        "file:///%",
        "file:///a%00.jan",
        "file://host/a.jan",
        "https://x/a.jan",
    ];
    const { response } = converse(
        initialize,
        ...uris.flatMap((unknown, id) => [
            changing(unknown, 1, { text }),
            notification("textDocument/didClose", { textDocument: { uri: unknown } }),
            hover(id, { textDocument: { uri: unknown }, position }),
        ]),
    );
    uris.forEach((unknown, id) => assert.equal(response(id).result, null, unknown));
});

test("a cancelled request gets exactly one response", () => {
    const cancel = (id) => notification("$/cancelRequest", { id });
    const { messages, response } = converse(
        initialize,
        opening(uri, text),
        hover(1),
        hover(2),
        cancel(1),
        cancel(1),
        cancel(99),
        cancel(null),
    );
    assert.equal(response(1).error.code, LSPErrorCodes.RequestCancelled);
    assert.ok(response(2).result);
    assert.equal(messages.filter((message) => "id" in message).length, 3);
});

editorTest("texts that are not valid Unicode get diagnostics", {}, async (editor) => {
    editor.open("main.jan", 'func main() do println("\ud83d", x) end\n');
    assert.deepEqual(
        (await editor.diagnostics("main.jan"))[0].range.start,
        editor.position("main.jan", "‸x"),
    );
    const change = {
        textDocument: { uri: editor.uri("main.jan"), version: 1 },
        contentChanges: [{ text: "// \xe9" }],
    };
    const message = JSON.stringify({ method: "textDocument/didChange", params: change });
    editor.server.stdin.write(frame(Buffer.from(message, "latin1")));
    await editor.until(() => editor.latestCodes("main.jan").join() === "L0007");
});

editorTest("10,000 errors are cut off as on the command line", {}, async (editor) => {
    for (const line of ["println(missing)", "let = )"]) {
        editor.open("main.jan", `func main() do\n${`    ${line}\n`.repeat(10000)}end\n`);
        assert.equal((await editor.diagnostics("main.jan")).length, 20);
        assert.ok(
            (await editor.request("completion", "main.jan", { line: 9000, character: 4 })).items
                .length > 0,
        );
    }
});
