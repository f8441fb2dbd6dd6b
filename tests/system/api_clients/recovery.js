// The generated client with changing credentials, slow links and unusual hosts.
const fs = require("node:fs");
const WebSocket = require("ws");
const { assert, follow, generate, service, start, tests } = require("./harness");

let source, server, url;
const failure = (promise) => promise.then(() => assert.fail("it has succeeded"),
  ({ code, status, maybeExecuted }) => [code, status, maybeExecuted]);

// Connects with a copy of the client in which these globals are replaced.
function connect(options, globals = {}) {
  const load = new Function(...Object.keys(globals), `${source}; return connect;`);
  return load(...Object.values(globals))(url, { WebSocket, ...options });
}

// Returns the replacements for the timers, and `run`, which advances them until a promise settles.
function virtualTime() {
  const timers = new Set();
  let time = 0;
  const globals = {
    setTimeout: (action, delay) => [...timers.add({ action, due: time + delay })].at(-1),
    clearTimeout: (timer) => timers.delete(timer),
    performance: { now: () => time },
    Date: { now: () => time },
  };
  async function run(promise) {
    let isSettled = false;
    promise.catch(() => {}).then(() => { isSettled = true; });
    for (;;) {
      await new Promise(setImmediate);
      if (isSettled) return promise;
      const next = [...timers].reduce((one, other) => other.due < one.due ? other : one);
      timers.delete(next);
      time = next.due;
      next.action();
    }
  }
  // Resolves like a `fetch` that takes this long.
  const respond = (delay, { signal }, ...response) => new Promise((resolve, reject) => {
    globals.setTimeout(() => resolve(new Response(...response)), delay);
    signal.onabort = () => reject(signal.reason);
  });
  return { globals, run, respond };
}

