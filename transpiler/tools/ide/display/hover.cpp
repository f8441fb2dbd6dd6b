#include "ide/display/hover.hpp"

#include "ide/completion/members.hpp"

namespace janus::ide {

using namespace semantics;

namespace {

std::string describe_waiting(Cursor const& at, Span name, Candidate const& callee)
{
    if (callee.as<Function>() && callee.as<Function>()->role == LibraryRole::step) {
        return "Only a workflow can use it.";
    }
    // A call may wait although its callee does not, such as `map` with a closure that waits.
    auto const& calls = at.index().calls;
    auto const call = std::ranges::find(calls, name, &CallSite::name);
    bool const only_yields = callee.as<Function>() && callee.as<Function>()->only_yields;
    if (callee.waits() || (call != calls.end() && call->waits && !only_yields)) {
        return "**Waits.** The caller is suspended, and its thread runs other work.";
    }
    return callee.is_called() ? "Does not wait." : "";
}

} // namespace

std::optional<Hover> hover(Cursor const& at)
{
    Tokens const tokens{at.source()};
    std::uint32_t const word = tokens.word_at(at.offset);
    if (Candidates const meanings = meanings_of(at, tokens, word); !meanings.empty()) {
        Candidate const& meant = meanings.front();
        std::string const waiting = describe_waiting(at, tokens.span(word), meant);
        std::string const documentation = meant.documentation(at.program);
        char const* const separator = waiting.empty() || documentation.empty() ? "" : "\n\n";
        return Hover{tokens.span(word), meant.signature(at.program).text(),
                     documentation + separator + waiting};
    }
    // A keyword or a blank is inside a whole block, whose type would say nothing about it.
    TypedExpression const* const expression = at.index().expression_at(at.offset);
    if (!expression || !expression->type || expression->type->kind == TypeKind::error ||
        at.source().text(expression->span).find('\n') != std::string_view::npos) {
        return std::nullopt;
    }
    return Hover{expression->span, to_string(expression->type), {}};
}

} // namespace janus::ide
