// Connects VS Code to `janusc lsp` and `janusc dap`. What an editor must know about Janus belongs
// in those two commands, so that other editors get it too.
const { execFile } = require('node:child_process');
const vscode = require('vscode');
const { LanguageClient } = require('vscode-languageclient/node');

// The commands of the server's code lenses. Each has one argument: { program, args, cwd, name }.
const lensCommands = ['janus.run', 'janus.runTest', 'janus.simulateTest'];

let client;
let lastRestart = Promise.resolve();

const setting = name => vscode.workspace.getConfiguration('janus').get(name);
const janusc = () => setting('januscPath') || 'janusc';
const gdbEnvironment = () => (setting('gdbPath') ? { JANUS_GDB: setting('gdbPath') } : {});

// Runs a server without input, which makes it exit at once. If it fails, this function explains why
// and offers the setting that can help. Returns whether the server works.
async function canStart(command) {
  const options = { env: { ...process.env, ...gdbEnvironment() } };
  const [error, message] = await new Promise(resolve => {
    execFile(janusc(), [command], options, (failure, _, text) => resolve([failure, text]))
      .stdin.on('error', () => {}).end();
  });
  const isMissing = typeof error?.code === 'string';
  if (!isMissing && error?.code !== 2) {
    return true;
  }
  const text = isMissing
    ? `Janus cannot start '${janusc()}'. Install Janus, or set janus.januscPath to its janusc.`
    : message.trim().replace(/^janusc: error:/, 'Janus:').replace('JANUS_GDB', 'janus.gdbPath');
  const key = text.includes('janus.gdbPath') ? 'janus.gdbPath' : 'janus.januscPath';
  vscode.window.showErrorMessage(text, 'Open Settings').then(choice => {
    if (choice) {
      vscode.commands.executeCommand('workbench.action.openSettings', key);
    }
  });
  return false;
}

// Adds a lens that debugs next to each lens that runs.
async function provideCodeLenses(document, token, next) {
  const lenses = (await next(document, token)) ?? [];
  const runs = lenses.filter(lens => lens.command?.command.startsWith('janus.run'));
  return lenses.concat(runs.map(({ range, command }) => new vscode.CodeLens(range, {
    title: 'Debug',
    command: 'janus.debug',
    arguments: command.arguments,
  })));
}

async function stopServer() {
  const stopping = client;
  client = undefined;
  await stopping?.dispose().catch(() => {}); // A server that has crashed cannot be stopped.
}

// Restarts take turns, so that two changes of a setting cannot leave two servers running.
function restartServer() {
  lastRestart = lastRestart.catch(() => {}).then(async () => {
    await stopServer();
    if (await canStart('lsp')) {
      client = new LanguageClient('janus', 'Janus', { command: janusc(), args: ['lsp'] }, {
        documentSelector: [{ language: 'janus', scheme: 'file' }],
        middleware: { provideCodeLenses },
      });
      await client.start();
    }
  });
  return lastRestart;
}

async function runLens({ program, args, cwd, name }) {
  await vscode.workspace.saveAll();
  const execution = new vscode.ProcessExecution(program, args, { cwd });
  const definition = { type: 'process', id: args.join(' ') };
  const task = new vscode.Task(definition, vscode.TaskScope.Workspace, name, 'janusc', execution);
  task.presentationOptions = { clear: true };
  return vscode.tasks.executeTask(task);
}

function debugLens({ args, cwd, name }) {
  const rootOption = args.indexOf('--module-root');
  return vscode.debug.startDebugging(undefined, {
    type: 'janus',
    request: 'launch',
    name,
    cwd,
    program: args.filter(word => word !== name && word.endsWith('.jan')),
    moduleRoot: rootOption < 0 ? undefined : args[rootOption + 1],
    test: args[0] === 'test' && name,
  });
}

// Without a launch.json, F5 passes an empty configuration.
async function resolveDebugConfiguration(folder, configuration) {
  if (!(await canStart('dap'))) {
    return undefined;
  }
  if (!configuration.request) {
    return { type: 'janus', request: 'launch', name: 'Janus', program: '${file}' };
  }
  return configuration.program ? configuration : { cwd: folder?.uri.fsPath, ...configuration };
}

function createDebugAdapterDescriptor(session) {
  const options = { env: gdbEnvironment(), cwd: session.workspaceFolder?.uri.fsPath };
  return new vscode.DebugAdapterExecutable(janusc(), ['dap'], options);
}

exports.activate = context => {
  context.subscriptions.push(
    ...lensCommands.map(command => vscode.commands.registerCommand(command, runLens)),
    vscode.commands.registerCommand('janus.debug', debugLens),
    vscode.commands.registerCommand('janus.restartServer', restartServer),
    vscode.debug.registerDebugConfigurationProvider('janus', { resolveDebugConfiguration }),
    vscode.debug.registerDebugAdapterDescriptorFactory('janus', { createDebugAdapterDescriptor }),
    vscode.workspace.onDidChangeConfiguration(change => {
      if (change.affectsConfiguration('janus.januscPath')) {
        restartServer();
      }
    }),
  );
  return restartServer();
};

exports.deactivate = stopServer;
