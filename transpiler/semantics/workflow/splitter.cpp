// Cuts the control flow of a workflow into states.

#include "semantics/workflow/splitter.hpp"

#include "semantics/analyse/effects/accesses.hpp"
#include "semantics/analyse/effects/node_effects.hpp"
#include "semantics/analyse/logged_secrets.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/posts.hpp"
#include "semantics/program/report.hpp"
#include "semantics/program/sendable.hpp"
#include "semantics/workflow/variables.hpp"

namespace janus::semantics::workflow {

// -- code with steps

/// Returns the operand that is evaluated before everything else in a node that branches, or null
/// for any other node.
static Expr** leading_operand(Expr& node)
{
    switch (node.kind) {
    case ExprKind::and_:
    case ExprKind::or_:
        return &as<Logical>(node).left;
    case ExprKind::option_chain:
        return &as<OptionChain>(node).operand;
    case ExprKind::catch_:
        return &as<Catch>(node).operand;
    case ExprKind::coalesce:
        return &as<Coalesce>(node).operand;
    case ExprKind::if_:
        return &as<If>(node).condition;
    case ExprKind::match:
        return &as<Match>(node).value;
    default:
        return nullptr;
    }
}

bool Splitter::has_step_in_branch(Expr* value) const
{
    if (value->kind == ExprKind::if_ && step_kind(*as<If>(*value).condition) == "retired") {
        return true;
    }
    Expr** const leading = leading_operand(*value);
    if (!leading) {
        return (value->kind == ExprKind::block || value->kind == ExprKind::return_) &&
               users_.find_step(value);
    }
    // The leading operand is detached during the search, so that only the branches are searched.
    Expr* const operand = std::exchange(*leading, nullptr);
    bool const is_found = users_.find_step(value) != nullptr;
    *leading = operand;
    return is_found;
}

bool Splitter::refuse_steps(Expr* code, std::string_view place)
{
    Expr const* const step = users_.find_step(code);
    if (step && step_kind(*step) == "retired") {
        machine_.problems.push_back(
            diagnostic(Code::S7003, step->span,
                       "`step.retired` must be the whole condition of an `if`")
                .suggest("write `if step.retired do … end`"));
    } else if (step && code->kind == ExprKind::nursery) {
        machine_.problems.push_back(
            diagnostic(Code::S7003, step->span, "a step cannot be in a nursery")
                .suggest("put the nursery inside one `step.run`, or start child workflows and "
                         "`step.join` them"));
    } else if (step) {
        machine_.problems.push_back(
            diagnostic(Code::S7003, step->span, "a step cannot be {}", place)
                .suggest(fmt::format(
                    "give it a statement of its own first: `let value = {}{}(…){}`",
                    step_kind(*step).empty() ? "" : "step.", as<Call>(*step).function->name,
                    step->type->kind == TypeKind::result ? "?" : "")));
    }
    return step != nullptr;
}

Expr* Splitter::split_operand(Expr* value)
{
    Expr const* const step = users_.find_step(value);
    if (!step) {
        return value;
    }
    if (step == value) {
        return split_call(as<Call>(*value), /*is_propagated=*/false);
    }
    if (value->kind == ExprKind::propagate && step == as<Propagate>(*value).operand &&
        !as<Propagate>(*value).option) {
        return split_call(as<Call>(*as<Propagate>(*value).operand), /*is_propagated=*/true);
    }
    if (has_step_in_branch(value)) {
        if (!has_value(value->type)) {
            split_into(value, Discard{});
            return nodes_.unit();
        }
        Local* const held = flow_.add_control("value", value->type)->local;
        held->is_secret = reveals_secret(*value);
        split_into(value, held);
        return nodes_.read(held);
    }
    if (value->kind == ExprKind::nursery || value->kind == ExprKind::select ||
        value->kind == ExprKind::spawn_task) {
        refuse_steps(value, value->kind == ExprKind::select ? "in a `select`" : "in a `spawn`");
        return nodes_.read(nodes_.constant("", value->type));
    }
    // The message is evaluated only if the condition is false.
    if (IntrinsicCall const* const check = as_intrinsic(*value, Intrinsic::assert_);
        check && check->arguments.size() > 1 &&
        refuse_steps(check->arguments[1], "in the message of an `assert`")) {
        return nodes_.unit();
    }
    if (Expr** const leading = leading_operand(*value)) {
        *leading = split_operand(*leading);
    } else {
        split_operands({flow_, *value});
    }
    return value;
}

void Splitter::split_operands(SavedOperands operands, bool saves_last)
{
    operands.split_steps([&](Expr* operand) { return users_.find_step(operand) != nullptr; },
                         [&](Expr* operand) { return split_operand(operand); }, saves_last);
}

/// Rewrites an `and` or an `or`.
Expr* Splitter::as_if(Logical const& node)
{
    Expr* const made = node.kind == ExprKind::and_
                           ? nodes_.if_(node.left, node.right, nodes_.boolean(false))
                           : nodes_.if_(node.left, nodes_.boolean(true), node.right);
    made->type = node.type;
    return made;
}

Stmt* Splitter::deliver(Expr* value, Destination to)
{
    if (std::holds_alternative<Return>(to)) {
        return nodes_.statement(nodes_.return_(value));
    }
    if (Local* const* const local = std::get_if<Local*>(&to); local && has_value(value->type)) {
        return nodes_.assign(nodes_.read(*local), value);
    }
    // A C++ compiler would warn of a variable that is only assigned.
    return value->kind == ExprKind::local
               ? nodes_.let(nodes_.constant("ignored", value->type), value)
               : nodes_.statement(value);
}

void Splitter::split_into(Expr* value, Destination to)
{
    if (std::holds_alternative<Return>(to) && value->type->kind == TypeKind::result &&
        users_.find_step(value) == value) {
        // `return f()` passes an error on, as `return f()?` does.
        value = nodes_.convert(Conversion::ok, split_call(as<Call>(*value), /*is_propagated=*/true),
                               value->type);
    }
    if (!has_step_in_branch(value)) {
        return append_plain(flow_, deliver(split_operand(value), to));
    }
    if (!has_value(value->type) && !std::holds_alternative<Discard>(to)) {
        split_into(value, Discard{});
        return append_plain(flow_, deliver(nodes_.unit(), to));
    }
    bool const diverges = is_never(value->type);
    flow_.span = head_of(flow_.span);
    switch (value->kind) {
    case ExprKind::block:
        split_block(as<Block>(*value), to);
        break;
    case ExprKind::return_:
        split_into(as<Jump>(*value).value, Return{});
        break;
    case ExprKind::if_:
        split_if(as<If>(*value), to);
        break;
    case ExprKind::and_:
    case ExprKind::or_:
        split_if(as<If>(*as_if(as<Logical>(*value))), to);
        break;
    case ExprKind::option_chain:
        refuse_steps(as<OptionChain>(*value).body, "after the `?.` of an option");
        break;
    default:
        split_match(value->kind == ExprKind::match ? as<Match>(*value) : as_match(*value), to);
    }
    if (diverges) {
        flow_.append(nodes_.call("unreachable"));
    }
}

void Splitter::split_block(Block& block, Destination to)
{
    std::size_t const outer = flow_.depth();
    bool const ends_with_step = users_.find_step(block.value) != nullptr;
    // `rest` is the first statement after the last step. The block is known to have a step.
    auto rest = block.statements.end();
    while (!ends_with_step && !users_.find_step(rest[-1])) {
        --rest;
    }
    for (Stmt* const statement : std::span(block.statements.begin(), rest)) {
        if (statement->kind == StmtKind::defer && !as<Defer>(*statement).on_error &&
            std::holds_alternative<Local*>(to)) {
            machine_.problems.push_back(
                diagnostic(Code::S7007, statement->span,
                           "the value of this block would be lost while its `defer` runs")
                    .suggest("end the block with a `return`, or with an assignment to a `var`"));
        }
        flow_.span = statement->span;
        split_statement(*statement);
    }
    // The code after the last step stays one block, so that its `defer`s end with it.
    Statements tail(rest, block.statements.end());
    if (ends_with_step) {
        flow_.span = block.value->span;
        split_into(block.value, to);
    } else if (block.value) {
        tail.push_back(deliver(block.value, to));
        tail.back()->span = block.value->span;
    }
    if (!tail.empty()) {
        bool const leaves = is_never(block.type) || std::holds_alternative<Return>(to);
        flow_.span = head_of(tail.front()->span);
        append_plain(flow_, nodes_.statement(
                                nodes_.block(tail, leaves ? TypeKind::never : TypeKind::void_)));
    }
    flow_.end_block(outer);
}

void Splitter::split_statement(Stmt& statement)
{
    if (statement.kind == StmtKind::let) {
        auto& let = as<Let>(statement);
        Expr* const value = split_operand(let.value);
        flow_.span = statement.span;
        if (let.pattern) {
            return bind(let.pattern, value);
        }
        return bind(let.local, value);
    }
    if (statement.kind == StmtKind::defer) {
        return split_defer(as<Defer>(statement));
    }
    if (!users_.find_step(&statement)) {
        return append_plain(flow_, &statement);
    }
    switch (statement.kind) {
    case StmtKind::while_:
        return split_while(as<While>(statement));
    case StmtKind::for_:
        return split_for(as<For>(statement));
    case StmtKind::assign:
        split_operands({flow_, as<Assign>(statement)});
        flow_.span = statement.span;
        return append_plain(flow_, &statement);
    default:
        return split_into(as<ExprStmt>(statement).value, Discard{});
    }
}

void Splitter::bind(Local* local, Expr* value)
{
    if (!try_add_alias(flow_, *local, value)) {
        append_plain(flow_, nodes_.let(local, value));
        flow_.declare(local);
    }
}

void Splitter::bind(Pattern* pattern, Expr* value)
{
    if (pattern->kind == PatternKind::binding && !as<BindingPattern>(*pattern).inner) {
        return bind(as<BindingPattern>(*pattern).local, value);
    }
    for (Local* const local : locals_bound_by(*pattern)) {
        local->is_secret = local->is_secret || find_node(value, reveals_secret);
    }
    Cloner matched(nodes_);
    append_plain(flow_, nodes_.add(Let{
                            {StmtKind::let, {}}, nullptr, matched.copy(pattern), nullptr, value}));
    bind(pattern, matched);
}

/// A pattern cannot bind a member of the frame. A copy of the pattern is matched instead, and its
/// names initialise the variables.
void Splitter::bind(Pattern* pattern, Cloner& matched)
{
    std::set<Local const*> seen; // The alternatives of a pattern bind the same locals.
    for (Local* const local : locals_bound_by(*pattern)) {
        if (seen.insert(local).second) {
            bind(local, nodes_.read(matched.renew(local)));
        }
    }
}

/// A branch without steps falls through to the code after its `if` or `match`.
void Splitter::split_branch(MatchArm& branch, Destination to, State* join)
{
    bool const has_steps = users_.find_step(branch.body) != nullptr;
    Cloner matched(nodes_);
    Pattern* const pattern = has_steps ? branch.pattern : nullptr;
    if (pattern) {
        branch.pattern = matched.copy(pattern);
        branch.guard = matched.copy(branch.guard);
    }
    if (branch.guard && !refuse_steps(branch.guard, "in a guard")) {
        branch.guard = adapt_plain(flow_, branch.guard);
    }
    branch.body = flow_.nested([&] {
        std::size_t const outer = flow_.depth();
        if (pattern) {
            bind(pattern, matched);
        }
        split_into(branch.body, to);
        flow_.pop(outer);
        if (has_steps) {
            flow_.go(join);
        }
    });
}

void Splitter::join_at(State* join, std::size_t first_step)
{
    if (first_step < machine_.steps.size()) {
        join->name += " " + machine_.steps[first_step].name;
    }
    flow_.go(join);
    flow_.begin(join);
}

void Splitter::split_if(If& node, Destination to)
{
    State* const join = flow_.add_state("after");
    std::size_t const first_step = machine_.steps.size();
    if (step_kind(*node.condition) == "retired") {
        bool const outer = std::exchange(is_retired_, true);
        flow_.aside([&] {
            split_into(node.then, to);
            flow_.go(join);
        });
        is_retired_ = outer;
        if (node.otherwise) {
            split_into(node.otherwise, to);
        }
        return join_at(join, first_step);
    }
    if (users_.find_step(node.then)) {
        check_subject(*node.condition, machine_.problems);
    }
    node.condition = adapt_plain(flow_, split_operand(node.condition));
    MatchArm then{{}, node.pattern, nullptr, node.then};
    MatchArm otherwise{{}, nullptr, nullptr, node.otherwise};
    split_branch(then, to, join);
    if (node.otherwise) {
        split_branch(otherwise, to, join);
    }
    bool const leaves =
        node.otherwise && is_never(then.body->type) && is_never(otherwise.body->type);
    flow_.append(
        nodes_.add(If{{ExprKind::if_, {}, nodes_.type(leaves ? TypeKind::never : TypeKind::void_)},
                      node.condition,
                      then.pattern,
                      then.body,
                      otherwise.body}));
    join_at(join, first_step);
}

void Splitter::split_match(Match& node, Destination to)
{
    State* const join = flow_.add_state("after");
    std::size_t const first_step = machine_.steps.size();
    check_subject(*node.value, machine_.problems);
    node.value = adapt_plain(flow_, split_operand(node.value));
    std::vector<MatchArm> arms(node.arms.begin(), node.arms.end());
    if (!node.exhaustive && has_value(node.type)) {
        arms.push_back({{},
                        nodes_.wildcard(node.value->type),
                        nullptr,
                        nodes_.call("panic", {nodes_.text("no match")})});
    }
    bool leaves = node.exhaustive;
    for (MatchArm& arm : arms) {
        split_branch(arm, to, join);
        leaves = leaves && is_never(arm.body->type);
    }
    node.arms = nodes_.list(arms);
    node.type = nodes_.type(leaves ? TypeKind::never : TypeKind::void_);
    flow_.append(&node);
    join_at(join, first_step);
}

/// Rewrites a `catch` or a `??`.
Match& Splitter::as_match(Expr& fallback)
{
    Expr* const operand = *leading_operand(fallback);
    TypeRef const type = operand->type;
    TypeRef const content = type->arguments[0];
    auto const around = [&](PatternKind kind, Pattern* inner) -> Pattern* {
        return nodes_.add(ManyPattern{{kind, {}, type}, nodes_.list(std::vector{inner})});
    };
    Local* const value = has_value(content) ? nodes_.constant("value", content) : nullptr;
    MatchArm success{{},
                     around(type->kind == TypeKind::option ? PatternKind::some : PatternKind::ok,
                            value ? nodes_.binding(value) : nodes_.wildcard(content)),
                     nullptr,
                     nodes_.read(value)};
    if (fallback.type != content && fallback.type->kind == TypeKind::option) {
        success.body = nodes_.convert(Conversion::some, success.body, fallback.type);
    }
    auto* const caught = fallback.kind == ExprKind::catch_ ? &as<Catch>(fallback) : nullptr;
    MatchArm const failure{{},
                           caught && caught->binding
                               ? around(PatternKind::error, nodes_.binding(caught->binding))
                               : nodes_.wildcard(type),
                           nullptr,
                           caught ? caught->handler : as<Coalesce>(fallback).otherwise};
    return *nodes_.match(operand, {success, failure});
}

void Splitter::split_loop(Stmt& statement, std::function<void(Loop const&)> const& iterate,
                          std::function<void(Loop const&)> const& advance)
{
    flow_.span = head_of(statement.span);
    State* const head = flow_.add_state("loop");
    std::size_t const first_step = machine_.steps.size();
    Loop const loop{&statement, flow_.add_state("next"), flow_.add_state("after loop")};
    std::size_t const outer = flow_.depth();
    flow_.go(head);
    flow_.begin(head);
    flow_.push(&loop);
    iterate(loop);
    flow_.pop(outer);
    flow_.span = head->span;
    join_at(loop.next, first_step);
    advance(loop);
    flow_.go(head, Transition::Kind::repeat);
    join_at(loop.after, first_step);
    head->name += first_step < machine_.steps.size() ? " " + machine_.steps[first_step].name : "";
}

void Splitter::split_while(While& loop)
{
    Expr* body = loop.body;
    if (loop.condition) {
        Expr* const stop =
            nodes_.add(Jump{{ExprKind::break_, {}, nodes_.type(TypeKind::never)}, nullptr, &loop});
        body = nodes_.if_(loop.condition, loop.body, stop);
        as<If>(*body).pattern = loop.pattern;
    }
    auto const advance = [&](Loop const&) { flow_.append(nodes_.runtime("workflow_repeat", {})); };
    split_loop(loop, [&](Loop const&) { split_into(body, Discard{}); }, advance);
}

/// The name comes from the loop's own variable and not from a step, so that steps can be added.
std::string Splitter::name_of_progress(For const& loop, std::string_view role) const
{
    std::vector<Local*> const names = locals_bound_by(*loop.pattern);
    if (names.empty() || names[0]->name.empty()) {
        std::vector<Loop const*> const loops = flow_.enclosing<Loop const*>();
        bool const is_inside = !loops.empty() && loops.back()->statement == &loop;
        return fmt::format("{}for.{}.{}", flow_.routine().variable_prefix,
                           name_of_unnamed_loop(loop, loops.size() + (is_inside ? 0 : 1)), role);
    }
    std::string name =
        flow_.qualified(names[0]->stored_as.empty() ? names[0]->name : names[0]->stored_as);
    return fmt::format("{}.{}", name.insert(name.find_last_of("./") + 1, "for."), role);
}

Local* Splitter::add_loop_variable(For const& loop, std::string_view role, Expr* value)
{
    Variable* const made = flow_.add_control(name_of_progress(loop, role), value->type);
    made->local->span = loop.pattern->span;
    made->local->is_secret = find_node(loop.iterable, reveals_secret) != nullptr;
    append_plain(flow_, nodes_.let(made->local, value));
    flow_.push(made);
    return made->local;
}

Expr* Splitter::as_list(For const& loop)
{
    TypeRef const element = loop.pattern->type;
    TypeRef const list = nodes_.environment.list(element);
    if (loop.iterable->type == list) {
        return loop.iterable;
    }
    Local* const all = nodes_.variable("items", list);
    Local* const one = nodes_.constant("item", element);
    Expr* const push =
        nodes_.method("push", {nodes_.read(all), nodes_.read(one)}, nodes_.type(TypeKind::void_));
    flow_.append(nodes_.let(all, nullptr));
    append_plain(flow_, nodes_.add(For{{StmtKind::for_, {}},
                                       nodes_.binding(one),
                                       loop.iterable,
                                       nodes_.block({nodes_.statement(push)})}));
    return nodes_.read(all);
}

/// Turns a loop with a step into a loop over a stored index. The index counts through an integer
/// range itself, and through a stored list of the elements of any other iterable.
void Splitter::split_for(For& loop)
{
    flow_.span = head_of(loop.span);
    loop.iterable = split_operand(loop.iterable);
    if (!users_.find_step(loop.body)) {
        return append_plain(flow_, &loop);
    }
    check_iterable(*loop.iterable, machine_.problems);
    if (Expr const* const collection = borrowed_by(loop)) {
        check_subject(*collection, machine_.problems);
    }
    std::size_t const outer = flow_.depth();
    TypeRef const element = loop.pattern->type;
    auto* const range = loop.iterable->kind == ExprKind::range && is_integer(element)
                            ? &as<RangeValue>(*loop.iterable)
                            : nullptr;
    bool const is_inclusive = range && !range->exclusive;
    Local* const index = add_loop_variable(
        loop, "index", range ? range->low : nodes_.integer(0, nodes_.type(TypeKind::i64)));
    Local* const limit = range ? add_loop_variable(loop, is_inclusive ? "last" : "end", range->high)
                               : add_loop_variable(loop, "items", as_list(loop));
    auto const stop_if = [&](BinaryOp op, Loop const& states) {
        Expr* const end =
            range ? nodes_.read(limit) : nodes_.method("len", {nodes_.read(limit)}, index->type);
        flow_.append(nodes_.if_(nodes_.compare(nodes_.read(index), op, end), flow_.nested([&] {
            flow_.go(states.after, Transition::Kind::nested);
        })));
    };
    auto const iterate = [&](Loop const& states) {
        stop_if(is_inclusive ? BinaryOp::greater : BinaryOp::greater_equal, states);
        if (loop.pattern->kind != PatternKind::wildcard) {
            bind(loop.pattern, range ? nodes_.read(index)
                                     : nodes_.add(Index{{ExprKind::index, {}, element},
                                                        nodes_.read(limit),
                                                        nodes_.read(index)}));
        }
        // The position of a loop over `&mut` would otherwise be named after the first step.
        if (Variable& last = *flow_.enclosing<Variable*>().back(); last.name.empty()) {
            last.stored_name = last.name = name_of_progress(loop, "position");
        }
        split_into(loop.body, Discard{});
    };
    split_loop(loop, iterate, [&](Loop const& states) {
        if (is_inclusive) {
            stop_if(BinaryOp::equal, states); // The last value may be the largest of its type.
        }
        flow_.append(nodes_.add(Assign{{StmtKind::assign, {}},
                                       nodes_.read(index),
                                       nodes_.integer(1, index->type),
                                       /*compound=*/true,
                                       BinaryOp::add}));
    });
    flow_.pop(outer);
}

// -- plain code

namespace {

/// Turns the jumps that leave a piece of code without steps into transitions of the machine.
class JumpRewriter final : public Visitor {
public:
    explicit JumpRewriter(Flow& flow) : flow_(flow), nodes_(flow.nodes) {}

