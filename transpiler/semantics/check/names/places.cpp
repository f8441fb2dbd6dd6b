// Checks the expressions that can be assigned to or borrowed with `&mut`.

#include "semantics/check/names/names.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/check/definitions.hpp"
#include "semantics/program/places.hpp"

namespace janus::semantics {

// -- places

Local* Places::root_local(Expr* place, bool& through_list) const
{
    switch (place->kind) {
    case ExprKind::local: {
        Local* const local = as<LocalRef>(*place).local;
        if (!local->stands_for || local->reference) {
            return local;
        }
        return root_local(local->stands_for, through_list);
    }
    case ExprKind::field:
        return root_local(as<FieldAccess>(*place).base, through_list);
    case ExprKind::tuple_element:
        return root_local(as<TupleElement>(*place).base, through_list);
    case ExprKind::index:
        through_list = true;
        return root_local(as<Index>(*place).base, through_list);
    case ExprKind::call:
        return is_unwrap(*as<Call>(*place).function)
                   ? root_local(as<Call>(*place).arguments[0], through_list)
                   : nullptr;
    default:
        return nullptr;
    }
}

/// Returns whether the place is in an element of a view, so that it belongs to no variable here.
bool Places::is_behind_view(Expr const& place) const
{
    Expr const* const whole = whole_of(place);
    return whole && (resolve(whole->type)->kind == TypeKind::slice || is_behind_view(*whole));
}

void Places::require_place(Expr* receiver, ast::Name method, Span span)
{
    if (is_behind_view(*receiver) || parts_.stored_tables.refuse_change(*receiver)) {
        return;
    }
    bool through_list = false;
    if (Local* local = root_local(receiver, through_list)) {
        if (parts_.borrowed.refuse_copy(*local, receiver->span)) {
            return;
        }
        record_mutation(environment_, *local, method_owning_self(*local), method.text,
                        receiver->span);
        return;
    }
    Expr const* const base = &variable_of(*receiver);
    if (base->kind == ExprKind::global && !as<GlobalRef>(*base).global->mutable_) {
        report(diagnostic(Code::S0004, receiver->span, "`{}` changes a module-level `let`",
                          method.text)
                   .suggest("declare it with `var`"));
    } else if (base->kind == ExprKind::call) {
        report(
            diagnostic(Code::S0004, span, "`{}` would change a copy that is dropped", method.text)
                .suggest("put the value into a `var` first"));
    } else if (base->kind != ExprKind::global) {
        report(diagnostic(Code::S0004, span, "`{}` would change a temporary value", method.text)
                   .suggest("put the value into a `var` first"));
    }
}

/// Returns the enclosing method if the local is its `self`, and null otherwise.
Function* Places::method_owning_self(Local const& local) const
{
    for (Frame const* frame : body_.frames) {
        if (local.self && frame->function &&
            std::ranges::count(frame->function->parameters, &local)) {
            return frame->function;
        }
    }
    return nullptr;
}

void Places::record_receiver_use(Function const& method, Expr* receiver)
{
    bool through_list = false;
    Local* const local =
        method.owner && method.kind == FunctionKind::method && !is_behind_view(*receiver)
            ? root_local(receiver, through_list)
            : nullptr;
    if (local) {
        environment_.receiver_uses.push_back(
            {&method, local, method_owning_self(*local), receiver->span, environment_.body});
    }
}

bool Places::check_assignable(Expr* target, Span span)
{
    if (is_error(target) || parts_.stored_tables.refuse_change(*target)) {
        return false;
    }
    bool through_list = false;
    if (Local* local = root_local(target, through_list)) {
        if (parts_.borrowed.refuse_copy(*local, span)) {
            return false;
        }
        local->assigned = true;
        if (Function* const method = method_owning_self(*local)) {
            method->mutates_self = true;
        }
        if (local->mutable_ || through_list) {
            return true;
        }
        if (local->kind == LocalKind::state && local->name == "status" && body_.actor->workflow) {
            report(
                diagnostic(Code::S0004, span, "only the runtime changes the `status` of a workflow")
                    .suggest("let `on_run` return or fail, or send the workflow `Cancel`"));
            return false;
        }
        std::string const name{local->name};
        bool const hides_state =
            body_.actor && local->kind != LocalKind::state &&
            std::ranges::any_of(body_.actor->state_locals,
                                [&](Local const* state) { return state->name == name; });
        report_immutable(
            environment_, *local,
            diagnostic(Code::S0004, span, "cannot assign to immutable binding `{}`", name)
                .suggest(hides_state ? fmt::format("this binding shadows the state field `{0}`; "
                                                   "rename it, as in `{0}: new_{0}`",
                                                   name)
                         : local->kind == LocalKind::parameter ? "copy the parameter into a `var`"
                                                               : "declare it with `var`"));
        return false;
    }
    Expr const* const base = &variable_of(*target);
    if (base->kind == ExprKind::global) {
        Global const& global = *as<GlobalRef>(*base).global;
        // A script's `let` follows the rules for a local, so its parts may change. Any other
        // module-level `let` is fully immutable, because all threads share it.
        bool const of_script =
            std::ranges::any_of(environment_.script_values, [&](auto const& one) {
                return std::ranges::count(one.second.globals, &global) != 0;
            });
        if (global.mutable_ || (target != base && of_script)) {
            return true;
        }
        report(diagnostic(Code::S0004, span, "cannot assign to immutable binding `{}`", global.name)
                   .suggest("declare it with `var`")
                   .at(global.span, "declared here"));
        return false;
    }
    report(Code::P0014, span, "cannot assign to this expression");
    return false;
}

// -- references
// Checks `&mut T`, a parameter or local that is an alias of another place. `&T` needs no checks,
// because it only reads, as every parameter does.

TypeRef Places::read_reference(ast::Type const* syntax, bool& reference)
{
    if (syntax->kind != ast::TypeKind::reference || !ast::as<ast::WrappedType>(*syntax).mut) {
        return types().read(syntax);
    }
    reference = true;
    return types().read(ast::as<ast::WrappedType>(*syntax).inner);
}

ast::Expr const* borrowed_operand(ast::Expr const* expression)
{
    auto const* unary = ast::get_if<ast::Unary>(ast::without_parentheses(expression));
    return unary && unary->op == ast::UnaryOp::reference_mut ? unary->operand : nullptr;
}

Expr* Places::referenced_place(ast::Expr const* written, TypeRef type)
{
    auto const* name = ast::get_if<ast::NameExpr>(ast::without_parentheses(written));
    Local* local = name ? find_local(name->name.text) : nullptr;
    return borrow(local ? local_ref(local, written->span) : check(written, type), type,
                  written->span);
}

Expr* Places::borrow(Expr* place, TypeRef type, Span span)
{
    if (is_error(place)) {
        return place;
    }
    if (place->kind == ExprKind::index && !place->is_borrowed_name) {
        TypeRef const base = resolve(as<Index>(*place).base->type);
        bool const elements = base->kind == TypeKind::array || base->kind == TypeKind::slice ||
                              is_map(base) || base->structure == environment_.builtins.list;
        if (!elements) {
            return fail(
                diagnostic(Code::P0014, span, "an element of {} cannot be borrowed", show(base))
                    .suggest("read it into a `var`, and write it back"));
        }
    }
    if (type && !inference_.unify(place->type, type)) {
        return fail(diagnostic(Code::S2001, span, "expected a variable of type {}, found {}",
                               show(type), show(place->type))
                        .note("a `&mut` reference is never converted"));
    }
    if (!check_assignable(place, span)) {
        return error_node(span);
    }
    parts_.narrowing.forget_null_test(*place);
    return place;
}

Expr* Places::reference_argument(ast::Expr const* written, TypeRef type, std::string_view parameter)
{
    if (ast::Expr const* operand = borrowed_operand(written)) {
        return referenced_place(operand, type);
    }
    auto const* name = ast::get_if<ast::NameExpr>(ast::without_parentheses(written));
    Local const* local = name ? find_local(name->name.text) : nullptr;
    if (local && local->reference) {
        return referenced_place(written, type);
    }
    Expr* value = check(written, type);
    if (is_error(value)) {
        return value;
    }
    auto problem = diagnostic(Code::S2001, written->span, "{} is a `&mut` parameter",
                              parameter.empty() ? "this" : quoted(parameter));
    if (name) {
        problem.suggest(fmt::format("borrow the variable: `&mut {}`", name->name.text));
        problem.edits = {{name->span, fmt::format("&mut {}", name->name.text)}};
    } else {
        problem.suggest("put the value into a `var`, and pass that variable with `&mut`");
    }
    return fail(std::move(problem));
}

Expr* Places::value_argument(ast::Expr const* written, TypeRef type)
{
    TypeRef const wanted = resolve(type);
    return wanted->kind == TypeKind::reference
               ? reference_argument(written, wanted->arguments[0], {})
               : as_argument(check_as(written, type));
}

Stmt* Places::let_reference(ast::Let const& syntax)
{
    ast::Expr const* operand = syntax.value ? borrowed_operand(syntax.value) : nullptr;
    auto const* path = ast::get_if<ast::PathPattern>(syntax.pattern);
    bool const plain = path && path->path.size() == 1 && !path->positional && !path->named;
    bool reference = !syntax.type;
    TypeRef const declared =
        operand && syntax.type ? read_reference(syntax.type, reference) : nullptr;
    if (!operand || !plain || !reference) {
        return nullptr;
    }
    auto* made = statement_node<Let>(StmtKind::let, syntax.span);
    made->value = referenced_place(operand, declared);
    if (is_inside_option(*made->value)) {
        made->value = fail(
            diagnostic(Code::P0014, operand->span,
                       "this reference would dangle if the enclosing option became null")
                .suggest("pass it directly to a function, or copy the value and write it back"));
    }
    made->local =
        declare(path->path[0].text, path->path[0].span, made->value->type, /*mutable_=*/true);
    made->local->reference = true;
    made->local->stands_for = made->value;
    if (made->value->kind == ExprKind::local) {
        body_.null_tests.share(as<LocalRef>(*made->value).local);
    }
    return made;
}

} // namespace janus::semantics
