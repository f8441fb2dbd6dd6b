// Checks what is special about the code of a workflow: its steps, and its former names.

#include "semantics/check/messages/messages.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/declare/actor_annotations.hpp"
#include "semantics/declare/name_annotations.hpp"
#include "semantics/program/value_parts.hpp"

namespace janus::semantics {

// -- steps

Expr* Steps::ask(ast::Call const& expression)
{
    Function& function = prelude_function("step.ask");
    CallArguments const arguments{nullptr, expression.arguments, expression.span};
    record_callee(environment_, function, arguments);
    note_use(environment_, function);
    std::vector<ast::Argument const*> placed;
    if (!parts_.function_calls.place_arguments(function, arguments, placed)) {
        return fail(
            diagnostic(Code::S2001, expression.span,
                       "`step.ask` takes a name, a grain and a message")
                .note("the call happens exactly once, so it has no timeout and no key")
                .suggest("write `step.ask(\"reserve\", Stock(item), .Reserve { count: 1 })`"));
    }
    Expr* const name = check_as(placed[0]->value, environment_.string());
    Expr* const target = check(placed[1]->value);
    if (is_error(target)) {
        return target;
    }
    TypeRef const type = resolve(target->type);
    Expr* const grain =
        is_library_type(type, {"ActorRef", "GrainRef"})
            ? parts_.coercions.try_coerce(target, environment_.grain_ref(type->arguments[0]))
            : nullptr;
    if (!grain) {
        return fail(
            diagnostic(Code::S2001, target->span, "`step.ask` needs a grain, found {}", show(type))
                .suggest(
                    "name the grain or pass a `GrainRef`; ask a plain actor inside `step.run`"));
    }
    ast::Argument message = *placed[2];
    message.name = {};
    Expr* const asked = parts_.messages.ask(grain, {nullptr, {&message, 1}, expression.span});
    if (is_error(asked)) {
        return asked;
    }
    auto& post = as<IntrinsicCall>(*asked);
    TypeRef const reply = std::exchange(post.type, scalar(TypeKind::void_))->arguments[0];
    post.intrinsic = Intrinsic::post;
    post.text = "step";
    post.arguments = post.arguments.first(2);
    return call_builtin(function, {name, &post},
                        environment_.result(reply, environment_.open_error()), expression.span);
}

void Steps::settle_call(Function const& callee, std::span<Expr* const> arguments, TypeRef result)
{
    if (callee.role != LibraryRole::step) {
        return;
    }
    if (callee.name == "run" && arguments[1] && arguments[1]->kind == ExprKind::closure) {
        as<Closure>(*arguments[1]).function->is_step_effect = true;
    }
    if (result->kind == TypeKind::result &&
        inference_.is_variable(result->arguments[0], VariableKind::any)) {
        inference_.unify(result->arguments[0], scalar(TypeKind::void_));
    }
}

Stmt* Steps::annotated(Stmt* made, ast::Stmt const& syntax)
{
    if (!made || syntax.annotations.empty()) {
        return made;
    }
    bool const is_deferred = made->kind == StmtKind::defer;
    Local* const local = made->kind == StmtKind::let ? as<Let>(*made).local : nullptr;
    for (ast::Annotation const& annotation : syntax.annotations) {
        std::string_view const name = annotation.name.text;
        if (name == "was") {
            continue; // See `apply_former_names`.
        }
        if (is_deferred && name == "retired") {
            as<Defer>(*made).is_retired = environment_.body->found.has_steps = true;
        } else if (is_deferred) {
            unknown_annotation(environment_, annotation, {"retired", "was"});
        } else if (name != "secret") {
            unknown_annotation(environment_, annotation, {"secret", "was"});
        } else if (!local) {
            report(
                diagnostic(Code::P0010, annotation.span, "`@secret` cannot be used with a pattern")
                    .suggest("declare the variable with a `let` of its own"));
        } else {
            local->is_secret = true;
        }
    }
    return made;
}

// -- former names

namespace {

/// Finds the steps in the head of a statement, which excludes its branches, blocks and closures.
class HeadSteps final : public Visitor {
public:
    explicit HeadSteps(ast::Stmt const& syntax) : syntax_(syntax) {}

    std::vector<Call*> found;
    bool has_error = false;

    using Visitor::visit;

