#include "semantics/analyse/imported_methods.hpp"

#include "semantics/program/walk.hpp"

#include <fmt/format.h>

namespace janus::semantics {

namespace {

class ImportedMethods final : public Visitor {
public:
    ImportedMethods(Module const& module, diagnostics::Diagnostics& diagnostics)
        : module_(module), diagnostics_(diagnostics)
    {}

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        Function const* method = slot->kind == ExprKind::call ? as<Call>(*slot).function : nullptr;
        method = method && method->variant_of ? method->variant_of : method;
        if (method && method->kind == FunctionKind::method && method->module &&
            !sees(module_, *method->module)) {
            diagnostics_.add(
                diagnostics::Diagnostic{
                    diagnostics::Code::S4004, slot->span,
                    fmt::format("`{}` is declared in `{}`, which `{}` does not import",
                                method->name, method->module->path, module_.path)}
                    .suggest("import that module, or move the `impl` to one that is imported")
                    .at(method->span, "declared here"));
        }
        for_each_child(*slot, *this);
    }

private:
    Module const& module_;
    diagnostics::Diagnostics& diagnostics_;
};

} // namespace

void check_imported_methods(Owner owner, diagnostics::Diagnostics& diagnostics)
{
    if (owner_as<Function>(owner) || owner_as<Actor>(owner) || owner_as<Global>(owner)) {
        ImportedMethods check{*entity_of(owner).module, diagnostics};
        for_each_root(owner, check);
    }
}

} // namespace janus::semantics
