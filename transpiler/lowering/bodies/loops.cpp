//! Lowers `while` and `for`.

#include <algorithm>
#include <limits>

#include <fmt/format.h>

#include "lowering/bodies/parts.hpp"
#include "lowering/values/effects.hpp"
#include "lowering/values/literals.hpp"
#include "semantics/analyse/effects/passes.hpp"
#include "semantics/program/value_parts.hpp"
#include "semantics/program/walk.hpp"

namespace janus::lowering {

using namespace semantics;

bool may_yield(Stmt const& loop)
{
    return loop.kind == StmtKind::for_     ? as<For>(loop).may_yield
           : loop.kind == StmtKind::while_ ? as<While>(loop).may_yield
                                           : false;
}

bool is_indexed(TypeRef type)
{
    bool const is_range = type->kind == TypeKind::range || is_library_type(type, {"Range"});
    return is_list(type) ||
           (is_range && is_integer(type->arguments[0]) && integer_bits(type->arguments[0]) <= 64);
}

namespace {

/// Returns the view that replaces this call in the head of a loop, or an empty string. The pairs of
/// a view hold references, so the loop must destructure them immediately.
std::string view_for(Expr const& iterable, For const& loop)
{
    if (iterable.kind != ExprKind::call) {
        return {};
    }
    auto const& call = as<Call>(iterable);
    auto const has_positions = [](Expr const* argument) { return is_indexed(argument->type); };
    if (call.function->module || !call.function->owner ||
        !std::ranges::all_of(call.arguments, has_positions)) {
        return {};
    }
    std::string_view const name = call.function->name;
    if (name == "reversed" || name == "rev") {
        return "janus::backwards";
    }
    if (&iterable != loop.iterable || loop.pattern->kind != PatternKind::tuple) {
        return {};
    }
    if (name == "zip" && effect_of(*loop.iterable) != Effect::any) {
        return "janus::zipped";
    }
    return name == "enumerate" ? "janus::enumerated" : "";
}

/// Returns whether the body ends with `break` or `return`, and has no `continue`.
bool runs_at_most_once(For const& loop)
{
    struct Finder final : Visitor {
        using Visitor::visit;
        void visit(Expr*& slot) override
        {
            continues = continues || slot->kind == ExprKind::continue_;
            for_each_child(*slot, *this);
        }
        bool continues = false;
    } finder;
    Expr const* last = loop.body;
    while (last && (last->kind == ExprKind::block || last->kind == ExprKind::convert)) {
        if (last->kind == ExprKind::convert) {
            last = as<Convert>(*last).operand;
            continue;
        }
        auto const& block = as<Block>(*last);
        bool const has_last = !block.value && !block.statements.empty() &&
                              block.statements.back()->kind == StmtKind::expression;
        last = has_last ? as<ExprStmt>(*block.statements.back()).value : block.value;
    }
    if (!last || (last->kind != ExprKind::break_ && last->kind != ExprKind::return_)) {
        return false;
    }
    for_each_child(*loop.body, finder);
    return !finder.continues;
}

/// Returns whether a loop in the body may end the turn. Loops inside closures do not count.
bool has_yielding_loop(Expr& body)
{
    return any_node(body, nullptr, [](Stmt& node) { return may_yield(node); });
}

} // namespace

void Loops::begin_turn(Expr& body)
{
    if (!shape_.coroutine || !(shape_.counts_calls || has_yielding_loop(body))) {
        return;
    }
    body_.turn = names_.make("turn");
    if (shape_.reductions) {
        cpp::Expr limit = cpp::number(*shape_.reductions);
        add(declaration("janus::LimitedTurn", body_.turn,
                        cpp::construct("janus::LimitedTurn", {std::move(limit)})));
    } else {
        add(cpp::braced(cpp::declare("janus::FairTurn", body_.turn)));
    }
    if (shape_.counts_calls) {
        add(await_turn());
    }
}

cpp::Stmt Loops::await_turn() const
{
    return cpp::expression(cpp::prefix("co_await ", cpp::name(body_.turn)));
}

Stmts Loops::loop_body(Stmt& loop, Expr& body)
{
    body_.loop_stack.push_back(&loop);
    Stmts made = parts_.targets.into_block(body, Target{});
    body_.loop_stack.pop_back();
    if (may_yield(loop) && !body_.turn.empty() && !parts_.tight_loops.is_strip_mined(loop)) {
        made.insert(made.begin(), await_turn());
    }
    std::string const& next = body_.loops[&loop].next;
    if (next.empty()) {
        return made;
    }
    // The body gets its own block, because a `goto` must not jump past its declarations.
    Stmts labelled;
    labelled.push_back(cpp::block(std::move(made)));
    labelled.push_back(cpp::label(next));
    return labelled;
}

void Loops::end_label(Stmt const& loop)
{
    if (std::string const& end = body_.loops[&loop].end; !end.empty()) {
        add(cpp::label(end));
    }
}

void Loops::while_(Stmt& statement)
{
    auto& made = as<While>(statement);
    cpp::Expr condition = cpp::name("true");
    bool plain = true;
    TightLoop tight = parts_.tight_loops.open_loop(statement);
    bool const in_strips = !tight.strips.empty();
    Stmts body = block_of([&] {
        Bindings bindings;
        if (made.pattern) {
            cpp::Expr const matched = parts_.matches.subject(*made.condition);
            parts_.patterns.test(*made.pattern, matched, bindings);
            parts_.moves.plan_bindings(*made.condition, *made.pattern, /*copies=*/true);
            condition = all_of(bindings.conditions);
        } else if (made.condition) {
            condition = value(*made.condition, use_read);
        }
        // The condition stays in the head unless it needs statements, binds names, or the loop runs
        // in strips. Otherwise the body begins with a test and a `break`.
        plain = body_.out->empty() && bindings.locals.empty() && !(in_strips && made.condition);
        if (!plain) {
            add(cpp::if_(cpp::negate(std::move(condition)),
                         {cpp::statement(cpp::StmtKind::break_)}));
            parts_.matches.declare_bindings(bindings, /*copy=*/true, body_.usage);
        }
        add_all(loop_body(statement, *made.body));
    });
    bool const forever = !made.condition || !plain;
    cpp::Stmt loop = cpp::statement(forever ? cpp::StmtKind::loop : cpp::StmtKind::while_);
    if (!forever) {
        loop.value = std::move(condition);
    }
    if (in_strips) {
        loop.kind = cpp::StmtKind::range_for;
        loop.type = "[[maybe_unused]] auto const";
        loop.name = names_.make_for_outer_scope("iteration");
        loop.value = cpp::name("janus::endless");
    }
    loop.body = std::move(body);
    parts_.tight_loops.add_loop(std::move(loop), std::move(tight));
    // The C++ compiler cannot see that a loop over endless strips never ends.
    bool const is_endless = !made.condition || (made.condition->kind == ExprKind::boolean &&
                                                as<Integer>(*made.condition).low != 0);
    if (in_strips && is_endless && !breaks_out(*made.body)) {
        add(cpp::expression(cpp::call("janus::reached_unreachable", {})));
    }
    end_label(statement);
}

void Loops::for_(Stmt& statement)
{
    auto& made = as<For>(statement);
    if (receives(statement)) {
        parts_.channels.for_channel(made);
        return end_label(statement);
    }
    bool const counted = made.iterable->kind == ExprKind::range &&
                         !parts_.tight_loops.is_strip_mined(made) && for_range(made);
    if (!counted) {
        for_each(made);
    }
    end_label(statement);
}

bool Loops::for_range(For& loop)
{
    auto& range = as<RangeValue>(*loop.iterable);
    bool const named = loop.pattern->kind == PatternKind::binding;
    Local const* local = named ? as<BindingPattern>(*loop.pattern).local : nullptr;
    bool const literal_end = range.high->kind == ExprKind::integer;
    bool const plain = (range.exclusive || literal_end) && loop.pattern->type &&
                       is_integer(loop.pattern->type) && !(local && local->shared_cell);
    if (!plain || (!named && loop.pattern->kind != PatternKind::wildcard)) {
        return false;
    }
    // `i <= last` never fails if `last` is the maximum of its type. For narrow types, the smallest
    // of their maxima is assumed.
    bool const wide = integer_bits(loop.pattern->type) >= 64;
    std::uint64_t const largest =
        wide ? std::numeric_limits<std::int64_t>::max() : std::numeric_limits<std::int8_t>::max();
    if (!range.exclusive) {
        auto const& last = as<Integer>(*range.high);
        bool const negative = !last.huge && last.high >> 63 != 0;
        if (!negative && (last.high != 0 || last.low >= largest)) {
            return false;
        }
    }
    auto bounds = operands({{range.low, use_pass}, {range.high, use_pass}});
    std::string const type = module_.spell(loop.pattern->type);
    cpp::Expr end = bounds[1];
    bool const is_invariant =
        effect_of(*range.high) == Effect::none && range.high->kind != ExprKind::call;
    if (!is_invariant) {
        std::string const name = names_.make("end");
        add(cpp::declare(type + " const", name, end));
        end = cpp::name(name);
    }
    TightLoop tight = parts_.tight_loops.open_loop(
        loop,
        cpp::call(
            fmt::format("{}{}>", range.exclusive ? "janus::range_until<" : "janus::range<", type),
            {bounds[0], end}));
    std::string const name = names_.take(local && !local->name.empty() ? local->name : "i");
    if (local) {
        bind(local, cpp::name(name));
    }
    cpp::Stmt made = cpp::statement(cpp::StmtKind::count);
    made.first.push_back(cpp::declare(type, name, bounds[0]));
    made.value = cpp::binary(range.exclusive ? "<" : "<=", cpp::name(name), end);
    made.step.push_back(cpp::prefix("++", cpp::name(name)));
    IntegerFacts::Mark const mark = body_.facts.mark();
    if (local) {
        body_.facts.learn(*local, range);
    }
    made.body = loop_body(loop, *loop.body);
    body_.facts.forget(mark);
    parts_.tight_loops.add_loop(std::move(made), std::move(tight));
    return true;
}

cpp::Expr Loops::iterated(Expr& iterable, For& loop, bool is_viewed)
{
    if (std::string const view = view_for(iterable, loop); !view.empty()) {
        std::vector<cpp::Expr> parts;
        for (Expr* part : as<Call>(iterable).arguments) {
            parts.push_back(iterated(*part, loop, /*is_viewed=*/true));
        }
        cpp::Expr made = cpp::call(view, std::move(parts));
        if (is_viewed || !shape_.coroutine) {
            return made;
        }
        std::string const name = names_.make("items");
        add(cpp::declare("auto const", name, std::move(made)));
        return cpp::name(name);
    }
    bool const place = root_of(iterable) != nullptr || iterable.kind == ExprKind::global;
    // A view must behave like the new list that it replaces, which would not see later writes
    // through a slice or a `let`.
    bool const is_snapshot =
        &iterable != loop.iterable && (!root_of(iterable) || is_mutable_place(iterable));
    Accesses body_accesses = accesses_of(*loop.body);
    body_accesses.waits = body_accesses.waits || loop.may_yield;
    bool const is_slice = iterable.type->kind == TypeKind::slice;
    bool const changes = ((place || is_slice) && is_changed_by(body_accesses, iterable)) ||
                         (place && is_snapshot && !analyse_iteration(loop));
    if (&iterable == loop.iterable && runs_at_most_once(loop)) {
        parts_.reuse.needs_only_first(iterable);
        // A copy of the whole table would make the body's change of the table take linear time.
        if (changes && (is_map(iterable.type) || is_library_type(iterable.type, {"Set"}))) {
            std::string const name = names_.make("first");
            add(cpp::declare("auto const", name,
                             cpp::method(value(iterable), "take", {cpp::name("1")})));
            return cpp::name(name);
        }
    }
    cpp::Expr made = value(iterable, place && changes ? use_take : use_read);
    if (is_slice && changes) {
        made = parts_.operands.snapshot(iterable, std::move(made));
    }
    // A range-for keeps a temporary alive, but not behind a view. A coroutine stores it anyway.
    bool const fresh = iterable.kind == ExprKind::call || iterable.kind == ExprKind::list ||
                       iterable.kind == ExprKind::range;
    bool const held = made.kind == cpp::ExprKind::name;
    bool const lasts = is_viewed ? iterable.kind == ExprKind::range : fresh && !shape_.coroutine;
    if (place ? !changes : (held || lasts)) {
        return made;
    }
    std::string const name = names_.make("items");
    add(declaration(module_.spell(iterable.type) + " const", name, std::move(made)));
    return cpp::name(name);
}

std::string Loops::loop_variable(For& loop, std::string& type, Stmts& before)
{
    Pattern& pattern = *loop.pattern;
    bool const small = pattern.type && is_scalar(pattern.type);
    auto const used = [&](Local const* local) { return body_.usage.uses(local); };
    if (pattern.kind == PatternKind::binding && !as<BindingPattern>(pattern).inner) {
        Local const* local = as<BindingPattern>(pattern).local;
        type = (used(local) ? "" : "[[maybe_unused]] ") + module_.spell(pattern.type) +
               (small ? " const" : " const&");
        std::string const name = names_.take(local->name.empty() ? "item" : local->name);
        bind(local, cpp::name(name));
        if (!local->shared_cell) {
            return name;
        }
        std::string const cell = names_.take(local->name);
        bind(local, cpp::name(cell));
        before = collected([&] { parts_.statements.declare_cell(*local, cpp::name(name)); });
        return name;
    }
    // A tuple of plain names becomes a structured binding, provided that one of them is used.
    if (pattern.kind == PatternKind::tuple) {
        std::string names;
        bool plain = true;
        bool any = false;
        for (Pattern* element : as<ManyPattern>(pattern).elements) {
            plain = plain && element->kind == PatternKind::binding &&
                    !as<BindingPattern>(*element).inner &&
                    !as<BindingPattern>(*element).local->shared_cell;
            any = any || (plain && used(as<BindingPattern>(*element).local));
        }
        if (plain && any) {
            for (Pattern* element : as<ManyPattern>(pattern).elements) {
                Local const* local = as<BindingPattern>(*element).local;
                std::string const name = names_.take(local->name);
                bind(local, cpp::name(name));
                names += (names.empty() ? "" : ", ") + name;
            }
            type = "auto const&";
            return fmt::format("[{}]", names);
        }
    }
    std::string const item = names_.make("item");
    type = "[[maybe_unused]] auto const&";
    Bindings bindings;
    parts_.patterns.test(pattern, cpp::name(item), bindings);
    before =
        collected([&] { parts_.matches.declare_bindings(bindings, /*copy=*/false, body_.usage); });
    return item;
}

void Loops::for_each(For& loop)
{
    cpp::Expr items = iterated(*loop.iterable, loop, parts_.tight_loops.is_strip_mined(loop));
    cpp::Stmt made = cpp::statement(cpp::StmtKind::range_for);
    TightLoop tight = parts_.tight_loops.open_loop(loop);
    made.name = loop_variable(loop, made.type, made.body);
    made.value = std::move(items);
    IntegerFacts::Mark const mark = body_.facts.mark();
    if (loop.iterable->kind == ExprKind::range && as<RangeValue>(*loop.iterable).exclusive &&
        loop.pattern->kind == PatternKind::binding && !tight.strips.empty()) {
        body_.facts.learn(*as<BindingPattern>(*loop.pattern).local, as<RangeValue>(*loop.iterable));
    }
    cpp::append(made.body, loop_body(loop, *loop.body));
    body_.facts.forget(mark);
    parts_.tight_loops.add_loop(std::move(made), std::move(tight));
}

} // namespace janus::lowering
