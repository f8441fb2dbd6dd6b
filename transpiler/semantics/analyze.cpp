#include "semantics/analyze.hpp"

#include "semantics/analyse/aliasing/shared_variables.hpp"
#include "semantics/analyse/aliasing/stored_objects.hpp"
#include "semantics/analyse/effects/function_accesses.hpp"
#include "semantics/analyse/effects/global_order.hpp"
#include "semantics/analyse/effects/recursion.hpp"
#include "semantics/analyse/grains/replaced_state.hpp"
#include "semantics/analyse/grains/unchanged_state.hpp"
#include "semantics/analyse/grains/varying_state.hpp"
#include "semantics/analyse/logged_secrets.hpp"
#include "semantics/analyse/stack_use.hpp"
#include "semantics/canonical/old_uses.hpp"
#include "semantics/incremental/analysis.hpp"
#include "semantics/workflow/workflows.hpp"

namespace janus::semantics {

std::unique_ptr<Program> analyze(std::vector<ModuleInput> const& modules,
                                 AnalyzeOptions const& options,
                                 diagnostics::Diagnostics& diagnostics,
                                 source::SourceSet const* sources)
{
    AnalyzeOptions chosen = options;
    chosen.index = options.index || sources;
    Analysis analysis{modules, chosen};
    analysis.read_diagnostics([&](Diagnostic const& problem) { diagnostics.add(problem); });
    for (std::uint32_t id = 0; sources && id < modules.size(); ++id) {
        FileIndex const index = analysis.index(id, (*sources)[id], [](Span span) { return span; });
        for (Diagnostic& warning :
             old_form_warnings((*sources)[id], index, analysis.environment())) {
            diagnostics.add(std::move(warning));
        }
    }
    Environment& environment = analysis.environment();
    std::unique_ptr<Program> program = std::move(analysis).take_program();
    // These passes walk the whole program to prepare its lowering, so an editor does not run them.
    if (!diagnostics.has_errors()) {
        mask_logged_secrets(*program);
        translate_workflows(environment);
        check_stack_use(*program, find_recursion(*program), diagnostics);
        find_stored_objects(*program);
        mark_impure_impl_calls(*program);
        find_on_demand_globals(*program);
        find_unchanged_state(*program);
        find_replaced_state(*program);
        find_varying_state(*program);
        find_shared_variables(*program, diagnostics);
    }
    return program;
}

} // namespace janus::semantics
