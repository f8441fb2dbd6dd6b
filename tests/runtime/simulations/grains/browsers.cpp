#include "browsers.hpp"

#include <janus/api.hpp>

#include "api/feeds.hpp"
#include "api/front_end.hpp"
#include "subject.hpp"

namespace grain_workload {

namespace {

using janus::milliseconds;
using janus::seconds;
using janus::detail::ApiType;

constexpr std::array<char const*, 4> callers{"member", "member", "guest", "denied"};
// The views must catch up without the reply that a grain sends to a kept poll after 20 s.
constexpr Duration max_catch_up_time = seconds(15);

std::int64_t port_of(std::size_t node)
{
    return 8'000 + static_cast<std::int64_t>(node);
}

char const* api_name_of(std::int64_t grain)
{
    return grain < first_lazy_grain ? "Subject" : "Lazy";
}

janus::Task<janus::Result<janus::Caller, janus::Error>> identify(janus::HttpRequest request)
{
    co_return janus::Caller{request.bearer().unwrap_or("")};
}

janus::Behaviour serve(std::int64_t port)
{
    static ApiType const lazy = [] {
        ApiType type = janus::api_table<Subject>::type();
        type.name = api_name_of(first_lazy_grain);
        type.grain = []() -> auto const& { return type_of(first_lazy_grain); };
        return type;
    }();
    static std::array const types{&janus::api_table<Subject>::type(), &lazy};
    janus::HttpHandler const handler = [](janus::HttpRequest request) {
        return janus::detail::serve_api(std::move(request), types, &identify, {});
    };
    auto serving = janus::http_serve(port, handler);
    (void)co_await serving;
}

janus::Behaviour await_task(janus::Task<> task)
{
    co_await task;
}

std::int64_t turn_in(api_test::View const& view)
{
    return view.value.get("turn").unwrap_or(janus::JsonValue()).as_int().unwrap_or(-1);
}

} // namespace

bool Browsers::may_be_reset(std::int64_t grain) const
{
    return ledger_.plan.has(Feature::erasure) || ledger_.plan.expires(grain);
}

// Returns false if the grain's row was last written before the turn.
bool Browsers::is_stored(Turn const& turn)
{
    auto const& rows = world_.store().rows();
    auto const row = rows.find({std::string(type_name_of(turn.grain)),
                                *janus::detail::encode_key(std::tuple{turn.grain})});
    Duration const wall = janus::nanoseconds(ledger_.clock.wall_nanoseconds());
    return may_be_reset(turn.grain) ||
           (row != rows.end() &&
            row->second.stored_at.millis() >= (wall - (ledger_.now() - turn.time)).millis());
}

std::size_t Browsers::any_node()
{
    std::vector<std::size_t> const living = world_.living();
    return living[static_cast<std::size_t>(ledger_.below(std::ssize(living)))];
}

void Browsers::run_on(std::size_t node, janus::Behaviour behaviour)
{
    janus::detail::start_function(world_.node(node).runtime(), std::move(behaviour), true);
}

void Browsers::start()
{
    if (!is_used()) {
        return;
    }
    for (char const* const caller : callers) {
        Page& page = pages_.emplace_back(Page{api_test::Browser(caller)});
        page.browser.close_code = 1'006;
        page.browser.on_change = [this, &page](api_test::View& view) { check_change(page, view); };
        for (std::int64_t const grain :
             {ledger_.below(2), 2 + ledger_.below(collector_grain - 2)}) {
            std::string target =
                fmt::format(R"("{}",[{}],"Watch",{{}})", api_name_of(grain), grain);
            page.watches.push_back({&page.browser.subscribe(std::move(target)), grain});
        }
    }
    is_open_ = true;
    tick();
}

// Does what a real page does by itself. A view that has failed is opened again, as a user would.
void Browsers::tick()
{
    if (!is_open_) {
        return;
    }
    // A front end may take a minute to notice that a connection is dead.
    ledger_.watched_until = ledger_.now() + seconds(100);
    std::vector<std::size_t> const living = world_.living();
    for (std::size_t const node : living) {
        if (serving_.insert(node).second) {
            run_on(node, serve(port_of(node)));
        }
    }
    for (Page& page : pages_) {
        // A real page notices from the missing pings that its front end is gone.
        if (std::ranges::count(living, page.home) == 0 || world_.is_shutting_down(page.home) ||
            std::ranges::count(living, page.front_end) == 0) {
            page.browser.close_code = 1'006;
        }
        if (page.browser.close_code != 0 && !living.empty()) {
            connect(page);
        }
        for (api_test::View& view : page.browser.views) {
            if (view.has_failed() && ledger_.below(page.browser.token == "guest" ? 2 : 10) == 0) {
                page.browser.renew(view);
            }
        }
    }
    world_.after(milliseconds(200), [this] { tick(); });
}

void Browsers::connect(Page& page)
{
    page.browser.socket.abort();
    page.home = any_node();
    page.front_end = any_node();
    ledger_.trace(fmt::format("the {} connects from {} to {}", page.browser.token,
                              world_.name_of(page.home), world_.name_of(page.front_end)));
    run_on(page.home, await_task(page.browser.connect(port_of(page.front_end))));
}

void Browsers::check_change(Page& page, api_test::View& view)
{
    Watch& watch = *std::ranges::find(page.watches, &view, &Watch::view);
    std::string const detail = fmt::format("the {} sees grain {} as {} {}", page.browser.token,
                                           watch.grain, view.status, view.text());
    ledger_.trace(detail);
    auto const expect = [&](bool holds, char const* problem) {
        ledger_.expect(holds, Rule::browsers, problem, detail);
    };
    if (view.has_failed()) {
        expect(view.status == "Forbidden" ? page.browser.token != "member"
                                          : view.status == "Unavailable" || !ledger_.plan.is_calm(),
               "a view fails without a reason");
    }
    if (view.status != "live") {
        return;
    }
    std::int64_t const turn = turn_in(view);
    expect(view.value == janus::to_json(Picture::after(turn)), "the deltas do not add up");
    expect(admits(page.browser.token, turn), "a caller sees a state that denies it");
    if (turn > 0) {
        ledger_.confirm(ledger_.turn(turn), "a view");
    }
    if (watch.grain < first_lazy_grain && !(turn == 0 && may_be_reset(watch.grain))) {
        expect(turn <= 0 || is_stored(ledger_.turn(turn)), "a view is ahead of the store");
        expect(turn >= watch.newest_turn, "a view goes back");
        expect(view.fresh < watch.refreshes || turn >= watch.turn_at_refresh,
               "a refreshed view lacks a completed call");
        watch.newest_turn = turn;
    }
}

void Browsers::act_at_random()
{
    if (!is_used()) {
        return;
    }
    run_on(any_node(), make_calls());
    Page& page = pages_[static_cast<std::size_t>(ledger_.below(std::ssize(pages_)))];
    Watch& watch = page.watches[static_cast<std::size_t>(ledger_.below(2))];
    switch (ledger_.below(5)) {
    case 0: // The connection breaks, and the frames of the next moments are lost.
        world_.after(milliseconds(ledger_.below(500)), [&page, socket = page.browser.socket] {
            socket.abort();
            page.browser.close_code = 1'006;
        });
        return page.browser.abandon();
    case 1: // The page acknowledges nothing until the load is over.
        page.browser.acknowledges = false;
        return;
    case 2:
        watch.turn_at_refresh = ledger_.record(watch.grain).last_confirmed;
        return page.browser.send(
            fmt::format(R"(["refresh",{},{}])", watch.view->id, ++watch.refreshes));
    default:
        return;
    }
}

// A client repeats each call at random front ends, and sometimes an earlier one too.
janus::Behaviour Browsers::make_calls()
{
    std::int64_t const grain = ledger_.below(2) == 0 ? 0 : ledger_.below(first_lazy_grain);
    char const* const caller = callers[static_cast<std::size_t>(ledger_.below(4))];
    std::string const client = std::to_string(ledger_.below(std::int64_t{1} << 60));
    std::vector<Job*> jobs;
    bool const is_rapid = ledger_.below(4) == 0; // enough changes to fill a slow page's window
    for (std::int64_t left = is_rapid ? 40 : 1 + ledger_.below(3); left > 0; --left) {
        jobs.push_back(is_rapid ? &ledger_.add({grain, Way::key})
                                : &ledger_.draw_job(Way::key, grain));
        jobs.back()->caller = caller;
        if (jobs.back()->ending == Ending::is_busy_once) { // an exposed call stores any error
            jobs.back()->ending = Ending::refuses;
        }
        bool is_unsure = false;
        for (std::int64_t copies = is_rapid ? 1 : 1 + ledger_.below(3); copies > 0; --copies) {
            auto sending = send_call(*jobs.back(), client, std::ssize(jobs), is_unsure);
            co_await sending;
        }
        if (!is_rapid && jobs.front()->ending != Ending::ends_process) {
            auto sending = send_call(*jobs.front(), client, 1, is_unsure);
            co_await sending;
        }
        auto pause = janus::sleep(milliseconds(30));
        co_await pause;
        if (!is_open_) {
            co_return;
        }
    }
}

janus::Task<> Browsers::send_call(Job& job, std::string client, std::int64_t sequence,
                                  bool& is_unsure)
{
    janus::HttpClientOptions options{.timeout =
                                         ledger_.below(4) == 0 ? milliseconds(20) : seconds(8)};
    options.headers.set("authorization", fmt::format("Bearer {}", job.caller));
    options.headers.set("janus-client", client);
    options.headers.set("janus-sequence", janus::to_text(sequence));
    if (is_unsure) {
        // A client may overstate the age of its call, but must not understate it.
        options.headers.set("janus-retry", janus::to_text(janus::days(1).millis()));
    }
    janus::String const url =
        fmt::format("http://localhost:{}/api/Subject/{}/Call", port_of(any_node()), job.grain);
    janus::String const body = fmt::format(R"({{"job":{},"labels":[1,2]}})", job.id);
    auto posting = janus::http_post(url, body, "application/json", options);
    auto const outcome = co_await posting;
    janus::HttpResponse const response = outcome.unwrap_or(janus::HttpResponse{503, {}, "lost"});
    std::string const detail = fmt::format("{} of the {} returns {} {}", describe(job), job.caller,
                                           response.status, response.body.view());
    ledger_.trace(detail);
    is_unsure = is_unsure || response.status == 503;
    ledger_.expect(!response.body.contains("KeyReused"), Rule::keys,
                   "a key is refused for an equal message", detail);
    ledger_.expect(response.status != 400 && response.status != 404 &&
                       (response.status != 403 || job.caller != "member"),
                   Rule::browsers, "a correct call is refused", detail);
    if (response.status == 200) {
        Turn& turn = ledger_.turn(std::stoll(response.body.to_std()));
        ledger_.expect(turn.job == &job, Rule::keys, "a call gets the reply of another", detail);
        ledger_.confirm(turn, "a response");
    }
}

std::string Browsers::lagging_views()
{
    std::string names;
    for (Page const& page : pages_) {
        for (Watch const& watch : page.watches) {
            std::int64_t const current = ledger_.record(watch.grain).stored.value();
            bool const is_current =
                admits(page.browser.token, current)
                    ? watch.view->status == "live" && turn_in(*watch.view) == current
                    : watch.view->status != "live";
            if (!is_current) {
                names +=
                    fmt::format("the {} sees grain {} as {} {} instead of {}; ", page.browser.token,
                                watch.grain, watch.view->status, turn_in(*watch.view), current);
            }
        }
    }
    return names;
}

// The time begins again while nodes come and go, and while handlers keep changing the grains.
void Browsers::finish(std::function<bool()> const& heal)
{
    if (!is_used()) {
        return;
    }
    for (Page& page : pages_) {
        if (!std::exchange(page.browser.acknowledges, true)) {
            page.browser.acknowledge();
        }
    }
    Duration const limit = ledger_.now() + seconds(240);
    // An activation may wait this long for the copies of its session; see docs/guides/sessions.md.
    bool const may_lose_session =
        ledger_.plan.has(Feature::sessions) && ledger_.plan.may_lose_nodes();
    Duration const allowed = max_catch_up_time + seconds(may_lose_session ? 30 : 0);
    Duration since = ledger_.now();
    std::string lagging;
    do {
        world_.run_for(milliseconds(130));
        lagging = lagging_views();
        if (heal() || (ledger_.plan.nodes > 1 && !world_.is_stable()) ||
            ledger_.now() - ledger_.last_turn_time() < milliseconds(130)) {
            since = ledger_.now();
        }
    } while ((!lagging.empty() || ledger_.now() - since < milliseconds(500)) &&
             ledger_.now() - since < allowed && ledger_.now() < limit);
    ledger_.expect(lagging.empty(), Rule::browsers, "a view does not catch up", lagging);
    is_open_ = false;
    for (Page& page : pages_) {
        page.browser.socket.abort();
        page.browser.abandon();
    }
    await_end_of_feeds(heal);
}

void Browsers::await_end_of_feeds(std::function<bool()> const& heal)
{
    auto const has_feeds = [this] {
        return std::ranges::any_of(world_.living(), [this](std::size_t node) {
            auto& feeds = *world_.node(node).runtime().get<janus::detail::FrontEnd>().feeds;
            return feeds.count() != 0 || feeds.retained_bytes != 0;
        });
    };
    for (int left = 120; left > 0 && has_feeds(); --left) {
        heal();
        world_.run_for(seconds(1));
    }
    ledger_.expect(!has_feeds(), Rule::browsers, "a feed outlives its viewers");
}

} // namespace grain_workload
