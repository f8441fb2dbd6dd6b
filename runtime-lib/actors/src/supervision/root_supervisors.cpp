#include "supervision/root_supervisors.hpp"

#include <algorithm>

#include <janus/error.hpp>

#include "actor/cold_state.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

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
    bool const is_program = !starter.is_grain() &&
                            starter.cell->owner.load(std::memory_order_relaxed) == Owner::function;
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
        if (!*is_orphaned && cell.body != nullptr &&
            cell.phase.load(std::memory_order_relaxed) != Phase::stopping) {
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

} // namespace janus::detail
