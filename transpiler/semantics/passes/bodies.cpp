// Checks all bodies of a program, and removes the statements that have errors.

#include "semantics/passes/bodies.hpp"

#include "semantics/check/body/body_checker.hpp"
#include "semantics/check/definitions.hpp"

namespace janus::semantics {

// -- pruning
// Removes the statements with errors from checked bodies, so that the later passes can analyse the
// rest of each body and need not expect incomplete code. The same walk completes the findings of a
// body: whether it is broken, and which bodies it uses.

namespace {

/// The file and the offset of each error that no removed code has accounted for yet.
using ErrorPlaces = std::set<std::pair<std::uint32_t, std::uint32_t>>;

void add_error_places(CheckedBody const& body, ErrorPlaces& places)
{
    for (Diagnostic const& problem : body.found.problems) {
        if (problem.severity == diagnostics::Severity::error) {
            places.emplace(problem.span.file, problem.span.begin);
        }
    }
}

bool is_or_holds_error(TypeRef type)
{
    return !type || type->kind == TypeKind::error ||
           std::ranges::any_of(type->arguments, is_or_holds_error);
}

/// Removes the statements that have errors from a body, so that later passes can run on the rest.
class Pruner final : public Visitor {
public:
    Pruner(Environment& environment, ErrorPlaces errors)
        : environment_(environment), errors_(std::move(errors))
    {}

    void visit(Expr*& slot) override
    {
        bool const is_root = depth_++ == 0;
        has_error_ = has_error_ && !is_root;
        if (slot->kind == ExprKind::block) {
            prune(as<Block>(*slot));
        } else {
            for_each_child(*slot, *this);
        }
        --depth_;
        note(slot->type);
        if (is_root && slot->kind != ExprKind::block && take_error(slot->span)) {
            slot = placeholder(slot->span);
        }
    }

    void visit(Pattern*& slot) override
    {
        note(slot->type);
        for_each_child(*slot, *this);
    }

    void bind(Local& local) override { note(local.type); }

    using Visitor::visit;

    bool has_found_error = false;

private:
    void note(TypeRef type)
    {
        if (is_or_holds_error(type)) {
            has_error_ = has_found_error = true;
        }
    }

    /// Returns whether the code that was just visited has an error, and forgets that error.
    bool take_error(Span span)
    {
        auto const first = errors_.lower_bound({span.file, span.begin});
        auto const last = errors_.upper_bound({span.file, span.end});
        bool const is_reported = first != last;
        errors_.erase(first, last);
        return std::exchange(has_error_, false) || is_reported;
    }

    Expr* placeholder(Span span)
    {
        Expr* const made = environment_.make<Expr>();
        *made = {ExprKind::unit, span, environment_.error_type()};
        return made;
    }

    void prune(Block& block)
    {
        bool const outer = std::exchange(has_error_, false);
        std::size_t kept = 0;
        for (Stmt* statement : block.statements) {
            visit(statement);
            if (!take_error(statement->span) || try_keep_variable(*statement)) {
                block.statements[kept++] = statement;
            }
        }
        block.statements = block.statements.first(kept);
        if (block.value) {
            visit(block.value);
            if (take_error(block.value->span)) {
                block.value = placeholder(block.value->span);
            }
        }
        has_error_ = outer;
    }

    /// Replaces the value of a `let`, so that its variable stays declared. Returns false for any
    /// other statement.
    bool try_keep_variable(Stmt& statement)
    {
        Local* const local = statement.kind == StmtKind::let ? as<Let>(statement).local : nullptr;
        if (local) {
            as<Let>(statement).value = placeholder(statement.span);
            local->function = nullptr;
            local->stands_for = nullptr;
            local->reference = false;
        }
        return local != nullptr;
    }

    Environment& environment_;
    ErrorPlaces errors_;
    int depth_ = 0;
    bool has_error_ = false; // in the current statement
};

/// Finds the bodies of the functions that the code of a body calls or names.
class UseFinder final : public Visitor {
public:
    UseFinder(Environment& environment, CheckedBody& body) : environment_(environment), body_(body)
    {}

    using Visitor::visit;

    void visit(Expr*& slot) override
    {
        if (slot->kind == ExprKind::call) {
            use(*as<Call>(*slot).function);
        } else if (slot->kind == ExprKind::function_reference) {
            use(*as<FunctionRef>(*slot).function);
        }
        for_each_child(*slot, *this);
    }

private:
    void use(Function& function)
    {
        if (CheckedBody* const used = body_of(environment_, function)) {
            body_.found.uses.push_back(used);
        }
    }

