// Starts programs for the tests of this folder, and waits for what they say.
const { exec, spawn, spawnSync } = require("node:child_process");
const { once } = require("node:events");
const assert = require("node:assert/strict");

const started = [];
process.on("exit", (code) => started.forEach((one) => {
  if (code !== 0) console.log(one.said.slice(-3000));
  one.kill("SIGKILL");
}));

// Until it has printed its first line, whose numbers are its `ports`.
async function start(command, options) {
  const program = Object.assign(spawn("bash", ["-c", command], options), { said: "" });
  started.push(program);
  program.stderr.on("data", (text) => { program.said += text; });
  program.says = async (text) => { while (!program.said.includes(text)) await once(program.stderr, "data"); };
  const ended = once(program, "close");
  program.end = async () => { program.kill(); assert.deepEqual(await ended, [0, null]); };
  program.ports = String(await once(program.stdout, "data")).match(/\d+/g).map(Number);
  return program;
}

// Both of its streams.
const run = (command) => new Promise((done) => exec(command, (_, out, errors) => done((out + errors).trim())));

// All that comes on a socket.
async function rest(socket) {
  const parts = [];
  for await (const part of socket) parts.push(part);
  return Buffer.concat(parts);
}

function needs(...tools) {
  for (const tool of tools.filter((one) => spawnSync("which", [one]).status !== 0)) {
    console.log(`skipped: needs ${tool}`);
    process.exit(77);
  }
}

// One after the other.
async function tests(all) {
  process.exitCode = 1; // if nothing is left to wait for
  for (const [name, test] of Object.entries(all)) {
    console.log(name);
    const limit = setTimeout(() => {
      console.log("This step has not ended within 90 s.");
      process.exit(1);
    }, 90000);
    await test();
    clearTimeout(limit);
  }
  process.exit(0);
}

module.exports = { assert, needs, once, rest, run, start, started, tests };
