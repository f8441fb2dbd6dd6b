#include "lowering/bodies/reuse.hpp"

#include "lowering/bodies/parts.hpp"
#include "semantics/program/places.hpp"

namespace janus::lowering {

using namespace semantics;

/// Returns `element` if the expression is `[element]`, and otherwise null.
static Expr* single_element(Expr const& list)
{
    bool const is_single = list.kind == ExprKind::list && is_list(list.type) &&
                           !list.copies_objects && as<Many>(list).elements.size() == 1;
    return is_single ? as<Many>(list).elements[0] : nullptr;
}

void Reuse::append(ownership::Append const& parts)
{
    Expr& target = *parts.head;
    TypeRef const type = parts.tails[0]->type;
    Path const path = *ownership::copied_place(target);
    bool const may_be_viewed =
        is_list(type) && (!path.local || path.local->has_alias || path.local->self ||
                          path.local->reference || path.has(PathStep::Kind::view));
    std::string const before =
        parts.restores_head ? temporary("before", type, parts_.places.place(target)) : "";
    // Every tail is complete before the place changes, because a tail may read the place or panic.
    std::vector<cpp::Expr> tails;
    for (Expr* const tail : parts.tails) {
        Expr& added = single_element(*tail) ? *single_element(*tail) : *tail;
        cpp::Expr made = value(added, &added == tail ? use_pass : use_store);
        if ((parts.tails.size() > 1 || parts.restores_head || !path.is_fixed()) &&
            effect_of(added) != Effect::none && !is_temporary(made) && !is_void(added.type)) {
            made = cpp::name(temporary(hint_for(added), added.type, std::move(made)));
            made = &added == tail || is_small(added.type) ? made : cpp::move(made);
        }
        tails.push_back(std::move(made));
    }
    if (parts.restores_head) {
        add(cpp::assign(parts_.places.place(target), cpp::move(cpp::name(before))));
    }
    for (std::size_t at = 0; at < tails.size(); ++at) {
        auto const lookup = arguments_of(target);
        cpp::Expr place = lookup.empty() ? parts_.places.place(target)
                                         : cpp::method(parts_.places.place(*lookup[0]), "slot",
                                                       {value(*lookup[1], use_pass)});
        if (may_be_viewed && at == 0) {
            place = cpp::call("janus::without_views", {std::move(place)});
        }
        add(cpp::expression(
            is_list(type) ? cpp::method(place, single_element(*parts.tails[at]) ? "push" : "extend",
                                        {tails[at]})
                          : cpp::binary("+=", place, tails[at])));
    }
}

std::optional<cpp::Expr> Reuse::appended(Binary& joined)
{
    Expr* const element =
        ownership::as_concatenation(joined) ? single_element(*joined.right) : nullptr;
    if (!element) {
        return std::nullopt;
    }
    return cpp::call("janus::appended", operands({{joined.left, use_take}, {element, use_store}},
                                                 OperandOrder::unspecified, &joined));
}

std::optional<cpp::Expr> Reuse::accumulated(std::optional<ownership::EntryAccess> const& write)
{
    if (!write || !is_map(write->collection->type) || can_move(*write->collection) ||
        write->value->kind != ExprKind::binary || !is_numeric(write->value->type) ||
        effect_of(*write->value) == Effect::any) {
        return std::nullopt;
    }
    Expr& old = *as<Binary>(*write->value).left;
    bool const has_default = old.kind == ExprKind::coalesce;
    auto const read = ownership::entry_read(has_default ? *as<Coalesce>(old).operand : old);
    Expr* const start = has_default ? as<Coalesce>(old).otherwise : read ? read->value : nullptr;
    if (!read || !start ||
        (start->kind != ExprKind::integer && start->kind != ExprKind::floating) ||
        !ownership::is_same_expression(*read->collection, *write->collection) ||
        !ownership::is_same_expression(*read->key, *write->key)) {
        return std::nullopt;
    }
    cpp::Lambda next;
    next.captures.push_back("&");
    next.body = block_of([&] {
        std::string const name = names_.make(unused_hint("before"));
        next.parameters.push_back({module_.spell(old.type), name, false});
        body_.evaluated[&old] = cpp::name(name);
        body_.pending.span = write->value->span;
        add(cpp::jump("return", value(*write->value)));
    });
    return cpp::method(
        parts_.places.place(*write->collection), "update_in_place",
        {value(*write->key, use_pass), value(*start, use_pass), cpp::lambda(std::move(next))});
}

void Reuse::prepare(Call const& call)
{
    if (ownership::library_method(call, {"first"})) {
        needs_only_first(*call.arguments[0]);
    } else if (ownership::is_isolated_update(module_.program, call) &&
               ownership::is_appending_closure(*call.arguments.back())) {
        borrowing_.insert(as<Closure>(*call.arguments.back()).function);
    }
}

/// Calls a method of a map that moves from an entry. `may_be_plain(entry)` must be true.
static cpp::Expr moving_method(cpp::Expr map, std::string const& name,
                               std::vector<cpp::Expr> arguments, TypeRef entry)
{
    if (ownership::resources_of(entry) == ownership::Resources::none) {
        return cpp::method(std::move(map), name, std::move(arguments));
    }
    arguments.insert(arguments.begin(), std::move(map));
    return cpp::call(optimisation(name, entry), std::move(arguments));
}

cpp::Expr Reuse::method(Call const& call, cpp::Expr receiver, std::string const& name,
                        std::vector<cpp::Expr> arguments) const
{
    Expr const& self = *call.arguments[0];
    TypeRef const entry = is_map(self.type) ? self.type->arguments[1] : nullptr;
    bool const can_take_entry = entry && body_.liveness.is_last(call) &&
                                parts_.moves.is_owned(self) && ownership::may_be_plain(entry);
    if (name == "update" && ownership::is_isolated_update(module_.program, call)) {
        // A `janus::Function` around an appending closure would take the entry before it runs.
        if (is_small(entry) || (arguments.back().kind == cpp::ExprKind::lambda &&
                                borrowing_.contains(named_function(*call.arguments.back())))) {
            return cpp::method(std::move(receiver), "update_in_place", std::move(arguments));
        }
        if (can_take_entry && ownership::holds_storage(entry)) {
            return moving_method(std::move(receiver), "update_in_place", std::move(arguments),
                                 entry);
        }
    }
    if (can_take_entry && ownership::entry_read(call)) {
        cpp::Expr taken = moving_method(std::move(receiver), "take_value", {arguments[0]}, entry);
        return arguments.size() == 1 ? taken : cpp::method(taken, "unwrap_or", {arguments[1]});
    }
    if (name == "slice" && ownership::can_share_parts(self.type)) {
        arguments.insert(arguments.begin(), std::move(receiver));
        return cpp::call(optimisation("sublist", self.type), std::move(arguments));
    }
    // `items.rev().take(n)` reads only `n` elements.
    if (name == "take" && is_list(self.type) &&
        ownership::library_method(self, {"rev", "reversed"}) &&
        !is_iterator(as<Call>(self).arguments[0]->type) && receiver.kind == cpp::ExprKind::call &&
        receiver.parts[0].kind == cpp::ExprKind::member) {
        receiver.parts[0].text = "iter";
        return cpp::method(cpp::method(cpp::method(receiver, "rev", {}), name, arguments),
                           "to_list", {});
    }
    if (only_first_.contains(&call) && is_map(self.type) &&
        ownership::library_method(call, {"keys", "values", "entries"})) {
        arguments.push_back(cpp::literal("1", cpp::Literal::number));
    }
    return cpp::method(std::move(receiver), name, std::move(arguments));
}

} // namespace janus::lowering
