// Runs a worker for temporal_flow.js. The client shares its connection, so that a workflow can start
// eagerly, without the task queue.
const { Client } = require("@temporalio/client");
const { DefaultLogger, NativeConnection, Runtime, Worker } = require("@temporalio/worker");
const serve = require("./serve");

async function main() {
  Runtime.install({ logger: new DefaultLogger("ERROR") });
  const connection = await NativeConnection.connect({ address: "127.0.0.1:7233" });
  const taskQueue = "flows";
  const modules = ["node_modules", process.env.NODE_PATH];
  const worker = await Worker.create({
    connection,
    taskQueue,
    workflowsPath: require.resolve("./temporal_flow"),
    activities: { increment: async (total) => total + 1 },
    bundlerOptions: { webpackConfigHook: (all) => ({ ...all, resolve: { ...all.resolve, modules } }) },
  });
  const { workflow } = new Client({ connection });
  serve((workflowId, input) =>
    workflow.execute("flow", { taskQueue, workflowId, args: [input], requestEagerStart: true }));
  await worker.run();
}

main();
