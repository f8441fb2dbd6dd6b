// Puts a load on a server, and prints one line of figures.
//   node viewers.mjs janus|stored|older|colyseus WORKLOAD PORT PID SECONDS
//
// All, Near  200 viewers. The server's CPU microseconds and the bytes for each update that it has
//            delivered, and the updates in a second.
// world      300 players. The same, then the 99th percentile of the milliseconds from an input to
//            its update, and the CPU microseconds that an input adds.
// players    The most players who get 95 % of their updates with that percentile below 250 ms, then
//            the percentile, and the CPU use of the server and of this process in percent. If this
//            process is near 100, it may have been the limit.
import { readdirSync, readFileSync } from "node:fs";
import { createConnection } from "node:net";
import { setTimeout as pause } from "node:timers/promises";

const [side, workload, port, pid, seconds] = process.argv.slice(2);
const WARM_UP_MS = Number(process.env.WARM_UP_SECONDS ?? 5) * 1000; // lets Node compile a server
const TICKS_PER_SECOND = 10, INPUTS_PER_SECOND = 15, PLAYERS_PER_ZONE = 37.5;
let counts = { updates: 0, bytes: 0, inputs: 0, delays: [] };

function countUpdate(length) {
  counts.updates++;
  counts.bytes += length + (length < 126 ? 2 : 4); // with the header of the WebSocket frame
}

// -- the two kinds of client

// Node's own WebSocket costs too much to saturate a server from one core. Returns `send`.
function openSocket(onOpen, onMessage) {
  const socket = createConnection({ host: "127.0.0.1", port, noDelay: true });
  socket.write(`GET /api/socket HTTP/1.1\r\nHost: 127.0.0.1:${port}\r\nConnection: Upgrade\r\n` +
    "Upgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n");
  let rest;
  socket.once("data", onOpen).once("data", () => socket.on("data", (data) => {
    if (rest) data = Buffer.concat([rest, data]);
    let at = 0;
    while (at + 2 <= data.length) { // No message here has 64 KiB.
      const start = at + (data[at + 1] < 126 ? 2 : 4);
      const end = start + (data[at + 1] < 126 ? data[at + 1] : data[at + 2] * 256 + data[at + 3]);
      if (!(end <= data.length)) break;
      if (data[at] <= 0x82) onMessage(data.subarray(start, end), data[at] === 0x82);
      at = end;
    }
    rest = at < data.length ? data.subarray(at) : undefined;
  }));
  return (...frame) => {
    const text = JSON.stringify(frame);
    socket.write(`\x81${String.fromCharCode(0x80 + text.length)}\0\0\0\0${text}`, "latin1");
  };
}

const { applyDelta, applySteps, decodeBinaryFrame } = new Function(
  `${readFileSync("api.mjs", "utf8").replaceAll(/^export /gm, "")}
  return { applyDelta, applySteps, decodeBinaryFrame };`)();

