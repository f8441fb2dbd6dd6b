#include "sim/rehearsal/steps.hpp"

#include <algorithm>
#include <system_error>

#include <unistd.h>

#include <fmt/format.h>

#include <janus/codec.hpp>
#include <janus/detail/foreign/stand_in.hpp>
#include <janus/values/text/print.hpp>

#include "activation/grain_host.hpp"
#include "activation/grain_types.hpp"
#include "actor/failure.hpp"
#include "commit/grain_state.hpp"
#include "delivery/stored_message.hpp"
#include "message/runtime.hpp"
#include "parts/keys/keyed_ask.hpp"
#include "program/job_runner.hpp"
#include "seams/processes.hpp"
#include "sim/rehearsal/successor.hpp"
#include "sim/world.hpp"
#include "store/hashes.hpp"
#include "transactions/unique_values.hpp"

namespace janus::detail::rehearsal {

namespace {

// -- The step `load`
// It finds out what this version makes of each row and of each pending post.

class GrainLoading final : Successor {
public:
    GrainLoading(Snapshot const& snapshot, std::uint64_t seed, Options const& options)
        : Successor(snapshot, seed, options), snapshot_(snapshot)
    {}

    StepResult run()
    {
        std::vector<StoredGrain> const grains = grains_in(snapshot_.rows);
        activate_each(grains);
        for (StoredGrain const& grain : grains) {
            if (grain.type != nullptr && !result_.grains.contains(grain.name)) {
                report_unreadable(grain);
            }
        }
        world().node(0).run([&] {
            for (StoredGrain const& grain : grains) {
                StoredPosts const posts = posts_in(grain.row_in(snapshot_.rows));
                for (auto const& entry : posts.outbox) {
                    read_post(grain, std::get<1>(entry));
                }
            }
        });
        result_.snapshot.rows.merge(rows());
        result_.snapshot.time_ms = snapshot_.time_ms;
        return std::move(result_);
    }

private:
    // The work of a row stays overdue here, so the scan would load its grain again and again.
    bool shows_due_rows() const override { return false; }

    // The exception ends the activation before a hook or pending work can change the values.
    void on_restore(GrainContext const& grain, GrainState& state, StoreRow const& row) override
    {
        result_.grains[name_of(grain)] = {grain.text(), fields_of(*state.object), row.has_fields()};
        if (row.has_fields()) {
            StoreRow& written = result_.snapshot.rows[name_of(grain)] = row;
            state.unstored_values = UnstoredValues::seen; // This forces a write of the whole state.
            written.bytes = state.take_write(Moment::at_rest, true).value().bytes.str();
            written.checksum = checksum_of(written.bytes);
            written.revision = std::max(row.revision, grain.type().revision);
            ++written.etag;
            check_unique_values(grain, *state.object);
        }
        throw PropagatedExit{ExitReason{ExitReason::shutdown{}}};
    }

    void check_unique_values(GrainContext const& grain, Grain const& object)
    {
        GrainType const& type = grain.type();
        if (type.exposed == nullptr || !type.exposed->view.has_unique_index()) {
            return;
        }
        ColumnValues values;
        object.expose(values);
        if (auto const found = duplicates_[&type].add(type.exposed->view, grain.key(), values)) {
            StoredGrain const earlier(StoreKey{std::string(type.name), found->earlier_key});
            result_.defects.push_back(
                earlier.defect(DefectKind::duplicate_value,
                               fmt::format("{} and {} have the same `{}`, which must be unique",
                                           earlier.title(), grain.text(), found->fields),
                               found->fields));
        }
    }

    void on_warning(StoredGrain const& grain, std::string_view line) override
    {
        causes_[grain.name] = cause_in(line, grain);
    }

    // The log does not repeat a cause that many rows share.
    void report_unreadable(StoredGrain const& grain)
    {
        std::string const& cause = causes_[grain.name];
        result_.grains[grain.name].title = grain.title();
        result_.defects.push_back(grain.defect(DefectKind::unreadable_grain,
                                               fmt::format("{} cannot be loaded{}{}", grain.title(),
                                                           cause.empty() ? "" : ": ", cause)));
    }

    void read_post(StoredGrain const& sender, StoredPost const& post)
    {
        StoredGrain const receiver(post.receiver);
        for (StoredGrain const* const grain : {&sender, &receiver}) {
            if (grain->type != nullptr) {
                result_.grains[grain->name].is_in_post = true;
            }
        }
        if (post.outcome.is_some()) {
            return; // It becomes a dead letter if `on_returned` cannot read it.
        }
        if (post.kind == PostKind::notice && receiver.type != nullptr) {
            return; // A part reads it, and `work` reports it if none does.
        }
        LoadedMessage loaded{nullptr, "this version has no such grain"};
        if (receiver.type != nullptr) {
            loaded =
                load_message(host().runtime(), post.message, protocols_of(*receiver.type->kind));
        }
        if (loaded.envelope == nullptr) {
            result_.defects.push_back(sender.defect(DefectKind::unreadable_post, post,
                                                    "is refused, because " + loaded.reason));
        } else if (Bytes const reread = store_post(*loaded.envelope).bytes;
                   reread != post.message.bytes) {
            result_.reread_posts.push_back({sender.title_of(post), protocol_of(post.message),
                                            std::string(post.message.bytes.view()),
                                            std::string(reread.view())});
        }
    }

