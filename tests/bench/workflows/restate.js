// The workflow of flows.jan, for Restate.
const http2 = require("node:http2");
const restate = require("@restatedev/restate-sdk");

const flow = restate.workflow({
  name: "Flow",
  handlers: {
    run: async (context, total) => {
      for (const name of ["reserve", "charge", "pack", "ship", "notify"]) {
        total = await context.run(name, () => total + 1);
      }
      return total;
    },
  },
});

const server = http2.createServer(restate.createEndpointHandler({ services: [flow] }));
server.listen(0, "127.0.0.1", () => console.log(server.address().port));
