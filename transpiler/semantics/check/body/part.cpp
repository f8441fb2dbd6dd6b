// The helpers that all checkers of a body use to make nodes and locals, and to report errors.

#include "semantics/check/body/part.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/environment/profile.hpp"

namespace janus::semantics {

Expr* BodyPart::check(ast::Expr const* expression, TypeRef expected)
{
    return parts_.expressions.value_or_effect(expression, Want::value, expected);
}

Expr* BodyPart::check_as(ast::Expr const* expression, TypeRef expected)
{
    return coerce(check(expression, expected), expected);
}

Expr* BodyPart::coerce(Expr* expression, TypeRef expected)
{
    return parts_.coercions.coerce(expression, expected);
}

// -- nodes

ast::NameExpr* BodyPart::name_syntax(ast::Name name)
{
    auto* made = syntax_node<ast::NameExpr>(ast::ExprKind::name, name.span);
    made->name = name;
    return made;
}

ast::Member* BodyPart::member_syntax(ast::Expr* base, ast::Name name, Span span)
{
    auto* made = syntax_node<ast::Member>(ast::ExprKind::member, span);
    made->base = base;
    made->name = name;
    return made;
}

NodeList<TypeRef> BodyPart::type_list(std::vector<TypeRef> const& types)
{
    return body_.type_lists.emplace_back(list(types));
}

Expr* BodyPart::unit(Span span)
{
    return node<Expr>(ExprKind::unit, span, scalar(TypeKind::void_));
}

Expr* BodyPart::string_node(std::string_view text, Span span)
{
    auto* made = node<Text>(ExprKind::string, span, environment_.string());
    made->value = text;
    return made;
}

Block* BodyPart::block_node(Span span, TypeRef type, std::vector<Stmt*> const& statements,
                            Expr* value)
{
    auto* made = node<Block>(ExprKind::block, span, type);
    made->statements = list(statements);
    made->value = value;
    return made;
}

Pattern* BodyPart::pattern_around(PatternKind kind, Span span, TypeRef type, Pattern* inner)
{
    auto* made = pattern_node<ManyPattern>(kind, span, type);
    made->elements = list(std::vector{inner});
    return made;
}

Function& BodyPart::add_closure(Span span)
{
    Function& function = environment_.program.functions.emplace_back();
    function.kind = FunctionKind::closure;
    function.span = function.declaration = span;
    function.module = body_.context.scope->module;
    body_.closures.push_back(&function);
    return function;
}

Expr* BodyPart::local_ref(Local* local, Span span)
{
    local->used = true;
    if (local->only_fails) {
        body_.reply_misuses.push_back(span);
    }
    record_name(environment_, name_at_end(span, local->name), local);
    if (Expr* const place = local->reference ? parts_.borrowed.place_of(*local, span) : nullptr) {
        return place;
    }
    auto* made = node<LocalRef>(ExprKind::local, span, local->type);
    made->local = local;
    return made;
}

Expr* BodyPart::call_builtin(Function& function, std::vector<Expr*> arguments, TypeRef result,
                             Span span)
{
    auto* made = node<Call>(ExprKind::call, span, result);
    made->function = &function;
    made->arguments = list(arguments);
    return made;
}

Function& BodyPart::builtin_method(Struct& owner, std::string_view name)
{
    return **std::ranges::find_if(owner.methods,
                                  [&](Function const* method) { return method->name == name; });
}

Function& BodyPart::prelude_function(std::string_view name)
{
    return *environment_.prelude.functions.at(name).front();
}

Expr* BodyPart::convert(Conversion conversion, Expr* operand, TypeRef type)
{
    auto* made = node<Convert>(ExprKind::convert, operand->span, type);
    made->conversion = conversion;
    made->operand = operand;
    return made;
}

IntrinsicCall* BodyPart::intrinsic(Intrinsic which, std::vector<Expr*> arguments, TypeRef type,
                                   Span span)
{
    auto* made = node<IntrinsicCall>(ExprKind::intrinsic, span, type);
    made->intrinsic = which;
    made->arguments = list(arguments);
    return made;
}

Stmt* BodyPart::wrap(Expr* expression)
{
    auto* made = statement_node<ExprStmt>(StmtKind::expression, expression->span);
    made->value = expression;
    return made;
}

void BodyPart::append(Block& block, Stmt* statement)
{
    std::vector<Stmt*> statements{block.statements.begin(), block.statements.end()};
    statements.push_back(statement);
    block.statements = list(statements);
}

void BodyPart::prepend(Block& block, std::vector<Stmt*> before)
{
    if (before.empty()) {
        return;
    }
    before.insert(before.end(), block.statements.begin(), block.statements.end());
    block.statements = list(before);
}

// -- locals and types

Local* BodyPart::declare(std::string_view name, Span span, TypeRef type, bool mutable_)
{
    Local* local = environment_.make_local(name, span, type);
    local->mutable_ = mutable_;
    body_.locals.push_back(local);
    body_.scopes.declare(local);
    if (FileIndex* const index = recording(environment_)) {
        index->references.push_back({span, local, /*is_definition=*/true, nullptr});
    }
    return local;
}

Local* BodyPart::hidden_local(Span span, TypeRef type)
{
    body_.locals.push_back(environment_.make_local("", span, type));
    return body_.locals.back();
}

Expr* BodyPart::evaluated_once(Expr* value, std::vector<Stmt*>& statements)
{
    Local const* const local =
        value->kind == ExprKind::local ? as<LocalRef>(*value).local : nullptr;
    bool const is_fixed =
        local && !local->mutable_ && !local->self &&
        (is_numeric(resolve(local->type)) || resolve(local->type)->kind == TypeKind::function);
    if (is_fixed || value->kind == ExprKind::integer || value->kind == ExprKind::string) {
        return value;
    }
    auto* held = statement_node<Let>(StmtKind::let, value->span);
    held->local = hidden_local(value->span, value->type);
    held->value = value;
    statements.push_back(held);
    return local_ref(held->local, value->span);
}

Local* BodyPart::find_local(std::string_view name)
{
    if (Local* local = body_.scopes.find(name)) {
        return local;
    }
    if (name == "reply" && body_.acknowledgement) {
        body_.acknowledgement->used = true;
        return body_.acknowledgement;
    }
    return nullptr;
}

TypeRef BodyPart::expected_inside(TypeRef expected, TypeKind kind) const
{
    TypeRef type = expected ? resolve(expected) : nullptr;
    while (type && type->kind != kind) {
        type = type->kind == TypeKind::option || type->kind == TypeKind::result
                   ? resolve(type->arguments[0])
                   : nullptr;
    }
    return type;
}

// -- errors

Expr* BodyPart::fail(Diagnostic problem)
{
    Span const span = problem.span;
    report(std::move(problem));
    return error_node(span);
}

Expr* BodyPart::error_node(Span span)
{
    return node<Expr>(ExprKind::unit, span, environment_.error_type());
}

bool BodyPart::is_error(Expr const* expression) const
{
    return resolve(expression->type)->kind == TypeKind::error;
}

Expr* BodyPart::wrong_argument_count(std::string_view name, std::size_t expected, std::size_t given,
                                     Span span)
{
    return fail(Code::S2001, span, "{} takes {}, {} given", name,
                count_with_noun(expected, "argument"), given);
}

void BodyPart::need_cluster(Span span, std::string_view feature)
{
    need_profile(environment_, *body_.context.scope, Profile::cluster, span, feature);
}

void BodyPart::need_service(Span span, std::string_view feature)
{
    need_profile(environment_, *body_.context.scope, Profile::service, span, feature);
}

} // namespace janus::semantics
