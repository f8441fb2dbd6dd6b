// Checks the capabilities of contexts, as far as they are known at compile time.
#include "semantics/check/body/parts.hpp"
#include "semantics/check/tasks/contexts.hpp"
#include "semantics/declare/actor_annotations.hpp"

#include <fmt/format.h>

namespace janus::semantics {

namespace {

std::string listed(std::vector<std::string_view> const& capabilities)
{
    std::string text;
    for (std::string_view const one : capabilities) {
        text += fmt::format("{}`.{}`", text.empty() ? "" : ", ", one);
    }
    return text;
}

} // namespace

/// Returns the `where` condition that the function declares on its context, or null.
ast::Expr const* Contexts::where_of(Function const& function) const
{
    auto const found = environment_.function_syntax.find(&function);
    return found == environment_.function_syntax.end() || !found->second.syntax
               ? nullptr
               : found->second.syntax->context_where;
}

bool Contexts::can_report_denial(Function const& function)
{
    Variants* denied = environment_.builtins.capability_error;
    return function.context && function.result && function.result->kind == TypeKind::result &&
           parts_.coercions.error_fits(environment_.types.variants(denied),
                                       function.result->arguments[1]);
}

/// Makes the statement `if not condition do fail CapabilityError.CapabilityDenied end`.
Stmt* Contexts::denial(Function const& function, Expr* condition, Span span)
{
    Variants* denied = environment_.builtins.capability_error;
    auto* error =
        node<ConstructCase>(ExprKind::construct_case, span, environment_.types.variants(denied));
    error->case_ = &denied->cases.front();
    auto* jump = node<Jump>(ExprKind::return_, span, scalar(TypeKind::never));
    jump->value = coerce(error, function.result);
    auto* missing = node<Unary>(ExprKind::unary, span, scalar(TypeKind::boolean));
    missing->op = UnaryOp::not_;
    missing->operand = condition;
    auto* leave = node<Block>(ExprKind::block, span, scalar(TypeKind::never));
    leave->statements = list(std::vector<Stmt*>{wrap(jump)});
    auto* made = node<If>(ExprKind::if_, span, scalar(TypeKind::void_));
    made->condition = missing;
    made->then = leave;
    return wrap(made);
}

/// Reports the capabilities that the callee requires and that the context is not known to have.
void Contexts::require(Function const& callee, CapabilityFacts const& facts, Span call)
{
    std::vector<std::string_view> missing;
    std::vector<std::string_view> unknown;
    auto const need = [&](std::string_view capability) {
        Truth const known = facts.knows(capability);
        if (known != Truth::yes) {
            (known == Truth::no ? missing : unknown).push_back(capability);
        }
    };
    for (std::string_view const capability : callee.capabilities) {
        need(capability);
    }
    ast::Expr const* where = where_of(callee);
    Truth const holds =
        where && callee.context ? evaluate(where, callee.context->name, facts) : Truth::yes;
    if (holds != Truth::yes) {
        for_each_proof(where, true, [&](ast::Name, std::string_view one) { need(one); });
    }
    if (holds == Truth::no || !missing.empty()) {
        report(
            Diagnostic{Code::S0101, call,
                       fmt::format("`{}` needs {}, which this context does not have", callee.name,
                                   missing.empty() ? "further capabilities" : listed(missing))}
                .at(callee.span, "declared here"));
    } else if ((holds == Truth::unknown || !unknown.empty()) && !can_report_denial(callee)) {
        report(Diagnostic{Code::S3001, call,
                          fmt::format("`{}` needs {}, which this context may not have", callee.name,
                                      unknown.empty() ? "further capabilities" : listed(unknown))}
                   .note("a function that returns an error union can fail with `CapabilityDenied` "
                         "instead")
                   .suggest("check first with `if ctx.has(…) do`, or require it with `with ctx "
                            "where ctx.has(…)`")
                   .at(callee.span, "declared here"));
    }
}

CapabilityFacts Contexts::facts_of(Expr const& context) const
{
    CapabilityFacts facts;
    if (context.kind == ExprKind::local) {
        Local const* local = as<LocalRef>(context).local;
        if (auto const found = facts_.find(local); found != facts_.end()) {
            facts = found->second;
        }
        for (auto const& [about, capability] : proofs_) {
            if (about == local) {
                facts.has.insert(capability);
            }
        }
    }
    if (context.kind != ExprKind::call) {
        return facts;
    }
    auto const& call = as<Call>(context);
    bool const of_context = call.function->kind == FunctionKind::builtin && call.function->owner &&
                            call.function->owner->structure == environment_.builtins.context;
    if (!of_context) {
        return facts;
    }
    if (call.function->is_static) {
        facts.everything = true;
        return facts;
    }
    facts = facts_of(*call.arguments[0]);
    if (call.function->name != "only") {
        return facts;
    }
    std::set<std::string_view> names;
    for (Expr const* name : as<Many>(*call.arguments[1]).elements) {
        names.insert(as<Text>(*name).value);
    }
    return facts.limited_to(names);
}

Expr* Contexts::capability_list(std::vector<std::string_view> const& capabilities, Span span)
{
    std::vector<Expr*> names;
    for (std::string_view const capability : capabilities) {
        auto* name = node<Text>(ExprKind::string, span, environment_.string());
        name->value = capability;
        names.push_back(name);
    }
    auto* made = node<Many>(ExprKind::list, span, environment_.list(environment_.string()));
    made->elements = list(names);
    return made;
}

Expr* Contexts::has(Expr* receiver, std::vector<std::string_view> const& capabilities, Span span)
{
    Function& asked = builtin_method(*environment_.builtins.context, "has");
    return call_builtin(asked, {receiver, capability_list(capabilities, span)},
                        scalar(TypeKind::boolean), span);
}

Expr* Contexts::method(Expr* receiver, ast::Name name, CallArguments const& arguments)
{
    Struct& context = *environment_.builtins.context;
    if (name.text == "cancel" && arguments.written.empty()) {
        return call_builtin(builtin_method(context, "cancel_all"), {receiver},
                            scalar(TypeKind::void_), arguments.span);
    }
    if (name.text != "has" && name.text != "only") {
        return nullptr;
    }
    auto const names = capability_names(arguments.written);
    if (!names || arguments.written.empty()) {
        return fail(Diagnostic{Code::S2001, arguments.span,
                               fmt::format("`{}` takes the names of capabilities", name.text)}
                        .suggest(fmt::format("write `{}(.fs_read)`", name.text)));
    }
    for (ast::Argument const& argument : arguments.written) {
        warn_of_misspelt_capability(environment_,
                                    ast::as<ast::Literal>(*argument.value).path[0].text,
                                    argument.value->span);
    }
    std::vector<std::string_view> const listed_names{names->begin(), names->end()};
    if (name.text == "has") {
        return has(receiver, listed_names, arguments.span);
    }
    return call_builtin(builtin_method(context, "only"),
                        {receiver, capability_list(listed_names, arguments.span)}, receiver->type,
                        arguments.span);
}

void Contexts::learn(ast::Expr const* condition, bool holds)
{
    for_each_proof(condition, holds, [&](ast::Name name, std::string_view capability) {
        Local const* local = find_local(name.text);
        if (local && !local->mutable_) {
            proofs_.emplace_back(local, capability);
        }
    });
}

void Contexts::note(Local const& local, Expr const& value)
{
    TypeRef const type = value.type ? resolve(value.type) : nullptr;
    if (!local.mutable_ && type && type->kind == TypeKind::structure &&
        type->structure == environment_.builtins.context) {
        facts_[&local] = facts_of(value);
    }
}

} // namespace janus::semantics
