// An operator uses the dashboard in Chromium on three nodes of examples/demo/market. With
// SCREENSHOTS set to a folder, the test saves what the operator sees.
const http = require("node:http");
const { assert, once, run, tests } = require("./programs");
const { events, open, quit } = require("./chromium");
const { startNode } = require("./market");

const token = "a-token-for-this-test";
const customer = "<img src=x onerror=alert(1)><b>ann</b>";
const cart = { type: "Cart", key: customer };
const admin = ["--admin", "127.0.0.1:0"];
const tracing = { OTEL_EXPORTER_OTLP_ENDPOINT: "http://127.0.0.1:1" }; // the operator's actions are traced too
let a, b, c, window;

// Unlike `fetch`, this can send any header. It yields the status, the headers and the parsed body.
async function api(node, method, endpoint, parameters = {}, headers = { authorization: `Bearer ${token}` }) {
  const request = http.request(`${node.url}/api/${endpoint}?${new URLSearchParams(parameters)}`, { method, headers });
  const [response] = await once(request.end(), "response");
  let text = "";
  for await (const part of response) text += part;
  return { status: response.statusCode, headers: response.headers, text, json: JSON.parse(text) };
}

const find = (selector, text = "") =>
  `[...document.querySelectorAll(${JSON.stringify(selector)})].find((one) => one.innerText.includes(${JSON.stringify(text)}))`;
const sees = (selector, text) => window.until(`${find(selector, text)} !== undefined`);
// The operator uses only the keyboard.
async function activate(selector, text) {
  await window.until(`${find(selector, text)}?.focus(), document.activeElement === ${find(selector, text)}`);
  await window.press("Enter", "\r");
}
const nodeIs = (name, status) =>
  window.until(`[...document.querySelectorAll("#nodes tr")].some((row) => /^${name}/.test(row.cells[0].innerText) && /^(${status})$/.test(row.cells[1].innerText))`);
const look = (name) => process.env.SCREENSHOTS && window.screenshot(`${process.env.SCREENSHOTS}/${name}.png`);

