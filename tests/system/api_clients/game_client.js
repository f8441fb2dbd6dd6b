// The C++ game client plays against a real server, and it and the generated client decode the
// number steps of random values. SEED=2 chooses other values.
const { isDeepStrictEqual } = require("node:util");
const WebSocket = require("ws");
const { CppPlayer } = require("./cpp_player");
const { assert, follow, generate, plain, service, start, tests } = require("./harness");
const { generator } = require("./random_types");

const ace = { suit: "Hearts", rank: 1, note: null };
let connect, server, port;
const as = (token, Class = WebSocket) => connect(`http://127.0.0.1:${port}/api`, { token, WebSocket: Class });
const binaryFrames = (player) => player.received.filter(Array.isArray);

tests({
  async "the C++ client calls, follows views, and learns why it is refused"() {
    ({ connect } = await import(generate("javascript", service, "api.mjs")));
    server = await start("exec api_clients_service --store memory 0");
    [port] = server.ports;
    const ann = new CppPlayer(), table = ["Table", ["cards"]];
    ann.tell("subscribe", "early", ...table, "Hand", {});
    ann.connect(port, "ann");
    await ann.until(({ early }) => early.status === "failed");
    assert.deepEqual(ann.views.early.error, ["Forbidden", 403, false]);
    assert.equal(await ann.call(...table, "Join"), null);
    ann.tell("subscribe", "hand", ...table, "Hand", {});
    assert.deepEqual((await ann.call(...table, "Play", { card: ace })).slice(0, 2), ["NotYours", 409]);
    await ann.call(...table, "Deal", { to: "ann", cards: [ace] });
    await ann.until(({ hand }) => isDeepStrictEqual(hand.value, [ace]));
    assert.equal(await ann.call(...table, "Play", { card: ace }), 1);
    await ann.until(({ hand }) => hand.value.length === 0);
    ann.tell("unsubscribe", "hand");
    await ann.until(() => ann.sent.at(-1)[0] === "unsubscribe");

    await ann.disconnect();
    assert.deepEqual(await ann.connect(port, "bob").call(...table, "Join"), ["CallerChanged", 412, false]);
    assert.deepEqual(await new CppPlayer().connect(port, "nobody").call(...table, "Join"), ["Unauthenticated", 401, false]);
  },
  async "it acknowledges binary frames, and resumes after its connection breaks"() {
    const ann = new CppPlayer().connect(port, "ann"), counter = ["Counter", ["cpp", 1]];
    ann.tell("subscribe", "total", ...counter, "Total", {});
    for (let sum = 0; sum < 20; ++sum) { // more than one window
      await ann.until(({ total }) => total.value === sum);
      await ann.call(...counter, "Add", { 0: 1 });
    }
    await ann.until(({ total }) => total.value === 20);
    assert.deepEqual(binaryFrames(ann).map((frame) => frame.slice(1)), Array(20).fill([1, 0, 2]));
    await ann.disconnect();
    assert.deepEqual([ann.views.total.status, ann.views.total.value], ["stale", 20]);
    await ann.connect(port, "ann").until(({ total }) => total.status === "live");
    assert.deepEqual(JSON.parse(ann.received.at(-1))[1], {});

    ann.socket.pause(); // The reply must not arrive.
    const lost = ann.call(...counter, "Add", { 0: 1 });
    await ann.until(() => true);
    await ann.disconnect();
    assert.deepEqual(await lost, ["Unavailable", 0, true]);
  },
  async "it sends inputs to a room, and drops them while it has no connection"() {
    const [ann, bob] = ["ann", "bob"].map((name) => new CppPlayer().connect(port, name));
    for (const player of [ann, bob]) player.tell("subscribe", "slider", "Slider", [], "Position", {});
    await ann.until(({ slider }) => slider.value === 0);
    ann.tell("input", "slider", "Slide", { to: 5 });
    await bob.until(({ slider }) => slider.value === 5);
    await ann.disconnect();
    ann.tell("input", "slider", "Slide", { to: 100 });
    await ann.connect(port, "ann").until(({ slider }) => slider.status === "live");
    ann.tell("input", "slider", "Slide", { to: 2 });
    await bob.until(({ slider }) => slider.value === 2);
    assert.deepEqual(ann.sent.filter(([kind]) => kind === "input").map((frame) => frame[3].to), [5, 2]);
  },
  async "it subscribes again to a view that was refused for the time being"() {
    const api = as("many"), views = Array.from({ length: 256 }, (_, at) => follow(api.Counter("many", at).total()));
    for (const view of views) await view.until(({ status }) => status === "live");
    const many = new CppPlayer().connect(port, "many");
    many.tell("subscribe", "total", "Counter", ["many", 0], "Total", {});
    await many.until(({ total }) => total.error?.[1] === 429);
    api.close();
    while (many.views.total.status !== "live") {
      many.tell("retry");
      await many.call("Cursor", [], "Add", { 0: 0 });
    }
  },
  async "both clients keep every digit of a large integer"() {
    const counter = as("ann").Counter("steps", 1), ann = new CppPlayer().connect(port, "ann");
    ann.tell("subscribe", "total", "Counter", ["steps", 1], "Total", {});
    let sum = 0;
    for (const next of [0, 2 ** 31, -(2 ** 32) - 1, 2 ** 51 - 1, 1 - 2 ** 51, 2 ** 51, 2 ** 53 - 1, 2 ** 53 - 2, 0, 1 - 2 ** 53]) {
      sum = await counter.add(next - sum);
      assert.equal(await counter.total().refresh(), next);
      await ann.until(({ total }) => total.value === next);
    }
    assert.equal(binaryFrames(ann).length, 4);
  },
  async "both clients, and one of a server without number steps, follow random values"() {
    const { below } = generator(Number(process.env.SEED ?? 1));
    const pick = (choices) => choices[below(choices.length)];
    // JavaScript lists names like "9" first, and sorts the last three otherwise than UTF-8 does.
    const names = ["", "9", "10", "-1", "a", "a\n", 'a"', "a#", "B", "__proto__", "é", "\ue000", "\uffff", "😀"];
    const integer = () => pick([below(5) - 2, below(400) - 200, 2 ** 31 - 1, -(2 ** 31)]);
    const make = (depth) => pick([
      () => "Empty",
      () => ({ Leaf: pick([0, 2, 0.5, NaN, -Infinity]) }),
      () => ({ Pair: [integer(), pick(["1", "text"])] }),
      ...Array(depth).fill(() => ({ Node: { children: Array.from({ length: below(6) }, () => make(depth - 1)) } })),
    ])();
    const change = (tree) => below(12) === 0 ? make(2)
      : tree.Pair ? { Pair: [integer(), tree.Pair[1]] }
      : !tree.Node ? tree
      : { Node: { children: tree.Node.children.flatMap((child) => pick([[], [make(1), child], [child], ...Array(5).fill([change(child)])])) } };

    const counts = { new: 0, old: 0 }, sockets = [];
    const client = (kind) => as("ann", class extends WebSocket {
      constructor(url) { sockets.push(super(url).on("message", (_, isBinary) => { counts[kind] += isBinary; })); }
      // An older server does not read the options.
      send(text) { super.send(kind === "old" ? text.replace(',{"steps":true}', "") : text); }
    }).Table("random");
    const tables = [client("new"), client("old")], notes = new Map();
    await tables[0].join();
    const views = tables.map((table) => (follow(table.notes()), table.notes()));
    const ann = new CppPlayer().connect(port, "ann");
    ann.tell("subscribe", "notes", "Table", ["random"], "Notes", {});
    for (let round = 0; round < 60; ++round) {
      if (round % 20 === 19) {
        sockets.splice(0).forEach((socket) => socket.terminate());
        await ann.disconnect();
        ann.connect(port, "ann");
      }
      await Promise.all(names.filter(() => below(3) === 0).map((name) => {
        notes.set(name, notes.has(name) ? change(notes.get(name)) : make(3));
        return tables[0].note(name, notes.get(name));
      }));
      const expected = Object.fromEntries(notes);
      for (const value of await Promise.all(views.map((view) => view.refresh()))) assert.deepEqual(plain(value), expected);
      const json = JSON.parse(JSON.stringify(expected, (_, part) => typeof part === "number" && !isFinite(part) ? `${part}` : part));
      await ann.until(({ notes }) => notes.status === "live" && isDeepStrictEqual(notes.value, json));
    }
    // The counts depend on how many changes share a frame, which varies with the load.
    assert(counts.new >= 10 && binaryFrames(ann).length >= 10 && counts.old === 0, JSON.stringify(counts));
    await server.end();
  },
});
