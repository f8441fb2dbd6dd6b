// Implements SupervisorRef: starts a root supervisor, sends commands to a supervisor's cell, and
// reads the table of its children.

#include <janus/supervisor.hpp>

#include <fmt/format.h>

#include "actor/cold_state.hpp"
#include "actor/lifecycle.hpp"
#include "actor/pledge.hpp"
#include "message/runtime.hpp"
#include "supervision/supervision_tree.hpp"
#include "supervision/supervisor.hpp"

namespace janus {

namespace detail {

namespace {

// Delivers a command to a supervisor. If the supervisor is not running, the command completes at
// once, because there is nothing to stop and nothing can be started.
template <class T, class Do> class CommandCall final : public Call {
public:
    CommandCall(ReplySlotOf<T>* slot, Do action)
        : waiter_(Reply<T>::adopt(slot)), action_(std::move(action))
    {}

    void run(Cell& cell) override
    {
        if (cell.body == nullptr) {
            refuse(); // the supervisor is waiting for its restart
            return;
        }
        action_(*signal_body_of(cell)->as_supervisor(), std::move(waiter_));
    }
    void refuse() noexcept override
    {
        if constexpr (std::is_void_v<T>) {
            waiter_.send();
        } else {
            waiter_.send(T{});
        }
    }

private:
    Reply<T> waiter_;
    Do action_;
};

template <class T, class Do> void post_command(Address supervisor, ReplySlotOf<T>* slot, Do action)
{
    post_call(supervisor, std::make_shared<CommandCall<T, Do>>(slot, std::move(action)));
}

// Stopping a nested supervisor is a command to its parent, so that the parent does not restart it.
class StopCommand final : public Call {
public:
    explicit StopCommand(ReplySlotOf<void>* slot) : slot_(slot) {}

    void run(Cell& cell) override
    {
        Address const own = address_of(cell);
        Address const parent = cold_state_of(cell).supervisor;
        post_command<void>(parent.cell == nullptr ? own : parent, slot_,
                           [own](SupervisorBody& body, Reply<void> waiter) {
                               body.on_stop_command(own, std::move(waiter));
                           });
    }
    void refuse() noexcept override { Reply<void>::adopt(slot_).send(); }

private:
    ReplySlotOf<void>* const slot_;
};

// A command that the caller's pledge forbids is never sent, so its slot must be released here.
template <class T> void require_right_to_spawn(ReplySlotOf<T>* started)
try {
    require(Pledge::actor_spawn);
} catch (PledgeBroken const&) {
    Reply<T> const unsent = Reply<T>::adopt(started);
    throw;
}

template <class Slot> bool has_failed_with(Slot const& slot, char const* name)
{
    auto const* const failed =
        slot.result->is_ok() ? nullptr : get_if<AskError::Failed>(&slot.result->error().value);
    return failed != nullptr && failed->name == name;
}

} // namespace

Body* make_supervisor_body(Cell& cell, std::unique_ptr<Supervisor> supervisor,
                           std::string_view name)
{
    return new SupervisorBody(cell, std::move(supervisor), name);
}

Address start_root(Runtime& runtime, std::unique_ptr<Supervisor> supervisor, std::string_view name,
                   std::shared_ptr<SupervisionTable>& table, ReplySlotOf<void>* started)
{
    require_right_to_spawn<void>(started);
    Cell& cell = open_cell(runtime);
    auto* const body = new SupervisorBody(cell, std::move(supervisor), name);
    body->set_start_waiter(Reply<void>::adopt(started));
    table = body->table();
    cell.body = body;
    Address const address = address_of(cell);
    runtime.get<RootSupervisors>().add({address, name, table}, own_address());
    runtime.ready(cell);
    return address;
}

void require_started(ReplySlotOf<void> const& slot)
{
    if (has_failed_with(slot, supervisor_failed)) {
        throw_supervisor_failed();
    }
}

void post_stop_command(Address supervisor, ReplySlotOf<void>* stopped)
{
    post_call(supervisor, std::make_shared<StopCommand>(stopped));
}

void post_stop_child_command(Address supervisor, String id, ReplySlotOf<void>* stopped)
{
    post_command<void>(supervisor, stopped,
                       [id = std::move(id)](SupervisorBody& body, Reply<void> waiter) {
                           body.on_stop_child_command(id, std::move(waiter));
                       });
}

void post_start_child_command(Address supervisor, String id, std::shared_ptr<Factory const> factory,
                              ReplySlotOf<Address>* started)
{
    require_right_to_spawn<Address>(started);
    post_command<Address>(supervisor, started,
                          [id = std::move(id), factory = std::move(factory)](
                              SupervisorBody& body, Reply<Address> waiter) {
                              body.on_start_child_command(id, factory, std::move(waiter));
                          });
}

Address find_child(SupervisionTable const& table, String const& id)
{
    return table.find(id);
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
