#include "supervision/actor_tree.hpp"

#include <map>
#include <optional>
#include <set>

#include <fmt/format.h>
#include <janus/detail/message/actor_kind.hpp>
#include <janus/detail/message/actor_traits.hpp>

#include "message/mailbox/inbox_level.hpp"
#include "message/observation/log.hpp"
#include "message/observation/observer.hpp"
#include "message/runtime.hpp"
#include "supervision/root_supervisors.hpp"
#include "supervision/supervision_table.hpp"

namespace janus::detail {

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

class Description {
public:
    explicit Description(Runtime& runtime) : runtime_(runtime) {}

    std::string text()
    {
        for (RootSupervisors::Root const& root : runtime_.get<RootSupervisors>().alive()) {
            text_ += fmt::format("supervisor {} <{}> {}\n", shown_name(root.name),
                                 root.address.number, state_of(phase_of(root.address)));
            listed_.insert(root.address.number);
            children(*root.table, 1);
        }
        others();
        return std::move(text_);
    }

private:
    static Phase phase_of(Address actor)
    {
        return actor.cell->phase.load(std::memory_order_relaxed);
    }

    void children(SupervisionTable const& table, std::size_t depth)
    {
        for (SupervisionTable::ChildView const& child : table.views()) {
            ChildStatus const& status = child.status;
            listed_.insert(child.address.number);
            text_.append(4 * depth, ' ');
            text_ += child.inner == nullptr ? "" : "supervisor ";
            text_ += status.id.view();
            std::string_view const name = shown_name(child.name);
            if (name != status.id.view()) {
                text_ += fmt::format(" ({})", name);
            }
            if (status.pid.is_some()) {
                text_ += fmt::format(" <{}>", status.pid.unwrap().number);
            }
            text_ += fmt::format(" {}", status.lifecycle.view());
            if (status.restarts > 0) {
                text_ += fmt::format(", restarts: {}", status.restarts);
            }
            if (status.last_exit.is_some()) {
                text_ += fmt::format(", last exit: {}", status.last_exit.unwrap().to_text().view());
            }
            Address const actor = child.grain.cell == nullptr ? child.address : child.grain;
            if (child.inner == nullptr && actor.cell != nullptr && is_alive(actor)) {
                mailbox_and_counts(*actor.cell, actor.number);
            }
            text_ += '\n';
            if (child.inner != nullptr) {
                children(*child.inner, depth + 1);
            }
        }
    }

    void mailbox_and_counts(Cell const& cell, std::uint32_t number)
    {
        Level const level = level_seen_from_outside(cell);
        if (messages_of(level) > 0) {
            text_ += fmt::format(", mailbox: {} messages, {} bytes", messages_of(level),
                                 std::uint64_t{weight_of(level)} * weight_unit);
        }
        Observer const* const observer = runtime_.observer();
        if (observer == nullptr) {
            return;
        }
        if (std::optional<ActorCounts> const counts = observer->counts_of(Pid{number})) {
            text_ += fmt::format(", handled: {}, busy: {:.3f} ms", counts->messages,
                                 static_cast<double>(counts->busy.nanoseconds()) / 1e6);
        }
    }

    // Lists the actors that have no supervisor on this node, oldest first.
    void others()
    {
        std::map<std::uint32_t, Cell const*> found;
        runtime_.for_each_cell([&](Cell& cell) {
            Owner const owner = cell.owner.load(std::memory_order_relaxed);
            std::uint32_t const number = cell.number.load(std::memory_order_relaxed);
            Phase const phase = cell.phase.load(std::memory_order_relaxed);
            // Only in a cluster can a child be missing from the tables of this node's supervisors.
            bool const may_be_missing = owner != Owner::supervisor || runtime_.nodes != nullptr;
            if (may_be_missing && phase != Phase::dead && !listed_.contains(number)) {
                found.emplace(number, &cell);
            }
        });
        std::size_t lines = 0;
        for (auto const& [number, cell] : found) {
            if (++lines > max_unsupervised_lines) {
                text_ += fmt::format("and {} more\n", found.size() - max_unsupervised_lines);
                return;
            }
            bool const is_grain = cell->owner.load(std::memory_order_relaxed) == Owner::grain;
            Address const actor = address_of(*cell);
            std::string const name =
                actor.is_grain()
                    ? name_for_log(actor)
                    : std::string(shown_name(cell->kind.load(std::memory_order_relaxed)->name));
            text_ +=
                fmt::format("{}{} <{}> {}", is_grain ? "grain " : "", name.empty() ? "task" : name,
                            number, state_of(cell->phase.load(std::memory_order_relaxed)));
            mailbox_and_counts(*cell, number);
            text_ += '\n';
        }
    }

    Runtime& runtime_;
    std::string text_;
    std::set<std::uint32_t> listed_; // the numbers of the supervisors and their children
};

} // namespace

std::string describe_actors(Runtime& runtime)
{
    return Description(runtime).text();
}

} // namespace janus::detail
