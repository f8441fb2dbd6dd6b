// Appends code to the states of a machine, and routes each exit through the deferred blocks.

#include "semantics/workflow/machine.hpp"

#include <cassert>
#include <fmt/format.h>

namespace janus::semantics::workflow {

State* Flow::add_state(std::string name, Variable* extra)
{
    Scope scope;
    scope.variables = enclosing<Variable*>();
    if (extra) {
        scope.variables.push_back(extra);
    }
    std::ranges::transform(enclosing<Pending>(), std::back_inserter(scope.pending),
                           &Pending::variable);
    std::ranges::copy(enclosing<Deferred*>(), std::back_inserter(scope.deferred));
    return &machine.states.emplace_back(State{std::move(name), head_of(span), std::move(scope)});
}

void Flow::begin(State* state)
{
    assert(state->code.empty());
    machine.order.push_back(state);
    state_ = state;
    code_ = &state->code;
}

Point Flow::here() const
{
    return {state_, state_->transitions.size(), machine.failures.size()};
}

void Flow::defer(Deferred& deferred)
{
    if (code_ && !deferred.statement->is_retired) {
        state_->registers.push_back(deferred.body);
        deferred.registered_at = here();
    }
    push(&deferred);
}

void Flow::append(Stmt* statement)
{
    if (!code_) {
        return;
    }
    if (statement->span.empty()) {
        statement->span = span;
    }
    code_->push_back(statement);
    if (statement->kind == StmtKind::expression && is_never(as<ExprStmt>(*statement).value->type)) {
        code_ = nullptr;
    }
}

void Flow::note_failure()
{
    if (code_) {
        machine.failures.push_back({state_, span, routine().final_error, enclosing<Deferred*>()});
    }
}

void Flow::go(State* target, Transition::Kind kind)
{
    if (code_) {
        Block* const code = nodes.block({}, TypeKind::never);
        state_->transitions.push_back({target, code, kind});
        std::exchange(code_, nullptr)->push_back(nodes.statement(code));
    }
}

Block* Flow::nested(std::function<void()> const& generate)
{
    Statements inner;
    State* const state = state_;
    Statements* const outer = std::exchange(code_, code_ ? &inner : nullptr);
    Span const around = span;
    std::size_t const outer_blocks = machine.deferred.size();
    generate();
    TypeKind const kind = code_ == &inner ? TypeKind::void_ : TypeKind::never;
    state_ = state;
    for (std::size_t at = outer_blocks; at < machine.deferred.size(); ++at) {
        Deferred& block = machine.deferred[at];
        if (kind == TypeKind::never && block.registered_at.state == state && !block.branch_end) {
            block.branch_end = here();
        }
    }
    code_ = outer;
    span = around;
    return nodes.block(inner, kind);
}

void Flow::aside(std::function<void()> const& generate)
{
    nested([&] {
        code_ = nullptr;
        generate();
    });
}

Variable* Flow::add_control(std::string const& name, TypeRef type)
{
    Local* const local = nodes.variable(identifier_of(name), type, head_of(span));
    return &machine.variables.emplace_back(Variable{local, Variable::Origin::control, name, name});
}

std::string Flow::qualified(std::string_view name) const
{
    std::string const& prefix =
        name.find('.') == name.npos ? routine().variable_prefix : routine().step_prefix;
    name.remove_prefix(name.starts_with("on_run.") ? name.find('.') + 1 : 0);
    return prefix + std::string(name);
}

void Flow::declare(Local* local)
{
    // The checker has copied a `mut` parameter into a variable, which now takes its name.
    for (Variable* const earlier : enclosing<Variable*>()) {
        if (local->mutable_ && !earlier->local->mutable_ && earlier->local->span == local->span &&
            earlier->origin == Variable::Origin::written) {
            *earlier = {earlier->local, Variable::Origin::temporary};
        }
    }
    Variable& made = machine.variables.emplace_back(Variable{local, Variable::Origin::temporary});
    push(&made);
    if (local->name.empty() || local->name == "_") {
        return;
    }
    made.origin = Variable::Origin::written;
    made.is_in_loop = !enclosing<Loop const*>().empty();
    made.name = qualified(local->name);
    made.stored_name = local->stored_as.empty() ? made.name : qualified(local->stored_as);
}

Loop const* Flow::find_loop(Stmt const* statement) const
{
    for (auto entry = entries_.rbegin(); !std::holds_alternative<Routine*>(*entry); ++entry) {
        if (auto const* const loop = std::get_if<Loop const*>(&*entry);
            loop && (*loop)->statement == statement) {
            return *loop;
        }
    }
    return nullptr;
}

Flow::Entry Flow::destination_of(Exit exit) const
{
    bool const fails = exit.kind == Exit::Kind::error;
    return *std::find_if(entries_.rbegin(), entries_.rend(), [&](Entry const& entry) {
        if (Deferred* const* const deferred = std::get_if<Deferred*>(&entry)) {
            return fails || !(*deferred)->statement->on_error;
        }
        if (Routine* const* const routine = std::get_if<Routine*>(&entry)) {
            return !(fails && (*routine)->shares_error);
        }
        auto const* const loop = std::get_if<Loop const*>(&entry);
        return loop && *loop == exit.loop;
    });
}

bool Flow::ends_workflow(Exit exit) const
{
    Entry const destination = destination_of(exit);
    return std::holds_alternative<Routine*>(destination) &&
           std::get<Routine*>(destination) == enclosing<Routine*>().front();
}

void Flow::end_workflow(Exit exit, Expr* value)
{
    if (exit.kind == Exit::Kind::error) {
        append(nodes.runtime("workflow_fail", {value}));
    } else if (value) {
        append(nodes.runtime("workflow_return<>", {value}, nullptr, routine().value->local->type));
    } else {
        append(nodes.runtime("workflow_return", {}));
    }
    append(nodes.return_());
}

void Flow::leave(Exit exit, Transition::Kind kind)
{
    Entry const destination = destination_of(exit);
    if (Deferred* const* const deferred = std::get_if<Deferred*>(&destination)) {
        if ((*deferred)->statement->on_error) {
            return go((*deferred)->entry, kind);
        }
        return enter_defer(**deferred, exit, kind);
    }
    if (std::holds_alternative<Loop const*>(destination)) {
        return go(exit.kind == Exit::Kind::break_ ? exit.loop->after : exit.loop->next, kind);
    }
    Routine const& left = *std::get<Routine*>(destination);
    bool const fails = exit.kind == Exit::Kind::error;
    if (!ends_workflow(exit)) {
        return go(fails ? left.failed : left.returned, kind);
    }
    Variable const* const held = fails ? left.error : left.value;
    end_workflow(exit, held ? nodes.read(held->local) : nullptr);
}

/// An exit is stored as a word. Loops are counted outwards from the `defer`, so that the word keeps
/// its meaning when other code changes.
void Flow::enter_defer(Deferred& deferred, Exit exit, Transition::Kind kind)
{
    static constexpr char const* words[] = {"end", "break", "continue", "return", "error"};
    if (!code_) {
        return;
    }
    int distance = 0;
    for (Entry const& entry : entries_) {
        if (auto const* const one = std::get_if<Deferred*>(&entry); one && *one == &deferred) {
            break;
        }
        auto const* const loop = std::get_if<Loop const*>(&entry);
        distance += loop && (distance != 0 || *loop == exit.loop) ? 1 : 0;
    }
    std::string word = words[static_cast<std::size_t>(exit.kind)];
    word += distance > 1 ? fmt::format(" {}", distance) : "";
    deferred.exits[word] = exit;
    append(nodes.let(deferred.exit->local, nodes.text(word)));
    go(deferred.entry, kind);
}

/// Writes the state after a `defer`, which resumes the exit that has triggered the block.
void Flow::continue_after(Deferred& deferred)
{
    span = deferred.entry->span;
    State* const rest = add_state("after " + deferred.entry->name);
    auto const resume = [&](Exit exit) {
        if (exit.kind == Exit::Kind::end) {
            go(rest);
        } else {
            leave(exit);
        }
    };
    begin(deferred.after);
    for (auto const& known : deferred.exits) {
        Expr* const test = nodes.compare(nodes.read(deferred.exit->local), BinaryOp::equal,
                                         nodes.text(known.first));
        append(nodes.if_(test, nested([&] { resume(known.second); })));
    }
    append(nodes.runtime(
        "workflow_stuck",
        {nodes.text("the instance has left a block in a way that this version does not have")},
        nodes.type(TypeKind::never)));
    if (deferred.exits.contains("end")) {
        begin(rest);
    }
}

void Flow::end_block(std::size_t outer)
{
    while (depth() > outer) {
        Entry const entry = entries_.back();
        entries_.pop_back();
        Deferred* const* const deferred = std::get_if<Deferred*>(&entry);
        if (deferred && !(*deferred)->statement->on_error) {
            enter_defer(**deferred, {Exit::Kind::end}, Transition::Kind::plain);
            continue_after(**deferred);
        }
    }
}

} // namespace janus::semantics::workflow
