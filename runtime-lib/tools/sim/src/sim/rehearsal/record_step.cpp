// Runs a test, and copies the store after one of its writes. The copy is what a crash of all nodes
// at that moment would leave.

#include <fmt/format.h>

#include <janus/codec.hpp>

#include "activation/grain_host.hpp"
#include "activation/types/schemas.hpp"
#include "delivery/stored_message.hpp"
#include "message/runtime.hpp"
#include "parts/keys/key_observer.hpp"
#include "program/test_run.hpp"
#include "sim/idle_skipper.hpp"
#include "sim/rehearsal/steps.hpp"
#include "sim/rehearsal/successor.hpp"

namespace janus::detail::rehearsal {

namespace {

// Both limits are small, because the actors of a test may never come to rest.
constexpr Duration time_after_test = seconds(2);
constexpr std::uint64_t max_turns_after_test = 10'000;

class Recording final : Silence, public KeyObserver {
public:
    Recording(ProgramJob const& job, std::uint64_t seed, SimSettings const& settings,
              Options const& options)
        : job_(job), seed_(seed), random_(mixed(seed)),
          world_(seed, world_settings(settings, options), *this, *this, events_, clock_)
    {
        for (std::size_t const node : world_.living()) {
            world_.node(node).runtime().slots.set<KeyObserver>(this);
        }
        if (settings.nodes > 1 && settings.time > default_sim_time) {
            idle_skipper_.emplace(world_, clock_);
        }
    }

    StepResult run()
    {
        StepResult result;
        std::int64_t const start_ms = now_ms();
        auto const body = [this] {
            job_.run(world_.node(0));
            let_posts_arrive();
            world_.stop();
        };
        if (std::optional<TestFailure> const failure = failure_of(body, job_.place)) {
            std::string const cause = world_.executor().was_cut_off()
                                          ? "it has not ended in time; raise --time"
                                          : failure->text;
            result.defects.push_back({DefectKind::failed_test, "",
                                      fmt::format("the test \"{}\" fails at {}: {}", job_.title,
                                                  failure->place, cause)});
        }
        offer("the end");
        // Consecutive seeds take the occasions in turn, so that a rare post is rehearsed too.
        auto const index = static_cast<std::ptrdiff_t>((seed_ - 1) % occasions_.size());
        result.snapshot = std::move(std::next(occasions_.begin(), index)->second.chosen);
        add_calls(result.snapshot);
        MemoryRows rows;
        rows.all() = std::move(result.snapshot.rows);
        publish_schemas(*rows.open(1), start_ms);
        result.snapshot.rows = std::move(rows.all());
        return result;
    }

private:
    // The moments of one kind, such as those after a `Deposit` was posted.
    struct Occasion {
        std::uint64_t count = 0;
        Snapshot chosen;
    };

    World::Settings world_settings(SimSettings const& settings, Options const& options)
    {
        World::Settings made;
        made.nodes = settings.nodes;
        made.limits = {settings.time.millis()};
        made.options = options;
        if (job_.change_settings) {
            job_.change_settings(made.options.settings);
        }
        made.always_models_store = true;
        made.drains_like_signal = true;
        made.on_stored = [this](StoreKey const& row) { on_stored(row); };
        return made;
    }

    std::int64_t now_ms() { return clock_.wall_nanoseconds() / 1'000'000; }

    // A test may end before the receivers of its posts have stored anything.
    void let_posts_arrive()
    {
        max_turns_ = events_.turns() + max_turns_after_test;
        auto const is_spent = [](void* self) {
            auto const& recording = *static_cast<Recording*>(self);
            return recording.events_.turns() >= recording.max_turns_;
        };
        world_.executor().run_until(is_spent, this,
                                    clock_.boot_nanoseconds() + time_after_test.nanoseconds());
    }

    void on_stored(StoreKey const& key)
    {
        if (key.type.starts_with('@')) {
            return;
        }
        StoreRow const& row = world_.store().rows()[key];
        offer("write " + key.type);
        if (StoredWorkflow const workflow = workflow_in(row); workflow.is_live()) {
            offer(fmt::format("step {} {}", key.type, workflow.step.name.view()));
        }
        if (!row.next_reminder.is_set()) {
            return;
        }
        StoredPosts const posts = posts_in(row);
        for (auto const& [number, post] : posts.outbox) {
            std::string const occasion =
                (post.outcome.is_some() ? "return " : "post ") + text_of_message(post.message);
            if (PostNumber& newest = newest_posts_[key][occasion]; number > newest) {
                newest = number;
                offer(occasion);
            }
        }
        if (!reminders_in(row).empty()) {
            offer("reminder " + key.type);
        }
    }

    // Reservoir sampling makes all moments of an occasion equally likely, and copies few of them.
    void offer(std::string const& name)
    {
        Occasion& occasion = occasions_[name];
        if (random_.below(++occasion.count) == 0) {
            occasion.chosen.rows = world_.store().rows();
            occasion.chosen.time_ms = now_ms();
        }
    }

    void on_call(Address grain, String const& key, StoredMessage const& message) override
    {
        GrainName const name = host_of(current_runtime()).name_of(grain.generation);
        messages_[{std::string(name.type), name.key}].try_emplace(key.to_std(), *encode(message));
    }

    void add_calls(Snapshot& snapshot) const
    {
        for (auto const& [grain, messages] : messages_) {
            StoredReplies const replies = replies_in(StoredGrain(grain).row_in(snapshot.rows));
            for (auto const& [key, message] : messages) {
                if (Option<StoredReply> const stored = replies.by_key.get(CallKey{String(key)})) {
                    AskError const* const error = stored->outcome->refusal();
                    Bytes const* const value = stored->outcome->reply();
                    snapshot.calls.push_back({grain, key, message,
                                              error != nullptr ? to_text(*error).to_std() : "",
                                              std::string(value != nullptr ? value->view() : ""),
                                              stored->expires_at.millis()});
                }
            }
        }
    }

    ProgramJob const& job_;
    std::uint64_t const seed_;
    std::uint64_t max_turns_ = 0;
    SeededRandom random_;
    std::map<std::string, Occasion> occasions_;
    std::map<StoreKey, std::map<std::string, PostNumber>> newest_posts_; // by sender and occasion
    std::map<StoreKey, std::map<std::string, std::string>> messages_;    // by grain and key
    ManualClock clock_;
    SimEvents events_;
    std::optional<IdleSkipper> idle_skipper_;
    World world_;
};

} // namespace

StepResult record_test(ProgramJob const& job, std::uint64_t seed, SimSettings const& settings,
                       Options const& options)
{
    return (new Recording(job, seed, settings, options))->run();
}

} // namespace janus::detail::rehearsal
