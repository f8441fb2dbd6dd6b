// The two examples in windows of Chromium.
const fs = require("node:fs");
const net = require("node:net");
const { execSync } = require("node:child_process");
const { assert, once, start, tests } = require("./programs");
const { events, open, quit } = require("./chromium");

// The examples run in a copy, because the game needs its generated client.
for (const name of ["chat", "game_server"]) fs.cpSync(`${__dirname}/../../../examples/${name}`, name, { recursive: true });
execSync("janusc api javascript main.jan > public/api.js", { cwd: "game_server" });
const example = (name, words, store = name) => start(`exec ${name} --store ${process.cwd()}/${store}.db ${words}`, { cwd: name });
const isLive = "note.innerText.includes('green paddle')";

// Returns the first of several consecutive free ports. They are below the range from which the
// kernel chooses, so other tests cannot take them in the meantime.
async function freePorts(count) {
  const isFree = (port) => new Promise((done) => {
    const server = net.createServer().on("error", () => done(false)).listen(port, () => server.close(() => done(true)));
  });
  for (let first = 20000 + process.pid % 10000; ; first += count) {
    const free = await Promise.all(Array.from({ length: count }, (_, index) => isFree(first + index)));
    if (free.every(Boolean)) return first;
  }
}

async function play(first, second) {
  const left = await open(first.ports[0]);
  await left.shows("note", "Waiting");
  const right = await open(second.ports[0]);
  await right.shows("note", "green paddle");
  await right.press("ArrowUp");
  // From two nodes either may reach the lobby first, and get the left side.
  await left.until("document.querySelector('rect:not(.own)').style.transform === 'translateY(-8px)'");
  await left.until("/^[1-5] : 0/.test(score.innerText)");
  await right.close();
  await left.shows("note", "You have won");
  await left.close();
}

