// Tests rooms: their viewers, ticks and inputs.

#include <fmt/ranges.h>

#include "sim/seeded_random.hpp"
#include "site.hpp"

namespace api_test {

namespace {

class RoomSite : public Site {
public:
    explicit RoomSite(std::string room_type, std::size_t nodes = 1,
                      janus::HttpApiOptions options = {})
        : Site(nodes, std::move(options)), type(std::move(room_type))
    {
        tick_work = {};
        on_zone_event = [this](std::string event) { events.push_back(std::move(event)); };
        for (std::size_t node = 0; node < nodes; ++node) {
            world.node(node).runtime().metrics.enable({});
        }
    }
    ~RoomSite()
    {
        on_zone_event = [](std::string const&) {};
    }

    std::string target(std::string_view view, std::string_view arguments = "{}") const
    {
        return fmt::format(R"("{}",["z"],"{}",{})", type, view, arguments);
    }
    janus::ActorRef<ZoneMsg> room()
    {
        janus::ActorSystem& node = world.node(0);
        return type == "Zone"    ? node.grain<Zone>("z")
               : type == "Arena" ? node.grain<Arena>("z")
                                 : node.grain<Lounge>("z");
    }
    bool try_place(std::size_t node)
    {
        String const name(janus::detail::World::name_of(node));
        auto const grain = room();
        return world.node(0).run([&] { return janus::cluster::migrate(grain, name); }).is_ok();
    }
    /// Returns the value of `Roster` if the three lists in it are equal, and otherwise all of them.
    std::string roster()
    {
        std::string const all = get(type + "/z/Roster", "auditor");
        std::string const first = all.substr(5, all.find('/') - 5);
        return all == fmt::format(R"(200 "{0}/{0}/{0}")", first) ? first : all;
    }
    std::int64_t count(std::string_view prefix) const
    {
        return std::ranges::count_if(events,
                                     [&](auto const& one) { return one.starts_with(prefix); });
    }
    /// Returns the sum over the living nodes.
    std::int64_t metric(std::string const& name)
    {
        std::int64_t sum = 0;
        for (std::size_t const node : world.living()) {
            std::string const text(world.node(node).runtime().metrics.text());
            std::size_t const at = text.find("\n" + name + " ");
            sum += at == text.npos ? 0 : std::stoll(text.substr(at + name.size() + 2));
        }
        return sum;
    }