    using Visitor::visit;
    void visit_function(Function&) override {}

    void visit(Expr*& slot) override
    {
        switch (slot->kind) {
        case ExprKind::block:
            return visit_block(as<Block>(*slot));
        case ExprKind::return_:
            slot = rewrite_return(as<Jump>(*slot).value, slot->span);
            return;
        case ExprKind::break_:
        case ExprKind::continue_:
            slot = rewrite_loop_jump(as<Jump>(*slot));
            return;
        case ExprKind::propagate:
            slot = rewrite_propagate(as<Propagate>(*slot));
            return;
        case ExprKind::intrinsic:
            // A segment holds its messages until the commit, so it has no mailbox to wait for.
            as<IntrinsicCall>(*slot).in_loop = false;
            break;
        default:
            break;
        }
        check_segment_node(nodes_.environment.program, *slot, flow_.machine.problems);
        for_each_child(*slot, *this);
    }

    void visit(Stmt*& slot) override
    {
        check_segment_statement(*slot, flow_.machine.problems);
        Span const outer = std::exchange(flow_.span, slot->span.empty() ? flow_.span : slot->span);
        statements_.insert(slot);
        for_each_child(*slot, *this);
        flow_.span = outer;
    }

private:
    /// A transition is a `continue`, which an `errdefer` would not take for an error. The block
    /// therefore becomes a `defer` that tests a flag.
    struct ErrorFlag {
        Local* local;
        bool is_set = false;
    };

