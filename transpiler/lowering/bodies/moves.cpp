#include "lowering/bodies/moves.hpp"

#include "lowering/bodies/parts.hpp"
#include "ownership/storage.hpp"

#include <algorithm>

namespace janus::lowering {

using namespace semantics;
using ownership::Resources;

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

} // namespace janus::lowering
