// Our WebSockets against a second library: Python's `websockets`.
const { assert, run, start, tests } = require("./programs");

tests({
  async "fragments, compression, pings and close codes"() {
    if (await run("/usr/bin/python3 -c 'import websockets'")) {
      console.log("skipped: needs python3-websockets");
      process.exit(77);
    }
    const site = await start("exec net_site");
    assert.equal(await run(`/usr/bin/python3 '${__dirname}/second_client.py' ${site.ports[0]}`), "done");
    await site.says("closed 3001 enough");
  },
});
