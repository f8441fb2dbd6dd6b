// The accounts of accounts.jan as a table, with a DBOS workflow for each transfer.
//   node dbos.js SOCKET-FOLDER steps|transaction PORT-FILE
// With `steps`, the withdrawal and the deposit are two transactions, as in Janus and Restate. With
// `transaction` they are one, which is possible because all accounts are in the same database.
const fs = require("node:fs");
const http = require("node:http");
const { text } = require("node:stream/consumers");
const { DBOS } = require("@dbos-inc/dbos-sdk");
const { PostgresDataSource } = require("@dbos-inc/postgres-datasource");

const [host, mode, portFile] = process.argv.slice(2);
// On two cores, this was faster than pools of 16 and of 40 connections.
const poolSize = 6;
const bank = new PostgresDataSource("bank", {
  host,
  user: "janus",
  database: "postgres",
  max: poolSize,
});

const withdraw = (from) =>
  bank.client`UPDATE accounts SET balance = balance - 1 WHERE number = ${from}`;
const deposit = (to) =>
  bank.client`UPDATE accounts SET balance = balance + 1, deposits = deposits + 1
              WHERE number = ${to}`;

// One statement saves a round trip. It locks the rows in the order of the index, so two transfers
// cannot deadlock.
const move = (from, to) =>
  bank.client`UPDATE accounts
              SET balance = balance + CASE number WHEN ${to} THEN 1 ELSE -1 END,
                  deposits = deposits + CASE number WHEN ${to} THEN 1 ELSE 0 END
              WHERE number IN (${from}, ${to})`;

// The statements' results are dropped, so that DBOS need not store them.
const transaction = (name, statement) =>
  bank.registerTransaction(async (...numbers) => void (await statement(...numbers)), { name });
const steps = {
  withdraw: transaction("withdraw", withdraw),
  deposit: transaction("deposit", deposit),
  move: transaction("move", move),
};

const transfer = DBOS.registerWorkflow(
  async (from, to) => {
    if (mode === "transaction") {
      await steps.move(from, to);
    } else {
      await steps.withdraw(from);
      await steps.deposit(to);
    }
  },
  { name: "transfer" },
);

async function main() {
  DBOS.setConfig({
    name: "bank",
    systemDatabaseUrl: `postgresql://janus@${encodeURIComponent(host)}/postgres`,
    systemDatabasePoolSize: poolSize,
    enableOTLP: false,
    runAdminServer: false,
    logLevel: "error",
  });
  await DBOS.launch();
  const server = http.createServer(async (request, response) => {
    await transfer(Number(request.url.split("/")[2]), Number(await text(request)));
    response.end();
  });
  server.listen(0, "127.0.0.1", () => fs.writeFileSync(portFile, `${server.address().port}\n`));
}

main();
