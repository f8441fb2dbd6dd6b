//! Optimises loops whose iterations only compute, in constant time. Such a tight loop checks for
//! the end of the turn and for shared lists outside of its iterations.

#include "lowering/bodies/parts.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace janus::lowering {

using namespace semantics;

namespace {

std::optional<Computation> constant_time_iteration(Stmt& loop)
{
    if (loop.kind == StmtKind::for_ && !is_indexed(as<For>(loop).iterable->type)) {
        return std::nullopt;
    }
    auto iteration = analyse_iteration(loop);
    return iteration && iteration->is_constant_time ? iteration : std::nullopt;
}

/// Returns whether two variables of the iteration may be the same list, because one is a reference.
bool has_aliases(Computation const& iteration)
{
    int changing = 0;
    bool refers = false;
    for (auto const& [local, use] : iteration.variables) {
        bool const is_reference = local->reference || local->self;
        refers = refers || is_reference;
        changing +=
            is_reference || (!is_scalar(local->type) && (local->mutable_ || local->assigned));
    }
    return refers && changing > 1;
}

/// The list that an access indexes, which is either `list` or `list[row]`.
struct ListPath {
    Expr* list = nullptr;
    Expr* row = nullptr;
    bool is_written = false;
};

Local const* local_of(Expr const* node)
{
    return node && node->kind == ExprKind::local ? as<LocalRef>(*node).local : nullptr;
}

/// Returns the list that holds the element, if that list is the same in every iteration.
std::optional<ListPath> invariant_path(Index const& element, Computation const& iteration)
{
    ListPath path{element.base};
    if (element.base->kind == ExprKind::index) {
        path = {as<Index>(*element.base).base, as<Index>(*element.base).index};
    }
    auto const list = iteration.variables.find(local_of(path.list));
    if (list == iteration.variables.end() || !is_list(path.list->type) ||
        list->second.depth < (path.row ? 2 : 1)) {
        return std::nullopt;
    }
    if (path.row && !(iteration.variables.contains(local_of(path.row)) &&
                      effect_of(*path.row) == Effect::none)) {
        return std::nullopt;
    }
    path.is_written = list->second.is_written;
    return path;
}

/// Returns the capture list of an outlined loop. A constant that only selects a hoisted row does
/// not appear in `body`, and clang would warn about its capture.
std::vector<std::string> outlined_captures(std::vector<std::string> const& constants,
                                           std::vector<cpp::Stmt> const& body)
{
    std::vector<std::string> captures{"&"};
    for (std::string const& name : constants) {
        if (cpp::mentions(body, name)) {
            captures.push_back(fmt::format("{} = {}", name, name));
        }
    }
    return captures;
}

/// Calls `visit` for each `break` and `continue` of the loop with this body, which contains no
/// further loop. A `break` inside a `switch` belongs to the `switch`.
template <class Visit>
void for_each_jump(std::vector<cpp::Stmt>& body, bool in_switch, Visit const& visit)
{
    for (cpp::Stmt& one : body) {
        if (one.kind == cpp::StmtKind::continue_ ||
            (one.kind == cpp::StmtKind::break_ && !in_switch)) {
            visit(one);
        }
        for_each_jump(one.body, in_switch, visit);
        for_each_jump(one.otherwise, in_switch, visit);
        for (cpp::SwitchCase& entry : one.cases) {
            for_each_jump(entry.body, /*in_switch=*/true, visit);
        }
    }
}

/// Turns the body of a loop into the body of a lambda. If the loop has a `break`, the lambda
/// returns whether to continue.
void replace_jumps_by_returns(std::vector<cpp::Stmt>& body)
{
    bool has_break = false;
    for_each_jump(body, /*in_switch=*/false, [&](cpp::Stmt const& jump) {
        has_break = has_break || jump.kind == cpp::StmtKind::break_;
    });
    for_each_jump(body, /*in_switch=*/false, [&](cpp::Stmt& jump) {
        jump.value = cpp::name(jump.kind == cpp::StmtKind::break_ ? "false" : "true");
        jump.has_value = has_break;
        jump.kind = cpp::StmtKind::return_;
        jump.keyword = "return";
    });
    if (has_break) {
        body.push_back(cpp::jump("return", cpp::name("true")));
    }
}

} // namespace

bool TightLoops::is_strip_mined(Stmt& loop) const
{
    return may_yield(loop) && !body_.turn.empty() && constant_time_iteration(loop);
}

