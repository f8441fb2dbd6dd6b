// Sends traces to a receiver that is not ours, the server of MLflow, and reads them back through its
// API. It decodes them with OpenTelemetry's own definitions. The first run downloads about 1 GB.
const fs = require("node:fs");
const net = require("node:net");
const { execFileSync, spawn } = require("node:child_process");
const { assert, needs, once, tests } = require("./programs");
const { cluster, parentId, tree } = require("./otlp");

const prefix = `${process.env.JANUS_CACHE_DIR ?? process.cwd()}/mlflow-3.10.1`;
if (!fs.existsSync(`${prefix}/bin/mlflow`)) {
  needs("micromamba");
  execFileSync("micromamba", ["create", "-q", "-y", "-p", prefix, "-c", "conda-forge", "mlflow=3.10.1", "python=3.12"]);
}

let url, nodes;
const pause = () => new Promise((done) => setTimeout(done, 100));
const hex = (base64) => Buffer.from(base64 ?? "", "base64").toString("hex");

async function startReceiver() {
  const probe = net.createServer().listen(0, "127.0.0.1");
  await once(probe, "listening");
  const { port } = probe.address();
  probe.close();
  const server = spawn(`${prefix}/bin/mlflow`, ["server", "--port", port, "--workers", "1", "--backend-store-uri", "sqlite:///mlflow.db"], {
    detached: true, stdio: "ignore",
    env: { ...process.env, PATH: `${prefix}/bin:${process.env.PATH}`, MLFLOW_DISABLE_TELEMETRY: "true", MLFLOW_SERVER_ENABLE_JOB_EXECUTION: "false" },
  });
  process.on("exit", () => process.kill(-server.pid, "SIGKILL"));
  url = `http://127.0.0.1:${port}`;
  while (!await fetch(`${url}/health`).then((response) => response.ok, () => false)) await pause();
}

async function storedSpans(id, count) {
  for (;; await pause()) {
    const { trace } = await (await fetch(`${url}/api/3.0/mlflow/traces/get?trace_id=tr-${id}&allow_partial=true`)).json();
    const spans = (trace?.spans ?? []).filter((span) => !span.name.startsWith("activate"));
    if (spans.length >= count) {
      return spans.map((span) => ({ ...span, spanId: hex(span.span_id), parentSpanId: hex(span.parent_span_id),
        has: Object.fromEntries(span.attributes.map(({ key, value }) => [key, Object.values(value)[0]])) }));
    }
  }
}

tests({
  async "the receiver starts"() {
    await startReceiver();
    nodes = await cluster((name) => ({
      EXPORTER_OTLP_ENDPOINT: url, EXPORTER_OTLP_PROTOCOL: "", EXPORTER_OTLP_HEADERS: "x-mlflow-experiment-id=0",
      EXPORTER_OTLP_COMPRESSION: name === "b" ? "gzip" : "none", BSP_SCHEDULE_DELAY: "300",
    }));
  },
  async "it shows one trace of a request that crosses three nodes"() {
    const id = await nodes[0].traced("/order", "01", { tracestate: "a=1", "user-agent": "\xff" });
    assert.equal(nodes[0].body, "b c 9");
    const spans = await storedSpans(id, 10);
    const lines = tree(spans, (span) => `${span.name} ${span.has["janus.grain"] ?? ""}`.trim());
    console.log(lines.join("\n"));
    assert.deepEqual(lines, [
      "GET",
      "  ask ShopMsg.Order",
      '    handle ShopMsg.Order Shop("front")',
      "      ask ShopMsg.Reserve",
      '        handle ShopMsg.Reserve Shop("stock")',
      '          commit Shop Shop("stock")',
      "          post ShopMsg.Ship",
      '            handle ShopMsg.Ship Shop("depot")',
      '              commit Shop Shop("depot")',
      '      commit Shop Shop("front")']);
    const request = spans.find((span) => span.parentSpanId === parentId);
    assert.deepEqual([Number(request.has["http.response.status_code"]), request.has["user_agent.original"]], [200, "\ufffd"]);
    assert(Math.abs(request.start_time_unix_nano / 1e6 - Date.now()) < 3600e3 && request.end_time_unix_nano > request.start_time_unix_nano);
  },
  async "it shows errors, and has lost nothing"() {
    const spans = await storedSpans(await nodes[0].traced("/crash"), 3);
    assert.deepEqual(tree(spans, ({ status }) => `${status.code} ${status.message}`),
      ["STATUS_CODE_ERROR 500", "  STATUS_CODE_ERROR ActorCrashed", "    STATUS_CODE_ERROR panic"]);
    for (const node of nodes) assert.equal(await node.dropped("rejected"), 0);
  },
});
