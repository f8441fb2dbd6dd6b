// Publishes the children of each supervisor, ties root supervisors to their owners, and prints the
// trees from those two records.

#include "supervision/supervision_tree.hpp"

#include <algorithm>
#include <charconv>
#include <set>

#include <fmt/format.h>

#include <janus/detail/message/actor_kind.hpp>
#include <janus/detail/message/actor_traits.hpp>
#include <janus/error.hpp>

#include "actor/cold_state.hpp"
#include "message/mailbox/inbox_level.hpp"
#include "message/observation/log.hpp"
#include "message/observation/observer.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

// -- the table of children

void SupervisionTable::set(ChildOrder order, ChildStatus status, Address address)
{
    LockGuard guard(lock_);
    ChildView& entry = entries_[order];
    entry.status = std::move(status);
    entry.address = address;
}

void SupervisionTable::remove(ChildOrder order)
{
    LockGuard guard(lock_);
    entries_.erase(order);
}

void SupervisionTable::describe(ChildOrder order, Descriptor descriptor)
{
    LockGuard guard(lock_);
    ChildView& entry = entries_[order];
    static_cast<Descriptor&>(entry) = std::move(descriptor);
    if (entry.inner != nullptr) {
        supervisors_[entry.address.cell] = order;
    }
}

void SupervisionTable::clear()
{
    LockGuard guard(lock_);
    entries_.clear();
}

// Visits each declared child and each pool once. The id of a member ends with its number.
SupervisionTable::Entries::const_iterator SupervisionTable::locate(String const& id) const
{
    std::string_view const suffix = id.view().substr(id.view().rfind('#') + 1);
    std::uint64_t number = 0;
    std::from_chars(suffix.data(), suffix.data() + suffix.size(), number);
    for (auto first = entries_.begin(); first != entries_.end();
         first = entries_.lower_bound({first->first.position + 1, 0})) {
        if (first->second.status.id == id) {
            return first;
        }
        auto const member = entries_.find({first->first.position, number});
        if (member != entries_.end() && member->second.status.id == id) {
            return member;
        }
    }
    return entries_.end();
}

std::optional<ChildOrder> SupervisionTable::order_of(String const& id) const
{
    LockGuard guard(lock_);
    auto const found = locate(id);
    return found == entries_.end() ? std::nullopt : std::optional(found->first);
}

Address SupervisionTable::find(String const& id, Protocols const& wanted) const
{
    LockGuard guard(lock_);
    auto const found = locate(id);
    if (found == entries_.end() || !takes_all(found->second.protocols, wanted)) {
        return {};
    }
    Address const grain = found->second.grain;
    return grain.cell != nullptr ? grain : found->second.address;
}

std::shared_ptr<SupervisionTable> SupervisionTable::inner(String const& id) const
{
    LockGuard guard(lock_);
    auto const found = locate(id);
    return found == entries_.end() ? nullptr : found->second.inner;
}

std::shared_ptr<SupervisionTable> SupervisionTable::inner(Address child) const
{
    LockGuard guard(lock_);
    auto const known = supervisors_.find(child.cell);
    auto const found = known == supervisors_.end() ? entries_.end() : entries_.find(known->second);
    bool const is_child = found != entries_.end() && found->second.address == child;
    return is_child ? found->second.inner : nullptr;
}

List<String> SupervisionTable::ids() const
{
    LockGuard guard(lock_);
    List<String> all;
    for (auto const& [order, entry] : entries_) {
        all.push(entry.status.id);
    }
    return all;
}

List<ChildStatus> SupervisionTable::status() const
{
    LockGuard guard(lock_);
    List<ChildStatus> all;
    for (auto const& [order, entry] : entries_) {
        all.push(entry.status);
    }
    return all;
}

std::size_t SupervisionTable::size() const
{
    LockGuard guard(lock_);
    return entries_.size();
}

std::vector<SupervisionTable::ChildView> SupervisionTable::views(std::size_t limit) const
{
    LockGuard guard(lock_);
    std::vector<ChildView> all;
    for (auto const& [order, entry] : entries_) {
        if (all.size() == limit) {
            break;
        }
        all.push_back(entry);
    }
    return all;
}

// -- root supervisors

void throw_supervisor_failed()
{
    throw EscapedError(Error(String(supervisor_failed)), std::source_location());
}

