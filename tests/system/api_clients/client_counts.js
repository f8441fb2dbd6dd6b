// The dashboard's report counts the clients of a node that has no admin port, also those that came
// before the first report.
const { assert, follow, generate, service, start, tests } = require("./harness");

tests({
  async "connections, subscriptions and failed calls are reported, and a crash counts once"() {
    const { connect } = await import(generate("javascript", service, "api.mjs"));
    const node = (words) => start(`exec api_clients_service --cluster tables --store tables.db ${words} 0`);
    const b = await node("--node b");
    const api = connect(`http://127.0.0.1:${b.ports[0]}/api`, { token: "ann" });
    for (const number of [1, 2]) await follow(api.Counter("seen", number).total()).until(({ status }) => status === "live");
    const a = await node("--node a --admin 127.0.0.1:0");
    await a.says("dashboard: open");
    async function reports() {
      const { nodes } = await (await fetch(`${a.said.match(/open (http:..[\d.:]+)/)[1]}/api/cluster`)).json();
      return nodes.length === 2 && nodes.every(({ report }) => report) ? nodes : reports();
    }
    const clientsOf = (nodes) => nodes.find(({ name }) => name === "b").report.clients;
    assert.deepEqual(clientsOf(await reports()), { connections: 1, subscriptions: 2, viewers: 0, late_ticks: 0, failed_calls: 0 });

    const table = api.Table("counted"), card = { suit: "Hearts", rank: 1 };
    await assert.rejects(table.play({ card }), { code: "Forbidden" });
    await table.join();
    await assert.rejects(table.play({ card }), { code: "NotYours" });
    await assert.rejects(table.deal({ to: "absent", cards: [] }), { code: "Internal" });
    await assert.rejects(api.Cursor().add("text"), { code: "BadRequest" });
    await follow(api.Counter("seen", 3).total()).until(({ status }) => status === "live");
    let nodes;
    do nodes = await reports(); while (clientsOf(nodes).subscriptions !== 3);
    assert.equal(clientsOf(nodes).failed_calls, 3);
    assert.equal(nodes.flatMap(({ report }) => Object.values(report.types)).reduce((sum, type) => sum + type.crashed, 0), 1);
  },
});
