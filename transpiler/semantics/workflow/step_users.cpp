#include "semantics/workflow/step_users.hpp"

#include <fmt/format.h>

#include "semantics/workflow/nodes.hpp"

namespace janus::semantics::workflow {

namespace {

bool is_run_hook(CheckedBody const& body)
{
    return body.handler && body.handler->kind == Handler::Kind::hook &&
           body.handler->actor->hooks[body.handler->position].kind == ast::HookKind::on_run;
}

/// Returns whether the function can run without a call that names it.
bool is_entry_point(Function const& function)
{
    Module const* const module = function.module;
    return module && (&function == module->main ||
                      std::ranges::count(module->tests, &function, &Test::function) != 0);
}

class PlaceChecker final : public Visitor {
public:
    enum class Place : std::uint8_t { workflow, closure, outside };

    PlaceChecker(Environment& environment, StepUsers const& users, Place place)
        : environment_(environment), users_(users), place_(place)
    {}

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        if (slot->kind == ExprKind::call && users_.has_steps(*as<Call>(*slot).function)) {
            check_call(as<Call>(*slot));
        } else if (slot->kind == ExprKind::function_reference &&
                   users_.has_steps(*as<FunctionRef>(*slot).function)) {
            std::string_view const name = as<FunctionRef>(*slot).function->name;
            environment_.report(
                Diagnostic{Code::S7008, slot->span,
                           fmt::format("`{}` has steps, so it cannot be used as a value", name)}
                    .suggest(fmt::format("call it by its name: `{}(…)`", name)));
        }
        Place const outer = place_;
        if (slot->kind == ExprKind::closure && place_ == Place::workflow && slot != inlined_) {
            place_ = Place::closure;
        }
        for_each_child(*slot, *this);
        place_ = outer;
    }

    void visit(Stmt*& slot) override
    {
        if (slot->kind == StmtKind::defer && as<Defer>(*slot).is_retired &&
            !users_.find_step(slot)) {
            environment_.report(
                Diagnostic{Code::S7007, slot->span,
                           "no workflow has stored this block, because it has no step"}
                    .suggest("delete the block instead of marking it `@retired`"));
        }
        for_each_child(*slot, *this);
    }

private:
    void check_call(Call const& call)
    {
        std::string const what = step_kind(call).empty()
                                     ? fmt::format("`{}` has steps, so it", call.function->name)
                                     : fmt::format("`step.{}`", call.function->name);
        if (place_ == Place::closure) {
            environment_.report(
                Diagnostic{Code::S7003, call.span,
                           what + " cannot be called in a closure or a task"}
                    .suggest("call it outside, for example in a `for` loop; for parallel work, "
                             "start child workflows and `step.join` them"));
        } else if (place_ == Place::outside) {
            environment_.report(
                Diagnostic{Code::S7003, call.span, what + " can only be called from `on_run`"}
                    .suggest("move it into the `on_run` of a workflow; an arm can set a field for "
                             "which `step.until` waits"));
        }
        if (step_kind(call) == "scope") {
            inlined_ = call.arguments[1];
        }
    }

    Environment& environment_;
    StepUsers const& users_;
    Place place_;
    Expr const* inlined_ = nullptr; // the closure of the latest `step.scope`
};

} // namespace

std::string_view step_kind(Expr const& node)
{
    bool const is_step =
        node.kind == ExprKind::call && as<Call>(node).function->role == LibraryRole::step;
    return is_step ? as<Call>(node).function->name : "";
}

StepUsers::StepUsers(Environment& environment) : environment_(environment)
{
    for (CheckedBody const& body : environment.bodies) {
        if (body.found.has_steps || is_run_hook(body)) {
            bodies_.push_back(&body);
        }
    }
    if (bodies_.empty()) {
        return;
    }
    std::vector<std::vector<CheckedBody const*>> callers(environment.bodies.size());
    for (CheckedBody const& body : environment.bodies) {
        for (CheckedBody const* const used : body.found.uses) {
            callers[used->number].push_back(&body);
        }
    }
    std::unordered_set<CheckedBody const*> seen(bodies_.begin(), bodies_.end());
    for (std::size_t at = 0; at < bodies_.size(); ++at) {
        Function const* const function = bodies_[at]->function;
        if (!function || function->implements) {
            continue;
        }
        functions_.insert(function);
        for (CheckedBody const* const caller : callers[bodies_[at]->number]) {
            if (seen.insert(caller).second) {
                bodies_.push_back(caller);
            }
        }
    }
}

bool StepUsers::has_steps(Function const& function) const
{
    return function.role == LibraryRole::step || functions_.contains(&function);
}

Expr* StepUsers::find_step(Stmt* code) const
{
    return find_node(code, [this](Expr const& node) {
        return node.kind == ExprKind::call && has_steps(*as<Call>(node).function);
    });
}

Expr* StepUsers::find_step(Expr* code) const
{
    ExprStmt statement{{StmtKind::expression, {}}, code};
    return find_step(&statement);
}

bool StepUsers::is_intact(CheckedBody const& body,
                          std::unordered_set<CheckedBody const*>& seen) const
{
    return !body.found.is_broken &&
           std::ranges::all_of(body.found.uses, [&](CheckedBody const* used) {
               return !functions_.contains(used->function) || !seen.insert(used).second ||
                      is_intact(*used, seen);
           });
}

std::vector<Handler> StepUsers::intact_hooks() const
{
    std::vector<Handler> hooks;
    for (CheckedBody const* const body : bodies_) {
        std::unordered_set<CheckedBody const*> seen;
        if (is_run_hook(*body) && body->actor()->workflow && is_intact(*body, seen)) {
            hooks.push_back(*body->handler);
        }
    }
    return hooks;
}

void StepUsers::check_places() const
{
    if (bodies_.empty()) {
        return;
    }
    PlaceChecker inside(environment_, *this, PlaceChecker::Place::workflow);
    PlaceChecker outside(environment_, *this, PlaceChecker::Place::outside);
    for (CheckedBody const* const body : bodies_) {
        Function* const function = body->function;
        if (body->handler) {
            for_each_root(*body->handler, is_run_hook(*body) ? inside : outside);
        } else if (function && (function->implements || is_trait_method(*function))) {
            environment_.report(
                Diagnostic{Code::S7008, function->span, "a method of a trait cannot have steps"}
                    .suggest("put the steps into a plain function, and call the method inside "
                             "`step.run`"));
        } else if (function && function->body) {
            (is_entry_point(*function) ? outside : inside).visit(function->body);
        }
    }
    // An initial value belongs to whichever body has needed it first, so all of them are visited.
    Program& program = environment_.program;
    auto const check_all = [&](auto& owners) {
        for (auto& owner : owners) {
            for_each_root(Owner(&owner), outside);
        }
    };
    check_all(program.globals);
    check_all(program.structs);
    check_all(program.variants);
    check_all(program.supervisors);
    auto const check = [&](Expr* value) {
        if (value) {
            outside.visit(value);
        }
    };
    for (Actor& actor : program.actors) {
        std::ranges::for_each(actor.state, check, &Field::initial);
    }
    for (Function& function : program.functions) {
        std::ranges::for_each(function.defaults, check);
    }
}

void StepUsers::remove_functions() const
{
    for (CheckedBody const* const body : bodies_) {
        if (Function* const function = body->function) {
            function->body = nullptr;
            if (function->actor) {
                std::erase(function->actor->functions, function);
            } else if (function->supervisor) {
                std::erase(function->supervisor->functions, function);
            }
        }
    }
}

} // namespace janus::semantics::workflow
