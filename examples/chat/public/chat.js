import { connect } from "./api.js";
import { showHistory } from "./history.js";

const PIECE_SIZE = 256 * 1024, SEARCH_LIMIT = 20; // as in room.jan
const ui = Object.fromEntries([...document.querySelectorAll("[id]")].map((one) => [one.id, one]));

// Strings become text nodes, so what users write is never taken for HTML.
function element(tag, properties, ...children) {
  const made = Object.assign(document.createElement(tag), properties);
  made.append(...children.filter(Boolean));
  return made;
}
const button = (label, onclick) => element("button", { onclick }, label);
const complain = (error) => ui.notice.textContent = `That has failed: ${error.code ?? error}`;
onunhandledrejection = ({ reason }) => complain(reason);
for (const form of [ui.join, ui.search, ui.say]) form.addEventListener("submit", (event) => {
  event.preventDefault();
  ui.notice.textContent = "";
});

if (!sessionStorage.name) {
  ui.door.showModal();
  await new Promise((done) => ui.door.onclose = done);
  sessionStorage.name = ui.nickname.value || "guest";
}
const me = sessionStorage.name, title = decodeURIComponent(location.hash.slice(1)) || "lobby";
const api = connect("/api", { token: encodeURIComponent(me) }), user = api.User(me), room = api.Room(title);
let state, editing, marked = 0, position = {};

function drawLine([number, { author, text, at, is_edited, file }], ...actions) {
  const isWhole = file && file.stored === file.size;
  return element("article", {}, element("b", {}, author), " ",
    element("time", {}, new Date(at).toLocaleString([], { dateStyle: "medium", timeStyle: "short" })),
    is_edited && element("small", {}, " (edited)"), ...actions,
    element("p", {}, text,
      isWhole && button(`${file.name} (${file.size.toLocaleString()} bytes)`, () => download(number, file)),
      file && !isWhole && element("small", {}, ` ${file.name}: ${Math.floor(100 * file.stored / file.size)} % uploaded`)));
}

// The history

function markRead() {
  if (!position.isFollowing || document.hidden || !state.unread || position.newest <= marked) return;
  room.markRead({ number: marked = position.newest });
}
document.onvisibilitychange = markRead;

const goTo = showHistory(ui.lines, room, {
  draw([number, line]) {
    const row = drawLine([number, line], line.author === me && button("Edit", () => edit(number, line.text)));
    row.dataset.number = number;
    return row;
  },
  onChange(now) {
    position = now;
    ui.latest.hidden = now.isFollowing;
    markRead();
  },
  onError: complain,
});
const goToLatest = ui.latest.onclick = () => goTo(state.last, { isLatest: true });

let stopSearch;
function search(word, before = Number.MAX_SAFE_INTEGER) {
  stopSearch?.();
  ui.found.replaceChildren();
  stopSearch = word ? room.search({ word, before }).subscribe(({ value, error }) => {
    if (!value) return ui.found.replaceChildren(error?.code ?? "Searching…");
    ui.found.replaceChildren(...value.map((entry) => drawLine(entry, button("Show", () => goTo(entry[0])))),
      value.length === SEARCH_LIMIT ? button("Older results", () => search(word, value.at(-1)[0])) : "No more results.");
  }) : null;
}
ui.search.onsubmit = () => search(ui.word.value.trim());

// Writing

function edit(number, text = "") {
  [editing, ui.text.value, ui.file.disabled] = [number, text, Boolean(number)];
  ui.send.textContent = number ? "Save" : "Send";
  ui.text.focus();
}
ui.text.onkeydown = ({ key }) => { if (key === "Escape") edit(null); };

// An input is dropped while the connection is down, so the end of typing is repeated.
let typingTimer;
function setTyping(is_typing) {
  clearTimeout(typingTimer);
  if (!room.type({ is_typing }) || is_typing) typingTimer = setTimeout(setTyping, 5000, false);
}
ui.text.oninput = () => setTyping(ui.text.value !== "");

ui.say.onsubmit = async () => {
  const [edited, text, file] = [editing, ui.text.value, editing ? null : ui.file.files[0]];
  if (!text.trim() && !file) return;
  edit(null);
  setTyping(false);
  let number;
  try {
    if (edited) return await room.edit({ number: edited, text });
    ui.file.value = "";
    number = await room.say({ text, file: file ? { name: file.name, size: file.size } : null });
  } catch (error) {
    if (!ui.text.value) edit(edited, text);
    throw error;
  }
  if (!position.isFollowing) goTo(number, { isLatest: true });
  for (let offset = 0; offset < file?.size; offset += PIECE_SIZE) {
    const bytes = new Uint8Array(await file.slice(offset, offset + PIECE_SIZE).arrayBuffer());
    await room.upload({ number, piece: bytes.toBase64() });
  }
};

async function download(number, { name, size }) {
  const pieces = [];
  for (let offset = 0; offset < size; offset += PIECE_SIZE) {
    pieces.push(Uint8Array.fromBase64(await room.download({ number, offset }).get()));
  }
  const href = URL.createObjectURL(new Blob(pieces, { type: "application/octet-stream" }));
  element("a", { href, download: name }).click();
  URL.revokeObjectURL(href);
}

// Rooms and people

ui.heading.textContent = `#${title}`;
room.watch().subscribe(({ status, value }) => {
  ui.online.textContent = status === "live" ? `Online: ${value.online.toSorted().join(", ")}` : "Connecting…";
  const others = status === "live" ? value.typing.filter((name) => name !== me) : [];
  ui.hint.textContent = others.length ? `${others.join(", ")} ${others.length > 1 ? "are" : "is"} typing…` : "";
  if (!value) return;
  const former = state;
  state = value;
  ui.text.disabled = ui.send.disabled = value.unread === null;
  // After a long absence, a jump is quicker than following page by page.
  if (!former || (position.isFollowing && value.last > former.last + 100)) goToLatest();
  if (value.unread !== null && (former?.unread ?? null) === null) ui.text.focus();
  markRead();
});

let stopCounts = [];
user.rooms().subscribe(({ value = [] }) => {
  for (const stop of stopCounts) stop();
  ui.rooms.replaceChildren();
  stopCounts = value.map((other) => {
    const count = element("b");
    ui.rooms.append(element("a", { href: `#${encodeURIComponent(other)}`, ariaCurrent: other === title ? "page" : null }, `#${other}`, count));
    return api.Room(other).watch().subscribe(({ value }) => count.textContent = value?.unread > 99 ? "99+" : value?.unread || "");
  });
});

ui.join.onsubmit = () => location.hash = encodeURIComponent(ui.wanted.value);
onhashchange = () => location.reload();
ui.erase.onclick = async () => {
  if (!confirm(`Erase all lines and files of ${me} in all rooms? This cannot be undone.`)) return;
  await user.erase();
  sessionStorage.clear();
  location.reload();
};
await user.join({ title });
