// Our server behind nginx and HAProxy, with the configurations of docs/guides/deployment.md.
const fs = require("node:fs");
const http = require("node:http");
const https = require("node:https");
const net = require("node:net");
const { spawn } = require("node:child_process");
const WebSocket = require("ws");
const { assert, needs, once, rest, run, start, started, tests } = require("./programs");

needs("nginx", "haproxy");
const manual = fs.readFileSync(`${__dirname}/../../../docs/guides/deployment.md`, "utf8");
const front = "127.0.0.3";
// The client has an address that is not trusted, and claims another one in every header.
const client = {
  localAddress: "127.0.0.2", rejectUnauthorized: false,
  headers: { "x-forwarded-for": "6.6.6.6", "x-forwarded-host": "evil", "x-forwarded-proto": "http", forwarded: "for=6.6.6.6" },
};
let site, adminPort;

function fromManual(language, port) {
  return manual.split("```" + language + "\n")[1].split("```")[0]
    .replace(/:?443 |8080|7471|\/etc\/site/g, (found) =>
      ({ 8080: site.ports[0], 7471: adminPort, "/etc/site": process.cwd() })[found] ?? `${front}:${port} `);
}

// Starts a proxy on a free port, and returns that port once the proxy accepts connections.
async function startProxy(command, configuration) {
  const probe = net.createServer().listen(0, front);
  await once(probe, "listening");
  const { port } = probe.address();
  await once(probe.close(), "close");
  fs.writeFileSync(`${port}.conf`, configuration(port));
  const proxy = Object.assign(spawn("bash", ["-c", `exec ${command} ${port}.conf`], { stdio: "inherit" }), { said: "" });
  started.push(proxy);
  const accepts = () => new Promise((done) => {
    const socket = net.connect(port, front, () => { socket.destroy(); done(true); }).on("error", () => done(false));
  });
  while (!await accepts()) assert.equal(proxy.exitCode, null);
  return port;
}

const startNginx = (servers) => startProxy(`nginx -p ${process.cwd()} -e stderr -c`, (port) =>
  `daemon off; master_process off; pid ${port}.pid; events {} http { access_log off;
   ${["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((kind) => `${kind}_temp_path ${kind};`).join(" ")}
   ${servers(port)} }`);

async function request(url, options = {}, body = undefined) {
  const sent = (url.startsWith("https") ? https : http).request(url, { ...client, ...options });
  return (await once(sent.end(body), "response"))[0];
}
const firstPart = async (url) => String(await once(await request(url), "data"));

async function checkProxy(port) {
  const origin = `https://${front}:${port}`;
  assert.equal(String(await rest(await request(`${origin}/address`))), "127.0.0.2:0");
  assert.equal(String(await rest(await request(`${origin}/size`, { method: "POST" }, Buffer.alloc(2000000)))), "2000000");
  assert.equal(await firstPart(`${origin}/address/events`), "data: 127.0.0.2:0\n\n");
  assert.equal(await firstPart(`${origin}/pause`), "first part");
  const greeting = (page) => once(new WebSocket(`wss://${front}:${port}/address/socket`, { ...client, origin: page }), "message");
  assert.equal(String((await greeting(origin))[0]), "127.0.0.2:0");
  for (const page of ["https://evil", "http://evil", origin.replace("https", "http")]) await assert.rejects(greeting(page), /403/);
}

tests({
  async "a client that is not a trusted proxy is not believed"() {
    await run("janusc cert test tls && cp tls/node.pem cert.pem && cp tls/node.key key.pem && cat cert.pem key.pem > site.pem");
    site = await start("exec net_site --trusted-proxies 127.0.0.1 --admin 127.0.0.1:0");
    await site.says("\n");
    adminPort = site.said.match(/http:..127.0.0.1:(\d+)/)[1];
    assert.match(await firstPart(`http://127.0.0.1:${site.ports[0]}/address`), /^127.0.0.2:[1-9]/);
  },
  async "events and streams pass a default nginx at once"() {
    const port = await startNginx((port) =>
      `server { listen ${front}:${port}; location / { proxy_pass http://127.0.0.1:${site.ports[0]}; } }`);
    assert.match(await firstPart(`http://${front}:${port}/address/events`), /^data: /);
    assert.equal(await firstPart(`http://${front}:${port}/pause`), "first part");
  },
  async "the manual's configuration of nginx works"() {
    await checkProxy(await startNginx((port) => fromManual("nginx", port)));
  },
  async "the manual's configuration of HAProxy works"() {
    await checkProxy(await startProxy("haproxy -db -f", (port) => fromManual("haproxy", port)));
  },
  async "with --proxy-headers forwarded, only that header counts"() {
    const other = await start("exec net_site --trusted-proxies ::1,127.0.0.0/30 --proxy-headers forwarded");
    const headers = { "x-forwarded-for": "6.6.6.6", forwarded: 'for="[2001:db8::1]:7"' };
    assert.equal(String(await rest(await request(`http://127.0.0.1:${other.ports[0]}/address`, { headers }))), "[2001:db8::1]:7");
  },
});
