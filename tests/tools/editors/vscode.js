// Installs janus.vsix into code-server, which is VS Code in a browser, and uses it through
// Chromium with keys and clicks.
const { execFileSync, spawn } = require('node:child_process');
const fs = require('node:fs');
const os = require('node:os');

const tools = process.env.JANUS_EDITOR_TOOLS;
const work = fs.mkdtempSync(`${os.tmpdir()}/janus-`);
process.env.EXTENSIONS_GALLERY = '{}'; // Otherwise code-server would ask its gallery for updates.
const patienceMs = 120_000;
const started = [];
process.on('exit', () => {
  started.forEach(child => process.kill(-child.pid, 'SIGKILL'));
  fs.rmSync(work, { recursive: true, force: true, maxRetries: 5 });
});
process.on('SIGTERM', () => process.exit(1));

function start(program, args, stdio) {
  started.push(spawn(program, args, { stdio, detached: true }));
  return started.at(-1);
}

// The extension runs on the server, so it gets its paths only from the settings of that machine.
function configure(settings) {
  fs.mkdirSync(`${work}/data/Machine`, { recursive: true });
  fs.writeFileSync(`${work}/data/Machine/settings.json`, JSON.stringify({
    'workbench.startupEditor': 'none',
    'debug.internalConsoleOptions': 'neverOpen', // A panel would hide the end of the file.
    'chat.disableAIFeatures': true,
    'terminal.integrated.gpuAcceleration': 'off', // The text of the terminal is then in the page.
    // The shell that VS Code starts at first may replace PATH.
    'janus.januscPath': execFileSync('which', ['janusc'], { encoding: 'utf8' }).trim(),
    ...settings,
  }));
}

// Returns the URL of the server.
async function startServer() {
  const folders = ['--user-data-dir', `${work}/data`, '--config', `${work}/config.yaml`];
  const extension = `${process.env.JANUS_EDITORS}/janus.vsix`;
  execFileSync('code-server', [...folders, '--install-extension', extension]);
  const server = start('code-server', [
    ...folders, '--auth', 'none', '--bind-addr', '127.0.0.1:0', '--disable-telemetry',
    '--disable-update-check', '--disable-workspace-trust',
  ], ['ignore', 'pipe', 'inherit']);
  return new Promise(resolve => server.stdout.on('data', text => {
    const url = /http:\/\/127\S+/.exec(text);
    if (url) {
      resolve(url[0]);
    }
  }));
}

// Returns a function that calls a method of the DevTools protocol for a new page.
async function openPage(url) {
  const browser = start('chromium', [
    '--headless', '--no-sandbox', '--disable-gpu', '--disable-dev-shm-usage',
    '--remote-debugging-pipe', `--user-data-dir=${work}/profile`, '--window-size=1600,2000',
    '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1',
  ], ['ignore', 'ignore', 'ignore', 'pipe', 'pipe']);
  const waiting = [null];
  let unread = '';
  browser.stdio[4].setEncoding('utf8').on('data', text => {
    const messages = (unread + text).split('\0');
    unread = messages.pop();
    messages.map(each => JSON.parse(each)).forEach(({ id, result }) => waiting[id]?.(result));
  });
  const call = (method, params, sessionId) => new Promise(resolve => browser.stdio[3].write(
    `${JSON.stringify({ id: waiting.push(resolve) - 1, method, params, sessionId })}\0`));
  const { targetId } = await call('Target.createTarget', { url });
  const { sessionId } = await call('Target.attachToTarget', { targetId, flatten: true });
  return (method, params) => call(method, params, sessionId);
}

async function main() {
  fs.cpSync(`${__dirname}/bank`, `${work}/bank`, { recursive: true });
  configure({ 'janus.januscPath': '/no/janusc', 'janus.gdbPath': '/no/gdb' });
  const file = JSON.stringify([['openFile', `vscode-remote://${work}/bank/main.jan`]]);
  const page = await openPage(`${await startServer()}?folder=${work}/bank&payload=${file}`);

  async function evaluate(expression) {
    const options = { returnByValue: true, awaitPromise: true };
    return (await page('Runtime.evaluate', { expression, ...options }))?.result.value;
  }
  // Waits for the last element that has the text, and returns its position. If there is none after
  // a long time, the test fails with the text of the page.
  async function find(selector, text) {
    console.log(`waiting for ${text}`);
    const expression = `new Promise(resolve => setTimeout(() => resolve(
      [...document.querySelectorAll('${selector}')].findLast(each =>
        each.innerText.replace(/\\s/g, '').includes(${JSON.stringify(text.replace(/ /g, ''))}))
      ?.getBoundingClientRect().toJSON()), 200))`;
    for (const deadline = Date.now() + patienceMs; Date.now() < deadline;) {
      const found = await evaluate(expression);
      if (found) {
        return found;
      }
    }
    const shown = await evaluate('document.body.innerText');
    throw new Error(`no ${selector} has the text '${text}' in this page:\n${shown}`);
  }
  async function click(selector, text) {
    const { x, y, width, height } = await find(selector, text);
    for (const type of ['mousePressed', 'mouseReleased']) {
      const position = { x: x + width / 2, y: y + height / 2 };
      await page('Input.dispatchMouseEvent', { type, ...position, button: 'left', clickCount: 1 });
    }
  }
  async function press(number, modifiers = 0) {
    const key = { key: `F${number}`, code: `F${number}`, windowsVirtualKeyCode: 111 + number };
    for (const type of ['keyDown', 'keyUp']) {
      await page('Input.dispatchKeyEvent', { type, ...key, modifiers });
    }
  }
  const shift = 8;

  await find('.notification-toast', "Janus cannot start '/no/janusc'");
  // No server runs yet, so this colour comes from the grammar. Plain text has the class mtk1.
  await find('.view-line span span:not(.mtk1)', 'receive');
  configure({ 'janus.gdbPath': '/no/gdb' });
  await find('.codelens-decoration a', 'Run test');
  await click('.view-line span span', '(sleep)');
  await press(9);
  await press(5);
  await find('.notification-toast', "'/no/gdb' cannot be started");

  configure({ 'janus.gdbPath': `${tools}/native/bin/gdb`, 'editor.lineNumbers': 'off' });
  await find('.monaco-editor:not(:has(.line-numbers)) .view-lines', 'settle');
  await press(5);
  await find('.debug-variables', 'note = "rent"');
  await press(10);
  await find('.debug-call-stack', 'Account.Slowly (waiting)');
  await press(5, shift);
  await find('.monaco-workbench:not(:has(.debug-top-stack-frame-line)) .view-lines', 'settle');

  await click('.view-line span span', '(test)');
  await press(9);
  await click('.codelens-decoration a', 'Debug');
  await find('.debug-variables', 'fee = 5');
  await click('.codelens-decoration a', 'Run test');
  await find('.terminal', '1 passed');

  // A letter in the middle of the last `.Gold` makes it an unknown case.
  await click('.view-line span span', 'Gold');
  await page('Input.insertText', { text: 'x' });
  await find('.squiggly-error', '');
  await press(8);
  await find('.marker-widget', '`Tier` has no case');
  process.exit(0);
}

main();