    void visit_block(Block& block)
    {
        std::size_t const outer = flags_.size();
        Statements statements;
        for (Stmt* statement : block.statements) {
            if (statement->kind == StmtKind::defer) {
                visit_defer(as<Defer>(*statement), statements);
            } else {
                visit(statement);
            }
            statements.push_back(statement);
        }
        block.statements = nodes_.list(statements);
        if (block.value) {
            visit(block.value);
        }
        for (; flags_.size() > outer; flags_.pop_back()) {
            if (!flags_.back().is_set && !flow_.routine().block) {
                flow_.machine.idle_errdefers.push_back(flags_.back().local->span);
            }
        }
    }

    void visit_defer(Defer& deferred, Statements& before)
    {
        for (Stmt* argument : deferred.evaluated) {
            visit(argument);
        }
        Routine block;
        flow_.push(&block);
        JumpRewriter(flow_).visit(deferred.body);
        flow_.pop(flow_.depth() - 1);
        if (std::exchange(deferred.on_error, false)) {
            Local* const flag =
                nodes_.variable("has_failed", nodes_.type(TypeKind::boolean), deferred.span);
            before.push_back(nodes_.let(flag, nodes_.boolean(false)));
            deferred.body = nodes_.if_(nodes_.read(flag), deferred.body);
            flags_.push_back({flag});
        }
    }

