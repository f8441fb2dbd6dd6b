// Tests live views, with the rows for views in the table of docs/internals/api.md.

#include "site.hpp"

namespace api_test {

namespace {

constexpr char const* own_note = R"("Room",["ann"],"Mine",{})";

std::int64_t total_in(View const& view)
{
    return view.value.get("total").unwrap_or(JsonValue()).as_int().unwrap_or(-1);
}

} // namespace

TEST_CASE("viewers share a view, or each has its own, and get only changes", "[api]")
{
    Site site(2);
    site.place_room(GENERATE(0U, 1U));
    site.act("ann", "invite bob");
    Browser& ann = site.open("ann");
    Browser& bob = site.open("bob");
    View const& shared = ann.subscribe(whole_room);
    View const& other = bob.subscribe(whole_room);
    View const& anns = ann.subscribe(own_note);
    View const& bobs = bob.subscribe(own_note);
    site.settle();
    CHECK(site.front_end().feeds->count() == 2);
    site.act("bob", "note private");
    site.settle();
    CHECK(shared.last_delta == R"({"notes":{"bob":"private"}})");
    CHECK(other.text() == R"({"total":0,"notes":{"bob":"private"}})");
    CHECK(bobs.text() == R"("private")");
    CHECK(std::tuple(anns.text(), anns.frames) == std::tuple(R"("")", 1));

    int const before = room_counts.views;
    site.pass(seconds(15));
    CHECK(room_counts.views == before);
    site.pass(janus::minutes(20));
    CHECK(std::tuple(shared.status, shared.frames) == std::tuple("live", 2));
    CHECK(room_counts.deactivations <= 1); // by the migration
}

TEST_CASE("reading a view does not hide a change from the commit", "[api]")
{
    Site site;
    View const& view = site.open("ann").subscribe(whole_room);
    site.settle();
    site.world.node(0).grain<Room>("ann").send(RoomMsg::Admin{{{}, {}, 7}});
    site.settle();
    site.world.node(0).grain<Room>("ann").kill();
    site.settle();
    CHECK(room_counts.activations == 2);
    CHECK(std::tuple(total_in(view), view.frames) == std::tuple(7, 2));
}

TEST_CASE("a view shows what reminders and tasks change", "[api]")
{
    Site site;
    std::string const type = GENERATE("Room", "Game");
    View const& view = site.open("ann").subscribe(fmt::format(R"("{}",["ann"],"All",{{}})", type));
    site.post(type + "/ann/Do", "ann", R"({"text":"remind"})");
    site.pass(seconds(2));
    CHECK(total_in(view) == 10);
    site.post(type + "/ann/Do", "ann", R"({"text":"work"})");
    site.pass(seconds(4));
    CHECK(total_in(view) == 110);
    int const before = room_counts.views;
    site.pass(seconds(10));
    CHECK(room_counts.views == before);
}

TEST_CASE("a view that keeps ending processes is quarantined", "[api]")
{
    Site site(5, {}, [](auto& settings) { settings.has_quarantine = true; });
    site.act("ann", "note end the process");
    site.pass(janus::minutes(1));
    std::size_t host = 0;
    std::set<std::size_t> ended;
    room_counts.end_process = [&] {
        if (ended.insert(host).second) {
            site.world.store().cut(host); // the view returns, but its process must write no more
            site.world.after({}, [&] { site.world.crash(host); });
        }
    };
    Browser& ann = site.open("ann");
    ann.abandon();
    View const& view = ann.subscribe(own_note);
    for (int attempt = 0; attempt < 40 && !view.has_failed() && ended.size() < 4; ++attempt) {
        host = ended.size() + 1;
        REQUIRE(site.world.run_until_stable());
        site.place_room(host);
        site.connect(ann, host);
        site.pass(seconds(12));
    }
    CHECK(view.status == "Internal");
    CHECK(ended.size() == 3);
}

TEST_CASE("a view continues with a delta through a migration, a crash and a lost node", "[api]")
{
    Site site(4);
    site.place_room(1);
    site.act("ann", "note kept");
    Browser& ann = site.open("ann");
    View const& view = ann.subscribe(whole_room);
    std::vector<std::string> statuses;
    site.settle();
    ann.on_change = [&](View const& changed) { statuses.push_back(changed.status); };
    site.place_room(2);
    site.act("ann", "panic");
    site.act("ann", "", 1);
    site.settle();
    CHECK(view.last_delta == R"({"total":1})");
    CHECK(statuses == std::vector<std::string>{"live"});

    site.world.crash(2, true);
    while (site.act("ann", "", 1, sequence(1)) != "200 2") {
    }
    site.pass(seconds(1));
    CHECK(std::tuple(view.status, view.last_delta) == std::tuple("live", R"({"total":2})"));

    site.place_room(3);
    site.world.drain(3);
    site.pass(seconds(3));
    CHECK(site.world.living().size() == 2);
    site.act("ann", "", 1);
    site.settle();
    CHECK(view.last_delta == R"({"total":3})");
    ann.on_change = [](View const&) {};
}

TEST_CASE("a view leaves a frozen node as soon as calls do", "[api]")
{
    Site site(3);
    site.place_room(1);
    View const& view = site.open("ann").subscribe(whole_room);
    site.settle();
    site.world.freeze(1, seconds(18));
    while (site.act("ann", "", 1, sequence(1), 2) != "200 1") {
    }
    site.pass(seconds(1));
    CHECK(total_in(view) == 1);
}

TEST_CASE("a view is stale while its grain is unreachable", "[api]")
{
    Site site;
    View const& view = site.open("ann").subscribe(whole_room);
    site.settle();
    site.world.store().cut(0);
    site.world.node(0).grain<Room>("ann").kill();
    site.pass(milliseconds(800));
    CHECK(view.status == "live");
    site.pass(milliseconds(400));
    CHECK(view.status == "stale");
    site.pass(seconds(2));
    CHECK(view.stale_reason == "Unavailable");
    CHECK(site.log.has("the store is failing"));
    site.world.heal();
    site.pass(seconds(2));
    CHECK(std::tuple(view.status, view.last_delta) == std::tuple("live", "{}"));
}

TEST_CASE("a view waits for a grain whose activation panics", "[api]")
{
    Site site(2);
    room_counts.activation_panics = true;
    View const& view = site.open("ann").subscribe(whole_room);
    site.pass(seconds(20));
    CHECK(room_counts.activations > 1);
    CHECK(view.value.is_null());
    CHECK(view.stale_reason == "ActivationFailed");
    room_counts.activation_panics = false;
    site.pass(seconds(60));
    CHECK(std::tuple(view.status, total_in(view)) == std::tuple("live", 0));
}

TEST_CASE("a view goes back if a node dies together with an asynchronous primary", "[api]")
{
    Site site(3, {}, [](auto& settings) {
        settings.replication = janus::detail::Replication::asynchronous;
    });
    site.place_room(1);
    site.act("ann", "", 1);
    View const& view = site.open("ann").subscribe(whole_room);
    site.pass(seconds(2));
    auto const fail_over = site.world.store().copy_to_standby();
    site.act("ann", "note lost", 1);
    site.settle();
    REQUIRE(total_in(view) == 2);
    site.world.crash(1);
    fail_over();
    site.pass(seconds(30));
    CHECK(view.last_delta == R"({"total":1,"notes":{"ann":[]}})");
}

TEST_CASE("a client of the cluster can be the front end", "[api]")
{
    Site site(2);
    std::size_t const client = site.world.start_client({0, 1});
    site.pass(seconds(1));
    site.serve(client);
    View const& view = site.open("ann", client).subscribe(whole_room);
    CHECK(site.act("ann", "", 1, sequence(1), client) == "200 1");
    CHECK(site.act("bob", "", 1, sequence(1), client) == "403 Forbidden");
    site.settle();
    CHECK(total_in(view) == 1);
    site.world.crash(client);
}

TEST_CASE("a client resumes with a delta only at its own front end and as itself", "[api]")
{
    Site site(3);
    site.act("ann", "invite bob");
    Browser& ann = site.open("ann", 1);
    View const& view = ann.subscribe(whole_room);
    site.settle();
    auto const reconnect = [&](std::size_t node, janus::Duration absence) {
        ann.socket.abort();
        site.pass(absence);
        site.act("ann", "", 1);
        site.connect(ann, node);
        return view.last_delta;
    };
    CHECK(reconnect(1, seconds(20)) == R"({"total":1})");
    CHECK(reconnect(1, seconds(40)) == R"([{"total":2,"notes":{}}])");
    ann.token = "bob";
    CHECK(reconnect(1, seconds(1)) == R"([{"total":3,"notes":{}}])");
    ann.abandon(); // the next frame is lost
    site.act("ann", "note lost");
    site.settle();
    CHECK(reconnect(1, seconds(1)) == R"([{"total":4,"notes":{"ann":"lost"}}])");
    site.world.drain(1);
    site.pass(seconds(3));
    CHECK(ann.close_code != 0);
    CHECK(reconnect(2, seconds(1)) == R"([{"total":5,"notes":{"ann":"lost"}}])");
}

TEST_CASE("a withdrawn permission ends the view before its next value", "[api]")
{
    Site site;
    site.act("ann", "invite bob");
    View const& anns = site.open("ann").subscribe(whole_room);
    Browser& bob = site.open("bob");
    View const& bobs = bob.subscribe(whole_room);
    site.settle();
    Browser& eve = site.open("eve");
    View const& eves = eve.subscribe(whole_room);
    site.act("ann", "expel bob", 1);
    site.settle();
    CHECK(std::tuple(bobs.status, bob.data_frames) == std::tuple("Forbidden", 1));
    CHECK(std::tuple(eves.status, eve.data_frames) == std::tuple("Forbidden", 0));
    CHECK(total_in(anns) == 1);
}

TEST_CASE("a socket closes when its caller has signed out or has other roles", "[api]")
{
    Site site;
    Browser& ann = site.open("ann");
    Browser& root = site.open("root");
    Browser& bob = site.open("bob");
    site.signed_out.insert("ann");
    site.admins.clear();
    site.pass(seconds(61));
    CHECK(std::tuple(ann.close_code, root.close_code, bob.close_code) == std::tuple(1012, 1012, 0));
    site.connect(ann, 0);
    CHECK(ann.close_code == 4401);
}

TEST_CASE("a view that panics or cannot be sent fails, and its grain continues", "[api]")
{
    Site site(2);
    site.place_room(GENERATE(0U, 1U));
    Browser& ann = site.open("ann");
    View const& note = ann.subscribe(own_note);
    View& all = ann.subscribe(whole_room);
    site.settle();
    int const activations = room_counts.activations;
    site.act("ann", "note panic");
    site.act("ann", "fill a", 600'000);
    site.pass(seconds(1));
    CHECK(std::tuple(note.status, all.status) == std::tuple("Internal", "live"));
    site.act("ann", "fill b", 600'000);
    site.pass(seconds(1));
    CHECK(all.status == "ViewTooLarge");
    CHECK(site.get("Room/ann/All", "ann") == "500 ViewTooLarge");
    site.act("ann", "fill b", 0);
    ann.renew(all);
    site.pass(seconds(1));
    CHECK(all.status == "live");
    site.act("ann", "", std::int64_t{1} << 52);
    site.act("ann", "", std::int64_t{1} << 52);
    site.settle();
    CHECK(all.status == "UnsafeNumber");
    CHECK(room_counts.activations == activations);
}

TEST_CASE("a slow client holds up no other, and later gets one merged delta", "[api]")
{
    Site site;
    Browser& slow = site.open("ann");
    slow.acknowledges = false;
    View const& late = slow.subscribe(whole_room);
    View const& prompt = site.open("ann").subscribe(whole_room);
    auto const change_often = [&] {
        for (int i = 0; i < 30; ++i) {
            site.act("ann", "", 1);
            site.pass(milliseconds(100));
        }
    };
    change_often();
    CHECK(std::tuple(late.frames, total_in(prompt)) == std::tuple(16, 30));
    slow.send(fmt::format(R"(["refresh",{},1])", late.id));
    site.settle();
    CHECK(late.fresh == 0);
    slow.acknowledge();
    site.settle();
    CHECK(std::tuple(late.frames, total_in(late), late.fresh) == std::tuple(17, 30, 1));
    change_often();
    site.pass(janus::minutes(5)); // a large frame may take this long
    slow.acknowledge();
    site.settle();
    CHECK(std::tuple(slow.close_code, total_in(late)) == std::tuple(0, 60));
}

TEST_CASE("a client gets at most a mebibyte ahead", "[api]")
{
    Site site;
    Browser& slow = site.open("ann");
    slow.acknowledges = false;
    slow.subscribe(whole_room);
    for (int i = 0; i < 6; ++i) {
        site.settle();
        site.act("ann", "fill a", 600'000 - i);
    }
    CHECK(slow.data_frames == 3);
    CHECK(room_counts.views == 4); // the grain does no work for a client that does not read
}

TEST_CASE("a caller's subscriptions have a limit", "[api]")
{
    Site site(1, {.max_subscriptions = 2});
    Browser& ann = site.open("ann");
    ann.subscribe(whole_room);
    View const& second = ann.subscribe(own_note);
    View& third = ann.subscribe(own_note);
    site.settle();
    CHECK(third.status == "TooManyRequests");
    ann.send(fmt::format(R"(["unsubscribe",{}])", second.id));
    ann.renew(third);
    site.settle();
    CHECK(third.status == "live");
}

TEST_CASE("the memory for views is taken from its largest user", "[api]")
{
    Site site(1, {.view_memory = 200'000});
    View const& early = site.open("ann").subscribe(whole_room);
    Browser& bob = site.open("bob");
    // Each of Bob's views is smaller than Ann's will be.
    for (int number = 0; number < 60; ++number) {
        bob.subscribe(fmt::format(R"("Room",["bob"],"Mine",{{"number":{},"text":"{}"}})", number,
                                  std::string(2'000, 'x')));
        site.settle();
    }
    site.act("ann", "fill a", 60'000);
    View const& late = site.open("eve").subscribe(R"("Room",["eve"],"All",{})");
    site.settle();
    CHECK(std::tuple(early.status, early.frames, late.status) == std::tuple("live", 2, "live"));
    CHECK(site.front_end().feeds->retained_bytes <= 200'000);
    CHECK(std::ranges::count(bob.views, "live", &View::status) > 10);
    CHECK(std::ranges::count(bob.views, "TooManyRequests", &View::status) > 10);
    CHECK(site.log.has("view_memory"));
}

TEST_CASE("the old values of slow viewers are dropped before any view ends", "[api]")
{
    Site site(1, {.view_memory = 300'000});
    site.act("ann", "invite bob");
    site.act("ann", "fill a", 60'000);
    View const& prompt = site.open("ann").subscribe(whole_room);
    std::vector<View const*> slow;
    for (int change = 0; change < 40; ++change) {
        Browser& bob = site.open("bob");
        bob.acknowledges = false;
        slow.push_back(&bob.subscribe(whole_room));
        site.act("ann", "", 1);
        site.settle();
        CHECK(site.front_end().feeds->retained_bytes <= 300'000);
    }
    CHECK(std::tuple(prompt.status, total_in(prompt)) == std::tuple("live", 40));
    CHECK(std::ranges::none_of(slow, &View::has_failed));
}

TEST_CASE("the old values in a popular view do not end a view elsewhere", "[api]")
{
    Site site(1, {.view_memory = 400'000});
    site.act("ann", "fill a", 30'000);
    site.post("Room/eve/Do", "eve", R"({"text":"fill a","number":60000})");
    View const& own = site.open("eve").subscribe(R"("Room",["eve"],"All",{})");
    for (int number = 0; number < 12; ++number) {
        std::string const guest = number == 0 ? "bob" : fmt::format("guest{}", number);
        site.act("ann", "invite " + guest);
        site.open(guest).subscribe(whole_room);
    }
    for (int change = 0; change < 40; ++change) {
        Browser& bob = site.open("bob");
        bob.acknowledges = false;
        bob.subscribe(whole_room);
        site.act("ann", "", 1);
        site.settle();
    }
    CHECK(own.status == "live");
}

TEST_CASE("when all clients have left, no feed and no poll remains", "[api]")
{
    Site site(2);
    janus::detail::Metrics& metrics = site.world.node(0).runtime().metrics;
    metrics.enable({});
    site.place_room(1);
    Browser& ann = site.open("ann");
    ann.subscribe(whole_room);
    ann.subscribe(own_note);
    site.settle();
    CHECK(String(metrics.text()).contains("\njanus_api_subscriptions 2\n"));
    ann.socket.abort();
    site.pass(seconds(31));
    CHECK(site.front_end().feeds->count() == 0);
    CHECK(site.front_end().feeds->retained_bytes == 0);
    CHECK(String(metrics.text()).contains("\njanus_api_subscriptions 0\n"));
    CHECK(String(metrics.text()).contains("\njanus_api_view_bytes 0\n"));
    site.pass(janus::minutes(16));
    CHECK(room_counts.deactivations == room_counts.activations);
}

TEST_CASE("a view follows its grain back to an earlier state", "[api]")
{
    Site site;
    View const& view = site.open("ann").subscribe(R"("Game",["ann"],"All",{})");
    site.post("Game/ann/Do", "ann", R"({"text":"note lost","number":1})");
    site.settle();
    CHECK(total_in(view) == 1);
    site.world.node(0).grain<Game>("ann").kill();
    site.settle();
    CHECK(view.text() == R"({"total":0,"notes":{}})");
}

TEST_CASE("a frame that breaks the protocol closes the socket", "[api]")
{
    Site site;
    std::string const subscribe = fmt::format(R"(["subscribe",1,{}])", whole_room);
    for (char const* frame : {"{", "[]", R"(["ack",1])", R"(["ack",-1])", R"(["hello",null])",
                              R"(["subscribe",1])", R"(["unknown"])"}) {
        Browser& browser = site.open("ann");
        browser.send(frame);
        site.settle();
        CHECK(browser.close_code == 4400);
    }
    Browser& impatient = site.open("ann", 0, false);
    impatient.send(subscribe);
    Browser& silent = site.open("ann", 0, false);
    Browser& ann = site.open("ann");
    View const& call = ann.subscribe(R"("Room",["ann"],"Do",{})");
    View const& forged = ann.subscribe(R"("Room",["ann"],"Mine",{"by":{"id":"bob"}})");
    site.pass(seconds(11));
    CHECK(std::tuple(impatient.close_code, silent.close_code) == std::tuple(4400, 1012));
    CHECK(std::tuple(call.status, forged.status) == std::tuple("NotFound", "BadRequest"));
    CHECK(room_counts.activations == 0);
}

} // namespace api_test
