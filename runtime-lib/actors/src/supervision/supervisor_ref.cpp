// Implements SupervisorRef, which reads the table of a supervisor's children, and interprets the
// replies to the commands of supervisor.cpp.

#include <janus/spawn.hpp>
#include <janus/supervisor.hpp>

#include <fmt/format.h>

#include "supervision/supervision_tree.hpp"

namespace janus {

namespace detail {

namespace {

template <class Slot> bool has_failed_with(Slot const& slot, char const* name)
{
    auto const* const failed =
        slot.result->is_ok() ? nullptr : get_if<AskError::Failed>(&slot.result->error().value);
    return failed != nullptr && failed->name == name;
}

} // namespace

void require_started(ReplySlotOf<void> const& slot)
{
    if (has_failed_with(slot, supervisor_failed)) {
        throw_supervisor_failed();
    }
}

Address started_child(ReplySlotOf<Address> const& slot, String const& id)
{
    if (slot.result->is_ok()) {
        return **slot.result;
    }
    if (has_failed_with(slot, no_such_child)) {
        panic_no_child(id);
    }
    return {}; // the supervisor ended meanwhile
}

void panic_no_child(String const& id)
{
    panic("", fmt::format("the supervisor has no child {}", id.view()));
}

Task<SupervisorRef> start_and_wait(std::unique_ptr<Supervisor> supervisor, std::string_view name)
{
    StartingSupervisor starting(current_runtime(), std::move(supervisor), name);
    SupervisorRef started = co_await starting;
    co_return started;
}

} // namespace detail

SupervisorRef StartingNestedSupervisor::await_resume() const
{
    detail::Address const started = detail::started_child(*slot_, id_);
    return SupervisorRef(started, table_ == nullptr ? nullptr : table_->inner(started));
}

detail::Address SupervisorRef::find(String const& id) const
{
    return table_ == nullptr ? detail::Address{} : table_->find(id);
}

detail::Address SupervisorRef::find(String const& id, detail::Protocols const& wanted) const
{
    return table_ == nullptr ? detail::Address{} : table_->find(id, wanted);
}

SupervisorRef SupervisorRef::supervisor(String const& id) const
{
    detail::Address const found = find(id);
    if (found.cell == nullptr) {
        detail::panic_no_child(id);
    }
    return SupervisorRef(found, table_->inner(id));
}

List<String> SupervisorRef::children() const
{
    return table_ == nullptr ? List<String>{} : table_->ids();
}

List<ChildStatus> SupervisorRef::status() const
{
    return table_ == nullptr ? List<ChildStatus>{} : table_->status();
}

} // namespace janus
