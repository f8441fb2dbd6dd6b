// Two people use examples/chat in Chromium. CHAT_LINES sets the length of the history.
const fs = require("node:fs");
const { randomBytes } = require("node:crypto");
const { execSync } = require("node:child_process");
const { assert, start, tests } = require("../net/programs");
const { open, quit } = require("../net/chromium");

const LINES = Number(process.env.CHAT_LINES ?? 600);
const MAX_ROWS = 300; // A window holds only the pages near its screen.
fs.cpSync(`${__dirname}/../../../examples/chat`, "chat", { recursive: true });
execSync("janusc api javascript main.jan > public/api.js", { cwd: "chat" });
const serve = (words) => start(`exec chat --store ../chat.db ${words}`, { cwd: "chat" });
const row = (number) => `lines.querySelector('[data-number="${number}"]')`;
let chat, ann, bob;

async function enter(name, room = "lobby") {
  const window = await open(chat.ports[0], `#${room}`);
  await window.resize(1000, 600);
  await window.enter(name);
  await window.until("document.activeElement === text");
  return window;
}

// Scrolls up until a line appears, and returns the numbers of all lines that have passed.
const scrollBackTo = (window, number) => window.value(`(async () => {
  const seen = new Set();
  for (lines.scrollTop = 0; ; lines.scrollTop = 0) {
    const numbers = [...lines.querySelectorAll("article")].map((row) => Number(row.dataset.number));
    if (numbers.length > ${MAX_ROWS} || numbers.some((one, at) => at && one <= numbers[at - 1])) return numbers;
    numbers.forEach((one) => seen.add(one));
    if (seen.has(${number})) return seen.size;
    await new Promise(requestAnimationFrame);
  }
})()`);

tests({
  async "two people see each other type and write"() {
    chat = await serve("--port 0");
    [ann, bob] = [await enter("ann"), await enter("<i>bøb")];
    await ann.shows("online", "<i>bøb, ann");
    await ann.call("Input.insertText", { text: "<b>hello" });
    await ann.value("setInterval(text.oninput, 1000)"); // A pause would end the typing.
    await bob.shows("hint", "ann is typing");
    await ann.enter("</b>");
    await bob.shows("lines", "<b>hello</b>");
    await bob.until("hint.innerText === ''");
  },
  async "the windows continue after a restart that adds a history"() {
    await chat.end();
    await ann.shows("online", "Connecting");
    chat = await serve(`--port ${chat.ports[0]} --fill ${LINES}`);
    for (const window of [ann, bob]) await window.shows("lines", `This is line ${LINES}.`);
  },
  async "one scrolls back through every line, and sees an edit there"() {
    await bob.call("Page.bringToFront");
    assert.ok(await scrollBackTo(bob, 1) >= LINES + 1);
    await ann.value("word.value = 'HELLO'; search.requestSubmit()");
    await ann.shows("found", "<b>hello</b>");
    await ann.value("found.querySelector('button').click()");
    await ann.until(`${row(1)} !== null`);
    await ann.value(`${row(1)}.querySelector("button").click(); text.select()`);
    await ann.enter("good morning");
    await bob.until(`/\\(edited\\)\\s+good morning/.test(${row(1)}.innerText)`);
    await ann.until("found.innerText === 'No more results.'");
  },
  async "a line is unread until its reader reaches it"() {
    await bob.value("latest.click()");
    await bob.until("latest.hidden && rooms.querySelector('b').innerText === ''");
    await scrollBackTo(bob, LINES - 200);
    await ann.enter("are you there?");
    await bob.until("rooms.querySelector('b').innerText === '1'");
    await bob.value("latest.click()");
    await bob.shows("lines", "are you there?");
    await bob.until("rooms.querySelector('b').innerText === ''");
  },
  async "an attachment arrives whole"() {
    const content = randomBytes(300000);
    fs.writeFileSync("sent.bin", content);
    const { result } = await ann.call("Runtime.evaluate", { expression: "file" });
    await ann.call("DOM.setFileInputFiles", { objectId: result.objectId, files: [`${process.cwd()}/sent.bin`] });
    await ann.enter("a file");
    await bob.shows("lines", "sent.bin (");
    const received = await bob.value(`new Promise((done) => {
      URL.createObjectURL = (blob) => (blob.bytes().then((bytes) => done(bytes.toBase64())), "data:,");
      HTMLAnchorElement.prototype.click = () => {};
      lines.querySelector("p button").click();
    })`);
    assert.ok(received === content.toString("base64"));
  },
  async "an erased user's lines leave the other window"() {
    await ann.value("confirm = () => true; erase.click()");
    await bob.until("!/ann|sent.bin/.test(lines.innerText + online.innerText)");
    await bob.shows("lines", `This is line ${LINES}.`);
    assert.equal(await bob.value("notice.innerText"), "");
    await quit();
    await chat.end();
    assert.doesNotMatch(chat.said, /crash/);
  },
});
