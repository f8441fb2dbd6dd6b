// What the tests of generated clients share.
const fs = require("node:fs");
const { execFileSync } = require("node:child_process");
const programs = require("../net/programs");

// Writes the result of `janusc api FORM SOURCE` to a file, and returns its absolute path.
function generate(form, source, file) {
  fs.writeFileSync(file, execFileSync("janusc", ["api", form, source]));
  return `${process.cwd()}/${file}`;
}

// Follows a view. `until` waits for a state that passes a test, and returns that state.
function follow(view) {
  const states = [];
  let changed = () => {};
  const stop = view.subscribe((state) => { states.push(state); changed(); });
  async function until(test) {
    while (!test(states.at(-1))) await new Promise((resume) => { changed = resume; });
    return states.at(-1);
  }
  return { states, stop, until };
}

// Gives the maps in a client's value their prototypes back, so that it can be compared.
const plain = (value) => structuredClone(value);

module.exports = { ...programs, follow, generate, plain, service: `${__dirname}/service.jan` };