    Expr* refuse_jump(Span span)
    {
        flow_.machine.problems.push_back(
            diagnostic(Code::S7007, span, "this would jump out of a deferred block")
                .suggest("put the rest of the block into an `if`"));
        return nodes_.call("unreachable");
    }

    Expr* rewrite_loop_jump(Jump& jump)
    {
        if (statements_.contains(jump.loop)) {
            return &jump;
        }
        Exit const exit{jump.kind == ExprKind::break_ ? Exit::Kind::break_ : Exit::Kind::continue_,
                        flow_.find_loop(jump.loop)};
        return exit.loop ? flow_.nested([&] { flow_.leave(exit, Transition::Kind::nested); })
                         : refuse_jump(jump.span);
    }

    Expr* fail(Expr* error)
    {
        Variable const* const held = flow_.routine().error;
        TypeRef const wanted = held ? held->local->type : nodes_.environment.open_error();
        if (error->type != wanted) {
            error = nodes_.convert(Conversion::error_widen, error, wanted);
        }
        if (!held) {
            return nodes_.runtime("workflow_deferred_failed", {error},
                                  nodes_.type(TypeKind::never));
        }
        return flow_.nested([&] {
            flow_.note_failure();
            if (flags_.empty() && flow_.ends_workflow({Exit::Kind::error})) {
                return flow_.end_workflow({Exit::Kind::error}, error);
            }
            flow_.append(nodes_.let(held->local, error));
            for (ErrorFlag& flag : flags_) {
                flag.is_set = true;
                flow_.append(nodes_.assign(nodes_.read(flag.local), nodes_.boolean(true)));
            }
            flow_.leave({Exit::Kind::error}, Transition::Kind::nested);
        });
    }