    std::string const type;
    std::vector<std::string> events;
};

void move(Browser& browser, View const& view, std::int64_t to, std::int64_t work_ms = 0)
{
    browser.send(
        fmt::format(R"(["input",{},"Move",{{"to":{},"work_ms":{}}}])", view.id, to, work_ms));
}

void unsubscribe(Browser& browser, View& view)
{
    browser.send(fmt::format(R"(["unsubscribe",{}])", std::exchange(view.id, 0)));
    view.status = "Unsubscribed";
}

} // namespace

TEST_CASE("a caller is one viewer from its first subscription to its last", "[api]")
{
    RoomSite site(GENERATE("Zone", "Lounge"), 2);
    CHECK(site.roster() == "");
    Browser& first = site.open("ann", 0);
    Browser& second = site.open("ann", 1);
    View& own = first.subscribe(site.target("Own")); // panics if it is read before `on_join`
    View& roster = second.subscribe(site.target("Roster"));
    View const& denied = site.open("stranger").subscribe(site.target("Own"));
    site.pass(janus::minutes(1));
    CHECK(std::tuple(own.text(), roster.text(), denied.status) ==
          std::tuple(R"("0")", R"("ann/ann/ann")", "Forbidden"));
    CHECK(site.metric("janus_api_viewers") == 1);
    unsubscribe(first, own);
    site.pass(seconds(10));
    CHECK(std::tuple(site.count("join"), site.count("leave")) == std::tuple(1, 0));
    unsubscribe(second, roster);
    site.settle();
    CHECK(std::tuple(site.count("leave ann"), site.metric("janus_api_viewers")) ==
          std::tuple(1, 0));

    View const& again = first.subscribe(site.target("Own"));
    site.settle();
    site.room().send(ZoneMsg::Ban{"ann"});
    site.settle();
    CHECK(std::tuple(again.status, site.count("leave ann")) == std::tuple("Forbidden", 2));
    std::size_t const events = site.events.size();
    site.pass(seconds(5));
    CHECK(site.events.size() == events); // the ticks have ended
    CHECK(site.front_end(0).feeds->count() + site.front_end(1).feeds->count() == 0);
}

TEST_CASE("callers join one at a time, so a room can limit their number", "[api]")
{
    RoomSite site("Zone");
    std::vector<Browser*> browsers;
    for (int i = 0; i < 9; ++i) {
        browsers.push_back(&site.open(std::to_string(i)));
    }
    for (Browser* const browser : browsers) {
        browser->subscribe(site.target("Own"));
    }
    site.pass(seconds(1));
    auto const is_live = [](Browser* one) { return one->views[0].status == "live"; };
    CHECK(std::ranges::count_if(browsers, is_live) == 6);
    CHECK(std::tuple(site.count("join"), site.count("leave")) == std::tuple(6, 0));
}

TEST_CASE("a viewer that returns within the grace period causes no hook", "[api]")
{
    RoomSite site(GENERATE("Zone", "Lounge"), 4);
    REQUIRE(site.try_place(0));
    Browser& ann = site.open("ann", 1);
    ann.subscribe(site.target("Own"));
    site.pass(milliseconds(GENERATE(300, 1'200)));
    ann.socket.abort();
    site.pass(milliseconds(2'800));
    site.connect(ann, 2);
    site.pass(seconds(10));
    site.world.crash(2, true);
    site.pass(milliseconds(2'800));
    site.connect(ann, 3);
    site.pass(seconds(10));
    CHECK(std::tuple(site.count("join"), site.count("leave")) == std::tuple(1, 0));
    ann.socket.abort();
    site.pass(milliseconds(4'700));
    CHECK(site.count("leave ann") == 1);
}

TEST_CASE("connections that close one after another make no other viewer leave", "[api]")
{
    RoomSite site("Lounge");
    site.open("ann").subscribe(site.target("Own"));
    std::vector<Browser*> tabs;
    for (int i = 0; i < 10; ++i) {
        tabs.push_back(&site.open("bob"));
        tabs.back()->subscribe(site.target("Own"));
    }
    site.settle();
    for (Browser* const tab : tabs) {
        tab->socket.abort();
        site.pass(milliseconds(700)); // less than the time for which a poll is kept
    }
    CHECK(std::tuple(site.count("join ann"), site.count("leave ann")) == std::tuple(1, 0));
}

TEST_CASE("a viewer is absent while its window is full", "[api]")
{
    RoomSite site("Zone");
    site.open("ann").subscribe(site.target("Ticks"));
    Browser& bob = site.open("bob");
    bob.acknowledges = false;
    bob.subscribe(site.target("Ticks"));
    site.pass(seconds(7));
    CHECK(site.roster() == "ann");
    bob.acknowledges = true;
    bob.acknowledge();
    site.settle();
    CHECK(site.roster() == "ann bob");
}

TEST_CASE("the viewers are as durable as the most durable field", "[api]")
{
    RoomSite site(GENERATE("Zone", "Lounge", "Arena"), 3);
    REQUIRE(site.try_place(1));
    Browser& ann = site.open("ann");
    Browser& bob = site.open("bob");
    View const& view = ann.subscribe(site.target("Own"));
    bob.subscribe(site.target("Own"));
    site.settle();
    bob.socket.abort();
    REQUIRE(site.try_place(2));
    site.settle();
    CHECK(std::tuple(site.roster(), site.count("join ann")) == std::tuple("ann bob", 2));
    site.world.crash(2, true);
    site.pass(seconds(40));
    CHECK(std::tuple(site.roster(), view.status) == std::tuple("ann", "live"));
    CHECK(site.count("leave") == site.count("leave bob"));
    CHECK(site.count("leave bob") == (site.type == "Arena" ? 0 : 1));
}

TEST_CASE("an outage of the store makes no viewer leave", "[api]")
{
    RoomSite site("Zone");
    Browser& bob = site.open("bob");
    site.open("ann").subscribe(site.target("Own"));
    site.settle();
    site.world.store().cut(0);
    bob.subscribe(site.target("Own"));
    site.pass(seconds(20));
    site.world.heal();
    site.pass(seconds(10));
    CHECK(std::tuple(site.roster(), site.count("leave")) == std::tuple("ann bob", 0));
}

TEST_CASE("ticks keep their times, and those that are missed are skipped", "[api]")
{
    RoomSite site("Zone");
    site.open("ann").subscribe(site.target("Ticks"));
    auto const ticks_in_ten_seconds = [&](janus::Duration work) {
        tick_work = work;
        site.pass(seconds(1));
        std::int64_t const before = site.count("tick");
        site.pass(seconds(10));
        return site.count("tick") - before;
    };
    CHECK(ticks_in_ten_seconds(milliseconds(37)) == 100);
    CHECK(site.metric("janus_api_late_ticks_total") == 0);
    CHECK(ticks_in_ten_seconds(milliseconds(150)) == 50);
    CHECK(std::abs(site.metric("janus_api_late_ticks_total") - 55) <= 1);
    CHECK(site.roster() == "ann"); // the mailbox is still served
}

TEST_CASE("a tick costs one read for each viewer, and an input no read and no write", "[api]")
{
    RoomSite site("Zone", 2);
    REQUIRE(site.try_place(GENERATE(0U, 1U)));
    Browser& ann = site.open("ann");
    Browser& bob = site.open("bob");
    View const& anns = ann.subscribe(site.target("Own"));
    View const& bobs = bob.subscribe(site.target("Own"));
    site.settle();
    CHECK(site.front_end().feeds->count() == 1);
    auto const etag = [&] {
        return site.world.store()
            .rows()
            .at({"api_test.Zone", *janus::detail::encode_key(std::tuple{String("z")})})
            .etag;
    };
    std::uint64_t const etag_before = etag();
    site.events.clear();
    std::vector<std::string> sent;
    for (int to = 1; to <= 200; ++to) {
        move(ann, anns, to);
        sent.push_back(fmt::format("move ann {}", to));
        if (to % 40 == 0) {
            bob.send(fmt::format(R"(["refresh",{},{}])", bobs.id, to));
        }
        site.pass(milliseconds(20));
    }
    site.settle();
    CHECK(std::tuple(anns.text(), bobs.fresh, etag()) == std::tuple(R"("200")", 200, etag_before));
    CHECK(std::abs(site.count("read ann") - site.count("tick")) <= 1);
    CHECK(site.count("read bob") <= site.count("read ann") + 5);
    std::erase_if(site.events, [](auto const& event) { return !event.starts_with("move"); });
    CHECK(site.events == sent);
    CHECK(ann.others.size() == 1); // the frame `ready`
}

TEST_CASE("an input needs a subscription, permission and a low rate", "[api]")
{
    RoomSite site("Lounge", 1, {.rate = 10});
    Browser& ann = site.open("ann");
    View const& view = ann.subscribe(site.target("Own"));
    move(ann, view, 1); // waits for `on_join`
    site.pass(seconds(1));
    CHECK(view.text() == R"("1")");
    move(site.open("bob"), view, 2);
    move(ann, view, ZoneMsg::Move::denied);
    ann.send(fmt::format(R"(["input",{},"Ban",{{"id":"bob"}}])", view.id));
    ann.send(fmt::format(R"(["input",{},"Move",{{"to":2,"by":{{"id":"bob"}}}}])", view.id));
    ann.send(fmt::format(R"(["input",{},"Move",{{"to":2{:5000}}}])", view.id, ""));
    CHECK(site.post("Lounge/z/Move", "ann", R"({"to":2})") == "404 NotFound");
    site.pass(seconds(1));
    CHECK(std::tuple(site.count("move"), site.metric("janus_api_dropped_inputs_total")) ==
          std::tuple(1, 5));
    for (int i = 0; i < 30; ++i) {
        move(ann, view, 3);
    }
    site.settle();
    CHECK(std::abs(site.count("move ann 3") - 10) <= 1);
    CHECK(site.get("Lounge/z/Own", "ann") == R"(200 "3")"); // requests are counted apart
    site.signed_out.insert("ann");
    site.pass(seconds(1));
    move(ann, view, 4);
    site.settle();
    CHECK(std::tuple(site.count("move ann 4"), ann.close_code) == std::tuple(0, 1012));
}

TEST_CASE("under overload older inputs are dropped, and no tick is late", "[api]")
{
    RoomSite site("Zone");
    Browser& ann = site.open("ann");
    View const& view = ann.subscribe(site.target("Own"));
    site.settle();
    site.events.clear();
    for (int to = 1; to <= 300; ++to) {
        move(ann, view, to, /*work_ms=*/30);
        site.pass(milliseconds(10));
    }
    site.pass(seconds(1));
    CHECK(view.text() == R"("300")");
    CHECK(site.count("move") < 150);
    CHECK(site.count("move") + site.metric("janus_api_dropped_inputs_total") == 300);
    CHECK(site.metric("janus_api_late_ticks_total") == 0);
    CHECK(site.count("tick") >= 40);
}

TEST_CASE("a panic for one caller ends only that caller's view", "[api]")
{
    RoomSite site("Zone", 2);
    REQUIRE(site.try_place(GENERATE(0U, 1U)));
    Browser& ann = site.open("ann");
    Browser& bob = site.open("bob");
    View const& anns = ann.subscribe(site.target("Own"));
    View const& bobs = bob.subscribe(site.target("Own"));
    View const& cursed = site.open("cursed").subscribe(site.target("Own"));
    site.pass(seconds(2));
    move(bob, bobs, ZoneMsg::Move::view_panics);
    move(ann, anns, 7);
    site.pass(seconds(10));
    CHECK(std::tuple(anns.text(), bobs.status, cursed.status) ==
          std::tuple(R"("7")", "Internal", "Internal"));
    CHECK(std::tuple(site.count("join cursed"), site.roster()) == std::tuple(1, "ann"));
}

TEST_CASE("the viewers of a room whose tick keeps crashing learn that it stands still", "[api]")
{
    RoomSite site("Zone", 2);
    REQUIRE(site.try_place(GENERATE(0U, 1U)));
    View const& view = site.open("ann").subscribe(site.target("Own"));
    site.pass(seconds(2));
    int crashes = 0;
    on_zone_event = [&](std::string const& event) {
        if (event == "tick" && crashes >= 0) {
            ++crashes;
            janus::panic("", "the tick panics");
        }
    };
    site.pass(seconds(4));
    for (int i = 0; i < 200; ++i) {
        REQUIRE(view.status == "stale");
        site.pass(janus::milliseconds(100));
    }
    CHECK(std::exchange(crashes, -1) < 30);
    site.pass(seconds(8));
    CHECK(view.status == "live");
}

TEST_CASE("own views that exceed one reply to another node all arrive", "[api]")
{
    RoomSite site("Lounge", 2);
    REQUIRE(site.try_place(1));
    std::vector<Browser*> browsers;
    for (int i = 0; i < 6; ++i) {
        browsers.push_back(&site.open(std::to_string(i)));
        browsers.back()->subscribe(site.target("Own", R"({"padding":900000})"));
    }
    site.settle();
    move(*browsers[5], browsers[5]->views[0], 7);
    site.pass(milliseconds(500));
    CHECK(browsers[5]->views[0].text().starts_with("\"7 "));
}

// Node 0 carries the browsers' connections, so it is never killed.
TEST_CASE("after recovery the viewers equal the connected callers", "[api]")
{
    char const* const more = std::getenv("JANUS_ROOM_SEEDS");
    int const seed = GENERATE_COPY(range(0, more != nullptr ? std::atoi(more) : 6));
    CAPTURE(seed);
    janus::detail::SeededRandom random(janus::detail::mixed(static_cast<std::uint64_t>(seed)));
    RoomSite site(std::array{"Zone", "Lounge", "Arena"}[static_cast<std::size_t>(seed % 3)], 4);
    auto const any_node = [&] {
        std::vector<std::size_t> const living = site.world.living();
        return living[random.below(living.size())];
    };
    std::vector<Browser*> browsers;
    for (char const* const name : {"ann", "ann", "bob", "cat", "dan"}) {
        browsers.push_back(&site.open(name, any_node()));
    }
    for (int step = 0, kills = 0; step < 40; ++step) {
        Browser& browser = *browsers[random.below(browsers.size())];
        View* const view = browser.views.empty() || browser.views.back().has_failed()
                               ? nullptr
                               : &browser.views.back();
        if (std::uint64_t const action = random.below(12); action < 4 && view == nullptr) {
            browser.subscribe(site.target(action % 2 == 0 ? "Own" : "Ticks"));
        } else if (action < 2) {
            unsubscribe(browser, *view);
        } else if (action < 4) {
            move(browser, *view, action == 2 ? step : ZoneMsg::Move::handler_panics);
        } else if (action < 8) {
            browser.socket.abort();
            browser.close_code = 1'006;
            if (action != 4) {
                site.connect(browser, any_node());
            }
        } else if (action < 11) {
            site.try_place(any_node());
        } else if (std::size_t const node = any_node(); node != 0 && kills++ < 2) {
            site.world.crash(node, /*with_machine=*/false);
            site.world.run_until_stable(); // a session survives the loss of one node at a time
            std::size_t const added = site.world.start_another();
            site.world.node(added).runtime().metrics.enable({});
            site.serve(added);
        }
        site.pass(milliseconds(static_cast<std::int64_t>(random.below(800))));
    }
    site.world.run_until_stable();
    site.roster(); // a room that all have left during a crash waits for its next activation
    site.pass(seconds(15));
    std::set<std::string> connected;
    for (Browser const* const browser : browsers) {
        if (browser->close_code == 0 && !browser->views.empty() &&
            browser->views.back().status != "Unsubscribed") {
            CHECK(browser->views.back().status == "live");
            connected.insert(browser->token);
        }
    }
    CHECK(site.roster() == fmt::format("{}", fmt::join(connected, " ")));
    CHECK(site.metric("janus_api_viewers") == std::ssize(connected));
}

} // namespace api_test
