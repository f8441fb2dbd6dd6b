// Which spans a program makes, and how a trace travels through messages, nodes and HTTP.
const http = require("node:http");
const { assert, once, tests } = require("./programs");
const { cluster, parentId, receiver, service, tree } = require("./otlp");

let sink, site, echoUrl;
const withError = (span) => span.name + (span.status ? ` ! ${span.has["error.type"]}` : "");
const withNode = (span) => `${span.name} @${span.from["service.instance.id"]}`;
const withoutActivations = (spans) => spans.filter((span) => !span.name.startsWith("activate"));

async function spansOf(id, count) {
  await sink.until(() => withoutActivations(sink.trace(id)).length >= count);
  return withoutActivations(sink.trace(id));
}
async function expectTree(id, line, expected) {
  assert.deepEqual(tree(await spansOf(id, expected.length), line), expected);
}
// Returns the headers that the program sends to another server while it handles a request.
const passedOn = async (program, headers) => (await program.fetch(`/call?url=${echoUrl}`, { headers })).json();

tests({
  async "a request has spans for its asks, turns, activations, commits and posts"() {
    sink = await receiver();
    site = await service({ EXPORTER_OTLP_ENDPOINT: sink.url });
    const id = await site.traced("/order?token=hidden", "01", { "user-agent": "tester" });
    await sink.until(() => sink.trace(id).length >= 12);
    assert.deepEqual(tree(sink.trace(id), (span) => `${span.name} ${span.kind}`), [
      "GET 2",
      "  ask ShopMsg.Order 3",
      "    activate Shop 1",
      "    handle ShopMsg.Order 2",
      "      ask ShopMsg.Reserve 3",
      "        activate Shop 1",
      "        handle ShopMsg.Reserve 2",
      "          commit Shop 1",
      "          post ShopMsg.Ship 4",
      "            handle ShopMsg.Ship 5",
      "              commit Shop 1",
      "      commit Shop 1"]);
    const named = (name) => sink.trace(id).find((span) => span.name === name);
    assert.deepEqual(named("GET").has, {
      "http.request.method": "GET", "url.scheme": "http", "url.path": "/order", "client.address": "127.0.0.1",
      "user_agent.original": "tester", "http.response.status_code": 200 });
    assert.deepEqual(named("handle ShopMsg.Order").has, {
      "janus.actor.type": "Shop", "janus.grain": 'Shop("front")', "rpc.system": "janus", "rpc.service": "ShopMsg", "rpc.method": "Order" });
    assert.equal(named("post ShopMsg.Ship").has["messaging.destination.name"], "Shop");
    const commit = sink.trace(id).find((span) => span.name === "commit Shop" && span.has["janus.grain"] === 'Shop("front")');
    assert(BigInt(commit.endTimeUnixNano) <= BigInt(named("ask ShopMsg.Order").endTimeUnixNano), "the reply waits for the commit");
    await site.says(`[INFO] ordered trace_id=${id} span_id=${named("handle ShopMsg.Order").spanId}\n`);
  },
  async "sends, tasks and calls with a key continue the trace"() {
    await expectTree(await site.traced("/send"), withError, ["GET", "  handle ShopMsg.Ship", "    commit Shop"]);
    await expectTree(await site.traced("/task"), withError, ["GET", "  ask ShopMsg.Shipped", "    handle ShopMsg.Shipped"]);
    await expectTree(await site.traced("/keyed"), withError, ["GET", "  ask ShopMsg.Reserve", "    handle ShopMsg.Reserve",
      "      commit Shop", "      post ShopMsg.Ship", "        handle ShopMsg.Ship", "          commit Shop"]);
  },
  async "queries, SQL and password hashes have spans"() {
    const id = await site.traced("/waits");
    await spansOf(id, 8);
    assert.deepEqual(tree(sink.trace(id), withError).sort(), ["GET", "  hash password", "  query Shop.by_shipped", "  query Shop.all",
      "  sql BEGIN", "  sql SELECT", "  sql DROP ! Rejected", "  sql ROLLBACK"].sort());
    assert.equal(sink.trace(id).find((span) => span.name === "sql SELECT").has["db.query.text"], "SELECT $1");
  },
  async "refusals, timeouts and crashes are errors"() {
    await expectTree(await site.traced("/refuse"), withError, ["GET", "  ask ShopMsg.Refuse ! SoldOut", "    handle ShopMsg.Refuse ! SoldOut"]);
    await expectTree(await site.traced("/timeout"), withError, ["GET ! 503", "  ask ShopMsg.Ignore ! Timeout", "    handle ShopMsg.Ignore"]);
    const id = await site.traced("/crash");
    await expectTree(id, withError, ["GET ! 500", "  ask ShopMsg.Crash ! ActorCrashed", "    handle ShopMsg.Crash ! panic"]);
    await site.says(`handling ShopMsg.Crash trace_id=${id}`);
    await expectTree(await site.traced("/call?url=http://127.0.0.1:1/"), withError, ["GET ! 500", "  GET ! Unreachable"]);
  },
  async "an actor that keeps sending to itself leaves the trace after 100 messages"() {
    const id = await site.traced("/ring?300");
    await spansOf(await site.traced("/"), 1);
    assert.equal((await spansOf(id, 101)).length, 101);
  },
  async "the client passes traceparent and tracestate on"() {
    const echo = http.createServer((request, response) => response.end(JSON.stringify(request.headers)));
    await once(echo.listen(0, "127.0.0.1"), "listening");
    echoUrl = `http://127.0.0.1:${echo.address().port}/echo`;
    const id = await site.traced(`/call?url=${encodeURIComponent(`${echoUrl.replace("//", "//me:hidden@")}?key=hidden`)}`, "01", { tracestate: "a=1,b=2" });
    const client = (await spansOf(id, 2)).find((span) => span.kind === 3);
    const { traceparent, tracestate } = JSON.parse(site.body);
    assert.deepEqual([traceparent, tracestate, client.traceState], [`00-${id}-${client.spanId}-01`, "a=1,b=2", "a=1,b=2"]);
    assert.equal(client.has["url.full"], echoUrl);
    const long = Array.from({ length: 30 }, (_, i) => `k${i}=${"v".repeat(40)}`);
    assert.equal((await passedOn(site, { traceparent, tracestate: long.join() })).tracestate, long.slice(0, 11).join());
  },
  async "only the lowest bit of the flags means sampled"() {
    const unsampled = await site.traced(`/call?url=${echoUrl}`, "02");
    assert.match(JSON.parse(site.body).traceparent, new RegExp(`^00-${unsampled}-(?!${parentId})[0-9a-f]{16}-02$`));
    const order = await site.traced("/order", "00");
    await site.says(`shipped trace_id=${order}`);
    await spansOf(await site.traced("/", "03"), 1);
    assert.deepEqual([...sink.trace(unsampled), ...sink.trace(order)], []);
    assert(sink.spans.every((span) => span.traceId.startsWith("aaaa")), "an ask has begun a trace of its own");
  },
  async "an invalid traceparent begins a new trace, and a later version is accepted"() {
    const id = "4bf92f3577b34da6a3ce929d0e0e4736";
    for (const traceparent of ["", "x", `ff-${id}-${parentId}-01`, `00-${id.toUpperCase()}-${parentId}-01`, `00-${id}-${parentId}-01-more`,
      `00-${id}-${"0".repeat(16)}-01`, `00-${"0".repeat(32)}-${parentId}-01`, `00-${id}-${parentId}-0g`, `01-${id}-${parentId}-01more`]) {
      const sent = await passedOn(site, { traceparent, tracestate: "a=1" });
      assert.match(sent.traceparent, /^00-(?!4bf92f|0{32})[0-9a-f]{32}-[0-9a-f]{16}-01$/, traceparent);
      assert.equal(sent.tracestate, undefined);
    }
    assert.match((await passedOn(site, { traceparent: `01-${id}-${parentId}-f1-more` })).traceparent, new RegExp(`^00-${id}-.{16}-01$`));
  },
  async "a client cannot choose the name of a span, and no span holds a payload or a query"() {
    await site.fetch(`/${"x".repeat(3000)}`, { method: "INVENTED", headers: { "user-agent": "\xff" } });
    await sink.until(() => sink.spans.some((span) => span.name === "HTTP"));
    const { has } = sink.spans.find((span) => span.name === "HTTP");
    assert.deepEqual([has["http.request.method"], has["url.path"].length, has["user_agent.original"]], ["_OTHER", 512, "\ufffd"]);
    await site.end();
    for (const { body } of sink.requests) assert.doesNotMatch(String(body), /4111-1111|hidden/);
  },
  async "a program with tracing off ignores traceparent"() {
    site = await service({});
    assert.equal((await passedOn(site, { traceparent: `00-${"1".repeat(32)}-${parentId}-01` })).traceparent, undefined);
    await site.traced("/");
    await site.says("nothing to do\n");
    await site.end();
  },
  async "a post continues its trace after a restart, and JSON log lines name the trace"() {
    site = await service({ EXPORTER_OTLP_ENDPOINT: sink.url }, "--store restart.db closed");
    const id = await site.traced("/order");
    await site.says("crash: Shop");
    await site.end();
    site = await service({ EXPORTER_OTLP_ENDPOINT: sink.url }, "--store restart.db --log-format json");
    await site.says(`"message":"shipped","trace_id":"${id}","span_id":"`);
    await site.end();
    const post = sink.trace(id).find((span) => span.name === "post ShopMsg.Ship");
    const attempts = sink.trace(id).filter((span) => span.parentSpanId === post.spanId).map(withError);
    assert.deepEqual([attempts[0], attempts.at(-1)], ["handle ShopMsg.Ship ! panic", "handle ShopMsg.Ship"]);
  },
  async "one trace shows a request that crosses three nodes"() {
    const nodes = await cluster(() => ({ EXPORTER_OTLP_ENDPOINT: sink.url }));
    await expectTree(await nodes[0].traced("/order"), withNode, [
      "GET @a",
      "  ask ShopMsg.Order @a",
      "    handle ShopMsg.Order @b",
      "      ask ShopMsg.Reserve @b",
      "        handle ShopMsg.Reserve @c",
      "          commit Shop @c",
      "          post ShopMsg.Ship @c",
      "            handle ShopMsg.Ship @a",
      "              commit Shop @a",
      "      commit Shop @b"]);
    await expectTree(await nodes[0].traced("/send"), withNode, ["GET @a", "  handle ShopMsg.Ship @b", "    commit Shop @b"]);
    await expectTree(await nodes[0].traced("/refuse"), withError, ["GET", "  ask ShopMsg.Refuse ! SoldOut", "    handle ShopMsg.Refuse ! SoldOut"]);
  },
});
