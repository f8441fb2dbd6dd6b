// Talks to the server in raw bytes, to send what no protocol library would. It also checks that the
// server's output consists of nothing but well-formed messages.
const { spawnSync } = require("node:child_process");
const fs = require("node:fs");
const { assert } = require("./editor.js");

function frame(content) {
    const bytes = Buffer.from(
        typeof content === "string" || Buffer.isBuffer(content) ? content : JSON.stringify(content),
    );
    return Buffer.concat([Buffer.from(`Content-Length: ${bytes.length}\r\n\r\n`), bytes]);
}

const request = (id, method, params) => frame({ jsonrpc: "2.0", id, method, params });
const notification = (method, params) => frame({ jsonrpc: "2.0", method, params });
const initialize = request("first", "initialize", { capabilities: {} });

const opening = (uri, text) =>
    notification("textDocument/didOpen", { textDocument: { uri, version: 0, text } });
const changing = (uri, version, change) =>
    notification("textDocument/didChange", {
        textDocument: { uri, version },
        contentChanges: [change],
    });

// Gives the server all its input at once, as if it had been too busy to read any of it earlier.
function converse(...input) {
    fs.writeFileSync("input", Buffer.concat(input.map((part) => Buffer.from(part))));
    const stdio = [fs.openSync("input"), "pipe", "inherit"];
    const { stdout, status, signal } = spawnSync(process.env.JANUSC, ["lsp"], { stdio });
    assert.equal(signal, null);
    const messages = [];
    for (let rest = stdout; rest.length > 0; ) {
        const [header, length] = rest
            .toString("latin1", 0, 40)
            .match(/^Content-Length: (\d+)\r\n\r\n/);
        const end = header.length + Number(length);
        messages.push(
            JSON.parse(
                new TextDecoder("utf-8", { fatal: true }).decode(rest.subarray(header.length, end)),
            ),
        );
        rest = rest.subarray(end);
    }
    return { status, messages, response: (wanted) => messages.find(({ id }) => id === wanted) };
}

module.exports = { changing, converse, frame, initialize, notification, opening, request };