tests({
  async "two windows and a terminal chat, also after a restart"() {
    let chat = await example("chat", "0 0");
    const [ann, bob] = [await open(chat.ports[0]), await open(chat.ports[0])];
    await ann.enter("ann");
    await ann.shows("here", "ann");
    await bob.enter("bob");
    await ann.enter("<b>hello</b>");
    await bob.shows("lines", "ann: <b>hello</b>");
    const terminal = net.connect(chat.ports[1], "127.0.0.1");
    terminal.write("cid\r\nhi\r\n");
    for (let heard = ""; !heard.includes("ann: <b>");) heard += await once(terminal, "data");
    await ann.shows("here", "ann, bob, cid");
    await ann.shows("lines", "cid: hi");
    terminal.end();
    await bob.close();
    await ann.until("here.innerText === 'here: ann'");
    await chat.end();
    await ann.shows("here", "away");
    chat = await example("chat", `${chat.ports[0]} 0`);
    await ann.shows("here", "ann");
    await ann.shows("lines", "cid: hi");
    await ann.close();
    await chat.end();
  },
  async "the chat continues on three nodes through a kill and a drain"() {
    const node = (port) => example("chat", `--cluster talk ${port} 0`);
    const nodes = await Promise.all([0, 0, 0].map(node));
    const names = ["ann", "bob", "cid"];
    const windows = await Promise.all(nodes.map(({ ports }) => open(ports[0])));
    const said = ["ann: <b>hello</b>", "cid: hi"]; // in the previous test
    const all = (check) => Promise.all(windows.map(check));
    const here = (window, text) => window.until(`here.innerText === "here: ${text}"`);
    // Every window must show every line exactly once and in the same order.
    async function say(speaker, text) {
      await windows[speaker].enter(text);
      said.push(`${names[speaker]}: ${text}`);
      const wanted = JSON.stringify(said.join());
      return (window) => window.until(`[...lines.children].map((line) => line.textContent).join() === ${wanted}`);
    }
    for (const [at, window] of windows.entries()) await window.enter(names[at]);
    await all((window) => here(window, "ann, bob, cid"));
    await all(await say(0, "hello again"));

    // Each node ends once, so the room and the group's home cannot all stay where they are.
    for (const [at, how] of ["SIGKILL", "SIGTERM", "SIGKILL"].entries()) {
      const others = windows.filter((_, other) => other !== at);
      if (how === "SIGTERM") await nodes[at].end(); else nodes[at].kill(how);
      await Promise.all(others.map((window) => here(window, names.filter((_, other) => other !== at).join(", "))));
      const isShown = await say((at + 1) % 3, `${names[at]} is away`);
      await Promise.all(others.map(isShown));
      nodes[at] = await node(nodes[at].ports[0]);
      await all((window) => here(window, "ann, bob, cid"));
      await all(isShown);
    }
    await all((window) => window.close());
    for (const one of nodes) await one.end();
    assert.doesNotMatch(nodes.map((one) => one.said).join(), /crash/);
  },
  async "the chat of the tour works too"() {
    const [, program, , page] = fs.readFileSync(`${__dirname}/../../../docs/tutorial/tour/15-sockets.md`, "utf8").split(/^```.*$/m);
    const free = [net.createServer().listen(0), net.createServer().listen(0)];
    const [lines, web] = free.map((server) => server.address().port);
    free.forEach((server) => server.close());
    fs.mkdirSync("public");
    fs.writeFileSync("public/index.html", page);
    fs.writeFileSync("chat.jan", program.replace(/7000|8080/g, (port) => port === "7000" ? lines : web));
    const chat = await start("exec janusc run chat.jan");
    while (!await fetch(`http://127.0.0.1:${web}`).catch(() => false));
    const window = await open(web);
    await window.until("socket.readyState === WebSocket.OPEN");
    await window.enter("here");
    await window.shows("lines", "here");
    net.connect(lines, "127.0.0.1").end("there\r\n").resume();
    await window.shows("lines", "there");
    await chat.end();
  },
  async "a match continues when its node or a player's node is killed or drained"() {
    // A node is named after its position. No player wins within the test's time limit.
    const begin = (index, port) => example("game_server", `--cluster survivors --node ${index} ${port} 1000`, "survivors");
    const nodes = await Promise.all([0, 1, 2].map((index) => begin(index, 0)));
    const ports = nodes.map((node) => node.ports[0]);
    const windows = [await open(ports[0], `?ports=${ports}`), await open(ports[1], `?ports=${ports}`)];
    await windows[0].call("Network.enable");
    // Returns the port to which the first window is connected.
    const frontEnd = () => {
      const url = events.findLast(({ method }) => method === "Network.webSocketCreated")?.params.url;
      return url ? Number(new URL(url).port) : ports[0];
    };
    const points = "score.innerText.split(':').reduce((sum, one) => sum + Number(one), 0)";
    for (const window of windows) {
      await window.until(`${points} > 0`);
      await window.value(`seen = []; new MutationObserver(() => seen.push(${points})).observe(score, { childList: true })`);
    }
    for (const signal of ["SIGKILL", "SIGTERM"]) {
      for (const victim of ["host", "front end"]) {
        const index = victim === "host" ? await windows[0].value("Number(host.innerText)") : ports.indexOf(frontEnd());
        const ended = once(nodes[index], "close");
        nodes[index].kill(signal);
        assert.deepEqual(await ended, signal === "SIGKILL" ? [null, signal] : [0, null]);
        for (const window of windows) await window.until(`host.innerText !== '${index}' && ${isLive}`);
        const before = await windows[0].value(points);
        for (const window of windows) await window.until(`${points} > ${before}`);
        for (const [at, window] of process.env.SCREENSHOTS ? windows.entries() : []) {
          await window.screenshot(`${process.env.SCREENSHOTS}/game ${signal} ${victim} ${at}.png`);
        }
        nodes[index] = await begin(index, ports[index]);
      }
    }
    for (const window of windows) {
      assert(await window.value("seen[0] > 0 && seen.every((sum, i) => i === 0 || sum >= seen[i - 1])"));
      await window.close();
    }
    for (const node of nodes) await node.end();
    assert.doesNotMatch(nodes.map((node) => node.said).join(), /crash|starts from its defaults/);
  },
  async "the demo kills the node of a match, and the match continues"() {
    const first = await freePorts(3), ports = [first, first + 1, first + 2];
    const demo = await start(`exec bash game_server/demo.sh "$(command -v game_server)" 3 ${first}`, { detached: true });
    process.on("exit", () => { try { process.kill(-demo.pid, "SIGKILL"); } catch { /* All nodes have ended. */ } });
    let printed = "";
    demo.stdout.on("data", (text) => { printed += text; });
    const windows = [await open(ports[0], `?ports=${ports}`), await open(ports[1], `?ports=${ports}`)];
    while (!printed.includes("is back")) await once(demo.stdout, "data");
    const [, killed] = printed.match(/runs on node (\d+)\. Killing that node/);
    for (const window of windows) await window.until(`/^\\d+$/.test(host.innerText) && host.innerText !== '${killed}' && ${isLive}`);
    for (const window of windows) await window.close();
    await demo.end();
  },
  async "two windows play"() {
    const game = await example("game_server", "0");
    await play(game, game);
    await game.end();
  },
  async "and the same on three nodes"() {
    const nodes = await Promise.all([1, 2, 3].map(() => example("game_server", "--cluster pong 0")));
    await play(nodes[0], nodes[1]);
    for (const node of nodes) await node.end();
    assert.doesNotMatch(nodes.map((node) => node.said).join(), /crash/);
    await quit();
  },
});