    Expr* succeed(Expr* value, Span span)
    {
        Routine const& routine = flow_.routine();
        if (!routine.result) {
            return refuse_jump(span);
        }
        return flow_.nested([&] {
            if (value && routine.value && has_value(value->type)) {
                if (flow_.ends_workflow({Exit::Kind::return_})) {
                    return flow_.end_workflow({Exit::Kind::return_}, value);
                }
                flow_.append(nodes_.let(routine.value->local, value));
            } else if (value) {
                flow_.append(value);
            }
            flow_.leave({Exit::Kind::return_}, Transition::Kind::nested);
        });
    }

    /// Moves a `return` into the branches of its value, so that their `errdefer`s see an error.
    /// Returns false if the value has no branches.
    bool move_return_into(Expr& value)
    {
        if (value.kind == ExprKind::block && as<Block>(value).value) {
            as<Block>(value).value = nodes_.return_(as<Block>(value).value);
        } else if (value.kind == ExprKind::if_) {
            as<If>(value).then = nodes_.return_(as<If>(value).then);
            as<If>(value).otherwise = nodes_.return_(as<If>(value).otherwise);
        } else if (value.kind == ExprKind::match && as<Match>(value).exhaustive) {
            for (MatchArm& arm : as<Match>(value).arms) {
                arm.body = nodes_.return_(arm.body);
            }
        } else {
            return false;
        }
        value.type = nodes_.type(TypeKind::never);
        return true;
    }