// Stops a supervisor when its owner's incarnation ends, or if the owner is already gone.
class RootSupervisors::Ownership final : public IncarnationResource {
public:
    Ownership(RootSupervisors& roots, Address supervisor, std::shared_ptr<bool> is_orphaned)
        : roots_(roots), supervisor_(supervisor), is_orphaned_(std::move(is_orphaned))
    {}
    ~Ownership() override { roots_.stop_orphan(supervisor_); }

    void end(ExitReason const&) noexcept override { *is_orphaned_ = true; }
    bool has_ended() const noexcept override { return !is_alive(supervisor_); }

private:
    RootSupervisors& roots_;
    Address const supervisor_;
    std::shared_ptr<bool> const is_orphaned_;
};

void RootSupervisors::add(Root root, Address starter)
{
    Address const supervisor = root.address;
    // A host starts supervisors in functions that return, so the program owns those of a function.
    bool const is_program = !starter.is_grain() && starter.cell->current_owner() == Owner::function;
    root.owner = is_program ? Address{} : starter;
    auto const is_orphaned = std::make_shared<bool>(false);
    {
        LockGuard guard(lock_);
        roots_[supervisor.cell] = {std::move(root), is_orphaned};
    }
    if (!is_program) {
        auto ownership = std::make_unique<Ownership>(*this, supervisor, is_orphaned);
        post_call(starter, make_call([ownership = std::move(ownership)](Cell& cell) mutable {
                      if (cell.body != nullptr) {
                          cold_state_of(cell).resources.add(std::move(ownership));
                      }
                  }));
    }
}

void RootSupervisors::remove(Address supervisor)
{
    LockGuard guard(lock_);
    orphans_.erase({roots_.at(supervisor.cell).root.owner.number, supervisor.number});
    roots_.erase(supervisor.cell);
}

void RootSupervisors::stop_orphan(Address supervisor)
{
    {
        LockGuard guard(lock_);
        auto const found = roots_.find(supervisor.cell);
        if (found == roots_.end() || found->second.root.address != supervisor) {
            return;
        }
        orphans_[{found->second.root.owner.number, supervisor.number}] = supervisor;
    }
    post_signal_about(supervisor, Signal::Kind::halt, {}, 0, ExitReason{ExitReason::shutdown{}});
}

std::vector<Address> RootSupervisors::predecessors(Address supervisor)
{
    LockGuard guard(lock_);
    std::uint32_t const owner = roots_.at(supervisor.cell).root.owner.number;
    std::vector<Address> found;
    for (auto next = orphans_.lower_bound({owner, 0});
         next != orphans_.end() && next->first.first == owner; ++next) {
        found.push_back(next->second);
    }
    return found;
}

void RootSupervisors::crash_owner(Address supervisor)
{
    Entry const entry = [&] {
        LockGuard guard(lock_);
        return roots_.at(supervisor.cell);
    }();
    if (entry.root.owner.cell == nullptr) {
        Runtime& runtime = *supervisor.cell->runtime;
        runtime.root_failed();
        // A second request would cancel what `main` does after `cluster.run()`.
        if (!runtime.is_ending()) {
            request_end_();
        }
        return;
    }
    auto signal = std::make_unique<Signal>(Signal::Kind::crash);
    signal->work = make_call([is_orphaned = entry.is_orphaned](Cell& cell) {
        // An owner that runs its last hook is about to end anyway, and must not lose that work.
        if (!*is_orphaned && cell.body != nullptr && cell.current_phase() != Phase::stopping) {
            throw_supervisor_failed();
        }
    });
    post_signal(entry.root.owner, std::move(signal));
}

std::vector<RootSupervisors::Root> RootSupervisors::alive()
{
    LockGuard guard(lock_);
    std::vector<Root> all;
    for (auto const& [cell, entry] : roots_) {
        all.push_back(entry.root);
    }
    std::ranges::sort(all, {}, [](Root const& root) { return root.address.number; });
    return all;
}

// -- the description as text

