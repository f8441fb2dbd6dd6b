// Starts service.jan, and reads the queries of the files in examples/deployment/monitoring.
const fs = require("node:fs");
const http = require("node:http");
const path = require("node:path");
const { once, start } = require("../net/programs");

const shipped = (name) => path.join(__dirname, "../../../examples/deployment/monitoring", name);
const rules = shipped("prometheus-rules.yml");
const dashboard = JSON.parse(fs.readFileSync(shipped("grafana-dashboard.json")));

// The dashboard's queries, with values in place of Grafana's variables.
const queries = dashboard.panels.flatMap((panel) => panel.targets ?? []).map((target) =>
  target.expr.replaceAll("$__rate_interval", "1m").replace(/\$(job|instance)/g, ".+"));

// The service samples only the requests that have these options.
const traceId = "0af7651916cd43dd8448eb211c80319c";
const traced = { headers: { traceparent: `00-${traceId}-b7ad6b7169203331-01` } };

async function startService() {
  const receiver = http.createServer((request, response) => request.resume().on("end", () => response.end()));
  await once(receiver.listen(0, "127.0.0.1"), "listening");
  const service = await start("OTEL_TRACES_SAMPLER=parentbased_always_off " +
    `OTEL_EXPORTER_OTLP_ENDPOINT=http://127.0.0.1:${receiver.address().port} ` +
    "exec monitoring_service --store memory --admin 127.0.0.1:0");
  await service.says("admin: ");
  service.admin = service.said.match(/admin: .*?(http:\/\/[\d.:]+)/)[1];
  service.url = `http://127.0.0.1:${service.ports[0]}`;
  service.get = async (where, options) => (await fetch(`${service.url}/${where}`, options)).status;
  return service;
}

// Repeats the check until it passes. The caller's time limit ends a check that never does.
async function eventually(check) {
  for (;;) {
    try {
      return await check();
    } catch (error) {
      eventually.lastError = error;
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
  }
}
process.on("exit", (code) => code !== 0 && eventually.lastError && console.log(eventually.lastError));

module.exports = { dashboard, eventually, queries, rules, startService, traced, traceId };
