// Follows three live views: the player, the player's zone, and the leaderboard.
import { connect } from "./api.js";
import { animate, COLOURS, nameOf, onScreen, zoneName } from "./canvas.js";

const SPEED = 20, BAG_SIZE = 6;
const COLOUR_NAMES = ["red", "amber", "green", "blue", "violet"];
const ui = Object.fromEntries([...document.querySelectorAll("[id]")].map((one) => [one.id, one]));

function element(tag, properties, ...children) {
  const made = Object.assign(document.createElement(tag), properties);
  made.append(...children);
  return made;
}

const colourOf = (gem) => gem % COLOURS.length;
const icon = (gem) => element("i",
  { className: "gem", role: "img", title: COLOUR_NAMES[colourOf(gem)], style: `--colour: ${COLOURS[colourOf(gem)]}` });

let noticeTimer;
function notify(text) {
  ui.notice.textContent = text;
  clearTimeout(noticeTimer);
  noticeTimer = setTimeout(() => ui.notice.textContent = "", 4000);
}

// Each tab is a player of its own, and remains that player when it reloads.
if (!sessionStorage.token) {
  ui.door.showModal();
  await new Promise((done) => ui.door.onclose = done);
  sessionStorage.token = `${ui.nickname.value || "Guest"}:${crypto.getRandomValues(new Uint32Array(4)).join("-")}`;
}
const { token } = sessionStorage;
const { id, side, ports } = await (await fetch("welcome", { headers: { authorization: `Bearer ${token}` } })).json();

// A load balancer would choose a living node. Without one, the client gets the addresses of all.
const urls = ["api", ...ports.filter((port) => port !== Number(location.port)).map((port) => `//${location.hostname}:${port}/api`)];
let frontEnd;
class Socket extends WebSocket {
  constructor(url) {
    super(url);
    frontEnd = new URL(url).port;
  }
}
const api = connect(urls.map((url) => new URL(url, location).href), { token, WebSocket: Socket });
const player = api.Player(id), show = animate(ui.world, id, side);
let me, zone, leaveZone, neighbours, chosenGem, wantedColour = 0;

function onScene({ status, value: scene }) {
  if (status === "loading" && ui.connection.classList.contains("live")) return; // at a border
  const isLive = status === "live";
  ui.connection.classList.toggle("live", isLive);
  ui.connection.textContent = isLive ? `Connected to port ${frontEnd}` : "Reconnecting";
  if (!isLive || !scene.players[id]) return;
  show(zone, scene);
  const count = scene.population === 1 ? "1 player" : `${scene.population} players`;
  ui.whereabouts.textContent = `Zone ${zoneName(zone, side)} · ${count} · runs on node ${scene.node}`;
  if (scene.heading.x !== heading.x || scene.heading.y !== heading.y) steer(); // An input may be dropped.

  const others = Object.keys(scene.players).filter((other) => other !== id).sort();
  if (others.join() === neighbours) return;
  neighbours = others.join();
  ui.nearby.replaceChildren(...others.map((to) => element("button", { onclick: () => propose(to) }, nameOf(to))));
}

function propose(to) {
  player.propose({ to, gem: chosenGem, wants: wantedColour })
    .then(() => notify(`${nameOf(to)} has your offer.`), () => notify("The offer could not be made."));
}

function showBag() {
  if (!me.bag.includes(chosenGem)) chosenGem = me.bag[0];
  const choice = (gem, isChosen, choose) =>
    element("button", { ariaPressed: isChosen, onclick: () => { choose(); showBag(); } }, icon(gem));
  ui.score.textContent = me.score;
  ui.bag.replaceChildren(...Array.from({ length: BAG_SIZE }, (_, slot) => me.bag[slot]).map((gem) =>
    gem ? choice(gem, gem === chosenGem, () => chosenGem = gem) : element("button", { disabled: true, ariaLabel: "empty" })));
  ui.give.replaceChildren(icon(chosenGem));
  ui.wants.replaceChildren(...COLOURS.map((_, colour) => choice(colour, colour === wantedColour, () => wantedColour = colour)));

  ui.offer.hidden = !me.offer;
  if (!me.offer) return;
  const { seller, gem, wants } = me.offer, pay = me.bag.find((own) => colourOf(own) === wants);
  ui.terms.replaceChildren(element("b", {}, nameOf(seller)), " offers ", icon(gem), " for your ", icon(wants));
  ui.accept.disabled = !pay;
  ui.accept.onclick = () => player.accept({ gem, pay }).then(() => notify(`You have traded with ${nameOf(seller)}.`), (error) => {
    notify(error.code === "gem_is_gone" ? "That gem is gone." : "The trade was not confirmed.");
    ui.decline.click();
  });
  ui.decline.onclick = () => player.decline().catch(console.warn);
}

await player.play();
player.me().subscribe(({ value }) => {
  if (!value) return;
  me = value;
  showBag();
  if (me.zone === zone) return;
  zone = me.zone;
  leaveZone?.();
  leaveZone = api.Zone(zone).look().subscribe(onScene);
});

api.Leaderboard().top().subscribe(({ value = [] }) => ui.leaders.replaceChildren(...value.map((row) =>
  element("li", { className: row.id === id ? "own" : "" },
    element("span", {}, nameOf(row.id)),
    element("i", { style: `--share: ${100 * row.score / BAG_SIZE ** 2}%` }),
    element("span", {}, row.score)))));

const KEYS = { ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, -1], ArrowDown: [0, 1], KeyA: [-1, 0], KeyD: [1, 0], KeyW: [0, -1], KeyS: [0, 1] };
const pressed = new Set();
let heading = { x: 0, y: 0 };
const steer = () => zone !== undefined && api.Zone(zone).steer(heading);

function head(x, y) {
  const scale = SPEED / (Math.hypot(x, y) || 1), old = heading;
  heading = { x: Math.round(x * scale) || 0, y: Math.round(y * scale) || 0 };
  if (heading.x !== old.x || heading.y !== old.y) steer();
}

onkeydown = onkeyup = (event) => {
  if (!KEYS[event.code]) return;
  event.preventDefault();
  event.type === "keydown" ? pressed.add(event.code) : pressed.delete(event.code);
  head(...[0, 1].map((axis) => [...pressed].reduce((sum, code) => sum + KEYS[code][axis], 0)));
};
ui.world.onpointerdown = ui.world.onpointermove = ({ buttons, pointerId, offsetX, offsetY }) => {
  if (buttons !== 1) return;
  ui.world.setPointerCapture(pointerId);
  head(offsetX - onScreen.x, offsetY - onScreen.y);
};
onblur = ui.world.onlostpointercapture = () => {
  pressed.clear();
  head(0, 0);
};
