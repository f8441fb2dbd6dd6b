// Lets the `prometheus` on the path scrape a program, evaluate the alerts and run the dashboard's
// queries. It takes some seconds, because Prometheus waits before it uses a new target.
const fs = require("node:fs");
const { assert, needs, start, tests } = require("../net/programs");
const { eventually, queries, rules, startService, traced, traceId } = require("./service");

needs("prometheus");
let service, api;

async function ask(what, parameters) {
  const reply = await (await fetch(`${api}/${what}?${new URLSearchParams(parameters)}`)).json();
  assert.equal(reply.status, "success", reply.error);
  return reply.data;
}
const query = async (text) => (await ask("query", { query: text })).result;

tests({
  async "Prometheus scrapes the program in OpenMetrics"() {
    service = await startService();
    for (const where of ["measure", "visit/a%22%5C%0A", "ping/a", "crash"]) await service.get(where, traced);
    fs.writeFileSync("prometheus.yml", JSON.stringify({
      global: { scrape_interval: "1s", evaluation_interval: "1s" },
      rule_files: [rules],
      scrape_configs: [{ job_name: "site", static_configs: [{ targets: [new URL(service.admin).host] }] }],
    }));
    const server = await start("echo 0; exec prometheus --config.file prometheus.yml " +
      "--enable-feature exemplar-storage --storage.tsdb.path data --web.listen-address 127.0.0.1:0");
    await server.says("TLS is disabled");
    api = `http://${server.said.match(/Listening on" address=(\S+)/)[1]}/api/v1`;
    await eventually(async () => assert.equal((await query("up"))[0].value[1], "1"));
    // Only OpenMetrics names a counter without its suffix.
    const metadata = await ask("metadata", { metric: "site_visits" });
    assert.equal(metadata.site_visits[0].help, 'Visits of a "page".');
  },
  async "labels and bounds are stored as they were written"() {
    assert.equal((await query("site_visits_total"))[0].metric.page, 'a"\\\n');
    const bounds = (await query("site_size_bytes_bucket")).map((series) => series.metric.le);
    assert.deepEqual(bounds.sort(), ["+Inf", "1.0", "1e+06", "1e-05"]);
    assert.deepEqual(await query('{__name__=~".*_created"} or {exported_instance!=""}'), []);
  },
  async "an exemplar leads from a bucket to its trace"() {
    const [series] = await ask("query_exemplars", { query: "site_size_bytes_bucket" });
    assert.equal(series.seriesLabels.le, "1.0");
    assert.equal(series.exemplars[0].labels.trace_id, traceId);
  },
  async "every query of the dashboard has a result"() {
    await eventually(async () => {
      await service.get("ping/a");
      for (const text of queries) assert.notDeepEqual(await query(text), [], text);
    });
  },
  async "the alerts are evaluated, and one notices that the node has gone"() {
    await service.end();
    await eventually(async () => {
      const all = (await ask("rules")).groups.flatMap((group) => group.rules);
      assert.deepEqual(all.filter((rule) => rule.health !== "ok"), []);
      assert.equal(all.find((rule) => rule.name === "JanusNodeDown").state, "pending");
    });
  },
});