    Environment& environment_;
    CheckedBody& body_;
};

void visit_body(CheckedBody const& body, Visitor& visitor)
{
    if (body.handler) {
        for_each_root(*body.handler, visitor);
    } else if (body.function) {
        visitor.visit_function(*body.function);
    }
}

void remove_errors(Environment& environment, CheckedBody& body)
{
    ErrorPlaces errors;
    add_error_places(body, errors);
    bool& is_broken = body.found.is_broken;
    is_broken = is_broken || !errors.empty() || (body.syntax && body.syntax->is_damaged);
    Pruner pruner{environment, std::move(errors)};
    visit_body(body, pruner);
    is_broken = is_broken || pruner.has_found_error;
    if (body.function) {
        body.function->is_broken = is_broken;
    }
}

bool has_syntax_errors(Environment const& environment)
{
    return std::ranges::any_of(environment.scopes, [](ModuleScope const& scope) {
        return scope.lacks_import || !scope.module->syntax->complete;
    });
}

/// Prunes all bodies and all initial values. It removes nothing from a program without errors.
void prune_program(Environment& environment)
{
    // Finding uses may add bodies, which have no code.
    for (std::size_t at = 0; at < environment.bodies.size(); ++at) {
        UseFinder finder{environment, environment.bodies[at]};
        visit_body(environment.bodies[at], finder);
    }
    ErrorPlaces all;
    for (CheckedBody const& body : environment.bodies) {
        add_error_places(body, all);
    }
    if (all.empty() && !has_syntax_errors(environment)) {
        return;
    }
    for (CheckedBody& body : environment.bodies) {
        remove_errors(environment, body);
        for (Diagnostic const& problem : body.found.problems) {
            if (body.covers(problem.span)) {
                all.erase({problem.span.file, problem.span.begin});
            }
        }
    }
    // The remaining errors are in initial values, which any body may have caused to be checked.
    Pruner pruner{environment, std::move(all)};
    for_each_root(environment.program, pruner);
}

// -- bodies

CheckedBody& add_function_body(Environment& environment, Function& function, ModuleScope& scope,
                               Span code)
{
    CheckedBody& body = add_body(environment, scope, code);
    body.function = &function;
    environment.function_bodies[&function] = &body;
    return body;
}

void check_script(Environment& environment, Declarations const& declarations)
{
    Function& main = *declarations.script_main;
    ModuleScope& scope = *declarations.script_scope;
    finalize_script_globals(environment, scope, declarations.script);
    CheckedBody& body = add_function_body(
        environment, main, scope, source::join(main.span, declarations.script.back()->span));
    body.found.is_broken = !scope.module->syntax->unfinished.empty();
    CheckingBody const checking{environment, body};
    BodyChecker checker{environment, {&scope, {}, nullptr}};
    checker.script_body(main, declarations.script);
    checker.finish();
}

} // namespace

void check_all_bodies(Environment& environment, Declarations const& declarations)
{
    for (auto const& declared : declarations.supervisors) {
        resolve_supervisor(environment, *declared.entity, *declared.syntax, *declared.scope);
    }
    check_supervisor_cycles(environment);
    record_default_fields(environment, declarations);
    for (auto const& declared : declarations.globals) {
        check_global(environment, *declared.entity);
    }
    check_default_fields(environment, declarations);
    for (auto const& declared : declarations.functions) {
        check_default_arguments(environment, *declared.entity);
    }
    for (auto const& declared : declarations.functions) {
        check_function(environment, *declared.entity);
    }
    for (auto const& declared : declarations.actors) {
        check_actor(environment, *declared.entity, *declared.syntax, *declared.scope);
    }
    for (auto const& declared : declarations.supervisors) {
        check_supervisor(environment, *declared.entity, *declared.syntax, *declared.scope);
    }
    for (auto const& declared : declarations.tests) {
        ast::Block const& code = *declared.syntax->body;
        check_test(environment,
                   add_function_body(environment, *declared.entity, *declared.scope, code.span),
                   code);
    }
    check_test_settings(environment, declarations);
    if (declarations.script_main) {
        check_script(environment, declarations);
    }
    environment.bodies.front().found.problems = environment.diagnostics.take();
    propagate_receiver_mutations(environment);
    prune_program(environment);
}

} // namespace janus::semantics
