// Starts and stops a node. The first part stops the program's actors within the time that the
// shutdown allows, and the second takes the node and its modules through their stages.

#include "node/node.hpp"

#include <algorithm>
#include <initializer_list>
#include <set>
#include <utility>

#include <fmt/format.h>

#include <janus/detail/actor/cancellation.hpp>
#include <janus/detail/message/actor_kind.hpp>
#include <janus/detail/message/cell.hpp>
#include <janus/detail/message/suspend.hpp>
#include <janus/registry.hpp>
#include <janus/spawn.hpp>
#include <janus/system.hpp>
#include <janus/values/value_memory.hpp>

#include "actor/backtrace.hpp"
#include "actor/cancellation.hpp"
#include "actor/cold_state.hpp"
#include "actor/condition_wait.hpp"
#include "actor/failure.hpp"
#include "actor/lifecycle.hpp"
#include "actor/name_registry.hpp"
#include "actor/stuck_handlers.hpp"
#include "memory/pages.hpp"
#include "message/dead_letter.hpp"
#include "message/external_requests.hpp"
#include "message/mailbox/inbox_level.hpp"
#include "message/observation/log.hpp"
#include "message/timer.hpp"
#include "node/absent_options.hpp"
#include "observe/output.hpp"
#include "platform/platform.hpp"
#include "scheduler/stack_guard.hpp"
#include "seams/interrupts.hpp"
#include "supervision/supervision_tree.hpp"
#include "task/tasks.hpp"
#include "task/until.hpp"

