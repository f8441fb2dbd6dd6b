#include "site.hpp"

#include <fmt/format.h>

#include "activation/grain_host.hpp"

namespace caller_workload {

namespace {

janus::Behaviour call_function(std::function<void()> function)
{
    function();
    co_return;
}

} // namespace

Site::Site(Plan const& plan, std::string const& folder, bool is_verbose)
    : plan_(plan), is_verbose_(is_verbose)
{
    janus::detail::ProgramTypes const& types = make_types(plan, [this](std::string event) {
        post([this, event] {
            trace(event);
            ++event_counts_[event];
        });
    });
    if (plan.is_simulated()) {
        start_simulation(types);
    } else {
        start_real_nodes(types, folder);
    }
    for (std::size_t node = 0; node < plan.nodes; ++node) {
        start(node, serve(node));
    }
    if (!wait_until([this] { return ports_.size() == plan_.nodes; })) {
        throw std::runtime_error("a node does not listen");
    }
}

// The faults only vary the schedule, so that every failure is caused by the other caller.
void Site::start_simulation(janus::detail::ProgramTypes const& types)
{
    janus::detail::World::Settings settings;
    settings.nodes = plan_.nodes;
    settings.faults = janus::detail::FaultKinds::named("yield,wake,late").chosen_by(plan_.seed);
    settings.thresholds = janus::detail::DrawnThresholds::invisible;
    settings.limits.milliseconds = janus::days(1).millis();
    settings.options.store = "memory";
    settings.types = &types;
    settings.always_models_store = true;
    janus::Log& log = *this;
    janus::Output& output = *this;
    world_.emplace(plan_.seed, settings, log, output, events_, clock_);
}

void Site::start_real_nodes(janus::detail::ProgramTypes const& types, std::string const& folder)
{
    janus::Options options;
    options.workers = 2;
    options.store = plan_.uses_sqlite ? folder + "/store.db" : "memory";
    options.cluster.name = plan_.nodes > 1 ? "callers" : "";
    for (std::size_t node = 0; node < plan_.nodes; ++node) {
        real_nodes_.emplace_back(options, janus::Seams{.log = this, .types = &types});
    }
}

janus::ActorSystem& Site::system_of(std::size_t node)
{
    return world_ ? world_->node(node) : real_nodes_.at(node);
}

janus::Behaviour Site::serve(std::size_t node)
{
    auto listening = janus::http_listen(0);
    auto const server = co_await listening;
    post([this, node, port = server->port()] { ports_[node] = port; });
    janus::HttpIdentify const identifier = [this](janus::HttpRequest request) {
        return identify(std::move(request));
    };
    janus::HttpHandler const handler = [this, identifier](janus::HttpRequest request) {
        return janus::detail::serve_api(std::move(request), exposed_types(), identifier,
                                        plan_.options);
    };
    auto serving = server->serve(handler, janus::Handling::in_parallel);
    (void)co_await serving;
}

janus::Task<janus::Result<janus::Caller, janus::Error>> Site::identify(janus::HttpRequest request)
{
    janus::String const token = request.bearer().unwrap_or("expired");
    if (token == "panic") {
        janus::panic("", "identify panics");
    }
    if (token == "outage") {
        co_return janus::Error(janus::AskError{janus::AskError::Timeout{}});
    }
    std::unique_lock guard(lock_);
    bool const is_revoked = revoked_.contains(token.to_std());
    guard.unlock();
    if (token == "expired" || is_revoked) {
        co_return janus::Error("Expired", "the token has expired");
    }
    co_return janus::Caller{token};
}

void Site::revoke(std::string const& token)
{
    std::lock_guard const guard(lock_);
    revoked_.insert(token);
}

void Site::post(std::function<void()> function)
{
    std::lock_guard const guard(lock_);
    posted_.push_back(std::move(function));
    has_posted_.notify_one();
}

bool Site::wait_until(std::function<bool()> const& holds, Duration limit)
{
    Duration const deadline = now() + limit;
    while (!holds()) {
        if (now() >= deadline) {
            return false;
        }
        if (world_) {
            world_->executor().run_until(
                [](void* self) { return !static_cast<Site*>(self)->posted_.empty(); }, this,
                deadline.nanoseconds());
        }
        std::unique_lock guard(lock_);
        if (!world_) {
            has_posted_.wait_for(guard, std::chrono::nanoseconds((deadline - now()).nanoseconds()),
                                 [this] { return !posted_.empty(); });
        }
        std::deque<std::function<void()>> const functions = std::exchange(posted_, {});
        guard.unlock();
        for (std::function<void()> const& function : functions) {
            function();
        }
        on_step();
    }
    return true;
}

void Site::pass(Duration time)
{
    wait_until([] { return false; }, time);
}

Duration Site::now()
{
    std::chrono::nanoseconds const real = std::chrono::steady_clock::now() - real_start_;
    return janus::nanoseconds(plan_.is_simulated() ? clock_.boot_nanoseconds() : real.count());
}

void Site::trace(std::string_view line)
{
    constexpr std::size_t max_length = 240;
    if (is_verbose_) {
        fmt::print("{:>6} ms  {}\n", now().millis(), line.substr(0, max_length));
    }
}

void Site::start(std::size_t node, janus::Behaviour behaviour)
{
    janus::detail::start_function(system_of(node).runtime(), std::move(behaviour), true);
}

void Site::run_on(std::size_t node, std::function<void()> function)
{
    start(node, call_function(std::move(function)));
}

janus::StoreRow Site::read_row(BoardName const& board)
{
    auto const result = std::make_shared<std::optional<janus::LoadResult>>();
    janus::detail::host_of(system_of(0).runtime())
        .store()
        .read(board.store_key(), [this, result](janus::LoadResult loaded) {
            post([result, loaded] { *result = loaded; });
        });
    if (!wait_until([&] { return result->has_value(); }) ||
        (*result)->status != janus::StoreStatus::done) {
        throw std::runtime_error("the store cannot be read");
    }
    return (*result)->row;
}

std::string Site::finish()
{
    if (!world_) {
        return "";
    }
    if (world_->violation().empty()) {
        world_->stop();
        world_->settle();
    }
    return world_->violation();
}

} // namespace caller_workload
