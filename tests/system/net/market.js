// Starts nodes of examples/demo/market, which print nothing to wait for.
const { spawn } = require("node:child_process");
const { once, started } = require("./programs");

// Until the node has joined. With `--admin`, it has the `port` and the `url` of its dashboard, and the `link` that it has logged.
async function startNode(name, words, env = {}) {
  const node = Object.assign(spawn("market", ["--cluster", "market", "--store", "market.db", "--node", name, ...words],
    { env: { ...process.env, ...env } }), { said: "" });
  started.push(node);
  node.stderr.on("data", (text) => { node.said += text; });
  node.says = async (text) => { while (!node.said.match(text)) await once(node.stderr, "data"); };
  await node.says(/cluster: this node .* is up/);
  [, node.link, node.url, node.port] = node.said.match(/dashboard: open ((http:..127.0.0.1:(\d+))\S*)/) ?? [];
  return node;
}

module.exports = { startNode };
