// The accounts of accounts.jan as virtual objects, for Restate. A one-way call is Restate's durable
// message. Each account keeps its state under one key, so that a handler makes only one change.
const http2 = require("node:http2");
const restate = require("@restatedev/restate-sdk");

const load = async (context) => (await context.get("state")) ?? { balance: 0, deposits: 0 };

const account = restate.object({
  name: "Account",
  handlers: {
    pay: async (context, to) => {
      const { balance, deposits } = await load(context);
      context.set("state", { balance: balance - 1, deposits });
      context.objectSendClient(account, String(to)).deposit();
    },
    deposit: async (context) => {
      const { balance, deposits } = await load(context);
      context.set("state", { balance: balance + 1, deposits: deposits + 1 });
    },
  },
});

const server = http2.createServer(restate.createEndpointHandler({ services: [account] }));
server.listen(0, "127.0.0.1", () => console.log(server.address().port));
