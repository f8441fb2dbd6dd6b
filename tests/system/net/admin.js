// The admin port of a program without a cluster, against curl and Prometheus's own checker.
const net = require("node:net");
const { assert, needs, once, run, start, tests } = require("./programs");

needs("curl", "promtool");
let site, url;

tests({
  async "promtool finds nothing wrong with the metrics"() {
    site = await start("exec net_site --admin 127.0.0.1:0 --shutdown 10m");
    await site.says("\n");
    url = site.said.match(/http:\S+/)[0];
    assert.match(await run(`curl -fsi ${url}/metrics`), /content-type: text.plain; version=0.0.4.*# HELP janus_/s);
    assert.equal(await run(`curl -fs ${url}/metrics | promtool check metrics && echo passed`), "passed");
  },
  async "HEAD is answered like GET, OPTIONS with the methods, and other methods with 405"() {
    for (const path of ["livez", "readyz?verbose", "metrics"]) {
      const [get, head, options, post] = await Promise.all(["GET", "HEAD", "OPTIONS", "POST"].map((method) => fetch(`${url}/${path}`, { method })));
      assert.deepEqual([get.status, head.status, options.status, post.status], [200, 200, 200, 405]);
      // The metrics change between two requests, and so does their length.
      const lengths = [Number(head.headers.get("content-length")), (await get.text()).length];
      assert(path === "metrics" ? lengths[0] > 1000 : lengths[0] === lengths[1]);
      for (const response of [options, post]) assert.equal(response.headers.get("allow"), "GET, HEAD, OPTIONS");
    }
    assert.match(await run(`curl -si -X OPTIONS --request-target '*' ${url}`), /^HTTP.1.1 200.*allow: GET/s);
    assert.equal((await fetch(`${url}/other`)).status, 404);
  },
  async "an address that cannot be used ends the program with a hint"() {
    assert.match(await run(`net_site --admin ${new URL(url).host}; printf $? >&2`), /in use\nChoose another one for --admin.*\n2$/);
  },
  async "a client with half a request does not keep the program from ending"() {
    const socket = net.connect(new URL(url).port, "127.0.0.1").on("error", () => {});
    socket.write("GET /livez HTTP/1.1\r\nHost: x\r\n\r\nGET /");
    await once(socket, "data");
    const before = Date.now();
    await site.end();
    assert(Date.now() - before < 20000, "it waited for the request to time out");
  },
});
