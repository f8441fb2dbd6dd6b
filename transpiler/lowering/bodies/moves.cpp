#include "lowering/bodies/moves.hpp"

#include "lowering/bodies/parts.hpp"
#include "ownership/storage.hpp"

#include <algorithm>

namespace janus::lowering {

using namespace semantics;

void Moves::analyse(Expr& body)
{
    body_.liveness = ownership::Liveness(body);
    module_.consumption.read(body);
}

bool Moves::is_owned(Expr const& place) const
{
    return body_.owned.contains(root_of(place));
}

bool Moves::can_take(Expr const& read, ownership::Finality when) const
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
        return cpp::move(expression.kind == ExprKind::index
                             ? parts_.places.place(expression)
                             : parts_.values.written(expression, use));
    }
    cpp::Expr made = parts_.values.written(expression, use);
    if (Call const* const unwrap = ownership::library_method(expression, {"unwrap", "unwrap_or"});
        unwrap && made.kind == cpp::ExprKind::call && made.parts[0].kind == cpp::ExprKind::member &&
        ownership::holds_storage(expression.type) && can_take(*unwrap->arguments[0])) {
        cpp::Expr& option = made.parts[0].parts[0];
        option = cpp::move(std::move(option));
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
    if (copies || std::ranges::any_of(locals, is_consumed)) {
        moved_bindings_.insert(locals.begin(), locals.end());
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
            path = cpp::move(std::move(path));
        } else if (path.parts[0].kind == cpp::ExprKind::name) {
            path.parts[1] = cpp::move(std::move(path.parts[1]));
        }
    }
    return moves;
}

void Moves::release(ownership::SharedCopy const& copy)
{
    for (Local const* local : copy.locals) {
        if (body_.owned.contains(local) && ownership::holds_storage(local->type)) {
            add(cpp::expression(cpp::call("janus::release_copy", {body_.locals.at(local)})));
        }
    }
    if (auto const subject = temporary_subjects_.find(copy.value);
        subject != temporary_subjects_.end()) {
        add(cpp::expression(cpp::call("janus::release_copy", {subject->second})));
    }
}

void Moves::end_match(Expr const& whole, Expr const& value, Target const& target)
{
    if (body_.liveness.is_outlived(value) && target.kind != Target::Kind::return_ &&
        whole.type->kind != TypeKind::never) {
        release({&value, {}, {}});
    }
}

} // namespace janus::lowering
