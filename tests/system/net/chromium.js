// Starts Chromium, and drives its windows over the DevTools pipe.
const fs = require("node:fs");
const { spawn } = require("node:child_process");
const { needs, once, started } = require("./programs");

needs("chromium");
const browser = spawn("chromium", ["--headless", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage", "--remote-debugging-pipe", "--user-data-dir=profile"],
  { stdio: ["ignore", "ignore", "ignore", "pipe", "pipe"], detached: true });
// Chromium's helper processes would otherwise write to the profile while it is being removed.
process.on("exit", () => { try { process.kill(-browser.pid, "SIGKILL"); } catch { /* All of them have ended. */ } });
started.push(Object.assign(browser, { said: "" }));
browser.on("exit", (code, signal) => { browser.said = `Chromium has ended with ${signal ?? code}.`; });
const waiting = [null];
const events = []; // of the domains that a window has enabled
let unread = "";
browser.stdio[4].setEncoding("utf8").on("data", (text) => {
  const messages = (unread + text).split("\0");
  unread = messages.pop();
  for (const message of messages.map(JSON.parse)) {
    if (message.method === "Inspector.targetCrashed") throw new Error("A window of Chromium has crashed.");
    message.id ? waiting[message.id](message.result) : events.push(message);
  }
});
const call = (method, params, sessionId) => new Promise((done) =>
  browser.stdio[3].write(JSON.stringify({ id: waiting.push(done) - 1, method, params, sessionId }) + "\0"));

// Opens a window, or else a tab that hides the other tabs of the last window.
async function open(port, query = "", { newWindow = true } = {}) {
  const { targetId } = await call("Target.createTarget", { url: `http://127.0.0.1:${port}/${query}`, newWindow });
  const { sessionId } = await call("Target.attachToTarget", { targetId, flatten: true });
  const window = {
    call: (method, params) => call(method, params, sessionId),
    // Fails with the content of the page, a little before the limit of the test's step.
    async until(expression) {
      const deadline = Date.now() + 80000;
      for (;;) {
        const outcome = await window.call("Runtime.evaluate", { expression });
        if (outcome?.result.value === true) return;
        if (Date.now() < deadline) continue;
        const page = await window.call("Runtime.evaluate", { expression: "`${location}, ${document.visibilityState}\\n${document.body.innerText}`" });
        throw new Error(`The page has not reached this state: ${expression}\nLast result: ${JSON.stringify(outcome)}\nPage: ${page?.result.value}`);
      }
    },
    value: async (expression) => (await window.call("Runtime.evaluate", { expression, awaitPromise: true })).result.value,
    shows: (id, text) => window.until(`${id}.innerText.includes(${JSON.stringify(text)})`),
    press: (key, text) => window.call("Input.dispatchKeyEvent", { type: "keyDown", key, text }),
    async enter(text) {
      await window.until("document.activeElement.tagName === 'INPUT'");
      await window.call("Input.insertText", { text });
      await window.press("Enter", "\r");
    },
    resize: (width, height, deviceScaleFactor = 1) =>
      window.call("Emulation.setDeviceMetricsOverride", { width, height, deviceScaleFactor, mobile: width < 600 }),
    prefer: (scheme) => window.call("Emulation.setEmulatedMedia", { features: [{ name: "prefers-color-scheme", value: scheme }] }),
    screenshot: async (file) => fs.writeFileSync(file, (await window.call("Page.captureScreenshot")).data, "base64"),
    close: () => call("Target.closeTarget", { targetId }),
  };
  await window.until("document.title !== '' && document.readyState === 'complete'");
  return window;
}

async function quit() {
  call("Browser.close");
  await once(browser, "exit");
}

module.exports = { events, open, quit };
