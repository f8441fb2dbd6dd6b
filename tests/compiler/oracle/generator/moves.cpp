// A function in which values are often dead. Other random code prints every variable at the end of
// its block, which keeps the compiler from moving much. Here a few variables are rebuilt from each
// other and printed only now and then, so that a wrong move shows as an empty value.
#include "writer.hpp"

#include <map>

namespace janus::oracle {

namespace {

/// The forms of each `<symbol>`. The simple ones end the recursion. Within one form, all `#` become
/// the same new name, all `%` the same list variable or field, and all `^` the same key.
struct MoveForms {
    Texts simple;
    Texts nested = {};
};

std::map<std::string, MoveForms> const move_grammar{
    {"place", {{"a", "a", "a", "b", "b", "c.f1", "t.0"}}},
    {"key", {{"0", "0", "k"}}},
    {"whole", {{"a", "b", "c", "t", "m", "o", "s"}}},
    {"test", {{"%.len > 2", "(%.len & 1) == 0", "k == 1", "s.len > 40", "m[0].len > 1"}}},
    {"text",
     {{"s", "c.f0", "\"x\"", "\"a text that is too long to be inline\"", "%.len.to_string()"},
      {"(<text> ++ <text>)", "(<list>.get(0) ?? <text>)", "(do\n<step>\n<text>\nend)", "%[1]"}}},
    {"list",
     {{"%", "%", "%", "given", "[\"y\", \"z\"]", "m[0]", "(m.get(^) ?? [\"n\"])", "(o ?? %)"},
      {"(<list> ++ [<text>])", "(<list> ++ <list>)", "with_item(<list>, <text>)",
       "both_extended(<list>, <list>)", "(with_few(<list>, <text>)?)", "without_first(<list>)",
       "(with_few(<list>, <text>) catch <list>)", "(if <test> do <list> else <list> end)",
       "(do\n<step>\n<list>\nend)", "c.plus(<text>).f1", "with_item_later(<list>, <text>)",
       "[\"f\", \"g\"].fold(<list>, |#, item| # ++ [item])"}}},
    {"step",
     {{"% = % ++ [<text>]",
       "% = % ++ <list> ++ [<text>]",
       "% = with_item(%, <text>)",
       "% = both_extended(<list>, %)",
       "% = <list>",
       "% = <list>",
       "s = s ++ <text>",
       "s = <text>",
       "c = c.plus(<text>)",
       "c = Cell { f1: <list>, f0: <text> }",
       "t = (<list>, t.0.len)",
       "(a, b) = (<list>, <list>)",
       "t = (% ++ [<text>], %.len)",
       "o = Some(<list>)",
       "m.set(^, <list>)",
       "%.push(<text>)",
       "m.set(^, with_item(m.get(^) ?? [\"n\"], <text>))",
       "m[0] = both_extended(m[0], <list>)",
       "m.set(^, (m.get(^) ?? []) ++ [<text>])",
       "m.update(^, <list>, |#| # ++ [given[k]])",
       "m.update(^, [\"u\"], |#| with_item(#, #[0]))",
       "println(<list>)",
       "println(<whole>)",
       "<jump> when <test>",
       "<jump> when <test>"},
      {"<loop>", "<loop>", "<loop>", "<loop>", "if <test> do\n<step>\nelse\n<step>\nend",
       "let # = <list>\n<step>\n% = # ++ [<text>]", "let # = %\nprintln(#)\n%.push(<text>)\n<step>",
       "if let Some(#) = m.get(^) do\nm[^].push(#.len.to_string())\n<step>\nend",
       "if let Some(#) = m.get(^) do\nm[^].push(\"p\")\nprintln(#) when <test>\nend",
       "if let Some(#) = m.get(^) do\n<step>\nm.set(^, # ++ [<text>])\nelse\nm.set(^, <list>)\nend",
       "if let Some(#) = o do\n<step>\no = Some(# ++ [<text>])\nend",
       "match % do\n| [first, ..#] when <test> => do\n<step>\n% = # ++ [first]\nend\n"
       "| _ => println(%)\nend",
       "let (#, _) = t\n<step>\nt = (# ++ <list>, 0)",
       "do\ndefer do println(<whole>) end\n<step>\n<step>\nend",
       "let # = <list>\nlet show_# = || println(#)\n% = with_item(#, <text>)\nshow_#()",
       "let # = || println(<whole>)\n<step>\n#()"}}},
    {"loop",
     {{"for k in 0..2 do\n<body>\nend", "for k in 0..1 do\n<body>\nend",
       "for # in % do\n<body>\nprintln(#)\nend",
       "var # := 0\nwhile 3 > # do\n# += 1\n<body>\nend"}}},
    {"body", {{"<step>\n<step>"}}},
    {"jump", {{"fail Oops.Bad", "return %"}}},
};

std::string expand_moves(Writer& writer, std::string const& symbol, int depth, bool in_loop)
{
    if (symbol == "jump" && in_loop && writer.dice.chance(85)) {
        return writer.dice.one_of({"break", "continue"});
    }
    MoveForms const& forms = move_grammar.at(symbol);
    bool const nests =
        depth > 0 && !forms.nested.empty() && writer.dice.chance(symbol == "step" ? 60 : 30);
    std::string const form = writer.dice.pick(nests ? forms.nested : forms.simple);
    std::map<char, std::string> const repeated{
        {'#', writer.fresh("x")},
        {'%', writer.dice.pick(move_grammar.at("place").simple)},
        {'^', writer.dice.pick(move_grammar.at("key").simple)}};
    std::string text;
    for (std::size_t at = 0; at < form.size(); ++at) {
        if (form[at] == '<') {
            std::size_t const end = form.find('>', at);
            text += expand_moves(writer, form.substr(at + 1, end - at - 1), depth - (nests ? 1 : 0),
                                 in_loop || symbol == "body");
            at = end;
        } else {
            text += repeated.contains(form[at]) ? repeated.at(form[at]) : std::string(1, form[at]);
        }
    }
    return text;
}

/// Indents the lines of the forms above, whose blocks open at the end of a line.
Texts indent_moves(std::string const& code)
{
    Texts lines;
    std::size_t level = 0;
    for (std::size_t at = 0, end = 0; at < code.size(); at = end + 1) {
        end = std::min(code.find('\n', at), code.size());
        std::string const line = code.substr(at, end - at);
        level -= line.starts_with("end") || line == "else" ? 1U : 0U;
        lines.push_back(std::string(level * 4, ' ') + line);
        level += line.ends_with("do") || line == "else" ? 1U : 0U;
    }
    return lines;
}

} // namespace

std::string call_with_moves(Writer& writer)
{
    Texts body{R"(var a := given ++ ["a"])",
               R"(var b := ["b", "c"])",
               R"(var c := Cell { f0: "d", f1: ["e", "f"] })",
               R"(var t := (["g", "h"], 0))",
               R"(var m: HashMap[i64, [String]] := {0: ["i"]})",
               R"(var o: ?[String] := Some(["j", "k"]))",
               R"(var s := "the text with which `s` begins")",
               "let k = " + writer.dice.digits(2)};
    for (int steps = 0; steps < 3; ++steps) {
        body.push_back(expand_moves(writer, "step", 2, false));
    }
    for (std::string const& variable : move_grammar.at("whole").simple) {
        body.push_back(writer.dice.chance(65) ? fill("println(@)", {variable}) : "");
    }
    body.push_back("return " + expand_moves(writer, "list", 1, false));
    std::string const name = "rebuild" + writer.suffix;
    writer.declarations.push_back(fill("func @(given: [String]) -> [String] ! Oops @",
                                       {name, block(indent_moves(join(body, "\n")))}));
    return fill(R"(println(@(["v", "w"]) ?? ["failed"]))", {name});
}

} // namespace janus::oracle
