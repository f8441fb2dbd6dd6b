// Responds to POST /Flow/ID/run with the result of `run(id, input)`, and writes the file `service.port`.
const fs = require("node:fs");
const http = require("node:http");
const { json } = require("node:stream/consumers");

module.exports = (run) => {
  const server = http.createServer(async (request, response) => {
    const input = await json(request).catch(() => null); // wrk closes its connections abruptly
    response.end(input === null ? "" : String(await run(request.url.split("/")[2], input)));
  });
  server.listen(0, "127.0.0.1", () => fs.writeFileSync("service.port", `${server.address().port}\n`));
};
