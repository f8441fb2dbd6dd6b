// Runs the code blocks of the manual that need a browser.
const fs = require("node:fs");
const net = require("node:net");
const { assert, once, start } = require("./harness");

// Returns the only code block of a page that contains this text.
function codeBlock(text, page = "guides/browsers.md") {
  const parts = fs.readFileSync(`${__dirname}/../../../docs/${page}`, "utf8").split(/^```.*\n/m);
  const blocks = parts.filter((_, index) => index % 2 === 1);
  const found = blocks.filter((block) => block.includes(text));
  assert.equal(found.length, 1, text);
  return found[0];
}

async function freePort() {
  const probe = net.createServer().listen(0);
  const { port } = probe.address();
  await once(probe.close(), "close");
  return port;
}

// Writes the to-do list to todos.jan, and returns its process once that responds.
async function startTodoList(port) {
  fs.writeFileSync("todos.jan", codeBlock("grain Todos") + codeBlock("http.listen"));
  const todos = await start(`echo 0; exec janusc run todos.jan -- --port ${port} --key "$(head -c 32 /dev/urandom | base64)"`);
  while (!await fetch(`http://127.0.0.1:${port}`).catch(() => false));
  return todos;
}

module.exports = { codeBlock, freePort, startTodoList };
