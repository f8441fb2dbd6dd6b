
#include "semantics/analyze.hpp"

#include "semantics/analyse/aliasing/passes.hpp"
#include "semantics/analyse/effects/accesses.hpp"
#include "semantics/analyse/effects/passes.hpp"
#include "semantics/analyse/grains/passes.hpp"
#include "semantics/analyse/logged_secrets.hpp"
#include "semantics/analyse/passes.hpp"
#include "semantics/passes/analysis.hpp"
#include "semantics/program/report.hpp"
#include "semantics/workflow/workflows.hpp"

namespace janus::semantics {

/// Returns the inputs that the translation of `root` has. None of them is to be emitted.
static std::vector<ModuleInput> inputs_seen_by(Module const& root, Program const& program,
                                               std::vector<ModuleInput> const& all)
{
    std::vector<ModuleInput> seen;
    std::vector<int> new_index;
    for (std::size_t at = 0; at < all.size(); ++at) {
        new_index.push_back(static_cast<int>(seen.size()));
        if (sees(root, program.module_storage[at])) {
            seen.push_back(all[at]);
        }
    }
    for (ModuleInput& input : seen) {
        input.to_emit = false;
        for (ResolvedImport& import : input.imports) {
            if (import.module >= 0) {
                import.module = new_index[static_cast<std::size_t>(import.module)];
            }
        }
    }
    return seen;
}

std::unique_ptr<Program> analyze(std::vector<ModuleInput> const& modules,
                                 AnalyzeOptions const& options, Diagnostics& diagnostics)
{
    Analysis analysis{modules, options, diagnostics};
    Environment& environment = analysis.environment();
    std::unique_ptr<Program> program = std::move(analysis).take_program();
    // These passes walk the whole program to prepare its lowering, so an editor does not run them.
    if (!diagnostics.has_errors()) {
        mask_logged_secrets(*program);
        translate_workflows(environment);
        check_decoded_types_of_workflows(*program, diagnostics);
        check_tasks_of_workflows(*program, diagnostics);
        check_stack_use(*program, find_recursion(*program), diagnostics);
        find_stored_objects(*program);
        mark_impure_impl_calls(*program);
        find_on_demand_globals(*program);
        find_unchanged_state(*program);
        find_reading_calls(*program);
        find_retyped_fields(*program);
        find_column_origins(*program);
        find_refusals(*program);
        find_replaced_state(*program);
        find_varying_state(*program);
        find_shared_variables(*program, diagnostics);
    }
    if (options.separate_modules && !diagnostics.has_errors() &&
        std::ranges::any_of(modules, &ModuleInput::to_emit)) {
        auto const analyze_alone = [&](Module const& import) {
            Diagnostics problems;
            auto alone = analyze(inputs_seen_by(import, *program, modules), options, problems);
            return problems.has_errors() ? nullptr : std::move(alone);
        };
        check_import_assumptions(*program, analyze_alone, diagnostics);
    }
    return program;
}

} // namespace janus::semantics
