// The room of group_server.jan in Socket.IO: three workers with the cluster adapter. It prints the
// ports of the workers on one line, and the ids of all four processes on the next.
const cluster = require("node:cluster");
const http = require("node:http");
const { Server } = require("socket.io");
const { createAdapter, setupPrimary } = require("@socket.io/cluster-adapter");

if (cluster.isPrimary) {
  setupPrimary();
  const ports = [];
  const workers = [1, 2, 3].map(() => cluster.fork());
  cluster.on("message", (_, { port }) => {
    if (port === undefined || ports.push(port) < workers.length) return;
    console.log(ports.join(" "));
    console.log([process, ...workers.map((worker) => worker.process)].map(({ pid }) => pid).join(" "));
  });
} else {
  const server = http.createServer();
  const io = new Server(server, { transports: ["websocket"], pingInterval: 600000, adapter: createAdapter() });
  io.on("connection", (socket) => {
    socket.join("room");
    socket.on("m", (text) => io.to("room").emit("m", text));
  });
  server.listen({ port: 0, host: "127.0.0.1", exclusive: true }, () => process.send({ port: server.address().port }));
}
