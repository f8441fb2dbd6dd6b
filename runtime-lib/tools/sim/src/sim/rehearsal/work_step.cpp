// The step `work` of a rehearsal. It lets this version finish the work that is pending in a
// snapshot, and reports what goes wrong.

#include <fmt/format.h>

#include <janus/codec.hpp>
#include <janus/keyed_ask.hpp>

#include "activation/due_work.hpp"
#include "activation/grain_host.hpp"
#include "commit/grain_state.hpp"
#include "delivery/stored_message.hpp"
#include "sim/rehearsal/steps.hpp"
#include "sim/rehearsal/successor.hpp"
#include "sim/sim_history.hpp"

namespace janus::detail::rehearsal {

namespace {

// A post waits for at most ten minutes between two attempts.
constexpr Duration max_time_without_progress = minutes(11);
constexpr Duration progress_check_interval = seconds(5);
// A later reminder usually stands for "never", and could overflow the clock.
constexpr Duration reminder_horizon = days(3'650);

// A workflow may loop forever, so only this many of its waits are skipped.
constexpr int max_workflow_waits = 32;

// Returns the number of a post, given its `post_id()`.
PostNumber number_in(std::string const& id)
{
    return PostNumber{std::stoll(id.substr(id.rfind('-') + 1))};
}

// Finishes each kind of pending work in turn, and reports what fails.
class PendingWork final : Successor {
public:
    PendingWork(Snapshot const& snapshot, std::uint64_t seed, Options const& options)
        : Successor(snapshot, seed, options), snapshot_(snapshot)
    {}

    // The posts come first, because they must leave without a call that activates their senders.
    StepResult run()
    {
        std::vector<StoredGrain> const grains = grains_in(snapshot_.rows);
        if (!always_needs_scan(host())) { // Otherwise the node has started it.
            start_due_scan(host());
        }
        finish_posts(grains);
        for (RecordedCall const& call : snapshot_.calls) {
            repeat_call(call);
        }
        activate_each(grains);
        result_.snapshot = take_snapshot();
        fire_reminders(grains);
        advance_workflows(grains);
        report_dead_posts();
        result_.after_reminders = take_snapshot();
        return std::move(result_);
    }

private:
    struct WatchedReminders {
        std::vector<Reminder> pending;
        std::string first_name;
        std::optional<std::string> fields = {}; // as the first activation has loaded them
        bool has_effect = false;
    };

    void report(Defect defect)
    {
        if (reported_.insert(defect.identity).second) {
            result_.defects.push_back(std::move(defect));
        }
    }

    // Runs the node until `pending`, which the writes count down, is 0 or has stopped falling.
    void run_while_falling(std::size_t const& pending)
    {
        for (Duration progress = now();
             pending != 0 && now() - progress < max_time_without_progress;) {
            std::size_t const before = pending;
            world().run_for(progress_check_interval);
            progress = pending < before ? now() : progress;
        }
    }

    void finish_posts(std::vector<StoredGrain> const& grains)
    {
        for (StoredGrain const& grain : grains) {
            StoredPosts const posts = posts_in(grain.row_in(rows()));
            for (auto const& [number, post] : posts.outbox) {
                posts_[grain.name].emplace(number, post);
                ++pending_posts_;
            }
        }
        result_.posts = pending_posts_;
        run_while_falling(pending_posts_);
        for (auto const& [sender, posts] : std::exchange(posts_, {})) {
            for (auto const& entry : posts) {
                report(StoredGrain(sender).defect(DefectKind::stranded_post, entry.second,
                                                  "stays in the outbox"));
            }
        }
    }

    void check_outbox(StoredGrain const& sender, std::map<PostNumber, StoredPost>& watched)
    {
        StoredPosts const posts = posts_in(sender.row_in(rows()));
        pending_posts_ -= std::erase_if(watched, [&](auto const& entry) {
            Option<StoredPost> const post = posts.outbox.get(entry.first);
            if (post.is_some() && post->outcome.is_some() && post->outcome->refusal() != nullptr &&
                entry.second.outcome.is_none()) {
                report(sender.defect(DefectKind::returned_post, *post,
                                     "is returned with " +
                                         to_text(*post->outcome->refusal()).to_std()));
            }
            return post.is_none();
        });
    }

    void report_dead_posts()
    {
        for (StoredGrain const& grain : grains_in(rows())) {
            StoredPosts const before = posts_in(grain.row_in(snapshot_.rows));
            StoredPosts const after = posts_in(grain.row_in(rows()));
            for (auto const& [number, post] : after.dead_letters) {
                if (before.dead_letters.get(number).is_none()) {
                    report(grain.defect(DefectKind::dead_post, post, "becomes a dead letter"));
                }
            }
        }
    }

    // Decodes the message first, so that the grain gets it as this version would encode it.
    void repeat_call(RecordedCall const& call)
    {
        StoredGrain const grain(call.grain);
        if (grain.type == nullptr || call.expires_at_ms <= (now() + default_ask_timeout).millis()) {
            return;
        }
        StoredMessage const message = *decode<StoredMessage>(call.message);
        Envelope* const envelope = world().node(0).run([&] {
            return load_message(host().runtime(), message, protocols_of(*grain.type->kind))
                .envelope.release();
        });
        if (envelope == nullptr) {
            return; // This version cannot make such a call.
        }
        ++result_.calls;
        Result<Bytes> const reply = world().node(0).run([&] {
            return call_with_key(host().find(*grain.type, grain.name.key), envelope,
                                 String(call.key), default_ask_timeout);
        });
        std::string const error = reply.is_error() ? to_text(reply.error()).to_std() : "";
        if (error != call.error || (reply.is_ok() && reply->view() != call.reply)) {
            Defect defect = grain.defect(
                DefectKind::forgotten_key,
                fmt::format("repeating {} with the key \"{}\" gets {} from {}, instead of the "
                            "stored reply",
                            text_of_message(message), call.key,
                            error.empty() ? "a new reply" : error, grain.title()),
                call.key);
            defect.place = fmt::format("{}.{}", protocol_of(message), message.case_name.view());
            report(std::move(defect));
        }
    }

    void fire_reminders(std::vector<StoredGrain> const& grains)
    {
        std::int64_t const horizon = (now() + reminder_horizon).millis();
        Duration last = now();
        for (StoredGrain const& grain : grains) {
            for (Reminder const& reminder : reminders_in(grain.row_in(rows()))) {
                if (grain.type != nullptr && reminder.due < horizon) {
                    WatchedReminders& watched = reminders_[grain.name];
                    watched.pending.push_back(reminder);
                    watched.first_name = watched.pending.front().name.to_std();
                    last = std::max(last, milliseconds(reminder.due));
                    ++pending_reminders_;
                }
            }
        }
        result_.reminders = pending_reminders_;
        jump_to(last);
        run_while_falling(pending_reminders_);
        deactivate_all();
        for (auto const& [name, watched] : reminders_) {
            StoredGrain const grain(name);
            for (Reminder const& reminder : watched.pending) {
                report(grain.defect(DefectKind::stuck_reminder,
                                    fmt::format("the reminder \"{}\" of {} {}",
                                                reminder.name.view(), grain.title(),
                                                grain.type->has_reminder_hook
                                                    ? "never completes"
                                                    : "cannot fire without `on_reminder`"),
                                    reminder.name.view()));
            }
            if (watched.pending.empty() && watched.fields && !watched.has_effect) {
                report(grain.defect(DefectKind::idle_reminder,
                                    fmt::format("the reminder \"{}\" of {} fires, but no longer "
                                                "changes or sends anything",
                                                watched.first_name, grain.title())));
            }
        }
    }

    // Moves the clock past the waits of the snapshot's workflows, until each has ended, is stuck or
    // waits for a signal.
    void advance_workflows(std::vector<StoredGrain> grains)
    {
        std::erase_if(grains, [&](StoredGrain const& grain) {
            return grain.type == nullptr || !workflow_in(grain.row_in(snapshot_.rows)).is_live();
        });
        result_.workflows = grains.size();
        std::int64_t const horizon = (now() + reminder_horizon).millis();
        for (int wait = 0; wait < max_workflow_waits && !grains.empty(); ++wait) {
            std::int64_t last = 0;
            std::erase_if(grains, [&](StoredGrain const& grain) {
                StoredWorkflow const workflow = workflow_in(grain.row_in(rows()));
                bool const has_tried = wait != 0 && workflow.stuck.is_some();
                if (has_tried) {
                    report_stuck(grain, workflow);
                } else if (workflow.due_time() < horizon) {
                    last = std::max(last, workflow.due_time());
                }
                return has_tried || !workflow.is_live();
            });
            if (last == 0 && wait != 0) {
                return;
            }
            jump_to(std::max(now(), milliseconds(last)));
            activate_each(grains);
        }
    }

    void report_stuck(StoredGrain const& grain, StoredWorkflow const& workflow)
    {
        std::string_view const step = workflow.step.name.view();
        std::string_view const reason = workflow.stuck->reason.view();
        StuckCause const cause = workflow.stuck->cause;
        DefectKind const kind = cause == StuckCause::refused_change  ? DefectKind::refused_change
                                : cause == StuckCause::other_version ? DefectKind::stranded_workflow
                                                                     : DefectKind::stuck_workflow;
        Defect defect = grain.defect(
            kind, fmt::format("{} is stuck at the step \"{}\": {}", grain.title(), step, reason),
            step);
        defect.place += step.empty() ? "" : fmt::format(".{}", step);
        report(std::move(defect));
    }

    void check_reminders(StoredGrain const& grain, std::vector<Reminder>& watched)
    {
        std::vector<Reminder> const stored = reminders_in(grain.row_in(rows()));
        pending_reminders_ -= std::erase_if(watched, [&](Reminder const& reminder) {
            return std::ranges::none_of(stored, [&](Reminder const& one) {
                return one.name == reminder.name && one.due == reminder.due;
            });
        });
    }

    // A handler's turn is known to be committed once its post has left the outbox.
    Snapshot take_snapshot()
    {
        Snapshot taken{rows(), now().millis(), snapshot_.calls, snapshot_.handled_posts};
        taken.tables = rows_.tables().live;
        std::set<PostNumber> pending;
        for (StoredGrain const& grain : grains_in(rows())) {
            StoredPosts const posts = posts_in(grain.row_in(rows()));
            for (auto const& entry : posts.outbox) {
                pending.insert(std::get<0>(entry));
            }
        }
        for (std::string const& id : begun_posts_) {
            if (!pending.contains(number_in(id))) {
                taken.handled_posts.insert(id);
            }
        }
        return taken;
    }

    // -- Observations

    void on_written(StoreKey const& row) override
    {
        StoredGrain const grain(row);
        if (auto const watched = posts_.find(grain.name); watched != posts_.end()) {
            check_outbox(grain, watched->second);
        }
        if (auto const watched = reminders_.find(grain.name); watched != reminders_.end()) {
            check_reminders(grain, watched->second.pending);
        }
    }

    void on_message(Cell& receiver, Envelope const& envelope) override
    {
        GrainActivation const* const activation = grain_of(&receiver);
        if (activation == nullptr || !activation->is_active() || post_id().is_none()) {
            return;
        }
        std::string const& id = *begun_posts_.insert(post_id()->to_std()).first;
        if (snapshot_.handled_posts.contains(id)) {
            StoredGrain const grain(name_of(*activation));
            report(grain.defect(DefectKind::repeated_post,
                                fmt::format("{} handles the post {} a second time", grain.title(),
                                            describe_message(envelope)),
                                id));
        }
    }

    void on_warning(StoredGrain const& grain, std::string_view line) override
    {
        if (line.starts_with("crash: ")) {
            bool const is_refusal = line.find(refused_change_reason) != std::string_view::npos;
            std::string text = fmt::format("{} crashes: {}", grain.title(), cause_in(line, grain));
            if (line.find("a stand-in with") != std::string_view::npos) {
                text += " (but a rehearsal finishes pending work without the stand-ins of tests)";
            }
            report(grain.defect(is_refusal ? DefectKind::refused_change : DefectKind::crash, text));
        }
    }

    void on_restore(GrainContext const& grain, GrainState& state, StoreRow const&) override
    {
        auto const watched = reminders_.find(name_of(grain));
        if (watched != reminders_.end() && !watched->second.fields) {
            watched->second.fields = fields_of(*state.object);
        }
    }

    void on_commit(GrainContext const& grain, GrainState& state, Commit const&,
                   Occasion occasion) override
    {
        auto const watched = reminders_.find(name_of(grain));
        if (watched != reminders_.end() && !watched->second.has_effect) {
            watched->second.has_effect =
                occasion.has_effects || watched->second.fields != fields_of(*state.object);
        }
    }

    Snapshot const& snapshot_;
    std::map<StoreKey, std::map<PostNumber, StoredPost>> posts_; // the snapshot's, while pending
    std::size_t pending_posts_ = 0;
    std::map<StoreKey, WatchedReminders> reminders_;
    std::size_t pending_reminders_ = 0;
    std::set<std::string> begun_posts_; // the ids of the posts that a handler has taken
    std::set<std::string> reported_;    // the identities of the defects
    StepResult result_;
};

} // namespace

StepResult finish_work(Snapshot const& snapshot, std::uint64_t seed, Options const& options)
{
    return (new PendingWork(snapshot, seed, options))->run();
}

} // namespace janus::detail::rehearsal
