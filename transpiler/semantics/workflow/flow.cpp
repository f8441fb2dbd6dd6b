#include "semantics/workflow/flow.hpp"

#include <cassert>

#include <fmt/format.h>

#include "semantics/program/text/expression_dump.hpp"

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

Loop Flow::add_loop(Stmt const& statement)
{
    Loop const loop{&statement, add_state("next"), add_state("after loop"), machine.steps.size(),
                    machine.changes.size()};
    loop.next->after_loop = loop.after;
    return loop;
}

void Flow::begin(State* state)
{
    assert(state->code.empty());
    machine.order.push_back(state);
    state_ = state;
    code_ = &state->code;
}

void Flow::check_variables()
{
    state_->check = nodes.block({});
    append(state_->check);
}

void Flow::defer(Deferred& deferred)
{
    if (code_ && !deferred.statement->is_retired) {
        state_->registers.push_back(deferred.body);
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

void Flow::note_change(std::string text)
{
    if (code_) {
        state_->changes.push_back(machine.changes.size());
        machine.changes.push_back(std::move(text));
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
    generate();
    TypeKind const kind = code_ == &inner ? TypeKind::void_ : TypeKind::never;
    state_ = state;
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
    auto const qualified = [&](std::string_view name) {
        // A name from `@was` may say from which function the variable has moved here.
        std::string const& prefix =
            name.find('.') == name.npos ? routine().variable_prefix : routine().step_prefix;
        name.remove_prefix(name.starts_with("on_run.") ? name.find('.') + 1 : 0);
        // The frame has a member `defined` of its own.
        return prefix.empty() && name == "defined" ? "on_run.defined" : prefix + std::string(name);
    };
    made.origin = Variable::Origin::written;
    made.is_in_loop = !enclosing<Loop const*>().empty();
    made.name = qualified(local->name);
    made.stored_name = local->stored_as.empty() ? made.name : qualified(local->stored_as);
}

void Flow::describe_loops(Step& step) const
{
    for (Loop const* const loop : enclosing<Loop const*>()) {
        std::string kind = "while";
        if (loop->statement->kind == StmtKind::for_) {
            For const& header = as<For>(*loop->statement);
            kind = "for." + name_of_loop(header, step.loops.size() + 1);
            step.headers.push_back(dump_expression(header.iterable, 0));
        } else {
            step.headers.push_back(dump_expression(as<While>(*loop->statement).condition, 0));
        }
        step.loops.push_back(kind + ' ' + machine.steps[loop->first_step].name);
    }
    if (step.headers.size() < 2) {
        step.headers.clear();
    }
}

void Flow::describe_changes(Loop const& loop)
{
    auto const inside = std::span(machine.changes).subspan(loop.first_change);
    std::set<std::string> const changes(inside.begin(), inside.end());
    for (std::size_t at = loop.first_step; at < machine.steps.size(); ++at) {
        if (Step& step = machine.steps[at]; step.loops.size() > 1) {
            step.repeats.insert(step.repeats.end(), changes.begin(), changes.end());
        }
    }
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

void Flow::leave(Exit exit, Transition::Kind kind)
{
    bool const fails = exit.kind == Exit::Kind::error;
    for (auto entry = entries_.rbegin(); !std::holds_alternative<Routine*>(*entry); ++entry) {
        if (auto const* const loop = std::get_if<Loop const*>(&*entry);
            loop && *loop == exit.loop) {
            return go(exit.kind == Exit::Kind::break_ ? exit.loop->after : exit.loop->next, kind);
        }
        Deferred* const* const deferred = std::get_if<Deferred*>(&*entry);
        if (deferred && !(*deferred)->statement->on_error) {
            return enter_defer(**deferred, exit, kind);
        }
        if (deferred && fails) {
            return go((*deferred)->entry, kind);
        }
    }
    go(fails ? routine().failed : routine().returned, kind);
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
    append(nodes.let(routine().exit->local, nodes.text(word)));
    go(deferred.entry, kind);
}

/// Writes the state after a `defer`, which resumes the exit that has triggered the block.
void Flow::continue_after(Deferred& deferred)
{
    span = deferred.entry->span;
    State* const rest = add_state("after " + deferred.entry->name);
    auto const resume = [&](Exit exit) {
        if (exit.kind == Exit::Kind::end) {
            return go(rest);
        }
        Variable* const pending = exit.kind == Exit::Kind::error     ? routine().error
                                  : exit.kind == Exit::Kind::return_ ? routine().value
                                                                     : nullptr;
        if (pending) {
            State* const checked = add_state("leave", pending);
            checked->live.insert(pending);
            go(checked);
            begin(checked);
            check_variables();
        }
        leave(exit);
    };
    begin(deferred.after);
    for (auto const& known : deferred.exits) {
        Expr* const test = nodes.compare(nodes.read(routine().exit->local), BinaryOp::equal,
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