tests({
  async "the server starts"() {
    source = fs.readFileSync(generate("javascript", service, "api.mjs"), "utf8").replaceAll(/^export /gm, "");
    server = await start("exec api_clients_service --store memory 0");
    url = `http://127.0.0.1:${server.ports[0]}/api`;
  },
  async "a view stays live if only its WebSocket has the credentials"() {
    const page = { document: new EventTarget(), BroadcastChannel, WebSocket: class extends WebSocket {
      constructor(address) { super(address, { headers: { authorization: "Bearer ann" } }); }
    } };
    let checked;
    const isChecked = new Promise((resolve) => { checked = resolve; });
    const send = (...request) => fetch(...request).then(async (response) =>
      new Response(await response.text(), response)).finally(() => setImmediate(checked));
    const api = connect({ WebSocket: page.WebSocket, fetch: send }, { globalThis: page });
    const total = follow(api.Cursor().total());
    await isChecked;
    await api.Cursor().total().refresh();
    assert.deepEqual(total.states.map(({ status }) => status), ["loading", "live"]);
    api.close();
  },
  async "a view drops its value after a sign-out, even if no WebSocket opens"() {
    let user = "ann", socket;
    const api = connect({ token: () => user, WebSocket: class extends WebSocket {
      constructor(address) { socket = super(user === "ann" ? address : "ws://127.0.0.1:1"); }
    } });
    const total = follow(api.Cursor().total());
    await total.until(({ status }) => status === "live");
    user = "nobody";
    socket.terminate();
    const { status, value } = await total.until(({ error }) => error);
    assert.deepEqual([status, value], ["failed", undefined]);
    api.close();
  },
  async "a call on an open WebSocket fails once the token names nobody, or another user"() {
    let user = "ann";
    const api = connect({ token: () => user }), cursor = api.Cursor(), total = follow(cursor.total());
    const before = await cursor.add(0);
    user = "ann:renewed";
    assert.deepEqual(await Promise.all([1, 2, 3].map(cursor.add)), [before + 1, before + 3, before + 6]);
    user = "nobody";
    assert.deepEqual(await failure(cursor.add(1)), ["Unauthenticated", 401, false]);
    await total.until(({ status }) => status === "failed");
    user = "ann";
    assert.equal(await cursor.add(0), before + 6);
    user = "bob";
    assert.deepEqual(await failure(cursor.add(1)), ["CallerChanged", 412, false]);
    assert.equal(total.states.at(-1).error.code, "CallerChanged");
    assert.equal(await connect({ token: "ann" }).Cursor().total().get(), before + 6);
  },
  async "a refusal whose body is lost is not taken for that of a proxy"() {
    let losses = 1;
    const lossy = async (...request) => {
      const response = await fetch(...request);
      if (response.status !== 409 || losses-- <= 0) return response;
      return new Response(new ReadableStream({ pull: (stream) => stream.error(new Error("reset")) }), response);
    };
    const table = connect({ token: "ann", fetch: lossy }).Table("lossy");
    await table.join();
    assert.equal((await failure(table.play({ card: { suit: "Hearts", rank: 1 } })))[0], "NotYours");
  },
  async "the response of a proxy proves neither that a call has run, nor that it has not"() {
    const replaced = (...request) =>
      fetch(...request).then(() => new Response("<h1>Not found</h1>", { status: 404 }));
    const call = connect({ token: "ann", fetch: replaced }).Counter("proxied", 1).add(1);
    assert.deepEqual(await failure(call), ["HttpError", 404, true]);
    for (const token of ["ann", () => "ann"]) {
      let isAway = true;
      const maintenance = (...request) =>
        isAway ? (isAway = false, Response.json({ maintenance: true })) : fetch(...request);
      assert.equal(await connect({ token, fetch: maintenance }).Counter("proxied", 1).add(0), 1);
    }
  },
  async "a call that runs out of time reports the server's last reason"() {
    const { globals, run, respond } = virtualTime();
    const body = JSON.stringify({ error: "Unavailable", message: "", maybeExecuted: false });
    const send = (_, request) => respond(5000, request, body, { status: 503 });
    const api = connect({ token: "ann", fetch: send, timeout: 8000 }, globals);
    assert.deepEqual(await run(failure(api.Counter("late", 1).add(1))), ["Unavailable", 503, true]);
  },
  async "a request and a connection succeed although they show no progress for 14 s"() {
    const { globals, run, respond } = virtualTime();
    class Slow {
      constructor() { globals.setTimeout(() => this.onopen(), 14_000); }
      send(text) {
        const [kind, id] = JSON.parse(text);
        if (kind === "call") queueMicrotask(() => this.onmessage({ data: `["reply",${id},8]` }));
      }
      close() {}
    }
    const send = (_, request) =>
      respond(14_000, request, "7", { headers: { "Janus-Caller": "ann" } });
    const api = connect({ token: "ann", fetch: send, WebSocket: Slow, timeout: 50_000 }, globals);
    assert.equal(await run(api.Cursor().total().get()), 7);
    await run(api.Cursor().add(1).catch(() => {}));
    assert.equal(await run(api.Cursor().add(1)), 8);
  },
  async "naming a view sets no timer, and views without listeners are forgotten"() {
    const api = connect({}, { setTimeout: assert.fail }), first = api.Counter("many", 0).total();
    assert.equal(api.Counter("many", 0).total(), first);
    for (let at = 1; at < 2000; ++at) api.Counter("many", at).total();
    assert.notEqual(api.Counter("many", 0).total(), first);
  },
  async "a worker learns that its origin is refused"() {
    const origin = "https://other.example";
    const send = async (address, request) => {
      if (request.headers) throw new TypeError("the preflight has failed");
      return fetch(address, { ...request, headers: { origin } });
    };
    const api = connect({ token: "ann", fetch: send, timeout: 1000 }, { globalThis: { location: { origin } } });
    assert.deepEqual(await failure(api.Counter("a", 1).add(1)), ["OriginRefused", 403, false]);
  },
  async "a view whose user has returned shows why it still waits"() {
    const { globals, run } = virtualTime();
    const body = (error) => ({ error, message: "", maybeExecuted: false });
    const frames = [["error", null, 401, body("Unauthenticated")], ["stale", 1, 500, body("ActivationFailed")]];
    let sent;
    class Scripted {
      constructor() {
        globals.setTimeout(() => {
          this.onopen();
          this.onmessage({ data: JSON.stringify(frames.shift()) });
          if (frames.length === 0) sent();
        }, 1);
      }
      send() {}
      close() {}
    }
    const total = follow(connect({ WebSocket: Scripted }, globals).Cursor().total());
    await run(new Promise((resolve) => { sent = resolve; }));
    assert.deepEqual(total.states.map(({ error }) => error?.code), [undefined, "Unauthenticated", "ActivationFailed"]);
  },
  async "the server ends"() {
    await server.end();
  },
});
