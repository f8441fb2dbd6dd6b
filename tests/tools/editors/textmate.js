// Runs the TextMate grammar through the library that VS Code uses for it.
const assert = require('node:assert/strict');
const { spawnSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');

const downloaded = require('node:module').createRequire(`${process.env.JANUS_EDITOR_TOOLS}/`);
const oniguruma = downloaded('vscode-oniguruma');
const textmate = downloaded('vscode-textmate');
const root = path.resolve(__dirname, '../../..');

async function loadGrammar() {
  const engine = downloaded.resolve('vscode-oniguruma/release/onig.wasm');
  await oniguruma.loadWASM(fs.readFileSync(engine));
  const file = `${root}/transpiler/tools/editors/vscode/janus.tmLanguage.json`;
  return new textmate.Registry({
    onigLib: oniguruma,
    loadGrammar: async () => textmate.parseRawGrammar(fs.readFileSync(file, 'utf8'), file),
  }).loadGrammar('source.janus');
}

// Each case has a line, a piece of that line, and the start of that piece's innermost scope.
const cases = [
  ['message Chat { Say }', 'message', 'storage.type'],
  ['send(message)', 'message', 'variable.other'],
  ['if error and x do', 'error', 'variable.other'],
  ['let n = range.end', 'end', 'variable.other.property'],
  ['for i in 0..count do', 'count', 'variable.other.janus'],
  ['Rule { match: 1 }', 'match', 'variable.other.property'],
  ['{ (user): 1 }', 'user', 'variable.other.janus'],
  ['receive do', 'receive', 'keyword.control'],
  ['| Pay { to } => x', 'to', 'variable.other'],
  ['a.send(.Pay)', 'Pay', 'variable.other.enummember'],
  ['func Point.norm(self)', 'norm', 'entity.name.function'],
  ['$"{f("}", [1]):>4} x" + y', ':>4', 'constant.other.format'],
  ['$"{f("}", [1]):>4} x" + y', 'y', 'variable.other'],
  ['$"{{a}}"', 'a', 'string.interpolated'],
  ['\'"\' + y', 'y', 'variable.other'],
  ['"// a"', '// a', 'string.quoted'],
  ['/// "a', '/// "a', 'comment.line.documentation'],
  ['@secret key', '@secret', 'entity.name.function.decorator'],
  ['1.5e-3.abs()', '1.5e-3', 'constant.numeric'],
];

function checkScopes(grammar) {
  for (const [line, piece, scope] of cases) {
    const token = grammar.tokenizeLine(line, null).tokens
      .find(each => line.slice(each.startIndex, each.endIndex).trim() === piece);
    assert(token?.scopes.at(-1).startsWith(scope), `${piece} in ${line}: ${token?.scopes}`);
  }
}

// A string or comment that runs away swallows the declarations after it, or the end of the file.
function checkFile(grammar, file) {
  const input = fs.readFileSync(file, 'utf8');
  let stack = textmate.INITIAL;
  const swallowed = input.split(/\r?\n/).filter(line => {
    const isInside = stack.depth > 1;
    stack = grammar.tokenizeLine(line, stack).ruleStack;
    return isInside && /^(func|actor|grain|test) /.test(line);
  });
  if (stack.depth > 1 || swallowed.length > 0) {
    const isValid = spawnSync('janusc', ['fmt', '-'], { input }).status === 0;
    assert(!isValid, `a scope runs away in ${file} before ${swallowed[0] ?? 'its end'}`);
  }
}

loadGrammar().then(grammar => {
  checkScopes(grammar);
  const files = ['docs', 'examples', 'tests'].flatMap(folder =>
    fs.readdirSync(`${root}/${folder}`, { recursive: true })
      .filter(name => name.endsWith('.jan')).map(name => `${root}/${folder}/${name}`));
  assert(files.length > 1000);
  files.forEach(file => checkFile(grammar, file));
  console.log(`${files.length} files`);
});