// Both functions yield the function that steers. `onValue` gets the position of a player, and a
// client of Janus decodes its updates only for that.
const joinJanus = (number, zone, onValue) => new Promise((resolve) => {
  const grain = [`${side === "stored" ? "Stored" : ""}${zone === undefined ? "Room" : "Zone"}`, [zone ?? "bench"]];
  let frames = 0, lastId = 1, value;
  const steer = side === "older" ? (args) => send("call", ++lastId, ...grain, "Steer", args)
    : (args) => send("input", 1, "Steer", args);
  const send = openSocket(() => {
    send("hello", `${number}`, null, { steps: true });
    send("subscribe", 1, ...grain, zone === undefined ? workload : "Near", {});
  }, (data, isBinary) => {
    if (!isBinary && data[1] === '"'.charCodeAt()) {
      // An overloaded server may refuse calls, which then shows in the delays.
      if (data[2] === "e".charCodeAt() && !/^\["error",\d+,(429|503)/.test(data)) throw new Error(data);
      return;
    }
    countUpdate(data.length);
    if (++frames % 8 === 0) send("ack", frames);
    if (frames === 1) resolve(steer);
    if (!onValue) return;
    const [, delta, , steps] = isBinary ? decodeBinaryFrame(data) : JSON.parse(data);
    value = applyDelta(steps ? applySteps(value, steps) : value, delta);
    onValue(value[number]?.x);
  });
});

globalThis.WebSocket = class extends WebSocket {
  constructor(...parameters) {
    super(...parameters);
    this.addEventListener("message", ({ data }) => countUpdate(data.byteLength));
  }
};

async function joinColyseus(number, zone, onValue) {
  const { Client } = await import("@colyseus/sdk");
  const room = await new Client(`http://127.0.0.1:${port}`)
    .joinOrCreate(zone === undefined ? workload : "Zone", { first: number, number, zone });
  if (onValue) room.onStateChange((state) => onValue(state.spots?.get(`${number}`)?.x));
  return (args) => room.send("steer", args);
}

const join = side === "colyseus" ? joinColyseus : joinJanus;

// -- players

let players = 0, sendsInputs = true;
const waitingSince = new Map(); // the time of each turn that its player has not seen yet

// Some players far from the walls keep turning round, and time how long it takes to see that.
async function addPlayer() {
  const number = players++;
  const isTimed = number % 4 === 0 && Math.abs((number * 29) % 80 - 40) <= 16;
  let direction = Math.random() < 0.5 ? -1 : 1, lastX, isMoving = false;
  const steer = await join(number, Math.floor(number / PLAYERS_PER_ZONE), isTimed && ((x) => {
    isMoving = (x - lastX) * direction > 0;
    lastX = x;
    if (isMoving && waitingSince.has(number)) counts.delays.push(performance.now() - waitingSince.get(number));
    if (isMoving) waitingSince.delete(number);
  }));
  const period = 1000 / INPUTS_PER_SECOND;
  let dueAt = performance.now() + Math.random() * period;
  (function sendInput(isDue) {
    if (!sendsInputs) return;
    if (isDue && isMoving && Math.random() < 0.5) {
      [direction, isMoving] = [-direction, false];
      waitingSince.set(number, performance.now());
    }
    if (isDue) {
      steer({ dx: direction * (40 + Math.round(Math.random() * 20)) / 10 });
      counts.inputs++;
      dueAt = Math.max(dueAt + period, performance.now());
    }
    setTimeout(sendInput, Math.max(Math.round(dueAt - performance.now()), 1), true);
  })(false);
}

// -- measuring

function cpuMicroseconds() {
  const ofThread = (id) => parseInt(readFileSync(`/proc/${pid}/task/${id}/schedstat`, "utf8"));
  return readdirSync(`/proc/${pid}/task`).map(ofThread).reduce((a, b) => a + b) / 1000;
}

// Yields amounts for each second, and the percentile.
async function measure(warmUpMs) {
  await pause(warmUpMs);
  counts = { updates: 0, bytes: 0, inputs: 0, delays: [] };
  const [cpuBefore, ownBefore, start] = [cpuMicroseconds(), process.cpuUsage(), performance.now()];
  await pause(seconds * 1000);
  const now = performance.now(), elapsed = (now - start) / 1000, { user, system } = process.cpuUsage(ownBefore);
  // A turn that never shows must not go unnoticed.
  const overdue = [...waitingSince.values()].map((time) => now - time).filter((delay) => delay > 250);
  const delays = [...counts.delays, ...overdue].sort((a, b) => a - b);
  return {
    cpu: (cpuMicroseconds() - cpuBefore) / elapsed, ownCpu: (user + system) / elapsed,
    updates: counts.updates / elapsed, bytes: counts.bytes / elapsed, inputs: counts.inputs / elapsed,
    p99: delays[Math.floor(delays.length * 0.99)],
  };
}

const costs = ({ cpu, bytes, updates }) => [cpu / updates, bytes / updates, updates];

if (workload === "world") {
  while (players < 300) await addPlayer();
  const steered = await measure(WARM_UP_MS);
  sendsInputs = false; // The players keep moving, so the updates stay the same.
  const drifting = await measure(500);
  console.log(...costs(steered), steered.p99, (steered.cpu - drifting.cpu) / steered.inputs);
} else if (workload === "players") {
  let best = [0, 0, 0, 0];
  for (let wanted = Number(process.env.FIRST_PLAYERS ?? 600), failures = 0; failures < 2;) {
    while (players < wanted) await Promise.all(Array.from({ length: Math.min(wanted - players, 50) }, addPlayer));
    const { cpu, ownCpu, updates, inputs, p99 } = await measure(best[0] + failures ? 700 : WARM_UP_MS);
    const holds = p99 < 250 && Math.min(updates / TICKS_PER_SECOND, inputs / INPUTS_PER_SECOND) > 0.95 * players;
    failures = holds ? 0 : failures + 1;
    if (holds) [best, wanted] = [[players, p99, cpu / 1e4, ownCpu / 1e4], Math.round(players * 1.1)];
  }
  console.log(...best);
} else {
  for (let number = 0; number < 200; ++number) await join(number);
  console.log(...costs(await measure(WARM_UP_MS)));
}
process.exit(0);
