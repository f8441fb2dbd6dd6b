// Records all bytes between three real nodes and all bytes of their store, and checks where the
// patterns of marked_fields.jan appear.
const fs = require("node:fs");
const net = require("node:net");
const { assert, once, start, tests } = require("./programs");

const streams = [];

// The other nodes reach this node only through a proxy, which has the same port on another address.
async function recorded(name, words = "") {
  const proxy = net.createServer((client) => {
    const node = net.connect(port, "127.0.0.2");
    for (const [from, to] of [[client, node], [node, client]]) {
      const pieces = streams[streams.push([]) - 1];
      from.on("data", (piece) => pieces.push(piece)).on("error", () => to.destroy()).pipe(to);
    }
  }).listen(0, "127.0.0.1");
  await once(proxy, "listening");
  const { port } = proxy.address();
  return start(`exec net_marked_fields --cluster marks --store marks.db --node ${name} --listen 127.0.0.2:${port} --advertise 127.0.0.1:${port} ${words}`);
}

const kinds = ["stored", "plain", "session", "ephemeral", "exclusive"];
const found = (buffers) => kinds.filter((kind) => buffers.some((one) => one.includes(`<${kind} pattern>`)));
// The write-ahead log also has the former versions of each row.
const store = () => fs.readdirSync(".").filter((name) => name.startsWith("marks.db")).map((name) => fs.readFileSync(name));

tests({
  async "transient fields never cross the network, and only stored fields reach the store"() {
    const others = [await recorded("b"), await recorded("c")];
    const driver = await recorded("a", "drive");
    assert.equal(driver.exitCode ?? (await once(driver, "exit"))[0], 0);
    const files = store();
    for (const node of others) await node.end();
    assert.deepEqual(found([...files, ...store()]), ["stored"]);
    assert.deepEqual(found(streams.map((pieces) => Buffer.concat(pieces))), ["plain", "session"]);
  },
});
