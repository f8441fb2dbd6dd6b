// The two examples in windows of Chromium.
const fs = require("node:fs");
const net = require("node:net");
const { execSync } = require("node:child_process");
const { assert, once, start, tests } = require("./programs");
const { open, quit } = require("./chromium");

// The examples run in a copy, because they need their generated clients.
for (const name of ["chat", "game_server"]) fs.cpSync(`${__dirname}/../../../examples/${name}`, name, { recursive: true });
for (const cwd of ["chat", "game_server"]) execSync("janusc api javascript main.jan > public/api.js", { cwd });
const example = (name, words, store = name) => start(`exec ${name} --store ${process.cwd()}/${store}.db ${words}`, { cwd: name });
const isLive = "connection.innerText.startsWith('Connected')";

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

const gameNode = (index, ports, store) =>
  example("game_server", `--cluster world --node ${index} --port ${ports[index]} --ports ${ports} --side 2`, store);

// Notes where the latest frame has drawn each name, in the coordinates of the world.
const WATCH_CANVAS = `{
  const { fillText, translate, transform } = CanvasRenderingContext2D.prototype;
  let origin;
  drawn = {};
  Object.assign(CanvasRenderingContext2D.prototype, {
    transform(...all) { drawn = {}; transform.apply(this, all); },
    translate(x, y) { origin = { x, y }; translate.call(this, x, y); },
    fillText(text, ...rest) { drawn[text] = origin; fillText.call(this, text, ...rest); },
  });
}`;

async function play(port, name) {
  const window = await open(port);
  await window.resize(800, 500);
  await window.value(WATCH_CANVAS);
  await window.enter(name);
  await window.until(`${isLive} && "${name}" in drawn`);
  const key = (type, code) => window.call("Input.dispatchKeyEvent", { type, code });
  return Object.assign(window, {
    place: () => window.value(`JSON.stringify(drawn.${name})`).then(JSON.parse),
    // Holds an arrow key until the condition is true in the window of `watcher`.
    async walk(arrow, condition, watcher = window) {
      await key("keyDown", `Arrow${arrow}`);
      await watcher.until(condition);
      await key("keyUp", `Arrow${arrow}`);
    },
    async walkToCorner() {
      await this.walk("Left", `drawn.${name}?.x < 1`);
      await this.walk("Up", `drawn.${name}?.y < 1`);
    },
  });
}

