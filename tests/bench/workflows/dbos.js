// The workflow of flows.jan, for DBOS.
//   node dbos.js SOCKET-FOLDER
const { DBOS } = require("@dbos-inc/dbos-sdk");
const serve = require("./serve");

const flow = DBOS.registerWorkflow(
  async (total) => {
    for (const name of ["reserve", "charge", "pack", "ship", "notify"]) {
      total = await DBOS.runStep(async () => total + 1, { name });
    }
    return total;
  },
  { name: "flow" },
);

DBOS.setConfig({
  name: "flows",
  systemDatabaseUrl: `postgresql://janus@${encodeURIComponent(process.argv[2])}/postgres`,
  systemDatabasePoolSize: 6, // see durable/dbos.js
  enableOTLP: false,
  runAdminServer: false,
  logLevel: "error",
});
DBOS.launch().then(() => serve((id, input) => DBOS.withNextWorkflowID(id, () => flow(input))));
