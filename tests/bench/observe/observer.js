// Plays Prometheus, an open dashboard and a receiver of traces for overhead.sh. It prints the port of
// the receiver, which discards the spans. Once the file `admin_url` exists, it fetches the metrics
// and the data of the dashboard from there every second, and fails if either request does.
const fs = require("node:fs");
const http = require("node:http");

const receiver = http.createServer((request, response) => {
  request.resume().on("end", () => {
    console.error("has received spans");
    response.writeHead(200, { "content-type": request.headers["content-type"] }).end();
  });
});
receiver.listen(0, "127.0.0.1", () => console.log(receiver.address().port));

const agent = new http.Agent({ keepAlive: true });
const get = (url, headers) => new Promise((resolve, reject) => {
  http.get(url, { agent, headers }, (response) => {
    if (response.statusCode !== 200) reject(new Error(`${url}: status ${response.statusCode}`));
    response.resume().on("end", resolve);
  }).on("error", reject);
});

setInterval(async () => {
  const admin = fs.existsSync("admin_url") && fs.readFileSync("admin_url", "utf8").trim();
  if (!admin) return;
  await get(`${admin}/metrics`, { accept: "application/openmetrics-text;version=1.0.0" });
  await get(`${admin}/api/cluster`, { authorization: `Bearer ${process.env.JANUS_ADMIN_TOKEN}` });
  console.error("has fetched both");
}, 1000);
process.on("SIGTERM", () => process.exit(0));
