// An operator follows a workflow on the dashboard, in `janusc state` and in its trace. With
// SCREENSHOTS set to a folder, the test saves what the operator sees.
const fs = require("node:fs");
const { assert, run, start, tests } = require("../net/programs");
const { open, quit } = require("../net/chromium");
const { parentId, receiver } = require("../net/otlp");

const token = "a-token-for-this-test";
const traceId = "a".repeat(32);
let sink, service, adminPort, window;

const get = async (path, headers) => (await fetch(`http://127.0.0.1:${service.ports[0]}/${path}`, { headers })).text();
const command = async (parameters, headers = { authorization: `Bearer ${token}` }) =>
  (await fetch(`http://127.0.0.1:${adminPort}/api/workflow?${parameters}`, { method: "POST", headers })).status;
const look = (name) => process.env.SCREENSHOTS && window.screenshot(`${process.env.SCREENSHOTS}/${name}.png`);
const sees = (text) => window.shows("document.body", text);
async function choose(label) {
  for (const place of ["main", "dialog[open]"]) {
    await window.until(`[...document.querySelectorAll("${place} button")].some((one) => one.innerText === "${label}" && !one.click())`);
  }
}

tests({
  async "the page and the tool show the steps and the variables, but no secret"() {
    sink = await receiver();
    const env = { ...process.env, OTEL_EXPORTER_OTLP_ENDPOINT: sink.url, OTEL_EXPORTER_OTLP_PROTOCOL: "http/json", OTEL_BSP_SCHEDULE_DELAY: "5" };
    service = await start(`exec workflow_service --store flows.db --admin 127.0.0.1:0 --admin-token ${token}`, { env });
    await service.says("are at http");
    adminPort = service.said.match(/are at http:\S+:(\d+)/)[1];
    await get("start/o-17/order", { traceparent: `00-${traceId}-${parentId}-01` });
    window = await open(adminPort, `#token=${token}`);
    await window.resize(1280, 900);
    await window.value("location.hash = '#/grain?type=Flow&key=o-17'");
    await sees("sleeping, ends in 2 d");
    for (const text of [await window.value("document.body.innerText"), await run("janusc state --store flows.db get service.Flow o-17")]) {
      assert.match(text, /reserve.*charge.*cooling off.*\b[Dd]eferred"?:.*refund/s);
      assert.match(text, /"Ann".*secret.*"receipt 4711"/s);
      assert.doesNotMatch(text, /4000-1234/);
    }
    await look("running");
  },
  async "a cancelled workflow is stuck in its compensation until the operator retries"() {
    await choose("Cancel workflow");
    await sees("deferred code has failed with bank_is_closed");
    assert.match(await get("stuck"), /o-17.*refund.*bank_is_closed/);
    await look("stuck");
    fs.writeFileSync("open", "");
    await choose("Retry now");
    assert.equal(await get("result/o-17"), "Cancelled");
    assert.equal(await run("janusc state --store flows.db get service.Stock"), "reserved: 0");
  },
  async "each attempt and each wait is a span in the trace of Start"() {
    const steps = () => sink.trace(traceId).filter(({ name }) => name.startsWith("step "));
    await sink.until(() => steps().length === 7);
    assert.deepEqual(steps().map(({ name, has }) => [name.slice(10), has["janus.step.attempt"], has["error.type"]].join()), [
      "reserve,,", "charge,1,bank_is_busy", "charge,2,", "cooling off,,Cancelled", "refund,1,bank_is_closed", "refund,2,", "release,,"]);
    assert(sink.trace(traceId).some(({ name }) => name === "handle StockMsg.Release"));
  },
  async "a terminated workflow is not compensated, and other commands are refused"() {
    await get("start/o-18/order");
    await window.value("location.hash = '#/grain?type=Flow&key=o-18'");
    await sees("sleeping");
    assert.equal(await command("type=Flow&key=o-18&action=terminate", {}), 401);
    assert.equal(await command("type=Flow&key=o-18&action=rewind"), 400);
    assert.equal(await command("type=Flow&key=o-18&action=retry"), 409);
    assert.equal(await command("type=Stock&action=cancel"), 404);
    await choose("Terminate");
    assert.equal(await get("result/o-18"), "Terminated");
    assert.equal(await command("type=Flow&key=o-18&action=cancel"), 409);
    assert.equal(await run("janusc state --store flows.db get service.Stock"), "reserved: 1");
    await quit();
  },
});
