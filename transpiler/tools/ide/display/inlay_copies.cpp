#include "ide/display/inlay_copies.hpp"

#include "ownership/loop_copies.hpp"
#include "semantics/environment/environment.hpp"
#include "semantics/program/walk.hpp"

namespace janus::ide {

using namespace semantics;

std::map<std::uint32_t, std::string_view> inlay_copies(driver::Workspace& program, Span range)
{
    // The analysis needs complete bodies, and statements with errors are missing from them.
    if (!program.environment() || program.diagnostics().has_errors()) {
        return {};
    }
    struct Roots final : Visitor {
        using Visitor::visit;
        void visit(Expr*& slot) override { found.push_back(slot); }

        std::vector<Expr*> found;
    } roots;
    Program& checked = program.environment()->program;
    for_each_root(checked, roots);
    ownership::Consumption consumption(checked);
    std::map<std::uint32_t, std::string_view> hints;
    for (Expr* const body : roots.found) {
        if (body->span.file != range.file) {
            continue;
        }
        for (auto const& copy : ownership::find_loop_copies(checked, consumption, *body)) {
            if (copy.span.file == range.file && touches(range, copy.span.begin)) {
                hints.emplace(copy.span.begin, copy.reason);
            }
        }
    }
    return hints;
}

} // namespace janus::ide
