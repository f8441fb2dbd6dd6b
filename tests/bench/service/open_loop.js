// Offers requests for new counters at a fixed rate, however slowly the service responds. Latency is
// counted from the time when a request was due, so a slow service cannot hide its queue.
//   open_loop.js steady RATE SECONDS PORT...
//       prints the successful requests per second and their p99 in ms, for the second half
//   open_loop.js recovery RATE SECONDS PORT...
//       continues at a twentieth of the rate, and prints the seconds until requests succeed again
const net = require("node:net");

const [mode, ...numbers] = process.argv.slice(2);
const [rate, seconds, ...ports] = numbers.map(Number);
const maxRecoverySeconds = 180;
const calmSeconds = 3; // The service has recovered once no request has failed for this long.
const now = () => performance.now() / 1000;
const idleConnections = new Map(ports.map((port) => [port, []]));

// Resolves to true if the response has the status 200. A response is small enough for one read.
function post(port) {
  const idle = idleConnections.get(port);
  const connection = idle.pop() ?? net.connect(port, "127.0.0.1").on("error", () => {});
  const key = Math.random().toString(36).slice(2);
  connection.write(`POST /C/${key}/add HTTP/1.1\r\nHost: bench\r\nContent-Length: 0\r\n\r\n`);
  return new Promise((resolve) => {
    const onClose = () => resolve(false);
    connection.once("close", onClose).once("data", (response) => {
      connection.off("close", onClose);
      idle.push(connection);
      resolve(response.latin1Slice(9, 12) === "200");
    });
  });
}

// Offers requests until `isOver(elapsed seconds)`, and returns a promise for each one's result.
async function offer(perSecond, isOver, onResult = () => {}) {
  const start = now();
  const results = [];
  while (!isOver(now() - start)) {
    while (results.length <= (now() - start) * perSecond) {
      const due = results.length / perSecond;
      results.push(post(ports[results.length % ports.length]).then((ok) => {
        const result = { ok, due, latency: now() - start - due };
        onResult(result);
        return result;
      }));
    }
    await new Promise((resolve) => setTimeout(resolve, 2));
  }
  return results;
}

// Goodput counts the responses that arrive in the second half, so that a queue that is still being
// worked off after the run does not add to it.
async function steady() {
  const results = await Promise.all(await offer(rate, (elapsed) => elapsed > seconds));
  const latencies = results
    .filter(({ ok, due, latency }) => ok && due + latency > seconds / 2 && due + latency <= seconds)
    .map(({ latency }) => latency * 1000)
    .sort((a, b) => a - b);
  const p99 = latencies[Math.floor(latencies.length * 0.99)] ?? NaN;
  console.log((latencies.length / (seconds / 2)).toFixed(0), p99.toFixed(0));
}

async function recovery() {
  await offer(rate, (elapsed) => elapsed > seconds);
  let lastFailure = 0;
  let lastSuccess = 0;
  await offer(
    rate / 20,
    (elapsed) => lastSuccess > lastFailure + calmSeconds || elapsed > maxRecoverySeconds,
    ({ ok, due }) => (ok ? (lastSuccess = due) : (lastFailure = Math.max(lastFailure, due))),
  );
  console.log(lastFailure.toFixed(1));
}

({ steady, recovery })[mode]().then(() => process.exit());
