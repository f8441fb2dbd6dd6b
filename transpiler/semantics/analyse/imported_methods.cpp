// Checks that a module imports the methods that it calls.
//
// A method belongs to its type, so the checker finds it in any module. Code can only call it
// directly if its module imports the module of the `impl`.

#include "semantics/analyse/passes.hpp"

#include "semantics/program/report.hpp"

namespace janus::semantics {

void check_imported_methods(Owner owner, Diagnostics& diagnostics)
{
    if (!owner_as<Function>(owner) && !owner_as<Actor>(owner) && !owner_as<Global>(owner)) {
        return;
    }
    Module const& module = *entity_of(owner).module;
    for_each_expression(owner, [&](Expr const& node) {
        Function const* method = node.kind == ExprKind::call ? as<Call>(node).function : nullptr;
        method = method && method->variant_of ? method->variant_of : method;
        if (method && method->kind == FunctionKind::method && method->module &&
            !sees(module, *method->module)) {
            diagnostics.add(
                diagnostic(Code::S4004, node.span,
                           "`{}` is declared in `{}`, which `{}` does not import", method->name,
                           method->module->path, module.path)
                    .suggest("import that module, or move the `impl` to one that is imported")
                    .at(method->span, "declared here"));
        }
    });
}

} // namespace janus::semantics
