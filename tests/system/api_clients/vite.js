// The guide's set-up for Vite and React works in Chromium under StrictMode, in a release, and on a
// server. The set-ups that the guide warns of behave as it says.
const fs = require("node:fs");
const path = require("node:path");
const WebSocket = require("ws");
const { assert, generate, run, tests } = require("./harness");
const { codeBlock, freePort, startTodoList } = require("./guide");
const { events, open, quit } = require("../net/chromium");

const PAGE = `<!doctype html><title>To do</title><link rel="icon" href="data:,">
<div id="root"></div><script type="module" src="/src/main.tsx"></script>`;
const MAIN = `import { StrictMode } from "react";
import { createRoot } from "react-dom/client";
import { TodoList } from "./TodoList";
createRoot(document.getElementById("root")!).render(
  <StrictMode><TodoList owner="ann" /></StrictMode>);`;
let port, todos, vite;

// Starts Vite with the configuration of the guide, in which `options` replaces "ws: true".
async function startVite(options = "ws: true") {
  fs.writeFileSync("web/vite.config.ts", codeBlock("defineConfig").replace("8080", port).replace("ws: true", options));
  const server = await vite.createServer({
    root: "web", cacheDir: path.resolve("cache"), configLoader: "runner", logLevel: "error",
    server: { host: "127.0.0.1", port: await freePort() },
  });
  await server.listen();
  return Object.assign(server, { port: server.httpServer.address().port });
}

// Returns the statuses of a call without a cookie and of a handshake, and the code of the call.
async function knock(server, origin) {
  const site = `127.0.0.1:${server.port}/api`;
  const headers = { origin, "content-type": "application/json" };
  const response = await fetch(`http://${site}/Todos/ann/Add`, { method: "POST", headers, body: '{"text": ""}' });
  const socket = new WebSocket(`ws://${site}/socket`, { origin }).on("error", () => {});
  const handshake = await new Promise((resolve) => socket
    .on("open", () => resolve(101)).on("unexpected-response", (_, refusal) => resolve(refusal.statusCode)));
  socket.terminate();
  return [response.status, handshake, (await response.json()).error];
}

async function add(window, text) {
  await window.until("document.querySelector('input')?.value === ''");
  await window.value("document.querySelector('input').focus()");
  await window.enter(text);
  await window.shows("root", text);
}

tests({
  async "the component passes tsc"() {
    todos = await startTodoList(port = await freePort());
    fs.symlinkSync(path.resolve(require.resolve("react/package.json"), "../.."), "node_modules");
    vite = await import(require.resolve("vite"));
    fs.mkdirSync("web/src", { recursive: true });
    fs.writeFileSync("web/package.json", '{"type": "module"}');
    fs.writeFileSync("web/index.html", PAGE);
    fs.writeFileSync("web/src/main.tsx", MAIN);
    fs.writeFileSync("web/src/TodoList.tsx", codeBlock("createUseView"));
    generate("typescript", "todos.jan", "web/src/api.ts");
    assert.equal(await run("tsc --noEmit --strict --skipLibCheck --target es2022 --module preserve --jsx react-jsx --types react web/src/TodoList.tsx"), "");
  },
  async "a cookie, a call and a view pass the proxy, and StrictMode subscribes once"() {
    const server = await startVite();
    const window = await open(server.port);
    await window.until("root.innerText !== '' && root.innerText !== 'loading'");
    assert.equal(await window.value('fetch("/sign-in/ann", { method: "PUT", body: "correct horse" }).then((response) => response.status)'), 200);
    await window.call("Network.enable");
    await window.call("Runtime.enable");
    await window.call("Page.reload");
    await add(window, "Buy tea");
    await add(window, "Buy jam");
    assert.equal(await window.value("document.querySelector('ul').innerText"), "Buy tea\nBuy jam");
    const frames = events.filter(({ method }) => method === "Network.webSocketFrameSent")
      .map(({ params }) => JSON.parse(params.response.payloadData)[0]);
    assert.deepEqual(frames.filter((kind) => /hello|subscribe/.test(kind)), ["hello", "subscribe"]);
    assert.deepEqual(events.filter(({ method, params }) => method === "Runtime.exceptionThrown" ||
      (method === "Runtime.consoleAPICalled" && /error|warning/.test(params.type))), []);
    assert.deepEqual((await knock(server, "http://other.example")).slice(0, 2), [403, 403]);
    await window.close();
    await server.close();
  },
  async "a server renders the component without a connection"() {
    const server = await startVite();
    const { TodoList } = await server.ssrLoadModule("/src/TodoList.tsx");
    const element = require("react").createElement(TodoList, { owner: "ann" });
    let connections = 0;
    const { fetch: realFetch } = globalThis;
    globalThis.fetch = globalThis.WebSocket = function () { connections++; };
    assert.equal(require("react-dom/server").renderToString(element), "<p>loading</p>");
    await server.close();
    globalThis.fetch = realFetch;
    assert.equal(connections, 0);
  },
  async "the program serves the release"() {
    assert.match(await run("cd web && NODE_ENV=production vite build --configLoader runner"), /built in/);
    await add(await open(port), "Buy figs");
    await quit();
  },
  async "rewriteWsOrigin admits other sites, and changeOrigin refuses the page itself"() {
    let server = await startVite("ws: true, changeOrigin: true, rewriteWsOrigin: true");
    assert.equal((await knock(server, "http://other.example"))[1], 101);
    await server.close();
    server = await startVite("ws: true, changeOrigin: true");
    assert.deepEqual(await knock(server, `http://127.0.0.1:${server.port}`), [403, 403, "OriginRefused"]);
    await server.close();
    await todos.end();
  },
});
