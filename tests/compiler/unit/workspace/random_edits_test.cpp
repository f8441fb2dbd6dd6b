// Runs the passes on randomly broken code. After each edit, a workspace must report exactly what a
// fresh check reports. JANUS_EDITS sets the number of edits, and JANUS_EDITS_SEED chooses others.

#include "edited_project.hpp"

#include <cstdlib>
#include <random>

namespace {

using janus::test::EditedProject;

/// Each of these lines changes what some function does, in a way that other code can notice.
constexpr std::string_view statements[] = {
    "cluster.idle()",
    "pause(2)",
    "visit()",
    "visits += pause(1)",
    "let unread = length_of(\"a\")",
    "length_of(\"b\")",
    "square(3)",
    "rate()",
    "return 7",
    "return \"seven\"",
    "return",
    "self.x = 0",
    "self.shift(1)",
    "self.reset()",
    "self.items.clear()",
    "let seen = self.y",
    "count += slow_rate()",
    "history.push(count)",
    "record(1)",
    "book(1)",
    "while count < 5 do count += 1 end",
    "let other = Account(\"x\").ask(.Balance) catch 0",
    "Account(\"y\").post(.Pay { to: owner, amount: 1 })",
    "self.remind(\"soon\", 10)",
    "println(shown(|x: i64| x))",
    "println(largest([Point { x: 1, y: 2 }]))",
    "println(value, $\"{item}\")",
    "var nothing: T",
    "let sum = twice(|x| pause(x), 1)",
    "let all = [1, 2].map(|x| pause(x))",
    "let kept = [step]",
    "nursery do spawn do visits += pause(1) end end",
    "let even = is_even(4) and is_odd(inferred(1))",
    "let text = classify(delayed(1))",
    "grow(&mut point)",
    "var other := point; other.shift(1)",
    "struct Inner { a: i64 }",
    "let made = Unknown { a: 1 }",
    "monitor(counter)",
    "if rate() > 1 do",
    "end",
    "// a comment",
    "",
};

class RandomEditor {
public:
    explicit RandomEditor(std::uint32_t seed) : random_(seed) {}

    void edit()
    {
        if (untyped_.empty()) {
            file_ = std::next(original_.begin(), below<long>(original_.size()))->first;
        }
        std::string text = project.texts[file_];
        if (untyped_.empty()) {
            begin_edit(text);
        } else {
            std::size_t const count = std::min(untyped_.size(), 1 + below(4));
            text.insert(cursor_, untyped_, 0, count);
            untyped_.erase(0, count);
            cursor_ += count;
        }
        project.set(file_, std::move(text));
    }

    EditedProject project;

private:
    template <class Number = std::size_t> Number below(std::size_t limit)
    {
        return static_cast<Number>(random_() % limit);
    }

    std::string statement() { return std::string(statements[below(std::size(statements))]); }

    /// Returns a random offset. Most are in an indented line, which is usually a part of a body.
    std::size_t place(std::string const& text)
    {
        std::size_t at = below(text.size());
        for (int tries = 0; tries < 3 && text.compare(line_start(text, at), 2, "  ") != 0;
             ++tries) {
            at = below(text.size());
        }
        return at;
    }

    static std::size_t line_start(std::string const& text, std::size_t at)
    {
        return at == 0 ? 0 : text.rfind('\n', at - 1) + 1;
    }

    void begin_edit(std::string& text)
    {
        std::size_t const at = place(text);
        std::size_t const start = line_start(text, at);
        std::size_t const end = std::min(text.find('\n', at), text.size());
        std::string const margin(std::min(text.find_first_not_of(' ', start), end) - start, ' ');
        std::size_t const kind = below(100);
        if (kind < 30) {
            text.insert(start, margin + statement() + "\n");
        } else if (kind < 36) {
            text.insert(start, margin + "\n");
            cursor_ = start + margin.size();
            untyped_ = statement();
        } else if (kind < 42) {
            text.erase(start, end + 1 - start);
        } else if (kind < 48) {
            text.erase(at, end - at);
        } else if (kind < 52) {
            text.erase(at, 1 + below(3));
        } else if (kind < 56) {
            text.insert(at, 1, ".,(){}[]\"$|?= \n"[below(15)]);
        } else if (kind < 60) {
            std::size_t const from = line_start(text, place(text));
            text.insert(start, text.substr(from, text.find('\n', from) + 1 - from));
        } else if (kind < 80) {
            restore_line(text);
        } else {
            text = original_.at(file_);
        }
    }

    /// Removes the first line that the original does not have.
    void restore_line(std::string& text) const
    {
        auto const at = std::ranges::mismatch(text, original_.at(file_)).in1 - text.begin();
        std::size_t const start = line_start(text, static_cast<std::size_t>(at));
        text.erase(start, text.find('\n', start) + 1 - start);
    }

    std::mt19937 random_;
    std::map<std::string, std::string> const original_ = project.texts;
    std::string file_;
    std::string untyped_; // the rest of a statement that is being typed at `cursor_`
    std::size_t cursor_ = 0;
};

int number_from_environment(char const* name, int otherwise)
{
    char const* const text = std::getenv(name);
    return text ? std::atoi(text) : otherwise;
}

} // namespace

TEST_CASE("workspace: random edits give the diagnostics of a fresh check")
{
    int const count = number_from_environment("JANUS_EDITS", 80);
    RandomEditor editor(static_cast<std::uint32_t>(number_from_environment("JANUS_EDITS_SEED", 1)));
    for (int edit = 1; edit <= count; ++edit) {
        std::map<std::string, std::string> const before = editor.project.texts;
        editor.edit();
        std::string const expected = editor.project.fresh_report();
        if (editor.project.report() == expected) {
            continue;
        }
        for (auto const& [name, text] : editor.project.texts) {
            if (text != before.at(name)) {
                UNSCOPED_INFO("before edit " << edit << ", " << name << " was\n"
                                             << before.at(name));
                UNSCOPED_INFO("and now it is\n" << text);
            }
        }
        REQUIRE(editor.project.report() == expected);
    }
}