namespace janus::detail {

// -- the orderly shutdown of a node's actors

namespace {

// An actor that does not end is checked this often for a stuck turn.
constexpr Duration end_check_interval = seconds(1);
// Most programs stop within this time, and thus in the exact reverse of their start order.
constexpr Duration max_time_one_by_one = seconds(1);
constexpr std::size_t max_named_actors = 10; // keeps the warning about unfinished actors readable

// Checks whether the monitor has fired, which happens before the actor's reference is dead.
bool has_monitor_fired(Address actor) noexcept
{
    auto const& watching = cold_state_of(current_cell()).watching;
    return std::none_of(watching.begin(), watching.end(),
                        [actor](auto const& watched) { return watched.second.target == actor; });
}

// An actor or task that no supervisor or grain host will stop.
struct Unowned {
    Address address;
    std::string_view type;
};

// Returns whether the supervisor's owner is an actor that has yet to end, and may still need it.
bool awaits_owner(RootSupervisors::Root const& root, Runtime& runtime)
{
    Address const owner = root.owner;
    return owner.cell != nullptr && !owner.is_grain() && is_alive(owner) &&
           owner.cell->current_phase() != Phase::dead && !runtime.is_stuck(*owner.cell);
}

// Returns the living actors without an owner, newest first. An actor whose turn is stuck is left
// out, because it could not be stopped.
std::vector<Unowned> find_unowned(Runtime& runtime)
{
    std::map<Cell const*, std::string_view> supervisors; // they all have the same ActorKind
    std::set<Cell const*> left_out{&current_cell()};
    for (RootSupervisors::Root const& root : runtime.get<RootSupervisors>().alive()) {
        supervisors[root.address.cell] = root.name;
        if (awaits_owner(root, runtime)) {
            left_out.insert(root.address.cell);
        }
    }
    std::vector<Unowned> all;
    runtime.for_each_cell([&](Cell& cell) {
        Owner const owner = cell.current_owner();
        if (!left_out.contains(&cell) && cell.current_phase() != Phase::dead &&
            (owner == Owner::none || owner == Owner::function) && !runtime.is_stuck(cell)) {
            ActorKind const* const kind = cell.kind.load(std::memory_order_relaxed);
            std::string_view const type = kind != nullptr ? kind->name : "";
            all.push_back(
                {address_of(cell), supervisors.contains(&cell) ? supervisors[&cell] : type});
        }
    });
    std::ranges::sort(all, std::greater(), [](Unowned const& one) { return one.address.number; });
    return all;
}

// The runtime cannot know which actors use each other, so it keeps the reverse order of their
// starts as far as the time allows. The steps say which actors stop together.
enum class Step : std::uint8_t { one_by_one, by_type, all };

// Returns the time that remains for the step, in a shutdown that began at `start` and has `time`.
Duration time_left(Runtime& runtime, Step step, Duration start, Duration time)
{
    // Any number of actors may wait for a stuck turn, and the others need no more than this.
    if (runtime.has_stuck_turn()) {
        time =
            std::min(time, milliseconds(2 * runtime.shutdown_milliseconds()) + end_check_interval);
    }
    if (step == Step::one_by_one) {
        time = std::min(milliseconds(time.millis() / 10), max_time_one_by_one);
    } else if (step == Step::by_type) {
        time = milliseconds(time.millis() / 2);
    }
    return start + time - milliseconds(runtime.elapsed_milliseconds());
}

// Returns false if the time is over before each actor has ended or is stuck.
Task<bool> stop_together(std::span<Unowned const> actors, std::function<Duration()> time_left)
{
    for (auto const& [actor, type] : actors) {
        if (actor.cell->current_owner() == Owner::function) {
            request_kill(actor);
        } else {
            request_stop(actor, ExitReason{ExitReason::shutdown{}});
        }
    }
    for (Unowned const& one : actors) {
        Address const actor = one.address;
        monitor_address(actor);
        while (!has_monitor_fired(actor) && !actor.cell->runtime->is_stuck(*actor.cell)) {
            if (time_left() <= Duration()) {
                co_return false;
            }
            Countdown const next_check(current_cell(), std::min(time_left(), end_check_interval));
            ConditionWait ending(current_cell(), plain_wait, [&] {
                return has_monitor_fired(actor) || next_check.has_ended();
            });
            co_await ending;
        }
        // Discard the monitor notification, because nothing receives it and they would pile up.
        cold_state_of(current_cell()).postponed.clear();
    }
    co_return true;
}

// Returns the actors that have not ended when the time of the step is over.
Task<std::span<Unowned>> stop_in_order(std::span<Unowned> actors, Step step,
                                       std::function<Duration()> time_left)
{
    if (step == Step::by_type) {
        // The type whose first actor is the oldest comes last, because later actors may use it.
        std::map<std::string_view, std::uint32_t> oldest;
        for (Unowned const& actor : actors) {
            oldest[actor.type] = actor.address.number;
        }
        std::ranges::stable_sort(actors, std::greater(),
                                 [&](Unowned const& actor) { return oldest[actor.type]; });
    }
    while (!actors.empty()) {
        auto const end = std::find_if(actors.begin() + 1, actors.end(), [&](Unowned const& next) {
            return step == Step::one_by_one ||
                   (step == Step::by_type && next.type != actors[0].type);
        });
        Task<bool> stopping = stop_together({actors.begin(), end}, time_left);
        if (bool const have_ended = co_await stopping; !have_ended) {
            break;
        }
        actors = {end, actors.end()};
    }
    co_return actors;
}

// Gives all active grains the same shutdown deadline, because the GrainHost deactivates them
// together after the actors have ended.
void hurry_grains(Runtime& runtime, Duration time)
{
    std::int64_t const limit = runtime.elapsed_milliseconds() + time.millis();
    runtime.for_each_cell([limit](Cell& cell) {
        if (cell.current_owner() == Owner::grain && cell.current_phase() != Phase::inactive) {
            post_stop_notice(address_of(cell), limit);
        }
    });
}

// Logs the actors with one of these owners that are still running, if there are any.
void report_unfinished(Runtime& runtime, std::initializer_list<Owner> owners)
{
    std::size_t count = 0;
    std::uint64_t messages = 0;
    std::string names;
    runtime.for_each_cell([&](Cell& cell) {
        Phase const phase = cell.current_phase();
        ActorKind const* const kind = cell.kind.load(std::memory_order_relaxed);
        // Only the program's own actors have protocols.
        if (phase != Phase::dead && phase != Phase::down && phase != Phase::inactive &&
            kind != nullptr && kind->protocols != nullptr &&
            std::ranges::count(owners, cell.current_owner()) != 0) {
            messages += messages_of(level_seen_from_outside(cell));
            if (++count <= max_named_actors) {
                names += (names.empty() ? "" : ", ") + name_for_log(address_of(cell));
            }
        }
    });
    if (count != 0) {
        runtime.log().write(
            LogLevel::warning,
            fmt::format("shutdown: {}{} did not stop in time ({} in all). Shorten "
                        "their handlers and hooks, or increase --drain and --shutdown",
                        names, count > max_named_actors ? " and others" : "", count));
    }
    if (messages != 0) {
        runtime.log().write(
            LogLevel::warning,
            fmt::format("shutdown: about {} messages in their mailboxes are lost", messages));
    }
}

Task<> stop_all(Node& node)
{
    Runtime& runtime = node.runtime();
    runtime.for_each_cell([](Cell& cell) { announce_stop(address_of(cell)); });
    Duration const start = milliseconds(runtime.elapsed_milliseconds());
    Duration const time = node.time_for_stop_step();
    std::span<Unowned> rest;
    // A stopping actor may spawn further ones, and leaves its supervisors behind.
    for (auto all = find_unowned(runtime); !all.empty() && rest.empty();
         all = find_unowned(runtime)) {
        rest = all;
        for (Step const step : {Step::one_by_one, Step::by_type, Step::all}) {
            auto stopping =
                stop_in_order(rest, step, [&] { return time_left(runtime, step, start, time); });
            rest = co_await stopping;
        }
    }
    report_unfinished(runtime, {Owner::none, Owner::supervisor});
    for (Unowned const& actor : find_unowned(runtime)) {
        request_kill(actor.address);
    }
    hurry_grains(runtime, std::min(node.options().shutdown, node.time_for_stop_step()));
}

// Stops the root supervisors and the unsupervised actors, and kills those that have not ended
// within `Node::time_for_stop_step`. It blocks, so it must not be called on a worker.
void stop_actors(Node& node)
{
    Runtime& runtime = node.runtime();
    auto const outcome = std::make_shared<Outcome<void>>();
    start_function(runtime, run_function<void>([&node] { return stop_all(node); }, outcome),
                   /*is_background=*/true);
    wait_until(runtime, outcome->done);
}

} // namespace

// -- the node and its stages

namespace {

// This is short, because most drains have nothing to wait for or are over at once.
constexpr Duration drain_poll_interval = milliseconds(2);
// The memory of a burst thus returns to the system about 20 s after the burst's end.
constexpr unsigned scans_per_release = 10'000 / HandlerAges::scan_interval.millis();

// The real time would make the output of a simulation differ between runs of one seed.
LogFormat log_format_for(Options const& options, Seams const& seams)
{
    if (options.logs_json) {
        return LogFormat::json;
    }
    bool const is_service =
        !options.admin.empty() || !options.cluster.name.empty() || !options.cluster.listen.empty();
    return seams.clock == nullptr && options.logs_times.value_or(is_service) ? LogFormat::timed
                                                                             : LogFormat::untimed;
}

std::unique_ptr<Log> log_for(Options const& options, Seams const& seams)
{
    if (seams.log != nullptr) {
        return nullptr;
    }
    LogFormat const format = log_format_for(options, seams);
    if (seams.output == nullptr && format != LogFormat::untimed) {
        report_dropped_lines_as(format);
    }
    Output& output = seams.output != nullptr ? *seams.output : process_output();
    return std::make_unique<OutputLog>(options.log_level, output, format);
}

std::int64_t memory_limit_for(Options const& options, Seams const& seams)
{
    // A seed must have the same result on every machine.
    constexpr std::int64_t simulated_limit = std::int64_t{6} << 30;
    if (options.memory_limit_mb != 0) {
        return std::int64_t{options.memory_limit_mb} << 20;
    }
    return seams.executor != nullptr ? simulated_limit : platform::system_memory().total_bytes;
}

Runtime::Settings settings_from(Options const& options, Seams const& seams)
{
    Runtime::Settings settings;
    settings.workers = options.workers;
    settings.observe = options.observe;
    settings.shutdown_milliseconds = options.shutdown.millis();
    settings.stuck_after_milliseconds = options.stuck_after.millis();
    settings.memory_limit_bytes = memory_limit_for(options, seams);
    settings.seams = seams;
    return settings;
}

constexpr Duration min_reported_start = seconds(10);

// Logs what the node is waiting for, if it is still starting after `min_reported_start`.
class LongStartReport final : public Body {
public:
    LongStartReport(Runtime& runtime, Readiness readiness)
        : runtime_(runtime), readiness_(readiness)
    {}

