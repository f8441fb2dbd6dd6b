// Our WebSockets against `ws`, and against frames that no library would send.
const net = require("node:net");
const { createHash, randomBytes } = require("node:crypto");
const WebSocket = require("ws");
const { assert, once, rest, run, start, tests } = require("./programs");

let site;
async function open(options, protocols = [], query = "") {
  const socket = new WebSocket(`ws://127.0.0.1:${site.ports[0]}/echo${query}`, protocols, options);
  await once(socket, "open");
  return socket;
}
const closed = async (socket) => (await once(socket, "close")).join(" ");

const handshake = (query, version = "1.1", more = "") =>
  `GET /echo${query} HTTP/${version}\r\nHost: h\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n` +
  `Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: ${"A".repeat(22)}==\r\n${more}\r\n`;

async function closeCodeAfter(frames, query = "") {
  const socket = net.connect(site.ports[0], "127.0.0.1");
  socket.write(handshake(query));
  socket.write(Buffer.from(frames.replaceAll(" ", ""), "hex"));
  const answer = await rest(socket);
  return answer.readUInt16BE(answer.indexOf(0x88) + 2);
}

tests({
  async "texts and bytes of every kind of length come back, compressed or not"() {
    site = await start("exec net_site");
    for (const perMessageDeflate of [false, { threshold: 0 }, { serverMaxWindowBits: 10 }, { serverMaxWindowBits: 8 }]) {
      const socket = await open({ perMessageDeflate }, ["a", "c"]);
      assert.equal(socket.protocol, "c");
      assert.equal(socket.extensions !== "", perMessageDeflate && perMessageDeflate.serverMaxWindowBits !== 8);
      for (const size of [0, 125, 126, 65535, 65536, 190000]) {
        for (const data of ["x".repeat(size), randomBytes(size)]) {
          socket.send(data);
          assert.deepEqual(await once(socket, "message"), [Buffer.from(data), typeof data !== "string"]);
        }
      }
      socket.send("x".repeat(200001));
      assert.match(await closed(socket), /^1009/);
    }
  },
  async "fragments may split a letter, with a ping between them"() {
    const socket = await open({ perMessageDeflate: false });
    socket.send(Buffer.from([0xc3]), { binary: false, fin: false });
    socket.ping("there?");
    assert.equal(String(await once(socket, "pong")), "there?");
    socket.send(Buffer.from([0xa9]));
    assert.equal(String((await once(socket, "message"))[0]), "é");
    socket.close(3001, "done");
    assert.equal(await closed(socket), "3001 done");
    await site.says("closed 3001 done");
  },
  async "pings that meet a congested connection are answered later, of a flood only the last"() {
    for (const count of [3, 5000]) {
      const socket = await open({ perMessageDeflate: false });
      const pings = Array.from({ length: count }, (_, number) => String(number).padStart(125));
      const pongs = [];
      socket.on("pong", (payload) => pongs.push(String(payload)));
      socket.send("flood");
      await once(socket._socket, "data");
      socket.pause();
      pings.forEach((payload) => socket.ping(payload));
      socket.send("mark");
      await site.says(`marked 127.0.0.1:${socket._socket.localPort}`);
      socket.resume();
      while (pongs.at(-1) !== pings.at(-1)) await once(socket, "pong");
      assert(count === 3 ? pongs.length === 3 : pongs.length * 125 <= 65536 + 125, `${pongs.length} pongs`);
      socket.terminate();
    }
  },
  async "the code says how the owner has ended"() {
    for (const [order, end] of [["close", "4000 " + "é".repeat(61)], ["stop", "1000 "], ["crash", "1011 "]]) {
      const socket = await open();
      socket.send(order);
      assert.equal(await closed(socket), end);
    }
  },
  async "bad frames get their code"() {
    for (const [frames, code] of [
      ["81 01 61", 1002], ["83 80 00000000", 1002], ["c1 80 00000000", 1002], ["80 80 00000000", 1002],
      ["09 80 00000000", 1002], ["88 82 00000000 03ed", 1002], ["01 80 00000000 81 80 00000000", 1002],
      ["81 81 00000000 ff", 1007], ["81 83 00000000 eda080", 1007], ["82 ff 0000000040000000", 1009],
    ]) assert.equal(await closeCodeAfter(frames), code, frames);
    await assert.rejects(open({ origin: "http://other.example" }), /403/);
  },
  async "a handshake needs HTTP/1.1, and subprotocols are case-sensitive"() {
    const responseTo = async (request) => String(await rest(net.connect(site.ports[0], "127.0.0.1").end(request)));
    assert.match(await responseTo(handshake("", "1.0")), /^HTTP.1.0 426/);
    assert.match(await responseTo(handshake("", "1.1", "Sec-WebSocket-Protocol: B, c\r\n")), /protocol: c\r/);
  },
  async "who answers pings stays, who is silent goes"() {
    const socket = await open({}, [], "?idle=2000");
    const silent = closeCodeAfter("", "?idle=100");
    for (let i = 0; i < 3; ++i) await once(socket, "ping");
    assert.equal(await silent, 1001);
  },
  async "who never reads is closed, and others go on"() {
    const [deaf, other] = [await open({ perMessageDeflate: false }), await open()];
    deaf.on("error", () => {}).pause();
    while (!await new Promise((sent) => deaf.send("x".repeat(100000), sent)));
    await site.says("closed 1008 too slow");
    other.send("a");
    await once(other, "message");
  },
  async "unfinished messages take only so much memory together"() {
    const sockets = await Promise.all(Array.from({ length: 1500 }, () => open({ perMessageDeflate: false })));
    sockets.forEach((socket) => socket.send("x".repeat(100000), { fin: false }));
    assert.match(await Promise.any(sockets.map(closed)), /^1013/);
    const other = await open({ perMessageDeflate: false });
    other.send("x".repeat(190000));
    await once(other, "message");
    sockets.forEach((socket) => socket.terminate());
  },
  async "SIGTERM tells all clients"() {
    const sockets = await Promise.all(Array.from({ length: 250 }, () => open()));
    const plain = net.connect(site.ports[1], "127.0.0.1");
    plain.write("a\n");
    await once(plain, "readable");
    const ends = Promise.all([...sockets.map(closed), rest(plain).then(String)]);
    await site.end();
    assert.deepEqual([...new Set(await ends)], ["1001 shutdown", "a\nbye\n"]);
  },
  async "our client names the header that is wrong in a server's handshake"() {
    for (const wrong of ["Upgrade", "Connection", "Sec-WebSocket-Accept", "Sec-WebSocket-Extensions", "Sec-WebSocket-Protocol"]) {
      const server = net.createServer((socket) => socket.on("error", () => {}).once("data", (request) => {
        const key = /sec-websocket-key: (.*)\r/.exec(request)[1] + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
        const accept = createHash("sha1").update(key).digest("base64");
        const headers = { Upgrade: "WebSocket", Connection: "upgrade", "Sec-WebSocket-Accept": accept, [wrong]: "other" };
        socket.end(`HTTP/1.1 101 OK\r\n${Object.entries(headers).map((one) => one.join(": ") + "\r\n").join("")}\r\n`);
      }));
      await once(server.listen(0, "127.0.0.1"), "listening");
      assert.equal(await run(`net_site ws ws://127.0.0.1:${server.address().port} system`), `the server's handshake has a wrong ${wrong} header`);
    }
  },
  async "our client talks to their server"() {
    const server = new WebSocket.Server({ port: 0, host: "127.0.0.1", perMessageDeflate: { threshold: 0 } });
    server.on("connection", (socket) => socket.on("message", (text) => {
      for (const fin of [false, true, true]) socket.send(String(text), { fin });
      socket.close(4001, socket.extensions);
    }));
    await once(server, "listening");
    assert.equal(await run(`net_site ws ws://127.0.0.1:${server.address().port} system`), "b 1200\nb 600\n4001 permessage-deflate");
  },
});
