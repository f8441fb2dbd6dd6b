// Connects 200 viewers, and prints the server's CPU microseconds and the bytes for each update that
// it has delivered, and the updates in a second.
//   node viewers.mjs janus|colyseus All|Near PORT PID SECONDS
import { readdirSync, readFileSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";

const [side, view, port, pid, seconds] = process.argv.slice(2);
let updates = 0;
let bytes = 0;

globalThis.WebSocket = class extends WebSocket {
  constructor(...parameters) {
    super(...parameters);
    this.addEventListener("message", ({ data }) => {
      ++updates;
      const length = data.byteLength ?? data.length;
      bytes += length + (length < 126 ? 2 : 4); // with the header of the WebSocket frame
    });
  }
};

function followJanus(first) {
  const socket = new WebSocket(`ws://127.0.0.1:${port}/api/socket`);
  let frames = 0;
  socket.onopen = () => {
    socket.send(JSON.stringify(["hello", String(first)]));
    socket.send(JSON.stringify(["subscribe", 1, "Room", ["bench"], view, {}]));
  };
  return new Promise((resolve) => {
    socket.onmessage = ({ data }) => {
      if (data.startsWith('["error"')) throw new Error(data);
      if (!data.startsWith("[1,")) return;
      if (++frames % 8 === 0) socket.send(`["ack",${frames}]`);
      resolve();
    };
  });
}

async function followColyseus(first) {
  const { Client } = await import("@colyseus/sdk");
  await new Client(`http://127.0.0.1:${port}`).joinOrCreate(view, { first });
}

function cpuNanoseconds() {
  const ofThread = (id) => parseInt(readFileSync(`/proc/${pid}/task/${id}/schedstat`, "utf8"));
  return readdirSync(`/proc/${pid}/task`).map(ofThread).reduce((a, b) => a + b);
}

for (let first = 0; first < 200; ++first) {
  await (side === "janus" ? followJanus : followColyseus)(first);
}
await pause(seconds * 1000); // lets Node compile the server
updates = bytes = 0;
const before = cpuNanoseconds();
await pause(seconds * 1000);
console.log((cpuNanoseconds() - before) / 1000 / updates, bytes / updates, updates / seconds);
process.exit(0);
