// Two tabs of Chromium share their cookies. A page of examples/marketplace that was opened by one
// user neither shows its data to the next user, nor acts as that user.
const fs = require("node:fs");
const { assert, generate, start, tests } = require("./harness");
const { open, quit } = require("../net/chromium");

const PASSWORD = "correct horse";
const example = `${__dirname}/../../../examples/marketplace`;
let server, first, second;

const showsPart = (tab, id) => tab.until(`document.getElementById("${id}")?.hidden === false`);
const openTab = () => open(server.ports.at(-1), "", { newWindow: false });

async function signIn(tab, name) {
  await showsPart(tab, "login");
  await tab.value(`login.elements.name.value = "${name}"; login.elements.password.focus()`);
  await tab.enter(PASSWORD);
  await showsPart(tab, "shop");
  await tab.shows("user", name);
}

// Gives a tab a client besides that of the page. `state` is the state of its view of a cart.
async function follow(tab, buyer) {
  await tab.value(`import("./api.js").then(({ connect }) => {
    api = connect();
    api.Cart("${buyer}").show().subscribe((latest) => { state = latest; });
  })`);
  await tab.until("state.status === 'live'");
}

// Puts a product into a cart with that client, and returns "done" or the code of the error.
const put = (tab, buyer, product) => tab.value(`api.Cart("${buyer}")
  .put({ seller: "cy", product: "${product}", quantity: 1, price: 100 })
  .then(() => "done", (error) => error.code + (error.maybeExecuted ? ", maybe executed" : ""))`);
const productsOf = (tab, buyer) => tab.value(`fetch("api/Cart/${buyer}/Show")
  .then((response) => response.json()).then(({ lines }) => lines.map((line) => line.product).join())`);

async function viewFails(tab, code) {
  await tab.until("state.status === 'failed'");
  assert.equal(await tab.value("state.error.code"), code);
  assert.equal(await tab.value("state.value === undefined"), true);
}

// Replaces the cookie without loading a page.
async function switchUser(tab, name) {
  const body = JSON.stringify({ name, password: PASSWORD });
  const request = { method: "POST", headers: { "content-type": "application/json" }, body };
  assert(await tab.value(`fetch("sign-in", ${JSON.stringify(request)}).then(({ ok }) => ok)`));
}

tests({
  async "Ann signs in, and follows her cart"() {
    fs.cpSync(`${example}/public`, "public", { recursive: true });
    generate("javascript", `${example}/main.jan`, "public/api.js");
    server = await start(`exec marketplace --store shop.db --port 0 --session-key ${"k".repeat(32)} --seller-code code`);
    first = await openTab();
    await signIn(first, "ann");
    await follow(first, "ann");
    assert.equal(await put(first, "ann", "tea"), "done");
    await first.shows("lines", "tea");
  },
  async "when she signs out in a second tab, the first loses its views and calls"() {
    second = await openTab();
    await showsPart(second, "shop");
    await second.value("signOut.click()");
    await showsPart(second, "login");
    await first.call("Page.bringToFront");
    await viewFails(first, "Unauthenticated");
    await showsPart(first, "login");
    assert.equal(await put(first, "ann", "jam"), "Unauthenticated");
  },
  async "when she signs in again, the first tab resumes by itself"() {
    await second.call("Page.bringToFront");
    await signIn(second, "ann");
    await first.until("state.status === 'live'");
    await showsPart(first, "shop");
    assert.equal(await put(first, "ann", "figs"), "done");
    await first.shows("lines", "figs");
    assert.equal(await productsOf(first, "ann"), "tea,figs");
  },
  async "when Bob signs in in the second tab, the views of the first end without any action"() {
    await switchUser(second, "bob");
    await second.call("Page.reload");
    await second.until("document.getElementById('user')?.innerText === 'Signed in as bob'");
    await viewFails(first, "CallerChanged");
    await showsPart(first, "changed");
    assert.doesNotMatch(await first.value("document.body.innerText"), /ann|tea/);
  },
  async "the first tab writes nothing as Bob, not even where he has permission"() {
    assert.equal(await put(first, "bob", "jam"), "CallerChanged");
    assert.equal(await put(first, "ann", "jam"), "CallerChanged");
    assert.equal(await productsOf(second, "bob"), "");
  },
  async "the first tab continues as Bob on request"() {
    await first.call("Page.bringToFront");
    await first.value("changed.querySelector('button').click()");
    await first.until("document.getElementById('user')?.innerText === 'Signed in as bob'");
    await follow(first, "bob");
    assert.equal(await put(first, "bob", "jam"), "done");
    await second.shows("lines", "jam");
  },
  async "a call is refused even before the tab can know that the cookie has changed"() {
    await switchUser(second, "ann");
    assert.equal(await put(first, "ann", "jam"), "CallerChanged");
    assert.equal(await productsOf(second, "ann"), "tea,figs");
    await quit();
    await server.end();
  },
});
