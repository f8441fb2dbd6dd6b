// Gives the C++ game client, which does no I/O, a WebSocket. See game_client_driver.cpp.
const { spawn } = require("node:child_process");
const { createInterface } = require("node:readline");
const WebSocket = require("ws");
const { assert, started } = require("./harness");

class CppPlayer {
  views = {};
  replies = {};
  sent = [];
  received = []; // strings, and arrays of bytes
  #driver = spawn("game_client_driver", { stdio: ["pipe", "pipe", "inherit"] });
  #sockets = []; // for each command without a response, the socket of that time
  #changed = [];
  #calls = 0;

  constructor() {
    started.push(Object.assign(this.#driver, { said: "" }));
    this.#driver.on("exit", () => assert.fail("the C++ client has ended"));
    createInterface(this.#driver.stdout).on("line", (line) => {
      const { frames, views, replies, lastError } = JSON.parse(line), socket = this.#sockets.shift();
      for (const frame of frames) socket.send(frame);
      this.sent.push(...frames.map((frame) => JSON.parse(frame)));
      Object.assign(this, { views, lastError, replies: { ...this.replies, ...replies } });
      for (const resume of this.#changed.splice(0)) resume();
    });
  }

  tell(...command) {
    this.#sockets.push(this.socket);
    this.#driver.stdin.write(`${JSON.stringify(command)}\n`);
  }

  // Waits until the client has handled all commands, and `test` passes.
  async until(test) {
    while (this.#sockets.length > 0 || !test(this.views)) await new Promise((resume) => this.#changed.push(resume));
  }

  connect(port, token) {
    this.socket = new WebSocket(`ws://127.0.0.1:${port}/api/socket`)
      .on("open", () => this.tell("open", token))
      .on("close", () => this.tell("close"))
      .on("error", () => {})
      .on("message", (data, isBinary) => {
        this.received.push(isBinary ? [...data] : `${data}`);
        this.tell(isBinary ? "binary" : "text", this.received.at(-1));
      });
    return this;
  }

  async disconnect() {
    await new Promise((done) => this.socket.on("close", done).terminate());
    await this.until(() => true);
  }

  // Returns the reply, or the name, the status and `maybeExecuted` of the error.
  async call(type, key, name, args = {}) {
    const number = `${++this.#calls}`;
    this.tell("call", number, type, key, name, args);
    await this.until(() => number in this.replies);
    return this.replies[number];
  }
}

module.exports = { CppPlayer };
