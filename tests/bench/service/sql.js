// The service of sql.jan with `pg`. It uses no framework, prepares its statement, and spares the
// pool its idle timers and promises.
const http = require("node:http");
const { Pool } = require("pg");

const pool = new Pool({ connectionString: process.env.DATABASE, max: 10, idleTimeoutMillis: 0 });
const text = "SELECT id, name, email, balance FROM users WHERE id = $1";

const server = http.createServer((request, response) => {
  const [, table, id] = request.url.split("/");
  if (table !== "users") return response.writeHead(404).end();
  pool.query({ name: "user", text, values: [Number(id)] }, (error, result) => {
    if (error || result.rows.length === 0) return response.writeHead(error ? 500 : 404).end();
    const body = JSON.stringify(result.rows[0]);
    const length = Buffer.byteLength(body);
    response.writeHead(200, { "Content-Type": "application/json", "Content-Length": length });
    response.end(body);
  });
});
server.listen(0, "127.0.0.1", () => console.log(String(server.address().port)));
