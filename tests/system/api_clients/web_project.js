// The project of `janusc new --web` in two windows of Chromium, while `janusc run --watch` follows
// an edit. The tutorial's game and the to-do list of the guide follow. Set SCREENSHOTS to a folder
// to see the pages.
const fs = require("node:fs");
const { assert, generate, run, start, tests } = require("./harness");
const { codeBlock, freePort, startTodoList } = require("./guide");
const { open, quit } = require("../net/chromium");

let watcher, port;

tests({
  async "the project is formatted, and passes its tests"() {
    assert.match(await run("janusc new notes --web"), /janusc run --watch/);
    assert.equal(await run("cd notes && janusc fmt --check && janusc check"), "");
    assert.match(await run("cd notes && janusc test"), /2 passed/);
  },
  async "a file that janusc has not written is left alone"() {
    fs.writeFileSync("notes/public/api.js", "// mine\n");
    assert.match(await run("cd notes && janusc run"), /'public\/api.js' was not written by janusc/);
    assert.equal(fs.readFileSync("notes/public/api.js", "utf8"), "// mine\n");
    fs.rmSync("notes/public/api.js");
  },
  async "the page updates live, also after the program has been edited"() {
    port = await freePort();
    watcher = await start(`cd notes && exec janusc run --watch -- --port ${port}`);
    const writer = await open(port), reader = await open(port);
    await reader.shows("document.body", "No notes yet");
    await writer.value("text.focus()");
    await writer.enter("<b>first</b>");
    await reader.shows("notes", "<b>first</b>");

    const source = fs.readFileSync("notes/src/board.jan", "utf8");
    fs.writeFileSync("notes/src/board.jan", source.replace("    Remove {", "    Clear,\n    Remove {")
      .replace("[.Add,", "[.Add, .Clear,").replace("        | Remove", "        | Clear => notes = []\n        | Remove"));
    await watcher.says("restarting");
    assert.match(fs.readFileSync("notes/public/api.js", "utf8"), /clear: \(\) => client.call/);
    await writer.enter("second");
    await reader.shows("notes", "second");
    await reader.shows("state", "live");
    if (process.env.SCREENSHOTS) await reader.screenshot(`${process.env.SCREENSHOTS}/web_project.png`);
    await reader.value("notes.lastElementChild.querySelector('button').click()");
    await writer.until("notes.children.length === 1 && notes.innerText.includes('second')");
    await watcher.end();
    await reader.shows("document.body", "may be out of date");
    await Promise.all([writer.close(), reader.close()]);
  },
  async "a player of the tutorial's game takes the coin, and keeps the score in a restart"() {
    const block = (text) => codeBlock(text, "tutorial/09-game.md");
    await run(block("janusc new"));
    fs.writeFileSync("coins/src/main.jan", block("grain Arena").replace("8080", port));
    // The canvas has no text, so the page also records what it draws.
    const record = "pen.reset(); window.scene = status === 'live' ? value : null;";
    fs.writeFileSync("coins/public/index.html", block("<canvas").replace("pen.reset();", record));
    async function startGame() {
      const game = await start("echo 0; cd coins && exec janusc run");
      while (!await fetch(`http://127.0.0.1:${port}`).catch(() => false));
      return game;
    }
    let game = await startGame();
    const ann = await open(port, "#ann"), bob = await open(port, "#bob");
    await ann.until("window.scene?.players.bob !== undefined");
    await ann.value("for (const code of ['ArrowRight', 'ArrowDown']) onkeydown({ code, type: 'keydown' })");
    await bob.until("window.scene?.players.ann.score > 0");
    if (process.env.SCREENSHOTS) await bob.screenshot(`${process.env.SCREENSHOTS}/coins.png`);
    await ann.value("for (const code of ['ArrowRight', 'ArrowDown']) onkeyup({ code, type: 'keyup' })");
    await game.end();
    await bob.until("window.scene === null");
    game = await startGame();
    await bob.until("window.scene?.players.ann?.score > 0");
    await Promise.all([ann.close(), bob.close(), game.end()]);
  },
  async "the to-do list of the guide is short, and two users share it"() {
    const todos = await startTodoList(port);
    fs.mkdirSync("public");
    fs.writeFileSync("public/index.html", codeBlock("<title>To do</title>"));
    generate("javascript", "todos.jan", "public/api.js");
    assert(fs.readFileSync("todos.jan", "utf8").trimEnd().split("\n").length < 75);
    const fill = (window, field, text) => window.value(`${field}.focus()`).then(() => window.enter(text));
    async function signIn(window, name, password, shown) {
      await window.value(`user.value = "${name}"; old = true`);
      await fill(window, "password", password);
      await window.until(`!window.old && document.readyState === "complete" && list.innerText === "${shown}"`);
    }
    // The second window uses another host name, so that it has its own cookies.
    const ann = await open(port, "#ann"), bob = await open(port, "#ann");
    await bob.call("Page.navigate", { url: `http://localhost:${port}/#ann` });
    await bob.until("location.hostname === 'localhost' && list.innerText === 'Unauthenticated'");
    await signIn(ann, "ann", "correct horse", "");
    await fill(ann, "text", "Buy tea");
    await ann.shows("list", "☐ Buy tea");
    await signIn(bob, "ann", "a guess", "Unauthenticated");
    await signIn(bob, "bob", "battery staple", "Forbidden");
    await ann.value("text.value = 'bob'; share.click()");
    await fill(ann, "text", "Buy jam");
    await ann.shows("list", "Buy jam");
    await bob.call("Page.reload");
    await bob.shows("list", "Buy jam");
    await bob.value("list.firstElementChild.click()");
    await ann.shows("list", "☑ Buy tea");
    const refusal = 'import("./api.js").then(({ connect }) => connect().Todos("ann").add({ text: "x".repeat(201) })).catch((error) => error.code)';
    assert.equal(await bob.value(refusal), "too_large");
    await todos.end();
    await quit();
  },
});
