#include "workflows/effect_gate.hpp"

#include <fmt/format.h>

#include <janus/spawn.hpp>

#include "activation/due_work.hpp"
#include "activation/grain_host.hpp"
#include "message/runtime.hpp"
#include "store/grain_thresholds.hpp"
#include "task/until.hpp"

namespace janus::detail {

namespace {

// While no effect of a type ends, its bound grows by this fraction in each interval. Effects with
// the default timeout of one minute thus never reach twice the bound.
constexpr Duration stall_interval = seconds(5);
constexpr std::size_t bound_growth_divisor = 16;

void wake_all(std::vector<Cell*> const& cells)
{
    for (Cell* const cell : cells) {
        wake(*cell);
    }
}

} // namespace

// Runs while the effects of one type wait. It reports them, and keeps their queue moving. It stays
// when none wait, because each start of a background scan adds a cell to the node.
class EffectGate::Watch final : public Body {
public:
    Watch(GrainHost& host, GrainType const& type)
        : host_(host), gate_(host.runtime().get<EffectGate>()), type_(type)
    {}

    std::string_view name() const noexcept override { return "effect gate"; }
    Behaviour run() override
    {
        for (;;) {
            for (bool is_first = true; inspect(is_first); is_first = false) {
                auto sleeping = sleep(stall_interval);
                co_await sleeping;
                if (host_.is_stopping()) {
                    co_return;
                }
            }
            auto waiting = until([this] { return is_wanted(); }, no_deadline, WaitsFor::work);
            co_await waiting;
        }
    }

private:
    bool is_wanted() const
    {
        LockGuard const guard(gate_.lock_);
        return gate_.lanes_.at(&type_).is_watched;
    }

    // Returns false if the watch has ended. The first inspection never ends it, which limits the
    // rate of its warnings.
    bool inspect(bool is_first)
    {
        std::vector<Cell*> admitted;
        std::size_t waiting = 0;
        std::size_t running = 0;
        {
            LockGuard const guard(gate_.lock_);
            Lane& lane = gate_.lanes_.at(&type_);
            waiting = lane.waiting.size();
            running = lane.running;
            if (!is_first && (waiting == 0 || gate_.is_closed_)) {
                lane.is_watched = false;
                lane.watch = &current_cell();
                return false;
            }
            if (!std::exchange(lane.has_moved, false) && !is_first) {
                lane.extra_permits += std::max<std::size_t>(
                    GrainThresholds::max_running_effects() / bound_growth_divisor, 1);
                admitted = gate_.grant_free_permits(lane);
            }
        }
        wake_all(admitted);
        if (waiting != 0) {
            host_.runtime().warn(fmt::format(
                "effects of the type {} have to wait, because {} of them are running on this node. "
                "{} are waiting; make the effects faster, or add nodes",
                shown_name(type_.name), running, waiting));
        }
        return true;
    }

    GrainHost& host_;
    EffectGate& gate_;
    GrainType const& type_;
};

EffectGate::Permit::Permit(GrainContext const& grain)
    : gate_(grain.runtime().get<EffectGate>()), cell_(grain.cell())
{
    Cell* watch = nullptr;
    {
        LockGuard const guard(gate_.lock_);
        lane_ = &gate_.lanes_[&grain.type()];
        if (lane_->running < GrainThresholds::max_running_effects() && !gate_.is_closed_) {
            ++lane_->running;
            is_granted_ = true;
            return;
        }
        place_ = lane_->waiting.insert(lane_->waiting.end(), this);
        if (gate_.is_closed_ || std::exchange(lane_->is_watched, true)) {
            return;
        }
        watch = lane_->watch;
    }
    if (watch != nullptr) {
        wake(*watch);
    } else {
        start_background_scan(grain.host(), std::make_unique<Watch>(grain.host(), grain.type()));
    }
}

EffectGate::Permit::~Permit()
{
    std::vector<Cell*> admitted;
    {
        LockGuard const guard(gate_.lock_);
        if (is_granted()) {
            --lane_->running;
        } else {
            lane_->waiting.erase(place_);
        }
        admitted = gate_.grant_free_permits(*lane_);
        lane_->has_moved |= !admitted.empty();
    }
    wake_all(admitted);
}

void EffectGate::Permit::skip_queue()
{
    LockGuard const guard(gate_.lock_);
    if (!is_granted() && !gate_.is_closed_) {
        grant(*this);
    }
}

void EffectGate::grant(Permit& permit)
{
    Lane& lane = *permit.lane_;
    lane.waiting.erase(permit.place_);
    ++lane.running;
    if (lane.waiting.empty()) {
        lane.extra_permits = 0;
    }
    permit.is_granted_ = true;
}

std::vector<Cell*> EffectGate::grant_free_permits(Lane& lane) const
{
    std::vector<Cell*> admitted;
    while (!lane.waiting.empty() && !is_closed_ &&
           lane.running < GrainThresholds::max_running_effects() + lane.extra_permits) {
        admitted.push_back(&lane.waiting.front()->cell_);
        grant(*lane.waiting.front());
    }
    if (lane.waiting.empty()) {
        lane.extra_permits = 0;
    }
    return admitted;
}

void EffectGate::close()
{
    LockGuard const guard(lock_);
    is_closed_ = true;
}

std::size_t EffectGate::running_count()
{
    LockGuard const guard(lock_);
    std::size_t count = 0;
    for (auto const& [type, lane] : lanes_) {
        count += lane.running;
    }
    return count;
}

std::size_t EffectGate::waiting_count(GrainType const& type)
{
    LockGuard const guard(lock_);
    auto const found = lanes_.find(&type);
    return found != lanes_.end() ? found->second.waiting.size() : 0;
}

} // namespace janus::detail
