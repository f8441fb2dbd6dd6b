// Checks what a running program shows at /metrics, and that the shipped alerts and dashboard fit it.
const fs = require("node:fs");
const WebSocket = require("ws");
const { assert, needs, once, run, tests } = require("../net/programs");
const { dashboard, eventually, queries, rules, startService, traced, traceId } = require("./service");

needs("curl", "promtool");
let service;

const page = async () => (await fetch(`${service.admin}/metrics`)).text();
async function samples() {
  const lines = (await page()).split("\n").filter((line) => line && !line.startsWith("#"));
  return Object.fromEntries(lines.map((line) => line.match(/(.*) (\S+)$/).slice(1)));
}

// Runs the action, and waits until each series has risen by exactly the given amount.
async function expectRise(action, expected) {
  const before = await samples();
  await action();
  await eventually(async () => {
    const now = await samples();
    const rises = Object.keys(expected).map((name) => [name, now[name] - (before[name] ?? 0)]);
    assert.deepEqual(Object.fromEntries(rises), expected);
  });
}

const till = 'type="service.Till"';
const turns = (outcome) => `janus_grain_turns_total{${till},outcome="${outcome}"}`;
const timedTurns = `janus_grain_turn_duration_seconds_count{${till}}`;
const responses = (method, status) => `janus_http_requests_total{method="${method}",status="${status}"}`;

