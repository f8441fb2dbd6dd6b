// Makes docs/dashboard.png, which the README shows. After `./dev demo dashboard` has been built:
//
//   bash tests/system/net/with_node.sh "$PWD/build/dev/bin" "$PWD/tests/system/net/dashboard_picture.js"
const { tests } = require("./programs");
const { open, quit } = require("./chromium");
const { startNode } = require("./market");

tests({
  async "the overview of three nodes, after its charts have filled"() {
    const admin = ["--admin", "127.0.0.1:0"];
    const [a] = await Promise.all([startNode("a", [...admin, "ann"]), startNode("b", admin), startNode("c", admin)]);
    const window = await open(a.port, new URL(a.link).hash);
    await window.call("Emulation.setScrollbarsHidden", { hidden: true });
    await window.resize(1200, 1066);
    await window.value("new Promise((done) => setTimeout(done, 34000))");
    await window.screenshot(`${__dirname}/../../../docs/dashboard.png`);
    await quit();
  },
});