tests({
  async "the chat continues on three nodes through a kill and a drain"() {
    const node = (port) => example("chat", `--cluster talk --port ${port}`);
    const nodes = await Promise.all([0, 0, 0].map(node));
    const names = ["ann", "bob", "cid"], said = [];
    const windows = await Promise.all(nodes.map(({ ports }) => open(ports[0])));
    const all = (check) => Promise.all(windows.map(check));
    const online = (window, present) => window.until(`online.innerText === "Online: ${present.join(", ")}"`);
    // Every window must show every line exactly once and in the same order.
    async function say(speaker, text) {
      await windows[speaker].until("document.activeElement === text");
      await windows[speaker].enter(text);
      const wanted = JSON.stringify((said.push(text), said.join()));
      return (window) => window.until(`[...lines.querySelectorAll("p")].map((line) => line.textContent).join() === ${wanted}`);
    }
    for (const [at, window] of windows.entries()) await window.enter(names[at]);
    await all((window) => online(window, names));
    await all(await say(0, "hello"));

    // Each node ends once, so the room cannot stay where it is.
    for (const [at, how] of ["SIGKILL", "SIGTERM", "SIGKILL"].entries()) {
      const others = windows.filter((_, other) => other !== at);
      if (how === "SIGTERM") await nodes[at].end(); else nodes[at].kill(how);
      await Promise.all(others.map((window) => online(window, names.filter((_, other) => other !== at))));
      const isShown = await say((at + 1) % 3, `${names[at]} is away`);
      await Promise.all(others.map(isShown));
      nodes[at] = await node(nodes[at].ports[0]);
      await all((window) => online(window, names));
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
  async "two players see each other move, trade and leave"() {
    const first = await freePorts(3), ports = [first, first + 1, first + 2];
    const nodes = await Promise.all([0, 1, 2].map((index) => gameNode(index, ports, "meeting")));
    const [ann, bob] = [await play(ports[0], "ann"), await play(ports[1], "bob")];
    await Promise.all([ann.walkToCorner(), bob.walkToCorner()]);
    await ann.walk("Right", "drawn.ann?.x > 10", bob);
    const pointer = (type, buttons) => bob.call("Input.dispatchMouseEvent", { type, x: 240, y: 450, button: "left", buttons });
    await pointer("mousePressed", 1);
    await ann.until("drawn.bob?.y > 10");
    await pointer("mouseReleased", 0);
    await Promise.all([ann.walkToCorner(), bob.walkToCorner()]);

    const colour = await bob.value("bag.querySelector('.gem').title");
    await ann.shows("nearby", "bob");
    await ann.value(`wants.querySelector("[title=${colour}]").click(); nearby.firstChild.click()`);
    await bob.shows("terms", "ann offers");
    await bob.value("accept.click()");
    await bob.shows("notice", "You have traded with ann");
    await ann.shows("leaders", "bob");

    // A second tab and a reload are the same player, and closing one of two tabs changes nothing.
    const token = await bob.value("sessionStorage.token"), tab = await open(ports[2]);
    await tab.value(`sessionStorage.token = "${token}"; location.reload()`);
    await tab.shows("whereabouts", "Zone A1 · 2 players");
    await bob.close();
    await tab.call("Input.dispatchKeyEvent", { type: "keyDown", code: "ArrowDown" });
    await ann.until("drawn.bob?.y > 10");
    await tab.call("Input.dispatchKeyEvent", { type: "keyUp", code: "ArrowDown" });
    await tab.close();
    await ann.until("'ann' in drawn && !('bob' in drawn) && whereabouts.innerText.includes('1 player ')");
    await ann.close();
    for (const node of nodes) await node.end();
    assert.doesNotMatch(nodes.map((node) => node.said).join(), /crash/);
  },
  async "a player continues when the node of the zone or of the page is killed or drained"() {
    const first = await freePorts(3), ports = [first, first + 1, first + 2];
    const nodes = await Promise.all([0, 1, 2].map((index) => gameNode(index, ports, "survivor")));
    const ann = await play(ports[0], "ann");
    const victims = {
      host: "Number(whereabouts.innerText.split(' ').pop())",
      frontEnd: `Number(connection.innerText.split(' ').pop()) - ${first}`,
    };
    for (const signal of ["SIGKILL", "SIGTERM"]) {
      for (const victim of Object.values(victims)) {
        const index = await ann.value(victim), ended = once(nodes[index], "close");
        nodes[index].kill(signal);
        assert.deepEqual(await ended, signal === "SIGKILL" ? [null, signal] : [0, null]);
        await ann.until(`${isLive} && ${Object.values(victims).map((one) => `${one} !== ${index}`).join(" && ")}`);
        const { x } = await ann.place();
        await (x % 1000 < 500 ? ann.walk("Right", `drawn.ann.x > ${x + 50}`) : ann.walk("Left", `drawn.ann.x < ${x - 50}`));
        nodes[index] = await gameNode(index, ports, "survivor");
      }
    }
    await ann.close();
    for (const node of nodes) await node.end();
    assert.doesNotMatch(nodes.map((node) => node.said).join(), /crash/);
  },
  async "the demo has bots, and kills the node that is chosen"() {
    const first = await freePorts(3);
    const demo = await start(`exec bash game_server/demo.sh "$(command -v game_server)" ${first}`, { detached: true });
    process.on("exit", () => { try { process.kill(-demo.pid, "SIGKILL"); } catch { /* All nodes have ended. */ } });
    let printed = "";
    demo.stdout.on("data", (text) => { printed += text; });
    const ann = await play(first, "ann");
    await ann.until("leaders.children.length === 7");
    demo.stdin.write("1");
    await ann.until(`${isLive} && !connection.innerText.includes('${first}')`);
    while (!printed.includes("Node 1 is back")) await once(demo.stdout, "data");
    await ann.close();
    await demo.end();
    await quit();
  },
});