tests({
  async "the series of a program exist before their first event"() {
    service = await startService();
    const now = await samples();
    for (const name of [turns("error"), responses("GET", 500), "site_level", "site_size_bytes_count"]) {
      assert.equal(now[name], "0", name);
    }
    assert(now.process_resident_memory_bytes > 1e6 && now.process_cpu_seconds_total > 0);
    assert(now.process_open_fds > 3 && Number(now.process_open_fds) <= Number(now.process_max_fds));
    assert(Math.abs(now.process_start_time_seconds - Date.now() / 1000) < 3600);
  },
  async "each message, post and reminder is one turn of its grain"() {
    const pings = () => Promise.all(Array.from({ length: 200 }, (_, i) => service.get(`ping/${i % 2}`)));
    await expectRise(pings, { [turns("ok")]: 200, [timedTurns]: 200, [responses("GET", 200)]: 200 });
    await expectRise(() => service.get("post"), { [turns("ok")]: 2, [timedTurns]: 2 });
    await expectRise(() => service.get("remind"), { [turns("ok")]: 2, [timedTurns]: 2 });
    await expectRise(() => service.get("cycle"), { [turns("ok")]: 3, [timedTurns]: 2 });
    // The scheduler's turns are sampled, so the grain is called until one of its turns is timed.
    await eventually(async () => {
      await service.get("ping/0");
      assert((await samples())[`janus_actor_turn_duration_seconds_count{${till}}`] > 0);
    });
  },
  async "the durations of a turn and of a request include their waits"() {
    await expectRise(() => service.get("nap"), {
      [timedTurns]: 1,
      [`janus_grain_turn_duration_seconds_bucket{${till},le="0.025"}`]: 0,
      'janus_http_request_duration_seconds_count{method="GET"}': 1,
      'janus_http_request_duration_seconds_bucket{method="GET",le="0.025"}': 0,
    });
  },
  async "a crash is an error of the turn and of the request"() {
    await expectRise(() => service.get("crash"), {
      [turns("ok")]: 0, [turns("error")]: 1, [`janus_actor_crashes_total{${till}}`]: 1, [responses("GET", 500)]: 1,
    });
  },
  async "a method that a client invents gets no series of its own"() {
    await expectRise(() => run(`curl -s -X BREW ${service.url}/pot`), { [responses("other", 404)]: 1 });
  },
  async "the responses on one connection are counted by their own method and status"() {
    await expectRise(() => run(`curl -s ${service.url}/ping/a ${service.url}/pot --next -X POST ${service.url}/pot`), {
      [responses("GET", 200)]: 1, [responses("GET", 404)]: 1, [responses("POST", 404)]: 1,
      'janus_http_request_duration_seconds_count{method="POST"}': 1,
      'janus_connections_opened_total{side="server"}': 1,
    });
  },
  async "a full mailbox, its waiting sender and a dead letter are seen"() {
    const overfilling = service.get("overfill");
    await eventually(async () => {
      const now = await samples();
      assert(now.janus_backpressure_waits_total > 0);
      assert(now['janus_longest_mailbox_messages{type="service.Slow"}'] >= 4);
      assert(now['janus_mailbox_messages{type="service.Slow"}'] >= 4);
      assert.equal(now.janus_http_requests_in_flight, "1");
    });
    await expectRise(() => Promise.all([service.get("open"), overfilling]), { janus_http_requests_in_flight: -1 });
    await expectRise(() => service.get("dead"), { 'janus_dead_letters_total{reason="gone"}': 1 });
  },
  async "a WebSocket's messages and bytes are counted, and so is the eviction of a slow client"() {
    const socket = new WebSocket(`${service.url.replace("http", "ws")}/echo`).on("error", () => {});
    await once(socket, "open");
    await eventually(async () => assert.equal((await samples()).janus_sockets, "1"));
    await expectRise(() => (socket.send("hello"), once(socket, "message")), {
      'janus_socket_messages_total{event="received"}': 1,
      'janus_socket_messages_total{event="sent"}': 1,
      'janus_connection_bytes_total{direction="received"}': 11,
      'janus_connection_bytes_total{direction="sent"}': 7,
    });
    socket.pause();
    await expectRise(() => socket.send("flood"), { 'janus_connections_evicted_total{reason="slow"}': 1, janus_sockets: -1 });
    await expectRise(() => run(`curl -s ${service.url}/`), { 'janus_connections_opened_total{side="server"}': 1 });
  },
  async "the program's own metrics appear, and unbounded labels are capped with one warning"() {
    await expectRise(() => Promise.all([service.get("measure"), service.get("visit/a%22%5C%0A%C3%A9")]), {
      site_level: 7,
      'site_size_bytes_bucket{le="1e-05"}': 0,
      'site_size_bytes_bucket{le="1.0"}': 1,
      'site_visits_total{page="a\\"\\\\\\né"}': 1,
    });
    await expectRise(() => service.get("crowd"), { 'site_visits_total{page="_other"}': 2001 });
    assert.equal((await page()).match(/^site_visits_total/gm).length, 1001);
    await service.says("metrics: site_visits_total has got too many different label values");
    assert.equal(service.said.match(/metrics: site_visits_total/g).length, 1);
  },
  async "only a sampled request leaves exemplars, and only in OpenMetrics"() {
    const openMetrics = async () =>
      (await fetch(`${service.admin}/metrics`, { headers: { accept: "application/openmetrics-text" } })).text();
    assert.doesNotMatch(await openMetrics(), /trace_id/);
    for (const where of ["ping/a", "measure"]) await service.get(where, traced);
    for (const name of ["janus_http_request_duration_seconds", "janus_grain_turn_duration_seconds", "site_size_bytes"]) {
      const exemplar = new RegExp(`^${name}_bucket.* # \\{trace_id="${traceId}",span_id="[0-9a-f]{16}"\\} \\S+$`, "m");
      await eventually(async () => assert.match(await openMetrics(), exemplar));
    }
    assert.doesNotMatch(await page(), /trace_id/);
  },
  async "Accept chooses between two formats, and promtool finds nothing wrong"() {
    const response = await fetch(`${service.admin}/metrics`, { headers: { accept: "application/openmetrics-text" } });
    assert.match(response.headers.get("content-type"), /^application.openmetrics-text; version=1.0.0/);
    assert.match(await response.text(), /\n# TYPE site_visits counter\n.*\n# EOF\n$/s);
    assert.equal(await run(`curl -fs ${service.admin}/metrics | promtool check metrics && echo passed`), "passed");
  },
  async "every metric and label that the alerts and the dashboard name exists"() {
    const text = await page();
    const alerts = fs.readFileSync(rules, "utf8");
    const used = [alerts, JSON.stringify(dashboard.templating), ...queries].join("\n");
    for (const [, name, matchers] of used.matchAll(/\b((?:janus|process)_\w+)(?:\{(.*?)\})?/g)) {
      const isOfActors = name.includes("mailbox"); // only these may have no series
      assert.match(text, new RegExp(isOfActors ? `^# TYPE ${name} ` : `^${name}[{ ]`, "m"));
      for (const [matcher] of (matchers ?? "").matchAll(/\w+="\w+"/g)) {
        assert.match(text, new RegExp(`^${name}\\{.*${matcher}`, "m"));
      }
    }
    await service.end();
  },
  async "the dashboard's queries parse, and use its data source variable"() {
    const recorded = queries.map((expr, i) => ({ record: `query_${i}`, expr }));
    fs.writeFileSync("queries.json", JSON.stringify({ groups: [{ name: "dashboard", rules: recorded }] }));
    assert.match(await run("promtool check rules queries.json"), new RegExp(`SUCCESS: ${queries.length} rules`));
    for (const panel of dashboard.panels.filter((one) => one.targets)) {
      assert.equal(panel.datasource.uid, "${datasource}");
    }
  },
  async "every alert passes a unit test"() {
    const tested = fs.readFileSync(`${__dirname}/rules_test.yml`, "utf8");
    for (const [, name] of fs.readFileSync(rules, "utf8").matchAll(/alert: (\w+)/g)) {
      assert(tested.includes(`alertname="${name}"`), `${name} has no test`);
    }
    assert.match(await run(`promtool test rules ${__dirname}/rules_test.yml`), /SUCCESS$/);
  },
});