TightLoop TightLoops::open_loop(Stmt& loop, std::optional<cpp::Expr> positions)
{
    names_.open();
    TightLoop tight;
    auto const iteration = constant_time_iteration(loop);
    if (!iteration) {
        return tight;
    }
    if (is_strip_mined(loop)) {
        tight.strips = names_.make_for_outer_scope("strips");
    }
    // Without strips, the head of the loop runs after the hoisting, so it must not change the
    // lists.
    Expr* const head = loop.kind == StmtKind::for_ ? as<For>(loop).iterable : nullptr;
    bool const head_is_harmless =
        !head || !tight.strips.empty() ||
        ((root_of(*head) || head->kind == ExprKind::range) && effect_of(*head) != Effect::any);
    if (head_is_harmless && !has_aliases(*iteration)) {
        tight.lists = hoist(*iteration, !tight.strips.empty() && !iteration->leaves);
    }
    if (head && head->kind == ExprKind::range && !tight.strips.empty()) {
        positions = cpp::method(cpp::name(tight.strips), "items", {});
    }
    tight.positions = std::move(positions);
    if (tight.positions && !iteration->leaves) {
        prove_bounds(as<For>(loop), *iteration, tight);
    }
    if (!shape_.coroutine || iteration->leaves || (tight.strips.empty() && tight.lists.empty())) {
        return tight;
    }
    tight.is_outlined = true;
    keep_in_registers(head ? *as<For>(loop).body : *as<While>(loop).body, *iteration, tight);
    if (!head && as<While>(loop).condition) {
        keep_in_registers(*as<While>(loop).condition, *iteration, tight);
    }
    return tight;
}

void TightLoops::keep_in_registers(Expr& part, Computation const& iteration, TightLoop& tight)
{
    bool const lends = std::ranges::any_of(body_.usage.bound, &Local::reference);
    for (Local const* local : local_usage_in(part).used) {
        if (lends && (local->mutable_ || local->assigned)) {
            continue; // A reference may alias this variable.
        }
        cpp::Expr const outside = body_.locals.contains(local) ? body_.locals[local] : cpp::Expr();
        if (!iteration.variables.contains(local) || !is_numeric(local->type) ||
            local->shared_cell || local->reference || local->self ||
            local->kind > LocalKind::parameter || outside.kind != cpp::ExprKind::name ||
            !tight.copied.emplace(local, outside).second) {
            continue;
        }
        if (!iteration.variables.at(local).is_written) {
            tight.constants.push_back(outside.text);
        } else if (!tight.strips.empty() && !body_.deferred.contains(local)) {
            std::string const name =
                names_.make_for_outer_scope(temporary_name(outside.text, "copy"));
            tight.numbers.push_back({module_.spell(local->type), name, outside});
            body_.locals[local] = cpp::name(name);
        }
    }
}

std::vector<HoistedList> TightLoops::hoist(Computation const& iteration, bool also_to_read)
{
    std::vector<std::pair<Index const*, ListPath>> found;
    for (Index const* element : iteration.elements) {
        bool const is_its_row = !found.empty() && found.back().first->base == element;
        if (auto const path = invariant_path(*element, iteration); path && !is_its_row) {
            found.emplace_back(element, *path);
        }
    }
    // C++ compilers optimise a loop that only reads well enough outside of a coroutine.
    if (!also_to_read &&
        std::ranges::none_of(found, [](auto& one) { return one.second.is_written; })) {
        return {};
    }
    std::vector<HoistedList> made;
    std::map<std::pair<Local const*, Local const*>, std::string> names;
    for (auto const& [element, path] : found) {
        std::string& name = names[{local_of(path.list), local_of(path.row)}];
        if (name.empty()) {
            name = names_.make_for_outer_scope(
                fmt::format("{}_{}", local_of(path.list)->name,
                            path.row ? local_of(path.row)->name : "elements"));
            cpp::Expr const list = value(*path.list);
            made.push_back({name,
                            path.is_written ? list : cpp::call("std::as_const", {list}),
                            path.row ? std::optional(value(*path.row)) : std::nullopt,
                            {}});
        }
        body_.hoisted[element].list = name;
    }
    return made;
}

void TightLoops::prove_bounds(For& loop, Computation const& iteration, TightLoop& tight)
{
    std::set<std::pair<std::string, Local const*>> proved;
    for (Index const* element : iteration.elements) {
        Local const* const at = local_of(element->index);
        bool const counts = loop.pattern->kind == PatternKind::binding &&
                            as<BindingPattern>(*loop.pattern).local == at;
        if (!body_.hoisted.contains(element) || !(counts || iteration.variables.contains(at)) ||
            effect_of(*element->index) != Effect::none) {
            continue;
        }
        if (tight.in_bounds.empty()) {
            tight.in_bounds = names_.make_for_outer_scope("in_bounds");
        }
        HoistedAccess& hoisted = body_.hoisted[element];
        hoisted.in_bounds = tight.in_bounds;
        if (proved.emplace(hoisted.list, at).second) {
            std::ranges::find(tight.lists, hoisted.list, &HoistedList::name)
                ->indices.push_back(counts ? std::nullopt : std::optional(value(*element->index)));
        }
    }
}

cpp::Expr TightLoops::hoisted_element(Index const& element, std::string access, cpp::Expr at)
{
    HoistedAccess const& hoisted = body_.hoisted[&element];
    std::vector arguments{std::move(at)};
    if (!hoisted.in_bounds.empty()) {
        arguments.push_back(cpp::name(hoisted.in_bounds));
    }
    return cpp::method(cpp::name(hoisted.list), std::move(access), std::move(arguments));
}

