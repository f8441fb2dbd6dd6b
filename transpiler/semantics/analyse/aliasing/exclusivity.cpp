#include "semantics/analyse/aliasing/exclusivity.hpp"

#include "semantics/analyse/aliasing/overlap.hpp"
#include "semantics/analyse/effects/accesses.hpp"
#include "semantics/environment/traits.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/value_parts.hpp"
#include "semantics/program/walk.hpp"

#include <fmt/format.h>

namespace janus::semantics {

using diagnostics::Code;
using diagnostics::Diagnostic;

namespace {

std::string_view variable_name(Path const& path)
{
    return path.local ? path.local->name : path.global ? path.global->name : "a list";
}

class ExclusivityCheck final : public Visitor {
public:
    ExclusivityCheck(Program const& program, diagnostics::Diagnostics& diagnostics)
        : program_(program), diagnostics_(diagnostics)
    {}

    using Visitor::visit;
    void visit(Expr*& slot) override;

private:
    void check_arguments(Expr const& call);
    void check_loan(Expr const& call, Expr const& argument, Path const& path);
    void check_scope(Block& block, std::size_t statement);

    Program const& program_;
    diagnostics::Diagnostics& diagnostics_;
};

void ExclusivityCheck::visit(Expr*& slot)
{
    check_arguments(*slot);
    if (slot->kind == ExprKind::block) {
        for (std::size_t at = 0; at < as<Block>(*slot).statements.size(); ++at) {
            check_scope(as<Block>(*slot), at);
        }
    }
    for_each_child(*slot, *this);
}

void ExclusivityCheck::check_arguments(Expr const& call)
{
    for (Expr const* argument : arguments_of(call)) {
        if (Expr const* const place = lent_place(call, *argument)) {
            check_loan(call, *argument, *path_of(*place));
        }
    }
}

void ExclusivityCheck::check_loan(Expr const& call, Expr const& argument, Path const& path)
{
    Accesses const others = accesses_during(call, &argument);
    Function const* const callee = call.kind == ExprKind::call ? as<Call>(call).function : nullptr;
    if (callee && callee->kind == FunctionKind::builtin) {
        if (takes_callbacks(*callee) && visibly_accesses(others, path, Access::Kind::write)) {
            diagnostics_.add(
                Diagnostic{Code::S3010, call.span,
                           fmt::format("`{}` is changing `{}`, and so does the function it calls",
                                       callee->name, variable_name(path))}
                    .suggest("make one change after the other"));
        }
        return;
    }
    if (!visibly_accesses(others, path, Access::Kind::look) &&
        !visibly_accesses(others, path, Access::Kind::copy)) {
        return;
    }
    Lending const lending = lending_of(program_, call, argument);
    bool const is_apart = lending == Lending::copied
                              ? visible_disturbance(others, path) || viewed_by(argument)
                              : visible_disturbance(others, path).moves;
    if (lending != Lending::direct && is_apart &&
        visibly_accesses(accesses_through(call, argument), path, Access::Kind::write)) {
        diagnostics_.add(
            Diagnostic{Code::W0020, argument.span,
                       fmt::format("the call reads `{}` while this part of it is borrowed",
                                   variable_name(path))}
                .note("such a read may not see what the call has written to this part")
                .suggest("pass the position or key, and let the function use the variable"));
    }
}

/// Checks a `let` that refers to a place against the accesses in the rest of its block.
void ExclusivityCheck::check_scope(Block& block, std::size_t statement)
{
    if (block.statements[statement]->kind != StmtKind::let) {
        return;
    }
    auto const& let = as<Let>(*block.statements[statement]);
    if (!let.local || !let.value || !let.local->reference) {
        return;
    }
    std::optional<Path> const path = path_of(*let.value);
    if (!path || path->is_fixed()) {
        return;
    }
    Accesses rest = block.value ? accesses_of(*block.value) : Accesses{};
    for (Stmt* later : block.statements.subspan(statement + 1)) {
        rest.add(accesses_of(*later));
    }
    let.local->is_disturbed = bool(disturbance(program_, rest, *path));
}

/// The library calls `eq`, `compare` and `hash` in the middle of changing a collection.
void check_built_in_impl(Program const& program, Function const& method,
                         diagnostics::Diagnostics& diagnostics)
{
    Accesses accesses = accesses_beyond_parameters(method);
    if (accesses.calls_values) {
        accesses.add(program.of_function_values);
    }
    for (auto const& [path, kind] : accesses.places) {
        if (kind != Access::Kind::write || !may_contain(path.type, method.owner) ||
            path.type->kind == TypeKind::parameter) {
            continue;
        }
        return diagnostics.add(
            Diagnostic{Code::S3012, method.span,
                       fmt::format("`{}` may change `{}`, which holds values of the type `{}`",
                                   method.name, variable_name(path), to_string(method.owner))}
                .note("a collection calls this method while it is searched or rearranged"));
    }
}

} // namespace

void check_exclusivity(Program const& program, Owner owner, diagnostics::Diagnostics& diagnostics)
{
    ExclusivityCheck check{program, diagnostics};
    for_each_root(owner, check);
    Function const* const function = owner_as<Function>(owner);
    if (function && function->implements && is_built_in(*function->implements) && function->body &&
        function->name != "to_string") {
        check_built_in_impl(program, *function, diagnostics);
    }
}

} // namespace janus::semantics
