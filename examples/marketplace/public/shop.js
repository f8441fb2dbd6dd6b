// The page of the marketplace. `janusc run` and `janusc build` generate api.js from the grains.
import { connect } from "./api.js";

const STAGES = ["Paying", "Packing", "Shipped"];
const POLL_INTERVAL_MS = 2000;
const SIGN_IN_ERRORS = { 401: "wrong password", 429: "too many attempts, so try again later" };

const api = connect();
const byId = (id) => document.getElementById(id);
const money = (cents) => `€${(cents / 100).toFixed(2)}`;
const total = (lines) => money(lines.reduce((sum, line) => sum + line.quantity * line.price, 0));
const words = (code) => code.replaceAll("_", " ").toLowerCase();

// Strings become text nodes, so that the name of a product cannot inject HTML.
function element(tag, properties, ...children) {
  const result = Object.assign(document.createElement(tag), properties);
  result.append(...children);
  return result;
}

const row = (title, detail, ...rest) => element("div", { className: "row" },
  element("span", {}, title, " ", element("small", {}, detail)), ...rest);
const button = (label, action) => element("button", { onclick: reporting(action) }, label);

// Returns an event handler that runs the action and shows its error, if there is one.
function reporting(action) {
  return async (event) => {
    event?.preventDefault();
    try {
      await action(event);
      byId("problem").hidden = true;
    } catch (error) {
      const reason = error.status === 409 ? words(error.code) : error.message;
      byId("problem").textContent = `That did not work: ${reason}.`;
      byId("problem").hidden = false;
    }
  };
}

// Shows one part of the page: "login", "shop", "changed" or "failed".
function showPart(name) {
  for (const id of ["login", "shop", "changed", "failed"]) byId(id).hidden = id !== name;
  byId("account").hidden = name !== "shop";
}

function followOrder(order) {
  const card = element("div", {});
  const unsubscribe = order.track().subscribe(({ value }) => {
    if (!value) return;
    const reached = STAGES.indexOf(value.stage);
    const stages = STAGES.map((stage, index) => index === reached && value.failure
      ? element("span", { className: "failed" }, words(value.failure))
      : element("span", { className: index <= reached ? "reached" : "" }, stage));
    const items = value.items.map((line) => `${line.quantity} × ${line.product}`).join(", ");
    const actions = value.status === "Running" ? [button("Cancel", () => order.cancel())] : [];
    card.replaceChildren(
      row(items, total(value.items), ...actions),
      element("div", { className: "stages" }, ...stages));
  });
  return { card, unsubscribe };
}

function followCart(buyer, cart) {
  const followed = new Map();
  cart.show().subscribe(({ value, status, error }) => {
    // All tabs share the cookie. If another tab signs out, the view fails until this user is back.
    // If it signs in under another name, the view ends, and no call of this page runs as that user.
    const parts = { Unauthenticated: "login", CallerChanged: "changed" };
    showPart(status === "failed" ? parts[error.code] ?? "failed" : "shop");
    byId("stale").hidden = status !== "stale";
    if (status === "loading") return;
    const { lines, recent_orders } = value ?? { lines: [], recent_orders: [] };
    byId("lines").replaceChildren(...lines.map(({ seller, product, quantity, price }) =>
      row(`${quantity} × ${product}`, `from ${seller}`, money(quantity * price),
        button("Remove", () => cart.put({ seller, product, price, quantity: 0 })))));
    byId("checkout").textContent = `Pay ${total(lines)}`;
    byId("checkout").disabled = lines.length === 0;

    for (const [id, { unsubscribe }] of followed) {
      if (recent_orders.includes(id)) continue;
      unsubscribe();
      followed.delete(id);
    }
    for (const id of recent_orders) {
      if (!followed.has(id)) followed.set(id, followOrder(api.Order(buyer, id)));
    }
    byId("orders").replaceChildren(...recent_orders.map((id) => followed.get(id).card));
  });
}

// The catalogue and the sums come from the database and not from one grain, so the page polls them.
async function poll(path, show) {
  const response = byId("shop").hidden ? null : await fetch(path).catch(() => null);
  if (response?.ok) show(await response.json());
  setTimeout(() => poll(path, show), POLL_INTERVAL_MS);
}

function openShop({ id: name, roles }) {
  const cart = api.Cart(name);
  byId("user").textContent = `Signed in as ${name}`;
  byId("checkout").onclick = reporting(() => cart.checkOut());
  followCart(name, cart);

  async function add(seller, product, price) {
    const { lines } = await cart.show().refresh();
    const line = lines.find((each) => each.seller === seller && each.product === product);
    await cart.put({ seller, product, price, quantity: (line?.quantity ?? 0) + 1 });
  }
  poll("catalogue", (listings) => byId("catalogue").replaceChildren(
    ...listings.map(({ seller, product, price, stock }) => row(product,
      `from ${seller}, ${stock} left`, money(price),
      button("Add", () => add(seller, product, price))))));

  if (!roles.includes("seller")) return;
  byId("seller").hidden = false;
  poll("sales", (sales) => byId("sales").textContent = sales
    ? `${money(sales.revenue)} for ${sales.sold} sold; ${sales.reserved} reserved, ` +
      `${sales.stock} in stock`
    : "You have not offered anything yet.");
  byId("offer").onsubmit = reporting(async ({ target: form }) => {
    const { product, price, quantity } = Object.fromEntries(new FormData(form));
    await api.Product(name, product).offer({ price: Math.round(price * 100), quantity: +quantity });
    form.reset();
  });
}

// Reloads the page afterwards, because a client belongs to one user.
async function changeSession(path, fields) {
  const headers = { "content-type": "application/json" };
  const response = await fetch(path, { method: "POST", headers, body: JSON.stringify(fields) });
  if (!response.ok) throw new Error(SIGN_IN_ERRORS[response.status] ?? `status ${response.status}`);
  location.reload();
}

byId("login").onsubmit = reporting(({ target: form }) =>
  changeSession("sign-in", Object.fromEntries(new FormData(form))));
byId("signOut").onclick = reporting(() => changeSession("sign-out", {}));

const me = await fetch("me").catch(() => null);
if (me?.ok) openShop(await me.json());
else showPart(me?.status === 401 ? "login" : "failed");