tests({
  async "a node without a token logs a random one, and a configured token is never shown"() {
    [b, c] = await Promise.all([startNode("b", admin), startNode("c", [])]);
    a = await startNode("a", [...admin, customer], { JANUS_ADMIN_TOKEN: token, ...tracing });
    assert.match(b.link, /#token=[0-9a-f]{32}$/);
    assert.equal((await api(b, "GET", "cluster", {}, { authorization: `Bearer ${b.link.split("=")[1]}` })).json.has_token, true);
    assert.equal(a.link, `${a.url}/`);
    assert.doesNotMatch(await run(`market --admin-token ${token} --print-config`), new RegExp(token));
    assert.match(await run("JANUS_ADMIN_TOKEN=hunter2 market"), /^(?!.*hunter2).*--admin-token: needs at least 16.*JANUS_ADMIN_TOKEN/s);
    // Rebalancing leaves a grain alone for a minute after it has migrated.
    for (const node of ["a", "b"]) await api(a, "POST", "migrate", { ...cart, node });
  },
  async "without the token, the page shows all nodes but no key"() {
    window = await open(a.port);
    await window.call("Runtime.enable");
    await window.call("Log.enable");
    await window.resize(1280, 900);
    await sees("#health", "3 nodes up");
    await sees("#grain-types", "Cart");
    await sees(".locked", "need the admin token");
    await look("locked");
    assert.doesNotMatch((await api(a, "GET", "cluster", {}, {})).text, /details|ann|customer/);
    await activate("header button", "Unlock");
    await window.enter("not-the-token-of-this-test");
    await sees("#toast", "The admin token is wrong");
    await activate("header button", "Unlock");
    await window.value("dialog.dispatchEvent(new Event('close'))"); // as if the previous question's event came late
    await window.enter(token);
    await sees("header button", "Lock");
  },
  async "a report that cannot be drawn does not end the refreshing"() {
    const earlierEvents = events.length;
    await window.value("sort = Array.prototype.toSorted; Array.prototype.toSorted = () => { throw new Error('planted'); }");
    await sees(".banner", "This report cannot be shown: planted");
    await window.value("dispatchEvent(new Event('refresh')); Array.prototype.toSorted = sort");
    await sees("#grain-types", "Cart");
    events.length = earlierEvents; // The last step must not find the planted errors.
  },
  async "the operator finds the hot grain, whose key is shown as text and whose secret is hidden"() {
    await window.until(`${find("#busiest-grains tbody a")}?.innerText === ${JSON.stringify(`Cart("${customer}")`)}`);
    await window.until("document.querySelector('.figure .value').innerText.match(/^[1-9]/) !== null");
    await look("overview");
    await activate("#busiest-grains a", customer);
    await sees("#state", "From the grain's memory");
    await look("grain");
    assert.match(await window.value("state.innerText"), /spent.*card_number\s+secret/s);
    assert.equal(await window.value("page.querySelectorAll('img, b').length"), 0);
    assert.doesNotMatch((await api(a, "GET", "grain", cart)).text, /4242-/);
  },
  async "a secret key reaches the browser neither as text nor as an id"() {
    let report;
    do report = (await api(a, "GET", "cluster")).text; while (!report.includes('"name":"Visit(<secret>)"'));
    const visit = await api(a, "GET", "grain", { type: "Visit", key: `cookie-of-${customer}` });
    assert.match(visit.json.note, /store no fields/);
    assert.doesNotMatch(report + visit.text, new RegExp(`cookie|${Buffer.from("cookie").toString("hex")}`));
  },
  async "the operator migrates the hot grain to the node that has no admin port, which reports all the same"() {
    assert.equal((await api(a, "POST", "migrate", { ...cart, node: "b" })).status, 200);
    await sees(".facts .node", "b");
    await activate("main button", "Migrate");
    await window.until("dialog.open && (dialog.querySelector('select').value = 'c') === 'c'");
    await activate("dialog button", "Migrate");
    await sees("#toast", "has migrated");
    await sees(".facts .node", "c");
    await a.says(/admin: 127.0.0.1:\d+ asks to migrate Cart\("<img.*to the node "c"/);
    await activate("nav a", "Grains");
    await window.until(`page.innerText.match(/(?<=ann<.b>"\\)\\s+)[abc]/g)?.join() === "c"`);
    await activate("nav a", "Migrations");
    await window.until(`/ann.*→ c\\s+requested\\s+migrated/s.test(page.innerText)`);
    await look("migrations");
  },
  async "the operator retries a dead letter"() {
    const payments = async () => (await api(a, "GET", "grain", { type: "Shop", key: "bakery" })).json.state?.payments;
    await activate("nav a", "Dead letters");
    await sees("#returned-posts", 'Shop("bakery")');
    await sees("#returned-posts", "Searched all");
    await look("dead-letters");
    const [letter] = (await api(a, "GET", "dead-letters")).json.dead_letters;
    assert.deepEqual([letter.message, letter.error, await payments()], ["ShopMsg.Pay", "closed", 0]);
    await activate("#returned-posts button", "Retry");
    await look("retry");
    await activate("dialog button", "Retry");
    await sees("#returned-posts", "No dead letters");
    while (await payments() !== 1);
    assert.equal((await api(a, "POST", "retry", { ...cart, number: letter.number })).status, 404);
    assert.deepEqual((await api(a, "GET", "dead-letters")).json.dead_letters, []);
    await a.says(`asks to retry the dead letter ${letter.number}`);
  },
  async "the overview has versions and latencies, and leads to the stored grains and the posts"() {
    await activate("nav a", "Overview");
    await sees("#nodes td", "Janus 0.");
    await window.until(`/\\d [µm]?s/.test(${find(".figure", "Commit latency")}.querySelector(".value").innerText)`);
    await activate("#grain-types a", "Cart");
    await sees("#stored-grains a", "Cart(");
    await look("stored");
    await activate("nav a", "Posts");
    await sees("#pending-posts .card-foot", "senders");
  },

  async "crashes have their source lines, and the trees, groups and mailboxes of all nodes appear"() {
    await activate("nav a", "Supervision");
    await window.until(`/Product\\("gift box"\\) handling ProductMsg.PricePerPiece[^]*main.jan:\\d+/.test(page.innerText)`);
    await window.until("document.querySelectorAll('.trees > div').length === 3");
    await sees(".tree", "restart");
    await look("supervision");
    await activate("nav a", "Groups");
    await window.until(`/fruit.*\\s6\\s+3\\s+(0.)?[1-9].*bread/s.test(page.innerText)`);
    await look("groups");
    await activate("nav a", "Grains");
    await sees("#long-mailboxes", "Courier");
    await look("grains");
    await window.value("document.querySelector('input[name=key]').focus()");
    await window.enter("nobody");
    await sees("#state", "Nothing is stored");
    await sees(".facts", "inactive");
  },
  async "requests without the token, from another site or under a rebound name are refused"() {
    const authorization = `Bearer ${token}`;
    for (const [method, endpoint] of [["GET", "grain"], ["GET", "dead-letters"], ["POST", "drain"], ["POST", "migrate"], ["POST", "retry"], ["POST", "drop"]]) {
      const status = async (headers) => (await api(a, method, endpoint, { ...cart, node: "b", number: 1 }, headers)).status;
      assert.equal(await status({}), 401);
      assert.equal(await status({ authorization: `${authorization}x` }), 401);
      assert.equal(await status({ authorization, origin: "https://example.org" }), 403);
      assert.equal(await status({ authorization, "sec-fetch-site": "same-site" }), 403);
    }
    assert.equal((await api(a, "GET", "drain", { node: "b" })).status, 405);
    assert.equal((await api(a, "GET", "cluster", {}, { host: "example.org" })).status, 401);
    assert.equal((await api(a, "GET", "cluster", {}, { host: "example.org", authorization })).status, 200);
    assert.match((await fetch(a.url)).headers.get("content-security-policy"), /default-src 'none'.*frame-ancestors 'none'/);
    assert.doesNotMatch(a.said, /asks to (drain|drop)/);
    for (const path of ["livez", "readyz", "metrics"]) assert.equal((await fetch(`${a.url}/${path}`)).status, 200);
  },
  async "a wrong parameter is explained"() {
    for (const [endpoint, parameters, status, message] of [
      ["grain", {}, 400, /needs the parameter 'type'/],
      ["grain", { type: "Kart" }, 404, /the types are .*Cart/],
      ["grain", { type: "Cart" }, 400, /the key of .*Cart is \(String\)/],
      ["grain", { type: "Cart", id: "ff" }, 400, /not a key of/],
      ["dead-letters", { cursor: 99 }, 404, /start it again/],
      ["migrate", { ...cart, node: "z" }, 404, /no node 'z'/],
      ["retry", { ...cart, number: "x" }, 400, /whole number/],
    ]) {
      const response = await api(a, ["migrate", "retry"].includes(endpoint) ? "POST" : "GET", endpoint, parameters);
      assert.equal(response.status, status);
      assert.match(response.json.error, message);
    }
  },
  async "the operator sees that the store is away, and that it is back"() {
    if (await run("command -v sqlite3") === "") return console.log("skipped: needs sqlite3");
    const sqlite = (statement) => run(`sqlite3 -cmd '.timeout 60000' market.db '${statement}'`);
    const tables = ["grains", ...(await sqlite("SELECT name FROM janus_types")).split("\n").filter(Boolean)];
    const rename = (from, to) => sqlite(tables.map((table) => `ALTER TABLE ${from}${table} RENAME TO ${to}${table};`).join(""));
    await activate("nav a", "Overview");
    assert.equal(await rename("", "away_"), "");
    await sees(".banner", "cannot write to the store");
    await sees("#nodes", "no store");
    await look("no-store");
    assert.equal(await rename("away_", ""), "");
    await sees("#health", "3 nodes up");
  },
  async "the operator watches a node hang and die, on a phone in the dark"() {
    await window.resize(390, 844);
    await window.prefer("dark");
    await activate("nav a", "Overview");
    c.kill("SIGSTOP");
    await nodeIs("c", "not responding|dead"); // a slow browser may miss the first
    await nodeIs("b", "active|no store"); // c may have been stopped while it held SQLite's lock
    await look("hanging");
    c.kill("SIGKILL");
    await nodeIs("c", "dead");
    await sees("#health", "2 of 3 nodes up");
    await sees(".banner", "Node c was declared dead");
    for (const tab of ["Grains", "Supervision", "Migrations", "Groups", "Dead letters", "Overview"]) {
      await activate("nav a", tab);
      await sees("nav [aria-current]", tab);
      await look(`phone-${tab}`);
      assert.equal(await window.value("document.documentElement.scrollWidth"), 390);
    }
    assert.equal(await window.value("getComputedStyle(document.documentElement).colorScheme"), "dark");
  },
  async "the operator drains a node, and notices when the page's own node ends"() {
    const ended = once(b, "close");
    await activate("button[aria-label='Drain b']");
    await activate("dialog button", "Drain");
    assert.deepEqual(await ended, [0, null]);
    await nodeIs("b", "left");
    assert.match(b.said, /an operator is draining this node/);
    // Chromium logs the refused token as an error of the network.
    assert.deepEqual(events.filter(({ method, params }) => method === "Runtime.exceptionThrown" ||
      (method === "Log.entryAdded" && params.entry.level === "error" && params.entry.source !== "network")).map(JSON.stringify), []);
    a.kill();
    assert.deepEqual(await once(a, "close"), [0, null]);
    await sees(".banner", "does not respond");
    assert.doesNotMatch(a.said, new RegExp(token));
    await quit();
  },
});