    std::string_view name() const noexcept override { return "start report"; }
    Behaviour run() override
    {
        Task<> waiting = wait_while_starting(runtime_, min_reported_start);
        co_await waiting;
        if (runtime_.is_starting && !runtime_.is_stopping()) {
            runtime_.warn(fmt::format(
                "this node is still starting after {} s, because {}. Until then it is not ready, "
                "and its stored workflows, reminders and posts wait. Call `cluster.ready()` where "
                "the program can serve",
                min_reported_start.seconds(),
                readiness_ == Readiness::declared
                    ? "the program has not declared that it is ready"
                    : "`main` has not reached `cluster.run()` or a server"));
        }
    }

private:
    Runtime& runtime_;
    Readiness const readiness_;
};

} // namespace

void report_unfinished_grains(Runtime& runtime)
{
    report_unfinished(runtime, {Owner::grain});
}

void start_service(Runtime& runtime, std::unique_ptr<Body> service)
{
    // It has no number, so that the numbers of the actors of the program do not depend on it.
    Cell& cell = open_cell(runtime.allocate_unused_cell(0));
    cell.body = service.release();
    cell.idleness.store(in_background, std::memory_order_relaxed);
    cell.owner.store(Owner::supervisor, std::memory_order_relaxed);
    runtime.ready(cell);
}

Task<> wait_while_starting(Runtime& runtime, Duration limit)
{
    std::int64_t const end = runtime.elapsed_milliseconds() + limit.millis();
    while (runtime.is_starting && !runtime.is_stopping() && runtime.elapsed_milliseconds() < end) {
        auto sleeping = sleep(startup_poll_interval);
        co_await sleeping;
    }
}

Node::Modules::~Modules()
{
    while (!list.empty()) {
        list.pop_back();
    }
}

Node::Node(Options options, Seams seams, Environment environment,
           std::span<Component const> components)
    : options_(std::move(options)), seams_(seams), environment_(environment),
      log_(log_for(options_, seams)),
      roots_(std::make_unique<RootSupervisors>([this] { request_end_(); })),
      names_(std::make_unique<NameRegistry>()), request_end_([this] { runtime_->request_end(); })
{
    if (seams_.log == nullptr) {
        seams_.log = log_.get();
    }
    std::vector<OwnedOption> const absent = absent_options(components);
    refuse_absent_fields(absent, options_);
    if (reads_environment()) {
        warn_about_absent_variables(absent, *seams_.log);
    }
    Runtime::Settings settings = settings_from(options_, seams_);
    for (Component const& component : components) {
        if (component.make_module != nullptr) {
            modules_.list.push_back(component.make_module(*this));
            modules_.list.back()->configure(settings);
        }
    }
    runtime_ = std::make_unique<Runtime>(settings, life_of_actors());
    survive_file_size_limit();
    runtime_->arguments = options_.arguments;
    runtime_->settings = options_.settings;
    runtime_->log_level = options_.log_level;
    runtime_->log_format = log_format_for(options_, seams);
    runtime_->types = seams.types;
    runtime_->is_starting = options_.readiness != Readiness::at_start;
    runtime_->slots.set(this);
    runtime_->slots.emplace<TaskFailures>(*runtime_);
    runtime_->slots.set(names_.get());
    runtime_->slots.set(roots_.get());
    try {
        start(NodeStage::io);
    } catch (...) {
        stop_stage(NodeStage::io);
        stop_stage(NodeStage::objects);
        throw;
    }
}

Node::~Node()
{
    interrupts_.reset();
    stop();
    runtime_->get<TaskFailures>().close(); // a simulated crash skips `stop`
    stop_stage(NodeStage::io);
    if (runtime_->has_lost_threads()) {
        // The abandoned threads may still use these objects, so they are leaked on purpose.
        for (auto& module : modules_.list) {
            static_cast<void>(module.release());
        }
        static_cast<void>(runtime_.release());
        static_cast<void>(names_.release());
        static_cast<void>(roots_.release());
        static_cast<void>(log_.release());
        return;
    }
    // Actors can still exist after a crash or a shutdown that timed out. They must be destroyed
    // before the objects that they use, and their destructors must not activate a grain.
    runtime_->grains = nullptr;
    runtime_->for_each_cell([this](Cell& cell) {
        // The mailbox of an inactive grain stays open after `stop`, so its sender noticed nothing.
        if (!is_simulated() && cell.owner == Owner::grain && cell.phase == Phase::inactive &&
            messages_of(inbox_level(cell.inbox)) != 0) {
            report_send_without_node(address_of(cell));
        }
        runtime_->life().abandon(cell);
    });
    stop_stage(NodeStage::objects);
}

void Node::start(NodeStage last)
{
    JANUS_ASSERT(!stopped_);
    while (started_stages_ <= static_cast<int>(last)) {
        auto const stage = static_cast<NodeStage>(started_stages_++);
        if (stage == NodeStage::monitoring) {
            limit_value_blocks(static_cast<std::size_t>(runtime_->memory_limit_bytes));
        }
        if (stage == NodeStage::monitoring && options_.ends_on_signals) {
            end_on_signals();
        }
        if (stage == NodeStage::monitoring && !is_simulated()) {
            auto const scan = [this, scans = 0U]() mutable {
                scan_for_blocked_handlers(*runtime_);
                if (++scans % scans_per_release == 0) {
                    release_unused_memory();
                }
                return HandlerAges::scan_interval.nanoseconds() / 1'000;
            };
            handler_scan_ = std::make_unique<WatchThread>(scan, Duration());
        }
        for (auto const& module : modules_.list) {
            module->start(stage);
        }
        if (stage == NodeStage::ready && runtime_->is_starting) {
            start_service(*runtime_,
                          std::make_unique<LongStartReport>(*runtime_, options_.readiness));
        }
    }
}

void Node::begin_serving()
{
    if (!runtime_->is_ending() && !runtime_->is_stopping() &&
        runtime_->is_starting.exchange(false)) {
        for (auto const& module : modules_.list) {
            module->begin_serving();
        }
    }
}

Task<> Node::drain_if_ending()
{
    if (!runtime_->is_ending() || (is_simulated() && !drain_.is_simulated) ||
        runtime_->should_inject(bugs::ends_main_before_drain)) {
        co_return;
    }
    Shield const shield; // the signal cancels a `main` that waits in a server
    for (std::size_t i = modules_.list.size(); i-- > 0;) {
        NodeModule& module = *modules_.list[i];
        while (!runtime_->is_stopping() && time_to_drain(module) > Duration() &&
               !module.may_end_main()) {
            auto sleeping = sleep(drain_poll_interval);
            co_await sleeping;
        }
    }
}

void Node::simulate_signal()
{
    drain_.is_simulated = true;
    runtime_->request_end();
}

void Node::stop()
{
    runtime_->get<ExternalRequests>().refuse_stop_from_callback();
    std::optional<LockGuard<Lock>> guard; // would block the other threads of a simulation
    if (!is_simulated()) {
        guard.emplace(drain_.stop_lock);
    }
    if (stopped_) {
        return;
    }
    for (std::size_t i = modules_.list.size(); i-- > 0;) {
        drain(*modules_.list[i]);
    }
    stop_only(NodeStage::storage);
}

// Begins the drain of the module unless it has begun, and returns the time that the drain has left.
Duration Node::time_to_drain(NodeModule& module)
{
    LockGuard const guard(drain_.lock);
    if (!has_drain_begun_) {
        end_of_drain_ = end_of_drain();
        has_drain_begun_ = true;
    }
    Duration const now = milliseconds(runtime_->elapsed_milliseconds());
    if (!drain_.deadlines.contains(&module)) {
        drain_.deadlines[&module] = now + module.begin_draining();
    }
    return drain_.deadlines[&module] - now;
}

void Node::drain(NodeModule& module)
{
    wait_until([&module] { return module.has_drained(); }, time_to_drain(module));
    if (!module.has_drained()) {
        for (std::string const& problem : module.drain_problems()) {
            runtime_->log().write(LogLevel::error, problem);
        }
    }
}

void Node::stop_only(NodeStage last)
{
    JANUS_ASSERT(!stopped_ && last >= NodeStage::storage);
    stopped_ = true;
    for (int stage = static_cast<int>(NodeStage::main); stage >= static_cast<int>(last); --stage) {
        stop_stage(static_cast<NodeStage>(stage));
    }
}

void Node::stop_stage(NodeStage stage)
{
    for (std::size_t i = modules_.list.size(); i-- > 0;) {
        modules_.list[i]->stop(stage);
    }
    if (stage == NodeStage::ready) {
        runtime_->begin_stopping();
    } else if (stage == NodeStage::actors) {
        stop_actors(*this);
    } else if (stage == NodeStage::monitoring) {
        handler_scan_.reset();
    } else if (stage == NodeStage::workers) {
        runtime_->stop_threads();
        runtime_->get<TaskFailures>().close();
        finish_backtraces();
    } else if (stage == NodeStage::storage) {
        runtime_->get<ExternalRequests>().close(); // the last commits have released their replies
    }
}

void Node::wait_until(std::function<bool()> const& holds, Duration timeout)
{
    std::int64_t const limit = runtime_->elapsed_milliseconds() + timeout.millis();
    while (!holds() && runtime_->elapsed_milliseconds() < limit) {
        runtime_->block_until([] { return false; }, runtime_->elapsed_milliseconds() + 2);
    }
}

Duration Node::end_of_drain() const
{
    if (has_drain_begun_) {
        return end_of_drain_;
    }
    return milliseconds(runtime_->elapsed_milliseconds()) + options_.cluster.drain -
           options_.cluster.drain_delay;
}

Duration Node::drain_time_left() const
{
    return end_of_drain() - milliseconds(runtime_->elapsed_milliseconds());
}

Duration Node::time_for_stop_step() const
{
    return std::max(milliseconds(drain_time_left().millis() * 4 / 5), seconds(1));
}

void Node::end_on_signals()
{
    if (interrupts_ != nullptr) {
        return;
    }
    report_exhausted_stacks(&describe_actor, &describe_message);
    interrupts_ = std::make_unique<Interrupts>(
        request_end_, [this] { runtime_->output().error(describe_actors(*runtime_)); });
}

} // namespace janus::detail