    void visit(Expr*& slot) override
    {
        has_error = has_error || (slot->type && slot->type->kind == TypeKind::error);
        switch (slot->kind) {
        case ExprKind::call:
            add(as<Call>(*slot));
            return for_each_child(*slot, *this);
        case ExprKind::if_: {
            auto& branch = as<If>(*slot);
            visit(branch.condition);
            bool const is_postfix_guard = branch.then && !branch.pattern &&
                                          branch.then->span.begin < branch.condition->span.begin;
            if (is_postfix_guard) {
                visit(branch.then);
            }
            return;
        }
        case ExprKind::match:
            return visit(as<Match>(*slot).value);
        case ExprKind::catch_:
            visit(as<Catch>(*slot).operand);
            return visit_unless_block(as<Catch>(*slot).handler);
        case ExprKind::coalesce:
            visit(as<Coalesce>(*slot).operand);
            return visit_unless_block(as<Coalesce>(*slot).otherwise);
        case ExprKind::closure:
        case ExprKind::nursery:
        case ExprKind::select:
            return;
        default:
            return for_each_child(*slot, *this);
        }
    }

    void visit(Stmt*& slot) override
    {
        if (slot->kind == StmtKind::for_) {
            return visit(as<For>(*slot).iterable);
        }
        if (slot->kind != StmtKind::while_) {
            return for_each_child(*slot, *this);
        }
        auto& loop = as<While>(*slot);
        auto const* const written = ast::get_if<ast::While>(&syntax_);
        if (loop.condition) {
            visit(loop.condition);
        } else if (written && written->condition.value) {
            visit(loop.body); // The checker has moved the condition into an `if` around the body.
        }
    }

private:
    void add(Call& call)
    {
        if (call.function->role == LibraryRole::step && call.function->name != "retired") {
            found.push_back(&call);
        }
    }

    void visit_unless_block(Expr*& slot)
    {
        if (slot && slot->kind != ExprKind::block) {
            visit(slot);
        }
    }