/// Returns the call of `janus::run_strip` that replaces a range-for loop over one strip.
cpp::Stmt TightLoops::run_strip(cpp::Stmt loop, TightLoop const& tight)
{
    cpp::Lambda body;
    body.body = std::move(loop.body);
    if (loop.name.starts_with('[')) { // A structured binding cannot be a parameter.
        std::string const item = names_.make_for_outer_scope("item");
        body.body.insert(body.body.begin(), cpp::declare(loop.type, loop.name, cpp::name(item)));
        loop.name = item;
    }
    replace_jumps_by_returns(body.body);
    body.captures = outlined_captures(tight.constants, body.body);
    body.parameters.push_back({loop.type, loop.name});
    std::vector<cpp::Expr> variables;
    for (HoistedList const& list : tight.lists) {
        body.parameters.push_back({"auto&", list.name});
        std::vector parts{list.list};
        if (list.row) {
            parts.push_back(*list.row);
        }
        for (auto const& index : list.indices) {
            parts.push_back(index.value_or(cpp::name("janus::loop_counter")));
        }
        variables.push_back(
            cpp::call(list.row ? "janus::hoist_row" : "janus::hoist", std::move(parts)));
    }
    for (PromotedNumber const& number : tight.numbers) {
        body.parameters.push_back({number.type + "&", number.name});
        variables.push_back(cpp::call("janus::promote", {number.variable}));
    }
    if (!tight.in_bounds.empty()) {
        body.parameters.push_back({"bool", tight.in_bounds});
    }
    variables.insert(variables.begin(), {cpp::name(tight.strips), cpp::lambda(std::move(body))});
    cpp::Stmt made = cpp::expression(cpp::call("janus::run_strip", std::move(variables)));
    made.span = loop.span;
    return made;
}

/// Returns the declarations of the hoisted lists followed by the loop. This form serves the loops
/// that `janus::run_strip` cannot run, because they have no strips or may leave the function.
Stmts TightLoops::with_hoisted_lists(cpp::Stmt loop, TightLoop const& tight)
{
    Stmts made;
    std::vector<cpp::Expr> checks;
    for (HoistedList const& list : tight.lists) {
        std::vector parts{list.list};
        if (list.row) {
            parts.push_back(*list.row);
        }
        made.push_back(
            cpp::braced(cpp::declare("janus::Hoisted", list.name, cpp::construct("", parts))));
        for (auto const& index : list.indices) {
            checks.push_back(cpp::method(cpp::name(list.name), index ? "has" : "has_all",
                                         {index ? *index : *tight.positions}));
        }
    }
    loop.unrolled = !tight.strips.empty() || !checks.empty();
    if (!checks.empty()) {
        std::string const checked = names_.make_for_outer_scope("all_in_bounds");
        made.push_back(cpp::declare("bool const", checked, all_of(std::move(checks))));
        cpp::Lambda body{.captures = {"&"},
                         .parameters = {{"bool", tight.in_bounds}},
                         .result = {},
                         .body = {std::move(loop)}};
        loop = cpp::expression(
            cpp::call("janus::versioned", {cpp::name(checked), cpp::lambda(std::move(body))}));
    }
    made.push_back(std::move(loop));
    if (!tight.is_outlined) {
        return made;
    }
    cpp::Lambda lambda;
    lambda.captures = outlined_captures(tight.constants, made);
    lambda.body = std::move(made);
    return {cpp::expression(cpp::call("janus::outlined", {cpp::lambda(std::move(lambda))}))};
}

void TightLoops::add_loop(cpp::Stmt made, TightLoop tight)
{
    cpp::Stmt outer = cpp::statement(cpp::StmtKind::block);
    bool const in_strips = !tight.strips.empty();
    if (in_strips) {
        cpp::Expr const strips = cpp::name(tight.strips);
        cpp::Expr items = std::exchange(made.value, cpp::method(strips, "next", {}));
        outer.kind = cpp::StmtKind::count;
        outer.first.push_back(
            cpp::declare("auto", tight.strips,
                         cpp::call("janus::Strips", {cpp::name(body_.turn), std::move(items)})));
        outer.value = cpp::method(strips, "remain", {});
        outer.body.push_back(parts_.loops.await_turn());
    }
    if (in_strips || !tight.lists.empty()) {
        made.span = body_.pending.span;
    }
    if (in_strips && tight.is_outlined) {
        outer.body.push_back(run_strip(std::move(made), tight));
    } else {
        cpp::append(outer.body, with_hoisted_lists(std::move(made), tight));
    }
    names_.close();
    body_.hoisted.clear();
    for (auto& [local, outside] : tight.copied) {
        body_.locals[local] = std::move(outside);
    }
    add(std::move(outer.body.size() == 1 ? outer.body[0] : outer));
}

} // namespace janus::lowering
