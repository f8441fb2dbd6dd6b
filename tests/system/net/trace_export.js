// How spans reach a receiver: the OTEL_* variables, the rules of real receivers, and receivers that fail.
const fs = require("node:fs");
const https = require("node:https");
const { assert, once, run, tests } = require("./programs");
const { receiver, service } = require("./otlp");

// Starts a program, makes requests to it and ends it, which must flush its spans. The flush may take
// only two seconds, so tests with a slow export wait for it before they end the program.
async function exported(variables, { requests = 1, respond, sink } = {}) {
  sink ??= await receiver();
  sink.respond = respond ?? sink.respond;
  const site = await service({ EXPORTER_OTLP_ENDPOINT: sink.url, BSP_SCHEDULE_DELAY: "600000", ...variables(sink.url) });
  for (let i = 0; i < requests; ++i) await (await site.fetch("/")).text();
  await site.end();
  return Object.assign(sink, { said: site.said });
}
const eventually = async (holds) => { while (!await holds()); };
const status = (code, headers, body) => (response) => response.writeHead(code, headers).end(body);

tests({
  async "the default is protobuf, sent to /v1/traces without an encoding"() {
    const [{ path, headers, body }] = (await exported((url) => ({ EXPORTER_OTLP_PROTOCOL: "", EXPORTER_OTLP_ENDPOINT: `${url}/` }))).requests;
    assert.deepEqual([path, headers["content-type"], headers["content-encoding"]], ["/v1/traces", "application/x-protobuf", undefined]);
    assert(body.includes("\x0a\x0cservice.name\x12\x08\x0a\x06traced") && body.includes("\x2a\x03GET\x30\x02\x39"));
  },
  async "JSON is one document without null, with ids in hex and large numbers as strings"() {
    const { requests: [{ headers, body }], spans: [span] } = await exported(() => ({}));
    assert.equal(headers["content-type"], "application/json");
    JSON.parse(body, (key, value) => { assert(value !== null && (typeof value !== "number" || key === "kind"), key); return value; });
    assert.match(`${span.traceId} ${span.spanId} ${span.startTimeUnixNano} ${span.endTimeUnixNano}`, /^[0-9a-f]{32} [0-9a-f]{16} \d{19} \d{19}$/);
    assert(!("parentSpanId" in span) && !("status" in span) && !("traceState" in span));
  },
  async "the variables choose the URL, headers, compression, resource and batch size"() {
    const { requests, spans } = await exported((url) => ({
      EXPORTER_OTLP_TRACES_ENDPOINT: `${url}/own/path`, EXPORTER_OTLP_HEADERS: "Authorization=Basic%20a+b==, x-team = red",
      EXPORTER_OTLP_COMPRESSION: "gzip", SERVICE_NAME: "shop", RESOURCE_ATTRIBUTES: "service.name=loses,zone=a%2Cb", BSP_MAX_EXPORT_BATCH_SIZE: "2",
    }), { requests: 5 });
    const [{ path, headers }] = requests;
    assert.deepEqual([requests.length, spans.length, path], [3, 5, "/own/path"]);
    assert.deepEqual([headers.authorization, headers["x-team"], headers["content-encoding"]], ["Basic a+b==", "red", "gzip"]);
    assert.deepEqual([spans[0].from["service.name"], spans[0].from.zone], ["shop", "a,b"]);
  },
  async "a request stays far below the limit of receivers, whatever the size of a batch"() {
    const sink = await receiver();
    const site = await service({ EXPORTER_OTLP_ENDPOINT: sink.url, BSP_SCHEDULE_DELAY: "600000", BSP_MAX_QUEUE_SIZE: "99999", BSP_MAX_EXPORT_BATCH_SIZE: "3000" });
    for (let i = 0; i < 30; ++i) await site.traced("/ring?99", "01", { tracestate: `a=${"v".repeat(250)},b=${"v".repeat(250)}` });
    await sink.until(() => sink.requests.length > 0); // 3,030 spans have filled a batch
    assert(sink.spans.length < 3000 && sink.requests[0].body.length < 4e6);
    await site.end();
  },
  async "samplers keep their share, and follow the client only if they are parent-based"() {
    const sink = await receiver();
    for (const [sampler, expected] of [["always_on", 4], ["always_off", 0], ["parentbased_always_off", 1], ["traceidratio", 2], ["parentbased_traceidratio", 1]]) {
      const site = await service({ EXPORTER_OTLP_ENDPOINT: sink.url, TRACES_SAMPLER: sampler, TRACES_SAMPLER_ARG: "0.25" });
      for (const [random, flags] of [["c0", "00"], ["ff", "00"], ["bf", "00"], ["00", "01"]]) {
        await site.fetch("/", { headers: { traceparent: `00-${"1".repeat(18)}${random}${"0".repeat(12)}-${"1".repeat(16)}-${flags}` } });
      }
      await site.end();
      assert.equal(sink.spans.splice(0).length, expected, sampler);
    }
    const { spans } = await exported(() => ({ TRACES_SAMPLER: "parentbased_traceidratio", TRACES_SAMPLER_ARG: "0.5" }), { requests: 100 });
    assert(spans.length > 15 && spans.length < 85, "seven standard deviations");
  },
  async "tracing can be switched off, and an unsupported value is explained"() {
    for (const [variables, message] of [
      [{ SDK_DISABLED: "TRUE" }, /^(?!.*traces:)/s],
      [{ TRACES_EXPORTER: "none" }, /^(?!.*traces:)/s],
      [{ TRACES_EXPORTER: "zipkin" }, /off, because OTEL_TRACES_EXPORTER=zipkin is not supported; write otlp or none/],
      [{ EXPORTER_OTLP_PROTOCOL: "grpc" }, /off, because OTEL_EXPORTER_OTLP_PROTOCOL=grpc is not supported; write http.protobuf .*4318/],
      [{ EXPORTER_OTLP_ENDPOINT: "localhost:4318" }, /OTEL_EXPORTER_OTLP_ENDPOINT is not an http or https URL/],
      [{ EXPORTER_OTLP_HEADERS: "a=hidden%0D%0Ab" }, /^(?!.*hidden).*OTEL_EXPORTER_OTLP_HEADERS has an invalid name or a line break/s],
      [{ EXPORTER_OTLP_CERTIFICATE: "root.pem" }, /CERTIFICATE=root.pem cannot be used; give the file one of the names ca.crt/]]) {
      const { requests, said } = await exported(() => variables);
      assert.deepEqual(requests, []);
      assert.match(said, message);
    }
    const { spans, said } = await exported(() => ({ TRACES_SAMPLER: "traceidratio", TRACES_SAMPLER_ARG: "1%", EXPORTER_OTLP_TIMEOUT: "5s", EXPORTER_OTLP_COMPRESSION: "zstd" }));
    assert.equal(spans.length, 1);
    assert.match(said, /zstd is ignored; write gzip or none.*ARG=1% is ignored; write a number from 0 to 1.*TIMEOUT=5s is ignored; write a whole number of milliseconds/s);
  },
  async "https checks the receiver's certificate, and can present one"() {
    await run("janusc cert test certificates");
    const [cert, key, ca] = ["node.pem", "node.key", "ca.pem"].map((name) => `certificates/${name}`);
    const sink = await receiver(https.createServer({ cert: fs.readFileSync(cert), key: fs.readFileSync(key), ca: fs.readFileSync(ca), requestCert: true }));
    sink.url = sink.url.replace("http", "https");
    // The first attempt is slow, because it loads the system's certificates.
    const site = await service({ EXPORTER_OTLP_ENDPOINT: sink.url });
    await Promise.all([once(sink.server, "tlsClientError"), site.traced("/")]);
    await site.end();
    assert.match(site.said, /are dropped: TLS: .*certificate/);
    await exported(() => ({ EXPORTER_OTLP_CERTIFICATE: ca, EXPORTER_OTLP_CLIENT_CERTIFICATE: cert, EXPORTER_OTLP_CLIENT_KEY: key }), { sink });
    assert.equal(sink.spans.length, 1);
  },
  async "only a rejected count above zero is a loss, and 503 is repeated but 500 is not"() {
    const sink = await receiver();
    const site = await service({ EXPORTER_OTLP_ENDPOINT: sink.url, BSP_MAX_EXPORT_BATCH_SIZE: "1" });
    const json = { "content-type": "application/json" };
    const protobuf = { "content-type": "application/x-protobuf" };
    const responses = [status(404, {}, "no such page"), status(200, json, '{"partialSuccess":{}}'), status(200), status(200, protobuf, "\x0a\x00"),
      status(200, json, '{"partialSuccess":{"rejectedSpans":"0","errorMessage":"a warning"}}'), status(503), status(202),
      status(200, json, '{"partialSuccess":{"rejectedSpans":"1"}}'), status(200, json, '{"partialSuccess":{"rejectedSpans":7}}'),
      status(200, protobuf, "\x0a\x06\x08\x01\x12\x02no"), status(500)];
    sink.respond = (response) => responses.shift()(response);
    for (let i = 0; i < 10; ++i) await site.traced("/");
    await eventually(async () => await site.dropped("rejected") === 5);
    assert.deepEqual([responses.length, await site.metric("janus_spans_exported_total"), await site.dropped("unavailable")], [0, 5, 0]);
    assert.deepEqual(sink.requests[5].body, sink.requests[6].body);
    await site.end();
    assert.match(site.said, /spans for http:..localhost:\d+.v1.traces are dropped: status 404 "no such page"; check the URL/);
    assert.equal(site.said.split("are dropped").length, 2, "one warning in a minute");
  },
  async "a Retry-After that outlasts its batch also holds back the next batches"() {
    const sink = await receiver();
    sink.respond = status(429, { "retry-after": "3600" });
    const site = await service({ EXPORTER_OTLP_ENDPOINT: sink.url, BSP_MAX_QUEUE_SIZE: "20" });
    await site.traced("/");
    await eventually(async () => await site.dropped("unavailable") === 1);
    await eventually(async () => await site.traced("/") && (sink.requests.length > 1 || await site.dropped("queue_full") > 0));
    assert.equal(sink.requests.length, 1);
    await site.end();
  },
  async "a receiver that is down costs only spans, and is used once it is back"() {
    // A listener on 127.0.0.1 keeps other processes from getting the port in the meantime.
    const { port } = (await receiver()).server.address();
    const url = `http://127.0.0.2:${port}`;
    assert.match((await exported(() => ({ EXPORTER_OTLP_ENDPOINT: url }))).said, /are dropped: Unreachable; check that a receiver/);
    const site = await service({ EXPORTER_OTLP_ENDPOINT: url, BSP_EXPORT_TIMEOUT: "100" });
    await site.traced("/");
    await eventually(async () => await site.dropped("unavailable") === 1);
    await site.says("; check that a receiver"); // on a slow machine, the cause is the timeout
    const sink = await receiver(undefined, port, "127.0.0.2");
    await eventually(async () => await site.traced("/") && sink.spans.length > 0);
    await site.end();
  },
  async "a receiver that never responds blocks neither a turn nor the end of the program"() {
    const sink = await receiver();
    sink.respond = () => {};
    const site = await service({ EXPORTER_OTLP_ENDPOINT: sink.url, EXPORTER_OTLP_TIMEOUT: "0", BSP_EXPORT_TIMEOUT: "0", BSP_MAX_QUEUE_SIZE: "10" });
    await site.traced("/");
    await sink.until(() => sink.requests.length === 1);
    for (let i = 0; i < 20; ++i) await site.traced("/shipped");
    await eventually(async () => await site.dropped("queue_full") === 20 * 3 + 1 - 10); // one span is the activation
    await site.end();
    assert.match(site.said, /the node ends before the receiver has taken its last spans. Dropped spans: 11\n/);
  },
});
