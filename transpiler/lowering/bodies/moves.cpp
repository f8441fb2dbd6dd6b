//! Avoids copies, by moving dead values and by changing collections in place.

#include <algorithm>

#include "lowering/bodies/parts.hpp"
#include "ownership/storage.hpp"
#include "semantics/program/places.hpp"

namespace janus::lowering {

using namespace semantics;
using ownership::Resources;

// -- Moves

std::string optimisation(std::string_view name, TypeRef type)
{
    bool const is_plain = ownership::resources_of(type) == Resources::none;
    return (is_plain ? "janus::" : "janus::if_plain::") + std::string(name);
}

static cpp::Expr move_unless(Resources at_risk, cpp::Expr place)
{
    if (at_risk == Resources::of_type_arguments) {
        return cpp::call("janus::if_plain::move", {std::move(place)});
    }
    return at_risk == Resources::none ? cpp::move(std::move(place)) : place;
}

void Moves::analyse(Expr& body)
{
    body_.liveness = ownership::Liveness(body);
    module_.consumption.read(body);
}

bool Moves::is_owned(Expr const& place) const
{
    return body_.owned.contains(root_of(place));
}

/// Returns the resources that a move from the place could release early.
Resources Moves::resources_at_risk(Expr const& read) const
{
    bool const is_extended = read.kind == ExprKind::local && root_of(read) == body_.extended_entry;
    return is_extended ? Resources::none : ownership::resources_of(read.type);
}

cpp::Expr Moves::moved(Expr const& read, cpp::Expr text) const
{
    return move_unless(resources_at_risk(read), std::move(text));
}

bool Moves::can_take(Expr const& read, ownership::Finality when) const
{
    return is_dead(read, when) && resources_at_risk(read) != Resources::unknown;
}

bool Moves::is_dead(Expr const& read, ownership::Finality when) const
{
    if (!is_owned(read) || body_.liveness.finality(read) != when ||
        body_.reply_receivers.contains(root_of(read)) || body_.evaluated.contains(&read) ||
        (read.kind == ExprKind::index && body_.hoisted.contains(&as<Index>(read)))) {
        return false;
    }
    return (read.kind == ExprKind::local && when == ownership::Finality::last) ||
           ownership::holds_storage(read.type);
}

cpp::Expr Moves::taken(Expr& expression, Use use)
{
    if (can_take(expression)) {
        return moved(expression, expression.kind == ExprKind::index
                                     ? parts_.places.place(expression)
                                     : parts_.values.written(expression, use));
    }
    cpp::Expr made = parts_.values.written(expression, use);
    if (Call const* const unwrap = ownership::library_method(expression, {"unwrap", "unwrap_or"});
        unwrap && made.kind == cpp::ExprKind::call && made.parts[0].kind == cpp::ExprKind::member &&
        ownership::holds_storage(expression.type) &&
        is_dead(*unwrap->arguments[0], ownership::Finality::last)) {
        cpp::Expr& option = made.parts[0].parts[0];
        option = moved(expression, std::move(option));
    }
    // The result of a wait would otherwise share its storage until the end of the block.
    bool const is_result = made.kind == cpp::ExprKind::name && is_temporary(made) &&
                           !root_of(expression) && ownership::holds_storage(expression.type);
    return is_result ? cpp::move(std::move(made)) : made;
}

void Moves::note_subject(Expr const& value, cpp::Expr const& subject)
{
    bool const has_own_elements =
        value.kind == ExprKind::tuple && subject.kind == cpp::ExprKind::construct;
    if (is_temporary(subject) || has_own_elements) {
        temporary_subjects_[&value] = subject;
    }
}

void Moves::plan_bindings(Expr const& value, Pattern& pattern, bool copies)
{
    if (ownership::is_borrowed_subject(value)) {
        return;
    }
    if (!temporary_subjects_.contains(&value) &&
        !(is_owned(value) && body_.liveness.is_last(pattern))) {
        return;
    }
    auto const locals = ownership::movable_bindings(pattern);
    auto const is_consumed = [&](Local const* local) {
        return module_.consumption.is_consumed(*local);
    };
    if (!copies && std::ranges::none_of(locals, is_consumed)) {
        return;
    }
    // No variable holds a temporary, so the names of a `let` always become its only holders.
    bool const takes_over = copies && temporary_subjects_.contains(&value);
    for (Local const* local : locals) {
        Resources const at_risk =
            takes_over ? Resources::none : ownership::resources_of(local->type);
        if (at_risk != Resources::unknown) {
            moved_bindings_[local] = at_risk;
        }
    }
}

bool Moves::move_bindings(Bindings& bindings) const
{
    bool moves = false;
    for (auto& [local, path] : bindings.locals) {
        if (!is_moved_binding(local)) {
            continue;
        }
        moves = true;
        if (!is_rest_of_list(path)) {
            path = move_unless(moved_bindings_.at(local), std::move(path));
        } else if (path.parts[0].kind == cpp::ExprKind::name) {
            path.parts[1] = move_unless(moved_bindings_.at(local), std::move(path.parts[1]));
        }
    }
    return moves;
}

void Moves::release(ownership::SharedCopy const& copy)
{
    auto const release_if_plain = [this](cpp::Expr const& variable, TypeRef type) {
        if (ownership::may_be_plain(type)) {
            add(cpp::expression(cpp::call(optimisation("release_copy", type), {variable})));
        }
    };
    for (Local const* local : copy.locals) {
        if (body_.owned.contains(local) && ownership::holds_storage(local->type)) {
            release_if_plain(body_.locals.at(local), local->type);
        }
    }
    if (auto const subject = temporary_subjects_.find(copy.value);
        subject != temporary_subjects_.end()) {
        release_if_plain(subject->second, copy.value->type);
    }
}

void Moves::end_match(Expr const& whole, Expr const& value, Target const& target)
{
    // The names of the arms have ended, so this is right for a resource too.
    auto const subject = temporary_subjects_.find(&value);
    if (subject != temporary_subjects_.end() && body_.liveness.is_outlived(value) &&
        target.kind != Target::Kind::return_ && whole.type->kind != TypeKind::never) {
        add(cpp::expression(cpp::call("janus::release_copy", {subject->second})));
    }
}

// -- Changes in place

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
        cpp::Expr made = tail == parts.interpolation
                             ? parts_.values.interpolation(added, /*skipped=*/1)
                             : value(added, &added == tail ? use_pass : use_store);
        if ((parts.tails.size() > 1 || parts.restores_head || !path.is_fixed()) &&
            effect_of(added) != Effect::none && !is_temporary(made) && !is_void(added.type)) {
            made = cpp::name(temporary(hint_for(added), added.type, std::move(made)));
            made = &added == tail || is_scalar(added.type) ? made : cpp::move(made);
        }
        tails.push_back(std::move(made));
    }
    if (parts.restores_head) {
        add(cpp::assign(parts_.places.place(target), cpp::move(cpp::name(before))));
    }
    auto const lookup = arguments_of(target);
    cpp::Expr found = lookup.empty() ? parts_.places.place(target)
                                     : cpp::method(parts_.places.place(*lookup[0]), "slot",
                                                   {value(*lookup[1], use_pass)});
    // A key or an index is evaluated only once, because the first tail may change its value.
    if (tails.size() > 1 && (!lookup.empty() || !path.is_fixed())) {
        std::string const name = names_.make(unused_hint("extended"));
        add(cpp::declare("auto&&", name, std::move(found)));
        found = cpp::name(name);
    }
    for (std::size_t at = 0; at < tails.size(); ++at) {
        cpp::Expr const place =
            may_be_viewed && at == 0 ? cpp::call("janus::without_views", {found}) : found;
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
    // The left operand must read the same entry, with a literal as its default.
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
    // The lambda computes the new value, in which its parameter replaces that read.
    cpp::Lambda next;
    next.captures.push_back("&");
    next.body = block_of([&] {
        std::string const name = names_.make(unused_hint("before"));
        next.parameters.push_back({module_.spell(old.type), name});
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
        if (is_scalar(entry) || (arguments.back().kind == cpp::ExprKind::lambda &&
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
        arguments.push_back(cpp::number(1));
    }
    return cpp::method(std::move(receiver), name, std::move(arguments));
}

} // namespace janus::lowering
