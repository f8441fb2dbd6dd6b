// Starts and stops a node, by taking the node and its modules through their stages.

#include "node/node.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include <janus/detail/actor/cancellation.hpp>
#include <janus/detail/message/actor_kind.hpp>
#include <janus/detail/message/cell.hpp>
#include <janus/registry.hpp>
#include <janus/spawn.hpp>
#include <janus/system.hpp>
#include <janus/values/memory/value_memory.hpp>

#include "actor/backtrace.hpp"
#include "actor/cold_state.hpp"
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
#include "node/actor_shutdown.hpp"
#include "observe/output.hpp"
#include "platform/platform.hpp"
#include "scheduler/stack_guard.hpp"
#include "seams/blocking_pool.hpp"
#include "seams/interrupts.hpp"
#include "supervision/supervision_tree.hpp"
#include "task/tasks.hpp"
#include "task/until.hpp"

namespace janus::detail {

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
    runtime_->slots.emplace<BlockingCalls>();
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
