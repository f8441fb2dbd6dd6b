#include "commit/undo_check.hpp"

#include "codec/encoded_fields.hpp"
#include "commit/grain_context.hpp"
#include "commit/grain_state.hpp"
#include "commit/state_observer.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

namespace {

std::string without_archives(std::string_view record)
{
    std::string rest;
    for (FieldCursor from(record); auto const field = from.next();) {
        if (!may_hold_archive(field->bytes)) {
            rest += field->bytes;
        }
    }
    return rest;
}

} // namespace

std::unique_ptr<UndoCheck> UndoCheck::make_if_wanted(GrainContext const& grain, GrainState& state)
{
#ifdef NDEBUG
    if (grain.storage().state_observer == nullptr) {
        return nullptr;
    }
#endif
    return std::make_unique<UndoCheck>(grain, state);
}

std::string UndoCheck::encode() const
{
    StateWriter writer;
    state_.object->encode(writer);
    state_.object->encode_session(writer);
    for (auto const& field : state_.hidden) {
        if (!field->is_bookkeeping()) {
            field->write(writer);
        }
    }
    return writer.take();
}

void UndoCheck::before_turn()
{
    // A workflow's segment may share the commit of a step's outcome, and applies that outcome again
    // after an undo.
    bool const extends_commit = state_.hidden.any(
        [](HiddenField const& field) { return !field.is_bookkeeping() && field.is_changed(); });
    budget_bytes_ += budget_bytes_per_turn;
    if (budget_bytes_ > 0 && !extends_commit) {
        before_ = encode();
        budget_bytes_ -= std::ssize(*before_);
    }
}

void UndoCheck::after_undo() const
{
    bool const is_undo_exact = !before_ || without_archives(*before_) == without_archives(encode());
    StateObserver* const observer = grain_.storage().state_observer;
    JANUS_ASSERT(is_undo_exact || observer != nullptr);
    if (!is_undo_exact) {
        observer->on_inexact_undo(grain_);
    }
}

} // namespace janus::detail
