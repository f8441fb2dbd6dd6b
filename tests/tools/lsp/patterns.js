// Constructs that the checker rewrites: `&mut` patterns, `let … else`, loops over `next` and
// variants as functions. An editor must see them as written. Private members are not offered.
const { assert, editorTest } = require("./editor.js");

const main = "main.jan";
const files = {
    "queue.jan": `pub struct Line { pub name: String, waiting: [i64] }
impl Line {
    pub func next(self) -> ?i64 do self.waiting.pop() end
    func reset(self) do self.waiting = [] end
}
pub func line() -> Line do Line { name: "a", waiting: [1] } end
`,
    [main]: `import queue
enum Job { Idle, Busy(i64) }
enum Color { Red }
func main() do
    let waiting_line = line()
    var jobs := [1].map(Job.Busy)
    for job in &mut jobs do
        let .Busy(steps) = &mut job else continue
        for n in waiting_line do steps += n end
        // typing
    end
    println(jobs)
end
`,
};

editorTest("names are renamed only where they are written", files, async (editor) => {
    editor.open(main);
    for (const name of ["jobs", "job", "steps", "Busy", "waiting_line"]) {
        const word = new RegExp(`\\b${name}\\b`, "g");
        const before = editor.text(main);
        const position = editor.document(main).positionAt(before.search(word));
        editor.apply(await editor.request("rename", main, position, { newName: `${name}2` }));
        assert.equal(editor.text(main), before.replace(word, `${name}2`));
    }
    const hover = await editor.request("hover", main, "do ‸steps2");
    assert.match(hover.contents.value, /steps2: (&mut )?i64/);
});

editorTest("completion knows the bound names and the visible members", files, async (editor) => {
    editor.open(main);
    const offered = async (typed, names) => {
        editor.change(main, files[main].replace("// typing", typed));
        const { items } = await editor.request("completion", main, `${typed}‸\n`);
        return names.filter((name) => items.some(({ label }) => label === name));
    };
    assert.deepEqual(await offered("println(ste", ["steps"]), ["steps"]);
    assert.deepEqual(await offered("let all = Color.", ["variants"]), ["variants"]);
    const members = ["name", "next", "waiting", "reset"];
    assert.deepEqual(await offered("waiting_line.", members), ["name", "next"]);
    assert.deepEqual(await offered("let other = queue.Line { ", members), ["name"]);
});

editorTest("a change of a copy is fixed with `&mut`", files, async (editor) => {
    editor.open(main, files[main].replace("&mut job else", "job else"));
    const [{ range }] = await editor.diagnostics(main);
    const context = { diagnostics: [] };
    const [action] = await editor.request("codeAction", main, undefined, { range, context });
    editor.apply(action.edit);
    assert.equal(editor.text(main), files[main]);
});
