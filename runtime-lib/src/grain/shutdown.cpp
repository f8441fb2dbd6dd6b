#include "grain/shutdown.hpp"

#include <algorithm>
#include <atomic>
#include <memory>

#include <janus/mailbox.hpp>

#include "actor/stop_grace.hpp"
#include "grain/grain_host.hpp"
#include "grain/incarnation.hpp"
#include "message/runtime.hpp"
#include "message/signal.hpp"

namespace janus::detail {

namespace {

// This limits the length of a chain of hooks that activate each other, and ends any cycle.
constexpr int max_rounds = 8;
// The last round gets this time even when `--shutdown` is used up, so that one stuck grain does
// not cost the others their last commit.
constexpr Duration last_round_time = seconds(1);
// How long shutdown waits for messages from other nodes. They arrive within this time, unless a
// node or the store has failed.
constexpr int max_pauses = 1'000; // of one millisecond each
// Resuming all hibernating grains at once would take five times their memory.
constexpr std::int64_t max_resumed = 8'192;

struct RoundResult {
    std::atomic<bool> is_over{false};
    std::atomic<bool> has_deactivated{false};
    std::atomic<bool> expects_messages{false}; // other nodes may still send some
};

// All cells share this call. The round is over when the last of them has released it.
class Round final : public Call, public std::enable_shared_from_this<Round> {
public:
    Round(Runtime& runtime, std::int64_t deadline, std::shared_ptr<RoundResult> result)
        : runtime_(runtime), deadline_(deadline), result_(std::move(result))
    {}
    ~Round() override
    {
        result_->is_over = true;
        runtime_.nudge();
    }

    void run(Cell& cell) override
    {
        GrainActivation& grain = activation_of(cell);
        if (grain.is_active() && grain.incarnation().begin_shutdown()) {
            result_->has_deactivated = true;
            if (!has_stop_deadline(&cell)) {
                begin_stop_grace(cell, deadline_);
            }
            grain.notify_when_inactive(address_of(cell),
                                       make_call([round = shared_from_this()](Cell&) {}));
        } else if (!grain.is_active() && has_message(cell)) {
            // The grain belongs to this round. If it lives on another node, its messages go there.
            grain.notify_when_active(address_of(cell), shared_from_this());
        } else if (grain.route() != nullptr && grain.route()->expects_messages()) {
            result_->expects_messages = true;
        }
    }

private:
    Runtime& runtime_;
    std::int64_t const deadline_;
    std::shared_ptr<RoundResult> const result_;
};

void pause_briefly(Runtime& runtime)
{
    runtime.block_until([] { return false; }, runtime.elapsed_milliseconds() + 1);
}

std::shared_ptr<RoundResult const> run_round(GrainHost& host, Duration time)
{
    Runtime& runtime = host.runtime();
    std::int64_t const deadline = runtime.elapsed_milliseconds() + time.millis();
    auto const result = std::make_shared<RoundResult>();
    auto round = std::make_shared<Round>(runtime, deadline, result);
    // They are listed first, so that a grain which resumes in between is not missed.
    std::vector<std::uint32_t> const hibernating = host.hibernating();
    host.for_each_cell([&](Cell& cell) { post_call(address_of(cell), round); });
    std::int64_t const max_cells = host.cell_count() + max_resumed;
    for (std::uint32_t const generation : hibernating) {
        while (host.cell_count() > max_cells) {
            if (runtime.elapsed_milliseconds() >= deadline) {
                return result;
            }
            pause_briefly(runtime);
        }
        post_call(host.find(generation, false), round);
    }
    round.reset();
    runtime.block_until([&] { return result->is_over.load(); }, deadline);
    return result;
}

} // namespace

void deactivate_grains(std::span<GrainHost* const> hosts)
{
    Runtime& runtime = hosts.front()->runtime();
    std::int64_t const deadline = runtime.elapsed_milliseconds() + runtime.shutdown_milliseconds();
    auto const time_left = [&] { return milliseconds(deadline - runtime.elapsed_milliseconds()); };
    for (GrainHost* const host : hosts) {
        host->begin_stopping();
    }
    int rounds = 0;
    int pauses = 0;
    while (rounds < max_rounds && pauses < max_pauses && time_left() > Duration()) {
        bool has_deactivated = false;
        bool expects_messages = false;
        for (GrainHost* const host : hosts) {
            auto const result = run_round(*host, time_left());
            has_deactivated |= result->has_deactivated;
            // In a cluster, pending work includes the messages on their way to another node.
            expects_messages |= result->expects_messages ||
                                (host->routes != nullptr && host->runtime().pending() != 0);
        }
        if (has_deactivated) {
            ++rounds;
        } else if (expects_messages) {
            ++pauses;
            pause_briefly(runtime);
        } else {
            return;
        }
    }
}

void close_grains(GrainHost& host)
{
    host.refuse_activations();
    run_round(host, last_round_time);
}

} // namespace janus::detail
