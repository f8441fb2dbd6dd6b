const server = require("node:http").createServer((request, answer) => {
  answer.setHeader("content-type", "text/plain; charset=utf-8");
  answer.end("hello");
});
server.listen(0, "127.0.0.1", () => console.log(String(server.address().port)));
