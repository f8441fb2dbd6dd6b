// Finds the context that each call passes, and checks its capabilities.

#include "semantics/check/tasks/tasks.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/declare/actor_annotations.hpp"

namespace janus::semantics {

// -- what is known of a context

Truth CapabilityFacts::knows(std::string_view capability) const
{
    if (at_most && !at_most->contains(capability)) {
        return Truth::no;
    }
    return everything || has.contains(capability) ? Truth::yes : Truth::unknown;
}

CapabilityFacts CapabilityFacts::limited_to(std::set<std::string_view> const& capabilities) const
{
    CapabilityFacts limited;
    limited.at_most.emplace();
    for (std::string_view const one : capabilities) {
        Truth const known = knows(one);
        if (known == Truth::no) {
            continue;
        }
        limited.at_most->insert(one);
        if (known == Truth::yes) {
            limited.has.insert(one);
        }
    }
    return limited;
}

/// Returns the names in `ctx.has(.a, .b)`, or nothing if an argument is not such a name.
static std::optional<std::set<std::string_view>> capability_names(
    ast::List<ast::Argument> arguments)
{
    std::set<std::string_view> names;
    for (ast::Argument const& argument : arguments) {
        bool const plain =
            argument.value && !argument.name && argument.value->kind == ast::ExprKind::enum_literal;
        if (!plain || ast::as<ast::Literal>(*argument.value).path.size() != 1) {
            return std::nullopt;
        }
        names.insert(ast::as<ast::Literal>(*argument.value).path[0].text);
    }
    return names;
}

namespace {

/// The parts of a call `ctx.has(…)`.
struct HasCall {
    ast::Name context;
    std::set<std::string_view> capabilities;
};

std::optional<HasCall> has_call(ast::Expr const* expression)
{
    auto const* call = ast::get_if<ast::Call>(expression);
    auto const* member = call ? ast::get_if<ast::Member>(call->callee) : nullptr;
    auto const* base = member ? ast::get_if<ast::NameExpr>(member->base) : nullptr;
    if (!base || member->name.text != "has") {
        return std::nullopt;
    }
    auto names = capability_names(call->arguments);
    return names ? std::optional(HasCall{base->name, std::move(*names)}) : std::nullopt;
}

ast::Unary const* negation(ast::Expr const* expression)
{
    auto const* unary = ast::get_if<ast::Unary>(expression);
    return unary && unary->op == ast::UnaryOp::not_ ? unary : nullptr;
}

Truth opposite(Truth value)
{
    return value == Truth::unknown ? value : value == Truth::yes ? Truth::no : Truth::yes;
}

} // namespace

/// Calls `has` for every capability that must be present if `condition` evaluates to `holds`.
static void for_each_proof(ast::Expr const* condition, bool holds,
                           std::function<void(ast::Name, std::string_view)> const& has)
{
    condition = ast::without_parentheses(condition);
    if (ast::Unary const* inverted = negation(condition)) {
        return for_each_proof(inverted->operand, !holds, has);
    }
    if (auto const* both = ast::get_if<ast::Binary>(condition)) {
        if (both->op != (holds ? ast::BinaryOp::and_ : ast::BinaryOp::or_)) {
            return;
        }
        for_each_proof(both->left, holds, has);
        return for_each_proof(both->right, holds, has);
    }
    std::optional<HasCall> const found = holds ? has_call(condition) : std::nullopt;
    if (!found) {
        return;
    }
    for (std::string_view const capability : found->capabilities) {
        has(found->context, capability);
    }
}

/// Evaluates a condition on the context called `name` in three-valued logic.
static Truth evaluate(ast::Expr const* condition, std::string_view name,
                      CapabilityFacts const& facts)
{
    condition = ast::without_parentheses(condition);
    if (ast::Unary const* inverted = negation(condition)) {
        return opposite(evaluate(inverted->operand, name, facts));
    }
    if (auto const* literal = ast::get_if<ast::BoolLiteral>(condition)) {
        return literal->value ? Truth::yes : Truth::no;
    }
    if (auto const* both = ast::get_if<ast::Binary>(condition)) {
        Truth const left = evaluate(both->left, name, facts);
        Truth const right = evaluate(both->right, name, facts);
        if (both->op == ast::BinaryOp::and_) {
            return std::min(left, right);
        }
        return both->op == ast::BinaryOp::or_ ? std::max(left, right) : Truth::unknown;
    }
    std::optional<HasCall> const found = has_call(condition);
    if (!found || found->context.text != name) {
        return Truth::unknown;
    }
    Truth all = Truth::yes;
    for (std::string_view const capability : found->capabilities) {
        all = std::min(all, facts.knows(capability));
    }
    return all;
}

// -- contexts

/// Returns the call that a `with` clause applies to, looking through `await`, `?` and parentheses.
static ast::Expr const* call_inside(ast::Expr const* expression)
{
    for (;;) {
        switch (expression->kind) {
        case ast::ExprKind::paren:
        case ast::ExprKind::await:
        case ast::ExprKind::propagate:
            expression = static_cast<ast::Wrapped const*>(expression)->operand;
            continue;
        default:
            return expression;
        }
    }
}

void Contexts::forget(Mark mark)
{
    enclosing_.resize(mark.enclosing);
    proofs_.resize(mark.proofs);
}

std::vector<Stmt*> Contexts::enter(Function const& function)
{
    if (!function.context) {
        return {};
    }
    Span const span = function.context->span;
    ast::Expr const* where = where_of(function);
    enclosing_.push_back(local_ref(function.context, span));
    std::vector<Stmt*> before;
    if (can_report_denial(function)) {
        if (!function.capabilities.empty()) {
            before.push_back(
                denial(function,
                       has(local_ref(function.context, span), function.capabilities, span), span));
        }
        if (where) {
            before.push_back(denial(function, parts_.operators.boolean(where), where->span));
        }
    }
    for (std::string_view const capability : function.capabilities) {
        proofs_.emplace_back(function.context, capability);
    }
    if (where) {
        learn(where, /*holds=*/true);
    }
    return before;
}

Expr* Contexts::context_value(ast::Expr const* written)
{
    return check_as(written, environment_.types.structure(environment_.builtins.context));
}

Let* Contexts::push(ast::Expr const* written)
{
    auto* held = statement_node<Let>(StmtKind::let, written->span);
    held->value = context_value(written);
    held->local = declare("", written->span, held->value->type, /*mutable_=*/false);
    note(*held->local, *held->value);
    enclosing_.push_back(local_ref(held->local, written->span));
    return held;
}

Stmt* Contexts::block(ast::WithBlock const& syntax, Want want)
{
    need_service(keyword_span(syntax.span, "with"), "contexts");
    Mark const before = mark();
    body_.scopes.push();
    Let* held = push(syntax.context);
    Expr* inside = parts_.statements.block(*syntax.body, want, nullptr);
    body_.scopes.pop();
    forget(before);
    return wrap(block_node(syntax.span, inside->type, {held, wrap(inside)}));
}

Expr* Contexts::tail(ast::WithContext const& syntax, Want want, TypeRef expected)
{
    return check_with_context(
        syntax, [&] { return parts_.expressions.value_or_effect(syntax.operand, want, expected); });
}

Expr* Contexts::spawn(ast::WithContext const& syntax, Expr* nursery, Span span)
{
    auto const* call = ast::get_if<ast::Call>(call_inside(syntax.operand));
    if (!call) {
        return fail(Code::S2001, span, "only a call takes a context");
    }
    return check_with_context(syntax,
                              [&] { return parts_.tasks.spawn_call(*call, nursery, span); });
}

/// Checks the operand of a `with` clause, and reports an error if its call takes no context.
Expr* Contexts::check_with_context(ast::WithContext const& syntax,
                                   std::function<Expr*()> const& operand)
{
    need_service(syntax.span, "contexts");
    pending_contexts_.emplace_back(call_inside(syntax.operand)->span, &syntax);
    std::size_t const used = pending_contexts_.size();
    Expr* made = operand();
    bool const taken = pending_contexts_.size() < used;
    if (taken) {
        return made;
    }
    pending_contexts_.pop_back();
    return is_error(made)
               ? made
               : fail(
                     diagnostic(Code::S2001, syntax.context->span,
                                "this call does not take a context")
                         .note("a function takes a context if `with ctx` follows its result type"));
}

Expr* Contexts::root(Span span)
{
    Struct& context = *environment_.builtins.context;
    TypeRef const type = environment_.types.structure(&context);
    auto* made = node<Call>(ExprKind::call, span, type);
    made->function = &builtin_method(context, "new");
    made->static_owner = type;
    return made;
}

/// Returns whether the body is `main`, a test or part of an actor. These have no caller that could
/// pass a context, so they get the root context.
bool Contexts::is_entry_point() const
{
    if (body_.actor || body_.frames.empty()) {
        return true;
    }
    Function const* outermost = body_.frames.front()->function;
    bool const declared = outermost && environment_.function_syntax.contains(outermost);
    // This includes a `main` that C++ calls, although it is not the program's entry point.
    bool const is_main =
        outermost && outermost->kind == FunctionKind::free && outermost->name == "main";
    return !declared || is_main;
}

Expr* Contexts::surrounding(Function const& callee, Span call)
{
    if (!enclosing_.empty()) {
        return local_ref(as<LocalRef>(*enclosing_.back()).local, call);
    }
    if (is_entry_point()) {
        return root(call);
    }
    return fail(
        diagnostic(Code::S0101, call, "`{}` needs a context, and there is none here", callee.name)
            .suggest(fmt::format(
                "declare the enclosing function `with ctx`, or pass a context: `{}(…) with ctx`",
                callee.name))
            .at(callee.span, "declared here"));
}

Expr* Contexts::argument(Function const& callee, Span call)
{
    if (!callee.context) {
        if (!callee.capabilities.empty()) {
            check_foreign(callee, call);
        }
        return nullptr;
    }
    auto const same = [&](auto const& entry) {
        return entry.first.begin == call.begin && entry.first.end == call.end;
    };
    auto const tail = std::ranges::find_if(pending_contexts_, same);
    Expr* context = nullptr;
    ast::WithContext const* written = nullptr;
    if (tail != pending_contexts_.end()) {
        written = tail->second;
        pending_contexts_.erase(tail);
        context = context_value(written->context);
    } else {
        context = surrounding(callee, call);
    }
    if (is_error(context)) {
        return context;
    }
    CapabilityFacts const facts = facts_of(*context);
    if (written && written->where) {
        auto const* name = ast::get_if<ast::NameExpr>(written->context);
        Truth const holds = evaluate(written->where, name ? name->name.text : "", facts);
        if (holds != Truth::yes) {
            report(Diagnostic{holds == Truth::no ? Code::S0101 : Code::S3001, written->where->span,
                              holds == Truth::no
                                  ? "this condition is false for the context"
                                  : "this condition is not known to hold for the context"}
                       .suggest("check it with `if` before the call"));
        }
    }
    require(callee, facts, call);
    return context;
}

void Contexts::check_foreign(Function const& callee, Span call)
{
    Expr* context = surrounding(callee, call);
    if (!is_error(context)) {
        require(callee, facts_of(*context), call);
    }
}

// -- capabilities
// Checks the capabilities of contexts, as far as they are known at compile time.

static std::string listed(std::vector<std::string_view> const& capabilities)
{
    std::string text;
    for (std::string_view const one : capabilities) {
        text += fmt::format("{}`.{}`", text.empty() ? "" : ", ", one);
    }
    return text;
}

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

    auto* made = node<If>(ExprKind::if_, span, scalar(TypeKind::void_));
    made->condition = missing;
    made->then = block_node(span, scalar(TypeKind::never), {wrap(jump)});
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
        for_each_proof(where, /*holds=*/true, [&](ast::Name, std::string_view one) { need(one); });
    }
    if (holds == Truth::no || !missing.empty()) {
        report(diagnostic(Code::S0101, call, "`{}` needs {}, which this context does not have",
                          callee.name, missing.empty() ? "further capabilities" : listed(missing))
                   .at(callee.span, "declared here"));
    } else if ((holds == Truth::unknown || !unknown.empty()) && !can_report_denial(callee)) {
        report(diagnostic(Code::S3001, call, "`{}` needs {}, which this context may not have",
                          callee.name, unknown.empty() ? "further capabilities" : listed(unknown))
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
        names.push_back(string_node(capability, span));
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
        return fail(diagnostic(Code::S2001, arguments.span, "`{}` takes the names of capabilities",
                               name.text)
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
    if (!local.mutable_ && type && type->structure == environment_.builtins.context) {
        facts_[&local] = facts_of(value);
    }
}

} // namespace janus::semantics