    Snapshot const& snapshot_;
    std::map<StoreKey, std::string> causes_; // the last warning of each grain
    std::map<GrainType const*, DuplicateFinder> duplicates_;
    StepResult result_;
};

// -- The step `record`
// It runs a test, and copies the store after one of its writes. The copy is what a crash of all
// nodes at that moment would leave.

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
        publish_schemas(*rows.open(1), RowTime(start_ms));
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
        made.on_stored = [this](StoreWrite const& write) { on_stored(write.key); };
        return made;
    }

    std::int64_t now_ms() { return clock_.wall_nanoseconds() / 1'000'000; }

    // A test may end before the receivers of its posts have stored anything.
    void let_posts_arrive()
    {
        std::uint64_t const max_turns = events_.turns() + max_turns_after_test;
        world_.executor().run_until([&] { return events_.turns() >= max_turns; },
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
        if (random_.one_in(++occasion.count)) {
            occasion.chosen.rows = world_.store().rows();
            occasion.chosen.tables = world_.store().tables().live;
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
    SeededRandom random_;
    std::map<std::string, Occasion> occasions_;
    std::map<StoreKey, std::map<std::string, PostNumber>> newest_posts_; // by sender and occasion
    std::map<StoreKey, std::map<std::string, std::string>> messages_;    // by grain and key
    ManualClock clock_;
    SimEvents events_;
    std::optional<IdleSkipper> idle_skipper_;
    World world_;
};

// -- Serving the requests

// These limits of real time end a step that spins without letting virtual time pass.
constexpr Duration max_time_per_step = minutes(5);
constexpr Duration max_time_per_row = milliseconds(50);

// If this version lacks the test, another test's settings are still better than none.
Options with_settings_of(std::string const& test, std::vector<ProgramJob> const& jobs,
                         Options options)
{
    auto job = std::ranges::find(jobs, test, &ProgramJob::title);
    if (job == jobs.end() && !test.empty()) {
        job = std::ranges::find_if(
            jobs, [](ProgramJob const& one) { return one.change_settings != nullptr; });
    }
    if (job != jobs.end() && job->change_settings) {
        job->change_settings(options.settings);
    }
    // Where no test runs, the program would otherwise call the real foreign functions.
    begin_stand_ins(true);
    return options;
}

// The object of a step is never destroyed, because its world keeps running.
StepResult run_step(StepRequest const& request, Snapshot const& snapshot,
                    SimSettings const& settings, Options const& options,
                    std::vector<ProgramJob> const& jobs)
{
    StepResult result;
    switch (request.step) {
    case Step::list:
        for (ProgramJob const& job : jobs) {
            result.tests.push_back(job.title);
        }
        break;
    case Step::record:
        result = (new Recording(jobs.at(request.test), request.seed, settings, options))->run();
        break;
    case Step::load: {
        Options const changed = with_settings_of(snapshot.test, jobs, options);
        result = (new GrainLoading(snapshot, request.seed, changed))->run();
        break;
    }
    case Step::work:
        result =
            finish_work(snapshot, request.seed, with_settings_of(snapshot.test, jobs, options));
        break;
    case Step::script: {
        ProgramJob const& job = jobs.at(request.test);
        result = write_script(job, settings, with_settings_of(job.title, {job}, options));
        break;
    }
    case Step::replay: {
        std::string const& test = request.replay.script.test;
        auto const job = std::ranges::find(jobs, test, &ProgramJob::title);
        result = replay_script(request, snapshot, job != jobs.end() ? &*job : nullptr,
                               with_settings_of(test, jobs, options));
        break;
    }
    }
    result.snapshot.test = result.after_reminders.test =
        request.step == Step::record ? jobs.at(request.test).title : snapshot.test;
    return result;
}

std::string result_of(ForkedResult child)
{
    if (child.value) {
        return *std::move(child.value);
    }
    StepResult ended;
    ended.defects.push_back(
        {DefectKind::ended_process, "",
         child.abnormal_end.empty() ? "the program has called `exit`" : child.abnormal_end});
    return encode_result(ended);
}

} // namespace

// This process runs no code of a step, so every step starts from the state of a new process.
int serve_steps(int socket, SimSettings const& settings, Options const& options,
                std::vector<ProgramJob> const& jobs)
try {
    for (GrainType const* const type : program_grain_types()) {
        state_types_of(*type); // Otherwise each step would parse the schemas again.
    }
    // An empty frame says that this process is ready for a request.
    while (send_frame(socket, "")) {
        std::optional<std::string> const frame = receive_frame(socket);
        if (!frame) {
            break;
        }
        StepRequest request;
        Snapshot snapshot;
        if (!decode_request(*frame, request, snapshot)) {
            eprintln("the program and janusc come from different versions of Janus");
            return 2;
        }
        auto const run = [&] {
            ::close(socket);
            return encode_result(run_step(request, snapshot, settings, options, jobs));
        };
        Duration const limit = max_time_per_step + max_time_per_row * std::ssize(snapshot.rows);
        send_frame(socket, result_of(run_forked(run, limit)));
    }
    return 0;
} catch (std::system_error const& error) {
    eprintln(error.what());
    return 2;
}

} // namespace janus::detail::rehearsal
