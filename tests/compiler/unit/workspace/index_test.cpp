// Checks what an editor learns about names, also in code that is not finished.

#include "edited_project.hpp"

using janus::test::EditedProject;
namespace semantics = janus::semantics;

namespace {

/// Returns the file and the rest of the line at which the name at `offset` is defined.
std::string defined_at(EditedProject& project, std::string const& file, std::uint32_t offset)
{
    semantics::Reference const* const reference = project.index(file).reference_at(offset);
    REQUIRE(reference);
    semantics::Span const span = project.workspace.definition(reference->target).value();
    auto const& source = project.workspace.sources()[span.file];
    std::string_view const rest = source.text().substr(span.begin);
    return source.path() + ": " + std::string(rest.substr(0, rest.find('\n')));
}

std::string visible_locals(EditedProject& project, std::string const& file, std::uint32_t offset)
{
    std::string names;
    for (semantics::Local const* const local : project.index(file).names_at(offset).locals) {
        names += std::string(local->name) + " ";
    }
    return names;
}

} // namespace

TEST_CASE("index: names lead to their definitions, also after these have moved")
{
    EditedProject project;
    project.replace("shapes.jan", "return total", "println(total)\n        return total");
    project.replace("bank.jan", "base * 2", "base * 2 + 1000");
    auto const at_end_of = [&](char const* file, std::string_view text) {
        return defined_at(project, file, project.offset_after(file, text) - 1);
    };
    CHECK(at_end_of("main.jan", "point.shift") == "shapes.jan: shift(self, by: i64) do");
    CHECK(at_end_of("main.jan", "Point { x") == "shapes.jan: x: i64,");
    CHECK(at_end_of("main.jan", "= Point") == "shapes.jan: Point {");
    CHECK(at_end_of("main.jan", "spawn Counter").starts_with("bank.jan: Counter(start"));
    CHECK(at_end_of("main.jan", "send(.Add").starts_with("bank.jan: Add { amount: i64 }"));
    CHECK(at_end_of("main.jan", "{largest").starts_with("tools.jan: largest[T"));
    CHECK(at_end_of("main.jan", "inferred(limit") == "main.jan: limit = square(12)");
    CHECK(at_end_of("main.jan", "pause(doubled").starts_with("main.jan: doubled = twice"));
    CHECK(at_end_of("bank.jan", "reply.send(count") == "bank.jan: count := start");
    CHECK(at_end_of("bank.jan", "| Deposit") == "bank.jan: Deposit { amount: i64 },");
    CHECK(at_end_of("tools.jan", "var best: ?T").starts_with("tools.jan: T: Ord]"));
}

TEST_CASE("index: calls, messages and arms are recorded")
{
    EditedProject project;
    semantics::FileIndex const& index = project.index("main.jan");
    CHECK(index.call_at(project.offset_of("main.jan", "pause(doubled)"))->waits);
    CHECK_FALSE(index.call_at(project.offset_of("main.jan", "square(2)"))->waits);
    REQUIRE(index.messages.size() == 3);
    CHECK(index.messages[1].operation == semantics::Intrinsic::send);
    CHECK(project.index("bank.jan").arms.at(1).cases == std::vector{index.messages[1].case_});
    std::uint32_t const in_arm = project.offset_of("bank.jan", "book(amount - fee)");
    CHECK(visible_locals(project, "bank.jan", in_arm) == "fee reply amount balance owner ");
}

TEST_CASE("index: an unfinished line keeps its receiver and the rest of its function")
{
    EditedProject project;
    std::string const original = project.texts["main.jan"];
    for (std::string const line :
         {"let total = point.x + point.", "println(1, [point.", "if point.x > 0 and point.",
          "for one in point.", "match point.", "println($\"at {point.", "let p = Point { x: point.",
          "if true do point.", "[1].each(|n| println(point."}) {
        INFO(line);
        std::string text = original;
        project.set("main.jan", text.insert(text.find("    point.shift(3)"), "    " + line + "\n"));
        CHECK(project.workspace.diagnostics().error_count() <= 2);
        CHECK(project.codes().find('S') == std::string::npos);
        semantics::MemberSite const* const site =
            project.index("main.jan")
                .member_at(project.offset_after("main.jan", "    " + line + "\n") - 1);
        REQUIRE(site);
        CHECK(to_string(site->type) == "Point");
        CHECK(defined_at(project, "main.jan", project.offset_of("main.jan", "point.shift(3)")) ==
              "main.jan: point := Point { x: 1, y: 2 }");
    }
}

TEST_CASE("index: an unfinished call knows its callee, and a lone dot its type")
{
    EditedProject project;
    project.replace("main.jan", "    visit()\n", "    grow(&mut point, \n    visit()\n");
    semantics::CallSite const* const call =
        project.index("main.jan").call_at(project.offset_after("main.jan", "grow(&mut point, "));
    REQUIRE(call);
    CHECK(call->callee->name == "grow");
    CHECK(call->arguments.size() == 2);

    project.replace("main.jan", "grow(&mut point, ", "counter.send(.");
    project.replace("bank.jan", "| Balance(reply) => reply.send(balance)", "| AccountMsg.");
    auto const type_after = [&](char const* file, std::string_view text) {
        semantics::MemberSite const* const site =
            project.index(file).member_at(project.offset_after(file, text));
        return site ? to_string(site->type) : "";
    };
    CHECK(type_after("bank.jan", "| AccountMsg.") == "AccountMsg");
    project.replace("main.jan", "counter.send(.Add", "counter.try_send(.Add");
    CHECK(type_after("main.jan", "counter.send(.") == "CounterMsg");
}

TEST_CASE("index: a missing `end` costs neither its function nor the next one")
{
    EditedProject project;
    project.replace("main.jan", "    return pause(doubled)",
                    "    if n > 0 do\n    return pause(doubled)");
    CHECK(project.codes() == "P0008");
    CHECK(defined_at(project, "main.jan", project.offset_of("main.jan", "doubled)"))
              .starts_with("main.jan: doubled = twice"));
    CHECK(defined_at(project, "main.jan", project.offset_of("main.jan", "visit()\n")) ==
          "main.jan: visit() do");
}