    ast::Stmt const& syntax_;
};

bool has_head(ast::Stmt const& syntax)
{
    switch (syntax.kind) {
    case ast::StmtKind::let:
    case ast::StmtKind::var:
    case ast::StmtKind::assign:
    case ast::StmtKind::while_:
    case ast::StmtKind::for_:
        return true;
    case ast::StmtKind::expression:
        return ast::as<ast::ExprStmt>(syntax).value->kind != ast::ExprKind::block;
    case ast::StmtKind::defer:
        return !ast::as<ast::Defer>(syntax).block_form;
    default:
        return false;
    }
}

/// Returns the text in which the statement names its variables, or nothing if it has no such part.
std::optional<Span> declaring_part(ast::Stmt const& syntax)
{
    ast::Pattern const* pattern = nullptr;
    if (auto const* const var = ast::get_if<ast::Var>(&syntax)) {
        return var->name.span;
    }
    if (auto const* const each = ast::get_if<ast::For>(&syntax); each && !each->patterns.empty()) {
        return join(each->patterns.front()->span, each->patterns.back()->span);
    }
    if (auto const* const let = ast::get_if<ast::Let>(&syntax)) {
        pattern = let->pattern;
    } else if (auto const* const loop = ast::get_if<ast::While>(&syntax)) {
        pattern = loop->condition.pattern;
    } else if (auto const* const plain = ast::get_if<ast::ExprStmt>(&syntax)) {
        auto const* const branch = ast::get_if<ast::If>(plain->value);
        pattern = branch ? branch->condition.pattern : nullptr;
    }
    return pattern ? std::optional(pattern->span) : std::nullopt;
}

/// Returns the variables in the order in which they are written.
std::vector<Local*> variables_in(Span part, std::span<Local* const> locals)
{
    std::vector<Local*> variables;
    std::ranges::copy_if(locals, std::back_inserter(variables), [&](Local const* local) {
        return !local->name.empty() && part.contains(local->span);
    });
    std::ranges::stable_sort(variables, {}, [](Local const* local) { return local->span.begin; });
    return variables;
}

std::string_view text_of(ast::Argument const& argument)
{
    auto const* const literal = ast::get_if<ast::StringLiteral>(argument.value);
    return literal ? literal->value : std::string_view{};
}

Diagnostic invalid_arguments(Span annotation)
{
    return diagnostic(Code::S2001, annotation, "invalid arguments for `@was`")
        .suggest(
            "write `@was(\"old_name\")`, or `@was(step: \"old name\")` for the step of a statement "
            "that declares variables");
}

Diagnostic second_name(Span annotation)
{
    return diagnostic(Code::S2001, annotation, "this already has a stored name")
        .suggest("keep only the name that it was first stored under");
}

} // namespace

void Steps::apply_former_names(ast::Stmt const& syntax, CheckedStatement checked)
{
    HeadSteps head(syntax);
    if (has_head(syntax)) {
        for (Stmt* statement : checked.code) {
            head.visit(statement);
        }
    }
    if (checked.code.empty() || head.has_error) {
        return;
    }
    std::optional<Span> const declared = declaring_part(syntax);
    // `annotated` reads the other annotations of these statements.
    bool const has_other_annotations = syntax.kind == ast::StmtKind::let ||
                                       syntax.kind == ast::StmtKind::var ||
                                       syntax.kind == ast::StmtKind::defer;
    for (ast::Annotation const& annotation : syntax.annotations) {
        if (annotation.name.text != "was") {
            if (!has_other_annotations) {
                unknown_annotation(environment_, annotation, {"was"});
            }
            continue;
        }
        std::vector<ast::Argument const*> of_variables;
        std::vector<ast::Argument const*> of_step;
        bool is_valid = !annotation.arguments.empty();
        for (ast::Argument const& argument : annotation.arguments) {
            is_valid = is_valid && ast::get_if<ast::StringLiteral>(argument.value) &&
                       (!argument.name || argument.name.text == "step");
            (declared && !argument.name ? of_variables : of_step).push_back(&argument);
        }
        if (!is_valid || of_step.size() > 1) {
            report(invalid_arguments(annotation.span));
            continue;
        }
        if (!of_variables.empty()) {
            name_variables(variables_in(*declared, checked.locals), of_variables, annotation.span);
        }
        if (!of_step.empty()) {
            name_step(head.found, *of_step.front(), annotation.span);
        }
    }
}

void Steps::name_variables(std::vector<Local*> const& variables,
                           std::vector<ast::Argument const*> const& names, Span annotation)
{
    if (variables.size() != names.size()) {
        return report(
            diagnostic(Code::S2001, annotation, "`@was` has {}, but this statement declares {}",
                       count_with_noun(names.size(), "name"),
                       count_with_noun(variables.size(), "variable"))
                .suggest(variables.empty()
                             ? "to name the step, write `@was(step: \"old name\")`"
                             : "list one name for each variable in order, also for a variable "
                               "whose name has not changed"));
    }
    for (std::size_t at = 0; at < names.size(); ++at) {
        std::string_view const name = text_of(*names[at]);
        if (!is_valid_stored_name(name)) {
            return report(invalid_arguments(annotation));
        }
        if (!variables[at]->stored_as.empty()) {
            return report(second_name(annotation));
        }
        variables[at]->stored_as = name;
    }
}

void Steps::name_step(std::vector<Call*> const& steps, ast::Argument const& name, Span annotation)
{
    std::string_view const text = text_of(name);
    std::string_view const path = text.substr(text.starts_with('/') ? 1 : 0);
    if (!is_valid_stored_name(path)) {
        return report(
            diagnostic(Code::S7002, name.value->span, "this is not a valid name for a step")
                .note("a name has no quote, backslash or control character, and does "
                      "not begin with `#`")
                .suggest("write the name that the step had first"));
    }
    if (steps.empty()) {
        return report(
            diagnostic(Code::S7002, annotation, "`@was` names a step, but this statement has none")
                .note("a step in a nested block, in a closure or in a called function does not "
                      "count")
                .suggest("write `@was` before the statement that has the call `step.…(…)`"));
    }
    if (steps.size() > 1) {
        return report(
            diagnostic(Code::S7002, annotation, "`@was` names one step, but this statement has {}",
                       steps.size())
                .at(steps[0]->span, "one step is here")
                .at(steps[1]->span, "another step is here")
                .suggest("give the renamed step a statement of its own, such as a `let`"));
    }
    if (!steps.front()->stored_as.empty()) {
        return report(second_name(annotation));
    }
    steps.front()->stored_as = text;
}

} // namespace janus::semantics