    /// Turns a `return` into a transition. A returned result is taken apart, because a value and an
    /// error leave the routine on different paths.
    Expr* rewrite_return(Expr* value, Span span)
    {
        if (!value) {
            return succeed(nullptr, span);
        }
        if (value->type->kind == TypeKind::result && !move_return_into(*value)) {
            auto* const wrapped = value->kind == ExprKind::convert ? &as<Convert>(*value) : nullptr;
            if (wrapped && wrapped->conversion == Conversion::fail) {
                visit(wrapped->operand);
                return fail(wrapped->operand);
            }
            value = wrapped && wrapped->conversion == Conversion::ok
                        ? wrapped->operand
                        : nodes_.add(Propagate{
                              {ExprKind::propagate, span, value->type->arguments[0]}, value});
        }
        visit(value);
        return is_never(value->type) ? value : succeed(value, span);
    }

    Expr* rewrite_propagate(Propagate& node)
    {
        visit(node.operand);
        if (node.option) {
            Expr* const none = nodes_.add(Expr{ExprKind::none, {}, flow_.routine().result});
            return nodes_.add(Coalesce{{ExprKind::coalesce, node.span, node.type},
                                       node.operand,
                                       succeed(none, node.span)});
        }
        Local* const error = nodes_.constant("failure", node.operand->type->arguments[1]);
        return nodes_.add(Catch{{ExprKind::catch_, node.span, node.type},
                                node.operand,
                                error,
                                fail(nodes_.read(error))});
    }

