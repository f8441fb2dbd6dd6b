// Makes world.png, which the README of examples/game_server shows. After `./dev demo game_server`:
//
//   bash tests/system/net/with_node.sh "$PWD/build/dev/bin" "$PWD/tests/system/net/world_picture.js"
const { execSync } = require("node:child_process");
const { needs, start, tests } = require("./programs");
const { open, quit } = require("./chromium");

needs("pngquant");
const folder = `${__dirname}/../../../examples/game_server`;

tests({
  async "a player among bots, one of which has made an offer"() {
    const server = await start(`exec game_server --cluster world --node 1 --store ${process.cwd()}/world.db --port 0 --bots 56 --side 2`, { cwd: folder });
    const window = await open(server.ports[0]);
    await window.resize(1200, 780);
    await window.enter("Ann");
    const walk = async (code, zone) => {
      await window.call("Input.dispatchKeyEvent", { type: "keyDown", code });
      await window.value(`new Promise((done) => setInterval(() => /Zone ${zone}/.test(whereabouts.innerText) && setTimeout(done, 1400), 50))`);
      await window.call("Input.dispatchKeyEvent", { type: "keyUp", code });
    };
    await window.shows("whereabouts", "Zone");
    for (const [code, zone] of [["ArrowRight", "B"], ["ArrowDown", ".2"], ["ArrowLeft", "A"], ["ArrowUp", ".1"]]) await walk(code, zone);
    await window.value("new Promise((done) => setInterval(() => !offer.hidden && nearby.children.length >= 4 && done(), 100))");
    await window.screenshot("world.png");
    execSync(`pngquant --force --nofs --strip --output ${folder}/world.png world.png`);
    await quit();
  },
});
