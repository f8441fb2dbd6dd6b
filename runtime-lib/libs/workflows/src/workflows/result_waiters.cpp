#include "workflows/result_waiters.hpp"

#include <algorithm>

namespace janus::detail {

namespace {

// Even an `AskError` of the workflow becomes `Failed`, so that a caller can tell it from an error
// of its own ask.
AskError as_failed(Error const& error)
{
    ErrorValue const& value = error.declared_value();
    return AskError{AskError::Failed{error.name(), value.can_travel() ? value : ErrorValue()}};
}

} // namespace

// Callers may poll for days, so those that have given up must not accumulate.
void ResultWaiters::add(ReplySlot& request)
{
    if (requests_.size() == requests_.capacity()) {
        remove_unwanted();
        requests_.reserve(2 * requests_.size());
    }
    add_sender(request);
    requests_.emplace_back(&request);
}

bool ResultWaiters::is_wanted(Request const& request) const
{
    return !request->is_abandoned() && (!request->is_asked || request->deadline == 0 ||
                                        grain_.now().millis() <= request->deadline);
}

void ResultWaiters::remove_unwanted()
{
    std::erase_if(requests_, [this](Request const& request) {
        if (is_wanted(request)) {
            return false;
        }
        request->operations->fail(*request, AskError{AskError::Timeout{}});
        return true;
    });
}

bool ResultWaiters::has_callers() const
{
    return std::any_of(requests_.rbegin(), requests_.rend(),
                       [this](Request const& request) { return is_wanted(request); });
}

void ResultWaiters::reply(WorkflowInstance const& workflow)
{
    if (requests_.empty()) {
        return;
    }
    void const* const result = workflow.object_fields().result;
    if (Option<Error> const& error = workflow.stored().error;
        error.is_some() || result == nullptr) {
        return fail(error.is_some() ? as_failed(*error) : AskError{AskError::NoReply{}});
    }
    for (Request& request : std::exchange(requests_, {})) {
        workflow_type_of(grain_.type())->send_result(request.release(), result);
    }
}

void ResultWaiters::ask_again()
{
    remove_unwanted();
    for (Request& request : std::exchange(requests_, {})) {
        workflow_type_of(grain_.type())->ask_again(address_of(grain_.cell()), request.release());
    }
}

void ResultWaiters::fail(AskError const& error)
{
    for (Request const& request : std::exchange(requests_, {})) {
        request->operations->fail(*request, error);
    }
}

} // namespace janus::detail