    Flow& flow_;
    Nodes& nodes_;
    std::unordered_set<Stmt const*> statements_; // visited so far; jumps to these are kept
    std::vector<ErrorFlag> flags_;
};

} // namespace

Expr* adapt_plain(Flow& flow, Expr* code)
{
    JumpRewriter(flow).visit(code);
    return code;
}

void append_plain(Flow& flow, Stmt* statement)
{
    JumpRewriter(flow).visit(statement);
    flow.append(statement);
}

// -- saved operands

/// Returns whether the expression names code, a constant of the module, or a resource of the grain.
static bool is_always_available(Expr const& value)
{
    switch (value.kind) {
    case ExprKind::closure:
    case ExprKind::function_reference:
        return true;
    case ExprKind::global:
        return !as<GlobalRef>(value).global->mutable_;
    case ExprKind::local: {
        Local const& local = *as<LocalRef>(value).local;
        return local.kind == LocalKind::state && !local.mutable_ && why_not_storable(local.type);
    }
    default:
        return false;
    }
}

SavedOperands::SavedOperands(Flow& flow, Expr& operation) : flow_(flow)
{
    add_operands(operation);
}

SavedOperands::SavedOperands(Flow& flow, Assign& assignment) : flow_(flow)
{
    add_place(assignment.target);
    values_.push_back(&assignment.value);
}

void SavedOperands::add_operands(Expr& operation)
{
    std::vector<Expr*> const changed = changed_arguments(operation);
    for (Expr** const operand : operands_in_order(operation)) {
        if (std::ranges::count(changed, *operand) != 0 || (*operand)->is_matched_in_place ||
            viewed_by(**operand)) {
            add_place(*operand);
        } else {
            add_value(*operand);
        }
    }
}

/// Neither a request with its `Reply` nor an `ActorRef` can be stored, but their parts can.
void SavedOperands::add_value(Expr*& slot)
{
    bool const is_assembled_later =
        slot->kind == ExprKind::construct_case || makes_reference(*slot) ||
        (slot->kind == ExprKind::intrinsic && is_durable_call(as<IntrinsicCall>(*slot))) ||
        (slot->kind == ExprKind::convert &&
         (as<Convert>(*slot).conversion == Conversion::plain_function ||
          as<Convert>(*slot).conversion == Conversion::one_of));
    if (is_assembled_later) {
        add_operands(*slot);
    } else {
        values_.push_back(&slot);
    }
}

void SavedOperands::add_place(Expr*& slot)
{
    if (slot->kind == ExprKind::local || slot->kind == ExprKind::global) {
        return;
    }
    if (!around(*slot)) {
        return values_.push_back(&slot);
    }
    std::vector<Expr**> const operands = operands_of(*slot);
    add_place(*operands.front());
    values_.insert(values_.end(), operands.begin() + 1, operands.end());
}

std::size_t SavedOperands::count_until_last(std::function<bool(Expr*)> const& test) const
{
    std::size_t count = values_.size();
    while (count != 0 && !test(*values_[count - 1])) {
        --count;
    }
    return count;
}

void SavedOperands::split_steps(std::function<bool(Expr*)> const& has_step,
                                std::function<Expr*(Expr*)> const& split, bool is_retried)
{
    std::size_t const count = count_until_last(has_step);
    for (std::size_t at = 0; at < count; ++at) {
        *values_[at] = split(*values_[at]);
        if (at + 1 < count || is_retried) {
            save(at);
        }
    }
}

void SavedOperands::save_side_effects()
{
    // Effects outside the store may be repeated, as they are whenever a segment runs again.
    auto const acts = [](ReachedNode reached) {
        return reached.effects.has({EffectKind::sends, EffectKind::changes_grain,
                                    EffectKind::starts_actor, EffectKind::starts_task});
    };
    CodeSearch const search{flow_.nodes.environment.program, Reach::possible_calls, nullptr,
                            /*includes_unseen_code=*/false};
    std::size_t const count = count_until_last([&](Expr* value) {
        return !is_always_available(*value) &&
               (leaves(*value) || writes_anything(accesses_of(*value)) ||
                find_reached(search, {value}, acts));
    });
    for (std::size_t at = 0; at < count; ++at) {
        save(at);
    }
}

void SavedOperands::save(std::size_t position)
{
    Nodes& nodes = flow_.nodes;
    Expr*& value = *values_[position];
    std::vector<Expr*> later;
    for (Expr** const slot : std::span(values_).subspan(position + 1)) {
        later.push_back(*slot);
    }
    if (is_always_available(*value) || is_invariant(flow_, *value, &later)) {
        return;
    }
    if (!has_value(value->type)) {
        append_plain(flow_, nodes.statement(value));
        value = is_never(value->type) ? nodes.call("unreachable") : nodes.unit();
        return;
    }
    Local* const saved = nodes.constant("", value->type, value->span);
    saved->is_secret = find_node(value, reveals_secret) != nullptr;
    append_plain(flow_, nodes.let(saved, value));
    flow_.declare(saved);
    value = nodes.read(saved, value->span);
}

} // namespace janus::semantics::workflow
