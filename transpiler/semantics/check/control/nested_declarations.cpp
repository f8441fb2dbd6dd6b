// Checks the types, traits and functions that are declared inside a block.

#include "semantics/check/control/control.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/check/definitions.hpp"
#include "semantics/declare/annotations.hpp"
#include "semantics/declare/declarations.hpp"

#include <iterator>

namespace janus::semantics {

namespace {

enum class Nested : std::uint8_t { closure, hoisted, refused };

Nested nested_kind(ast::Decl const& declaration)
{
    switch (declaration.kind) {
    case ast::DeclKind::structure:
    case ast::DeclKind::variants:
    case ast::DeclKind::trait:
    case ast::DeclKind::impl:
    case ast::DeclKind::alias:
        return Nested::hoisted;
    case ast::DeclKind::function: {
        auto const& function = ast::as<ast::Function>(declaration);
        if (!function.generics.empty() || !function.owner.empty() || !function.body) {
            return Nested::hoisted;
        }
        return Nested::closure;
    }
    default:
        return Nested::refused;
    }
}

bool is_hoisted(ast::Stmt const* statement)
{
    auto const* nested = ast::get_if<ast::DeclStmt>(statement);
    return nested && nested_kind(*nested->declaration) == Nested::hoisted;
}

} // namespace

ModuleScope* NestedDeclarations::enter_declarations(std::vector<ast::Stmt const*> const& statements)
{
    ModuleScope* const around = body_.context.scope;
    std::vector<ast::Stmt const*> hoisted;
    std::copy_if(statements.begin(), statements.end(), std::back_inserter(hoisted), is_hoisted);
    if (hoisted.empty()) {
        return around;
    }
    ModuleScope& inner = inner_scope(environment_, *around);
    Function const* const owner = body_.outermost_function();
    inner.prefix =
        environment_.keep(fmt::format("{}{}.", around->prefix, owner ? owner->name : ""));
    Declarations declarations;
    declare_nested(environment_, declarations, inner, hoisted);
    resolve_signatures(environment_, declarations);
    body_.context.scope = &inner;
    record_default_fields(environment_, declarations);
    check_default_fields(environment_, declarations);
    for (auto const& declared : declarations.functions) {
        check_function(environment_, *declared.entity);
    }
    return around;
}

Stmt* NestedDeclarations::nested_declaration(ast::DeclStmt const& syntax)
{
    check_nested_annotation_places(environment_, *syntax.declaration);
    switch (nested_kind(*syntax.declaration)) {
    case Nested::closure:
        return nested_function(ast::as<ast::Function>(*syntax.declaration), syntax.span);
    case Nested::hoisted:
        return nullptr;
    case Nested::refused:
        break;
    }
    if (syntax.declaration->kind != ast::DeclKind::error) {
        report(diagnostic(Code::P0010, syntax.span,
                          "this declaration is not allowed inside a function")
                   .suggest("move it out of the function"));
    }
    return nullptr;
}

/// Checks a function inside a function as a closure with a name.
Stmt* NestedDeclarations::nested_function(ast::Function const& function, Span span)
{
    if (function.async) {
        need_service(function.name.span, "async functions");
    }
    ast::Closure closure_syntax;
    closure_syntax.kind = ast::ExprKind::closure;
    closure_syntax.span = span;
    std::vector<ast::ClosureParameter> parameters;
    for (ast::Parameter const& parameter : function.parameters) {
        auto* path = syntax_node<ast::PathPattern>(ast::PatternKind::path, parameter.span);
        path->path = list(std::vector<ast::Name>{parameter.name});
        parameters.push_back({path, parameter.type});
    }
    closure_syntax.parameters = parameters;
    closure_syntax.result = function.result;
    closure_syntax.body = function.body;
    auto* made = statement_node<Let>(StmtKind::let, span);
    // The name is declared before the body is checked, so that the function can call itself.
    made->local = declare(function.name.text, function.name.span, any(function.name.span),
                          /*mutable_=*/false);
    std::vector<TypeRef> parts;
    bool known = true;
    for (ast::Parameter const& parameter : function.parameters) {
        known = known && parameter.type;
        if (known) {
            parts.push_back(types().read_parameter(parameter.type));
        }
    }
    // A function without `->` has a result only if one of its `return`s has a value.
    bool const nothing = !function.result && !returns_value(*function.body);
    while (parts.size() < function.parameters.size()) {
        parts.push_back(any(function.parameters[parts.size()].span));
    }
    parts.push_back(function.result ? types().read(function.result)
                    : nothing       ? scalar(TypeKind::void_)
                                    : any(span));
    TypeRef const type = environment_.types.composite(TypeKind::function, std::move(parts));
    if (nothing || (known && function.result)) {
        made->local->type = type;
    }
    Local* const local = made->local;
    nested_functions_[local] = &function;
    made->value = parts_.closures.closure(closure_syntax, nothing ? type : nullptr);
    if (made->value->kind == ExprKind::closure) {
        local->function = as<Closure>(*made->value).function;
    }
    local->type = made->value->type;
    return made;
}

/// Fills in the defaults and reorders the named arguments, because a closure takes all its
/// arguments by position.
Expr* NestedDeclarations::call(Local* local, CallArguments const& arguments, Span name)
{
    auto const found = nested_functions_.find(local);
    if (found == nested_functions_.end()) {
        return nullptr;
    }
    ast::Function const& function = *found->second;
    Names names;
    for (ast::Parameter const& parameter : function.parameters) {
        names.push_back(parameter.name.text);
    }
    if (auto problem = find_naming_error(quoted(local->name), names, arguments.written)) {
        parts_.calls.check_each(arguments.written);
        return fail(std::move(*problem));
    }
    std::vector<ast::Argument> placed(names.size());
    std::size_t next = 0;
    for (ast::Argument const& argument : arguments.written) {
        std::size_t at = next++;
        if (argument.name) {
            at = static_cast<std::size_t>(std::ranges::find(names, argument.name.text) -
                                          names.begin());
        }
        if (at < placed.size()) {
            placed[at] = argument;
        }
    }
    bool complete = arguments.written.size() <= placed.size();
    for (std::size_t at = 0; at < placed.size(); ++at) {
        if (!placed[at].value && !placed[at].type) {
            placed[at].value = function.parameters[at].value;
        }
        placed[at].name = {};
        complete = complete && placed[at].value;
    }
    return parts_.calls.call_value(parts_.lookup.named_local(local, name),
                                   complete ? CallArguments{nullptr, placed, arguments.span}
                                            : arguments);
}

} // namespace janus::semantics
