// The service of counter.jan as a virtual object, for Restate.
const http2 = require("node:http2");
const restate = require("@restatedev/restate-sdk");

const counter = restate.object({
  name: "C",
  handlers: {
    add: async (context) => {
      const n = ((await context.get("n")) ?? 0) + 1;
      context.set("n", n);
      return n;
    },
    get: async (context) => (await context.get("n")) ?? 0,
  },
});

const server = http2.createServer(restate.createEndpointHandler({ services: [counter] }));
server.listen(0, "127.0.0.1", () => console.log(server.address().port));
