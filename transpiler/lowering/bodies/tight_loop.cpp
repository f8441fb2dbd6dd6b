// Loops whose rounds only compute, and briefly: fairness and sharing are seen to outside of them
// (decision 83).
#include "lowering/bodies/body.hpp"

#include <algorithm>

namespace janus::lowering {

using namespace semantics;

namespace {

std::optional<Computation> constant_time_iteration(Stmt& loop)
{
    if (loop.kind == StmtKind::for_ && !is_indexed(as<For>(loop).iterable->type))
        return std::nullopt;
    auto iteration = analyse_iteration(loop);
    return iteration && iteration->is_constant_time ? iteration : std::nullopt;
}

/// Through a reference, two of its variables may be the same list.
bool has_aliases(Computation const& iteration)
{
    int changing = 0;
    bool refers = false;
    for (auto const& [local, use] : iteration.variables) {
        bool const is_reference = local->reference || local->self;
        refers = refers || is_reference;
        changing +=
            is_reference || (!is_small(local->type) && (local->mutable_ || local->assigned));
    }
    return refers && changing > 1;
}

/// `list` or `list[row]`.
struct ListPath {
    Expr* list = nullptr;
    Expr* row = nullptr;
    bool is_written = false;
};

Local const* local_of(Expr const* node)
{
    return node && node->kind == ExprKind::local ? as<LocalRef>(*node).local : nullptr;
}

/// The way to the element, if it is the same in each round.
std::optional<ListPath> invariant_path(Index const& element, Computation const& iteration)
{
    ListPath path{element.base};
    if (element.base->kind == ExprKind::index)
        path = {as<Index>(*element.base).base, as<Index>(*element.base).index};
    auto const list = iteration.variables.find(local_of(path.list));
    if (list == iteration.variables.end() || !is_list(path.list->type) ||
        list->second.depth < (path.row ? 2 : 1))
        return std::nullopt;
    if (path.row &&
        !(iteration.variables.contains(local_of(path.row)) && effect_of(*path.row) == Effect::none))
        return std::nullopt;
    path.is_written = list->second.is_written;
    return path;
}

} // namespace

bool Body::is_strip_mined(Stmt& loop) const
{
    return may_yield(loop) && !turn_.empty() && constant_time_iteration(loop);
}

Body::TightLoop Body::open_loop(Stmt& loop, std::optional<cpp::Expr> positions)
{
    names_.open();
    TightLoop tight;
    auto const iteration = constant_time_iteration(loop);
    if (!iteration)
        return tight;
    if (is_strip_mined(loop))
        tight.strips = names_.make_for_outer_scope("strips");
    // Without strips the head of the loop runs behind the hoists, and must leave the lists alone.
    Expr* const head = loop.kind == StmtKind::for_ ? as<For>(loop).iterable : nullptr;
    bool const head_is_harmless =
        !head || !tight.strips.empty() ||
        ((root_of(*head) || head->kind == ExprKind::range) && effect_of(*head) != Effect::any);
    if (head_is_harmless && !has_aliases(*iteration))
        tight.hoists = hoist(*iteration, !tight.strips.empty() && !iteration->leaves);
    if (head && head->kind == ExprKind::range && !tight.strips.empty())
        positions = cpp::method(cpp::name(tight.strips), "items", {});
    if (positions && !iteration->leaves)
        prove_bounds(as<For>(loop), *iteration, *positions, tight);
    if (!shape_.coroutine || iteration->leaves || (tight.strips.empty() && tight.hoists.empty()))
        return tight;
    tight.captures.push_back("&");
    keep_in_registers(head ? *as<For>(loop).body : *as<While>(loop).body, *iteration, tight);
    if (!head && as<While>(loop).condition)
        keep_in_registers(*as<While>(loop).condition, *iteration, tight);
    return tight;
}

/// Numbers that only this function reaches are copied, so that no write to an element can change
/// them. Those that the loop changes go back at its end (scalar promotion), which a panic skips.
void Body::keep_in_registers(Expr& part, Computation const& iteration, TightLoop& tight)
{
    bool const lends = std::ranges::any_of(usage_.bound, &Local::reference);
    for (Local const* local : local_usage_in(part).used) {
        if (lends && (local->mutable_ || local->assigned))
            continue; // it may have a second name
        cpp::Expr const outside = locals_.contains(local) ? locals_[local] : cpp::Expr();
        if (!iteration.variables.contains(local) || !is_numeric(local->type) ||
            local->shared_cell || local->reference || local->self ||
            local->kind > LocalKind::parameter || outside.kind != cpp::ExprKind::name ||
            !tight.copied.emplace(local, outside).second)
            continue;
        if (!iteration.variables.at(local).is_written) {
            tight.captures.push_back(outside.text + " = " + outside.text);
        } else if (!tight.strips.empty() && !deferred_.contains(local)) {
            std::string const name = names_.make_for_outer_scope(outside.text + "_here");
            tight.hoists.push_back(cpp::declare(module_.spell(local->type), name, outside));
            locals_[local] = cpp::name(name);
            tight.write_backs.push_back(cpp::assign(outside, locals_[local]));
        }
    }
}

Body::Stmts Body::hoist(Computation const& iteration, bool also_to_read)
{
    std::vector<std::pair<Index const*, ListPath>> found;
    for (Index const* element : iteration.elements) {
        bool const is_its_row = !found.empty() && found.back().first->base == element;
        if (auto const path = invariant_path(*element, iteration); path && !is_its_row)
            found.emplace_back(element, *path);
    }
    // In a plain function that writes nothing, C++ compilers need no help.
    if (!also_to_read &&
        std::none_of(found.begin(), found.end(), [](auto& one) { return one.second.is_written; }))
        return {};
    Stmts made;
    std::map<std::pair<Local const*, Local const*>, std::string> names;
    for (auto const& [element, path] : found) {
        std::string& name = names[{local_of(path.list), local_of(path.row)}];
        if (name.empty()) {
            name = names_.make_for_outer_scope(
                std::string(local_of(path.list)->name) + "_" +
                std::string(path.row ? local_of(path.row)->name : "elements"));
            cpp::Expr const list = value(*path.list);
            std::vector parts{path.is_written ? list : cpp::call("std::as_const", {list})};
            if (path.row)
                parts.push_back(value(*path.row));
            made.push_back(cpp::declare("janus::Hoisted", name, cpp::construct("", parts)));
            made.back().braced = true;
        }
        hoisted_[element].list = name;
    }
    return made;
}

/// Of elements at the loop's own variable, or at one that never changes.
void Body::prove_bounds(For& loop, Computation const& iteration, cpp::Expr const& positions,
                        TightLoop& tight)
{
    std::set<std::pair<std::string, Local const*>> proved;
    for (Index const* element : iteration.elements) {
        Local const* const at = local_of(element->index);
        bool const counts = loop.pattern->kind == PatternKind::binding &&
                            as<BindingPattern>(*loop.pattern).local == at;
        if (!hoisted_.contains(element) || !(counts || iteration.variables.contains(at)) ||
            effect_of(*element->index) != Effect::none)
            continue;
        if (tight.in_bounds.empty())
            tight.in_bounds = names_.make_for_outer_scope("in_bounds");
        Hoisted& hoisted = hoisted_[element];
        hoisted.in_bounds = tight.in_bounds;
        if (proved.emplace(hoisted.list, at).second)
            tight.proofs.push_back(cpp::method(cpp::name(hoisted.list), counts ? "has_all" : "has",
                                               {counts ? positions : value(*element->index)}));
    }
}

cpp::Expr Body::hoisted_element(Index const& element, std::string access, cpp::Expr at)
{
    Hoisted const& hoisted = hoisted_[&element];
    std::vector arguments{std::move(at)};
    if (!hoisted.in_bounds.empty())
        arguments.push_back(cpp::name(hoisted.in_bounds));
    return cpp::method(cpp::name(hoisted.list), std::move(access), std::move(arguments));
}

void Body::add_loop(cpp::Stmt made, TightLoop tight)
{
    std::string const proved = tight.proofs.empty() ? "" : names_.make_for_outer_scope("proved");
    names_.close();
    hoisted_.clear();
    for (auto& [local, outside] : tight.copied)
        locals_[local] = std::move(outside);
    if (tight.strips.empty() && tight.hoists.empty())
        return add(std::move(made));
    cpp::Stmt outer = cpp::statement(cpp::StmtKind::block);
    if (!tight.strips.empty()) {
        cpp::Expr const strips = cpp::name(tight.strips);
        cpp::Expr items = std::exchange(made.value, cpp::method(strips, "next", {}));
        outer.kind = cpp::StmtKind::count;
        outer.first.push_back(
            cpp::declare("auto", tight.strips,
                         cpp::call("janus::Strips", {cpp::name(turn_), std::move(items)})));
        outer.value = cpp::method(strips, "remain", {});
        outer.body.push_back(await_turn());
    }
    made.span = pending_.span;
    made.unrolled = !tight.strips.empty() || !tight.proofs.empty();
    if (!tight.proofs.empty()) {
        tight.hoists.push_back(cpp::declare("bool const", proved, all_of(std::move(tight.proofs))));
        cpp::Lambda loop{{"&"}, {{"bool", tight.in_bounds}}, {}, false, {std::move(made)}};
        made = cpp::expression(
            cpp::call("janus::versioned", {cpp::name(proved), cpp::lambda(std::move(loop))}));
    }
    Stmts inside = std::move(tight.hoists);
    inside.push_back(std::move(made));
    std::ranges::move(tight.write_backs, std::back_inserter(inside));
    if (!tight.captures.empty()) {
        cpp::Lambda lambda;
        lambda.captures = std::move(tight.captures);
        lambda.body = std::exchange(inside, {});
        inside.push_back(
            cpp::expression(cpp::call("janus::outlined", {cpp::lambda(std::move(lambda))})));
    }
    std::move(inside.begin(), inside.end(), std::back_inserter(outer.body));
    add(std::move(outer.body.size() == 1 ? outer.body[0] : outer));
}

} // namespace janus::lowering
