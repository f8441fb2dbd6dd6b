// A receiver of OTLP for the tests of traces, and helpers to start net_traced and to read its spans.
// trace_receiver.js uses a receiver that is not ours.
const http = require("node:http");
const zlib = require("node:zlib");
const { EventEmitter } = require("node:events");
const { assert, once, start } = require("./programs");

const attributes = (list) => Object.fromEntries(list.map(({ key, value }) => [key, value.stringValue ?? Number(value.intValue)]));

// `respond(response)` may be replaced. `requests` has the path, headers and body of each request.
async function receiver(server = http.createServer(), port = 0, host = "127.0.0.1") {
  const events = new EventEmitter();
  const self = { requests: [], spans: [], respond: (response) => response.end(), server };
  server.on("request", async (request, response) => {
    const parts = [];
    for await (const part of request) parts.push(part);
    const raw = Buffer.concat(parts);
    const body = request.headers["content-encoding"] === "gzip" ? zlib.gunzipSync(raw) : raw;
    self.requests.push({ path: request.url, headers: request.headers, body });
    if (request.headers["content-type"] === "application/json") {
      const [{ resource, scopeSpans }] = JSON.parse(body).resourceSpans;
      for (const span of scopeSpans[0].spans) self.spans.push({ ...span, has: attributes(span.attributes), from: attributes(resource.attributes) });
    }
    self.respond(response);
    events.emit("request");
  });
  await once(server.listen(port, host), "listening");
  self.url = `http://localhost:${server.address().port}`; // which also resolves to ::1
  self.until = async (holds) => { while (!holds()) await once(events, "request"); };
  self.trace = (id) => self.spans.filter((span) => span.traceId === id);
  return self;
}

let traces = 0;
const parentId = "00f067aa0ba902b7";

// `variables` lack the prefix OTEL_. The spans are sent as JSON and at once, unless they say otherwise.
async function service(variables, options = "--store memory") {
  const all = { EXPORTER_OTLP_PROTOCOL: "http/json", BSP_SCHEDULE_DELAY: "5", ...variables };
  const env = { ...process.env, ...Object.fromEntries(Object.entries(all).map(([name, value]) => [`OTEL_${name}`, value])) };
  const program = await start(`exec net_traced --workers 2 --admin 127.0.0.1:0 ${options}`, { env });
  await program.says("/127.0.0.1:");
  const admin = program.said.match(/are at (http:\S+\d)/)[1];
  program.fetch = (path, init) => fetch(`http://127.0.0.1:${program.ports[0]}${path}`, init);
  // Makes a request in a new trace, and returns the id of that trace.
  program.traced = async (path, flags = "01", headers = {}) => {
    const id = (++traces).toString(16).padStart(32, "a");
    program.body = await (await program.fetch(path, { headers: { traceparent: `00-${id}-${parentId}-${flags}`, ...headers } })).text();
    return id;
  };
  program.metric = async (name) => Number((await (await fetch(`${admin}/metrics`)).text()).split(`\n${name} `)[1].split("\n")[0]);
  program.dropped = (reason) => program.metric(`janus_spans_dropped_total{reason="${reason}"}`);
  return program;
}

// Starts the nodes a, b and c, and puts one grain on each.
async function cluster(variables) {
  const nodes = [];
  for (const name of ["a", "b", "c"]) nodes.push(await service(variables(name), `--cluster shop --store shop.db --node ${name}`));
  await nodes[0].traced("/place", "00");
  return nodes;
}

// Returns the spans as an indented list. Siblings are in alphabetical order.
function tree(spans, line = (span) => span.name) {
  const below = (id, indent) => spans.filter((span) => span.parentSpanId === id)
    .map((span) => [indent + line(span), ...below(span.spanId, `${indent}  `)]).sort().flat();
  const lines = below(parentId, "");
  assert.equal(lines.length, spans.length, "a span has no parent in its trace");
  return lines;
}

module.exports = { cluster, parentId, receiver, service, tree };