namespace {

constexpr std::size_t max_unsupervised_lines = 1'000;

std::string_view state_of(Phase phase)
{
    switch (phase) {
    case Phase::inactive:
        return "inactive";
    case Phase::down:
        return "down";
    case Phase::starting:
        return "starting";
    case Phase::running:
        return "running";
    case Phase::draining:
    case Phase::halting:
    case Phase::stopping:
        return "stopping";
    case Phase::dead:
        break;
    }
    return "dead";
}

// Collects the text of `describe_actors`.
struct Description {
    void add_children(SupervisionTable const& table, std::size_t depth)
    {
        for (SupervisionTable::ChildView const& child : table.views()) {
            ChildStatus const& status = child.status;
            listed.insert(child.address.number);
            text.append(4 * depth, ' ');
            text += child.inner == nullptr ? "" : "supervisor ";
            text += status.id.view();
            std::string_view const name = shown_name(child.name);
            if (name != status.id.view()) {
                text += fmt::format(" ({})", name);
            }
            if (status.pid.is_some()) {
                text += fmt::format(" <{}>", status.pid.unwrap().number);
            }
            text += fmt::format(" {}", status.lifecycle.view());
            if (status.restarts > 0) {
                text += fmt::format(", restarts: {}", status.restarts);
            }
            if (status.last_exit.is_some()) {
                text += fmt::format(", last exit: {}", status.last_exit.unwrap().to_text().view());
            }
            Address const actor = child.grain.cell == nullptr ? child.address : child.grain;
            if (child.inner == nullptr && actor.cell != nullptr && is_alive(actor)) {
                add_mailbox_and_counts(*actor.cell, actor.number);
            }
            text += '\n';
            if (child.inner != nullptr) {
                add_children(*child.inner, depth + 1);
            }
        }
    }

    void add_mailbox_and_counts(Cell const& cell, std::uint32_t number)
    {
        Level const level = level_seen_from_outside(cell);
        if (messages_of(level) > 0) {
            text += fmt::format(", mailbox: {} messages, {} bytes", messages_of(level),
                                std::uint64_t{weight_of(level)} * weight_unit);
        }
        Observer const* const observer = runtime.observer();
        if (observer == nullptr) {
            return;
        }
        if (std::optional<ActorCounts> const counts = observer->counts_of(Pid{number})) {
            text += fmt::format(", handled: {}, busy: {:.3f} ms", counts->messages,
                                static_cast<double>(counts->busy.nanoseconds()) / 1e6);
        }
    }

    // Lists the actors that have no supervisor on this node, oldest first.
    void add_unsupervised()
    {
        std::map<std::uint32_t, Cell const*> found;
        runtime.for_each_cell([&](Cell& cell) {
            Owner const owner = cell.current_owner();
            std::uint32_t const number = cell.number.load(std::memory_order_relaxed);
            Phase const phase = cell.current_phase();
            // Only in a cluster can a child be missing from the tables of this node's supervisors.
            bool const may_be_missing = owner != Owner::supervisor || runtime.nodes != nullptr;
            if (may_be_missing && phase != Phase::dead && !listed.contains(number)) {
                found.emplace(number, &cell);
            }
        });
        std::size_t lines = 0;
        for (auto const& [number, cell] : found) {
            if (++lines > max_unsupervised_lines) {
                text += fmt::format("and {} more\n", found.size() - max_unsupervised_lines);
                return;
            }
            bool const is_grain = cell->current_owner() == Owner::grain;
            Address const actor = address_of(*cell);
            std::string const name = actor.is_grain()
                                         ? name_for_log(actor)
                                         : std::string(shown_name(cell->actor_kind().name));
            text +=
                fmt::format("{}{} <{}> {}", is_grain ? "grain " : "", name.empty() ? "task" : name,
                            number, state_of(cell->current_phase()));
            add_mailbox_and_counts(*cell, number);
            text += '\n';
        }
    }

    Runtime& runtime;
    std::string text = {};
    std::set<std::uint32_t> listed = {}; // the numbers of the supervisors and their children
};

} // namespace

std::string describe_actors(Runtime& runtime)
{
    Description all{runtime};
    for (RootSupervisors::Root const& root : runtime.get<RootSupervisors>().alive()) {
        all.text += fmt::format("supervisor {} <{}> {}\n", shown_name(root.name),
                                root.address.number, state_of(root.address.cell->current_phase()));
        all.listed.insert(root.address.number);
        all.add_children(*root.table, 1);
    }
    all.add_unsupervised();
    return std::move(all.text);
}

} // namespace janus::detail
