// Edits the programs in examples/ as a user would have while writing them.
const path = require("node:path");
const { assert, editorTest, repository, sourcesBelow } = require("./editor.js");

// Returns the offsets after the dots that a member follows, outside of comments and plain strings.
function memberDots(text) {
    const dots = [];
    const open = []; // the quotes and braces around the position
    for (let at = 0; at < text.length; ++at) {
        const [character, inside] = [text[at], open.at(-1)];
        if (inside === '"' || inside === '$"') {
            if (character === "\\" || text.startsWith("{{", at)) ++at;
            else if (character === '"') open.pop();
            else if (character === "{" && inside === '$"') open.push("{");
        } else if (text.startsWith("//", at) || character === "#") {
            at = text.indexOf("\n", at);
        } else if (character === '"' || character === "{") {
            open.push(character === '"' && text[at - 1] === "$" ? '$"' : character);
        } else if (character === "}") {
            open.pop();
        } else if (character === "." && text[at - 1] !== "." && /\w/.test(text[at + 1])) {
            const isFraction =
                /\d/.test(text[at + 1]) && /(^|[^\w.])[\d_]+$|:$/.test(text.slice(at - 20, at));
            if (!isFraction) dots.push(at + 1);
        }
    }
    return dots;
}

const examples = path.join(repository, "examples");
const files = sourcesBelow(examples).map((file) => path.relative(examples, file));

editorTest("completion offers the member at every dot of a cut line", examples, async (editor) => {
    const failures = [];
    let count = 0;
    for (const file of files) {
        const text = editor.text(file);
        editor.open(file);
        assert.deepEqual(await editor.diagnostics(file), [], file);
        for (const dot of memberDots(text)) {
            const member = text.slice(dot).match(/^\w+/)[0];
            const cut = text.slice(0, dot) + text.slice(text.indexOf("\n", dot));
            // An open error such as `Error.full` is declared by using it, so nothing can predict it.
            if (/\bError\.$/.test(text.slice(0, dot)) && !cut.includes(`Error.${member}`)) continue;
            editor.change(file, cut);
            const position = editor.document(file).positionAt(dot);
            const { items } = await editor.request("completion", file, position);
            if (!items.some(({ label }) => label === member)) {
                failures.push(
                    `${file}:${position.line + 1}: ${cut.split("\n")[position.line].trim()}‸${member}`,
                );
            }
            ++count;
        }
        editor.close(file);
    }
    console.log(`${count - failures.length} of ${count} dots`);
    assert.ok(count > 500);
    assert.deepEqual(failures, []);
});
