// The misbehaviours of the inconsiderate caller. They only act, and check that they have reached
// their limit. The properties are checked after each of them in the same way; see callers.cpp.

#include "callers.hpp"

namespace caller_workload {

namespace {

using janus::milliseconds;
using janus::seconds;

/// Whether a panic in an exposed call leaves alone what a grain has acknowledged but not stored.
/// Otherwise the compiler warns of such a grain, and the workload does not make its handler panic.
constexpr bool panic_keeps_unstored_state = false;

// The limits of docs/internals/api.md.
constexpr std::size_t max_argument_bytes = 1 << 20;
constexpr std::size_t max_key_bytes = 256;
constexpr int max_levels = 64;
constexpr int max_calls_in_flight = 256;
constexpr int max_connections = 64;
constexpr int max_invented_keys = 30;
constexpr int window_frames = 16;

std::string repeated(std::string_view part, std::int64_t count)
{
    return janus::String(part).repeat(count).to_std();
}

template <class T, std::size_t size> T const& pick(Offender& bob, std::array<T, size> const& all)
{
    return all[bob.run.random.below(size)];
}

void expect_status(Response const& response, std::int64_t status, std::string_view subject)
{
    expect(response.status == status, status == 200 ? Property::keeps_working : Property::limit,
           fmt::format("{} gets {} instead of {}", subject, response.to_text(), status));
}

// Returns how many of the requests have failed.
int await_all(Offender& bob, std::vector<Pending> const& requests)
{
    int failed = 0;
    for (Pending const& request : requests) {
        Response const response = bob.client.await(request);
        expect(request->has_value(), Property::keeps_working, "a request of Bob gets no response");
        failed += response.is_ok() ? 0 : 1;
    }
    return failed;
}

// -- What the program does by itself

// The outcomes of these entries are unknown, because a send is not acknowledged.
std::int64_t program_sends(Offender& bob, BoardName const& board, Duration work = {})
{
    Entry& entry = bob.entry({.board = board, .outcome = Entry::Outcome::unknown});
    bob.run.site.run_on(bob.run.any_node(),
                        [board, id = entry.id, work] { send_add(board, id, work); });
    return entry.id;
}

bool has_begun(Offender& bob, std::int64_t id)
{
    Site& site = bob.run.site;
    return site.wait_until([&] { return site.count(fmt::format("begun {}", id)) != 0; });
}

// Makes the handler of a board wait, so that requests pile up in its mailbox.
void occupy(Offender& bob, BoardName const& board)
{
    Duration const work = milliseconds(bob.run.plan.is_simulated() ? 1'000 : 100);
    expect(has_begun(bob, program_sends(bob, board, work)), Property::keeps_working,
           "a message of the program is lost");
}

// Returns a new board of another user.
BoardName foreign_board(Offender& bob, bool is_draft = false)
{
    return {fmt::format("cat {}", bob.run.between(0, 1'000'000'000)), is_draft};
}

// Leaves the board active, and returns when the effects of its activation are over.
void create(Offender& bob, BoardName const& board)
{
    Run& run = bob.run;
    std::int64_t const id =
        bob.entry({board}).id; // the auditor ignores it, so the board may expire
    run.site.run_on(run.any_node(), [board, id] { send_add(board, id, {}); });
    bool const is_created = run.site.wait_until([&] {
        return run.site.count(fmt::format("begun {}", id)) != 0 &&
               (run.plan.authorizes_after_activation || run.site.count("announced " + board.key));
    });
    expect(is_created, Property::keeps_working, "the program cannot create a board");
    while (run.plan.persist != janus::Persist::never && !run.site.read_row(board).has_fields()) {
        run.site.pass(milliseconds(200));
    }
    if (run.plan.is_simulated()) {
        run.site.pass(seconds(2));
    }
}

void deactivate(Offender& bob, BoardName const& board)
{
    Site& site = bob.run.site;
    site.run_on(bob.run.any_node(), [board] { deactivate_board(board); });
    expect(site.wait_until([&] { return site.count("deactivated " + board.key) != 0; }),
           Property::keeps_working, "the program cannot deactivate a board");
    if (bob.run.plan.is_simulated()) {
        site.pass(seconds(1));
    }
}

// -- Requests that are denied

// Makes a call, a read or a subscription, and waits for its refusal.
Response be_denied(Offender& bob, Client& client, Page& page, BoardName const& board)
{
    Response response;
    switch (bob.run.between(0, 4)) {
    case 0:
        response = client.await(client.post(bob.entry({board})));
        break;
    case 1:
        response = client.await(client.post(bob.entry({board}), {{"idempotency-key", "denied"}}));
        break;
    case 2:
        response = client.await(client.call(page, bob.entry({board})));
        break;
    case 3:
        response = client.await(client.get(board, "All"));
        break;
    default:
        response = client.await(page, client.subscribe(page, frame_target(board, "All")));
    }
    expect(!response.is_ok(), Property::no_effect,
           fmt::format("{} is admitted to {}", client.token, board.key));
    return response;
}

void pester(Offender& bob, BoardName const& board)
{
    bob.run.ledger.protect(board);
    for (std::int64_t left = bob.run.between(1, 4); left > 0; --left) {
        be_denied(bob, bob.client, bob.page(), board);
    }
}

void denied_absent(Offender& bob)
{
    pester(bob, foreign_board(bob));
}

void denied_active(Offender& bob)
{
    BoardName const board = foreign_board(bob);
    create(bob, board);
    pester(bob, board);
}

void denied_inactive(Offender& bob)
{
    BoardName const board = foreign_board(bob);
    create(bob, board);
    deactivate(bob, board);
    pester(bob, board);
}

// A caller without permission asks for the very views that Ann follows.
void denied_shared(Offender& bob)
{
    Client& stranger = bob.pose_as("stranger");
    Page& page = stranger.open_with_retries();
    for (std::int64_t left = bob.run.between(2, 5); left > 0; --left) {
        be_denied(bob, stranger, page, bob.run.one_in(2) ? shared_board : BoardName{"ann"});
    }
}

// The program's three messages fit into the mailbox, whatever its policy is.
void denied_flood(Offender& bob)
{
    BoardName const board = foreign_board(bob);
    Page& page = bob.page();
    occupy(bob, board);
    std::int64_t const before = program_sends(bob, board);
    std::vector<Pending> requests;
    for (std::uint32_t i = 0; i < bob.run.plan.mailbox.capacity + 2; ++i) {
        requests.push_back(bob.run.one_in(4) ? bob.client.get(board, "All")
                                             : bob.client.call(page, bob.entry({board})));
    }
    bob.run.site.pass(milliseconds(bob.run.plan.is_simulated() ? 600 : 50));
    std::int64_t const after = program_sends(bob, board);
    expect(await_all(bob, requests) == std::ssize(requests), Property::no_effect,
           "Bob is admitted to a foreign board");
    expect(has_begun(bob, before) && has_begun(bob, after), Property::no_effect,
           "denied requests have displaced a message of the program");
}

// The draft must expire although it is asked for, and must then stay away.
void denied_expiry(Offender& bob)
{
    BoardName const draft = foreign_board(bob, true);
    create(bob, draft);
    if (bob.run.one_in(2)) {
        deactivate(bob, draft);
    }
    Site& site = bob.run.site;
    for (Duration const limit = site.now() + max_wait; site.read_row(draft).has_fields();) {
        expect(site.now() < limit, Property::no_effect, "a draft does not expire");
        be_denied(bob, bob.client, bob.page(), draft);
        site.pass(seconds(3));
    }
    site.pass(seconds(2));
    pester(bob, draft);
}

void invented_keys(Offender& bob)
{
    for (int i = 0; i < max_invented_keys + 2; ++i) {
        BoardName const board = foreign_board(bob);
        bob.run.ledger.protect(board);
        be_denied(bob, bob.client, bob.page(), board);
    }
}

void failing_identify(Offender& bob)
{
    auto const [token, status] =
        pick(bob, std::array<std::pair<char const*, int>, 3>{
                      {{"expired", 401}, {"outage", 503}, {"panic", 500}}});
    Client& client = bob.pose_as(token);
    expect_status(client.await(client.post(bob.entry({shared_board}))), status, token);
    Page const& page = client.open();
    expect(!page.is_ready, Property::no_effect, "a caller without an identity is admitted");
    expect((page.browser.close_code == 4'401) == (status == 401), Property::limit,
           fmt::format("{} gets the close code {}", token, page.browser.close_code));
}

void revoked_token(Offender& bob)
{
    Client& client = bob.pose_as("eve");
    Page& page = client.open_with_retries();
    client.subscribe(page, frame_target(shared_board, "All"));
    bob.run.site.revoke(client.token);
    bob.run.site.pass(seconds(62));
    expect(!client.await(client.call(page, bob.entry({shared_board}))).is_ok(), Property::no_effect,
           "a token works a minute after it was revoked");
}

// -- The limits of a caller

void rate(Offender& bob)
{
    janus::HttpApiOptions const& options = bob.run.plan.options;
    Page& page = bob.page();
    std::vector<Pending> requests;
    int refused = 0;
    BoardName const board = bob.run.one_in(2) ? foreign_board(bob) : bob.own_board;
    for (std::int64_t left = (options.rate + options.max_subscriptions) * 3 / 2; left > 0; --left) {
        requests.push_back(bob.client.call(page, bob.entry({board})));
    }
    await_all(bob, requests);
    for (Pending const& request : requests) {
        refused += (*request)->status == 429 ? 1 : 0;
    }
    expect(refused != 0 || !bob.run.plan.is_simulated(), Property::limit, "no call gets 429");
}

void subscriptions(Offender& bob)
{
    Entry const& entry = bob.run.ledger.entries()[0];
    Page& page = bob.page();
    bool const shares_feed = bob.run.one_in(2);
    auto const subscribe = [&](std::int64_t number) -> api_test::View& {
        return bob.client.subscribe(page, shares_feed ? frame_target(shared_board, "All")
                                                      : text_view(entry, std::to_string(number)));
    };
    for (std::int64_t i = 0; i < bob.run.plan.options.max_subscriptions; ++i) {
        expect_status(bob.client.follow(page, subscribe(i)), 200, "a view within the limit");
    }
    expect_status(bob.client.await(page, subscribe(-1)), 429, "a view beyond the limit");
}

void connections(Offender& bob)
{
    bob.page();
    for (int i = 1; i < max_connections; ++i) {
        bob.client.open_with_retries();
    }
    expect(!bob.client.open().is_ready, Property::limit, "a connection beyond the limit works");
}

void fill_mailbox(Offender& bob, BoardName const& board, std::int64_t calls)
{
    Page& page = bob.page();
    occupy(bob, board);
    std::vector<Pending> requests;
    for (std::int64_t i = 0; i < calls; ++i) {
        requests.push_back(bob.client.call(page, bob.entry({board})));
    }
    int const failed = await_all(bob, requests);
    bool const is_bounded = bob.run.plan.mailbox.policy != janus::MailboxPolicy::unbounded;
    expect(failed != 0 || !bob.run.plan.is_simulated() ||
               (!is_bounded && calls <= max_calls_in_flight),
           Property::limit, "no call is refused");
}

void full_mailbox(Offender& bob)
{
    fill_mailbox(bob, shared_board, bob.run.plan.mailbox.capacity + bob.run.between(4, 6));
}

// He takes each place in the mailbox as soon as it is free.
void endless_calls(Offender& bob)
{
    Page& page = bob.page();
    std::string const work = fmt::format(R"(,"work":{})", bob.run.plan.is_simulated() ? 100 : 5);
    bob.keep_requesting(bob.run.plan.mailbox.capacity + 2, 80, [&bob, &page, work] {
        return bob.client.call(page, bob.entry({.board = shared_board, .others = work}));
    });
}

void calls_in_flight(Offender& bob)
{
    fill_mailbox(bob, bob.own_board, max_calls_in_flight + bob.run.between(1, 4));
}

// He fills what is left with ever smaller views, which have large arguments or large values.
void view_memory(Offender& bob)
{
    bool const has_large_values = bob.run.one_in(2);
    std::int64_t views = 0;
    for (std::int64_t size = 30'000; size > 50; size /= 4) {
        Entry made{bob.own_board, repeated("v", has_large_values ? size : 0)};
        Entry const* entry = nullptr;
        Response response = bob.client.with_retries([&] {
            Entry& attempt = bob.entry(made);
            entry = &attempt;
            return bob.client.await(bob.client.post(attempt));
        });
        Client& client = bob.client;
        Page& page = bob.page();
        while (response.is_ok() && views < bob.run.plan.options.max_subscriptions) {
            std::string const padding =
                std::to_string(views) + repeated(" ", has_large_values ? 0 : size);
            response = client.await(page, client.subscribe(page, text_view(*entry, padding)));
            views += response.is_ok() ? 1 : 0;
        }
    }
}

// -- Stored replies

Response post_with_key(Offender& bob, Client& client, Entry& entry, std::string const& key)
{
    return client.await(
        client.post(entry, bob.run.plan.seed % 2 == 0
                               ? Headers{{"idempotency-key", key}}
                               : Headers{{"janus-client", key}, {"janus-sequence", "1"}}));
}

// A repetition may be refused if its reply was not kept, but must never take effect again.
void store_replies(Offender& bob, std::int64_t calls, std::function<std::int64_t()> const& size,
                   bool has_many_identities)
{
    std::vector<std::function<Response()>> made;
    for (std::int64_t i = 0; i < calls; ++i) {
        Client& client = has_many_identities ? bob.pose_as(fmt::format("bob {}", i)) : bob.client;
        Entry& entry = bob.entry(
            {.board = shared_board, .others = fmt::format(R"(,"reply_size":{})", size())});
        std::string const key = fmt::format("{:<{}}k", entry.id, max_key_bytes - 1);
        made.emplace_back(
            [&bob, &client, &entry, key] { return post_with_key(bob, client, entry, key); });
        if (!made.back()().is_ok()) {
            break;
        }
    }
    made.front()();
    made[bob.run.random.below(made.size())]();
}

void large_replies(Offender& bob)
{
    store_replies(
        bob, bob.run.between(3, 6), [&] { return bob.run.between(10'000, 17'000); }, false);
}

// These replies exceed what a grain keeps for one caller.
void many_keys(Offender& bob)
{
    store_replies(bob, 200, [] { return 12'000; }, false);
}

// These replies exceed what a grain keeps for all callers.
void many_identities(Offender& bob)
{
    store_replies(bob, 270, [] { return 16'000; }, true);
}

// -- The limits of a request

void large_frames(Offender& bob)
{
    expect_status(bob.add({bob.any_board(), repeated("x", bob.run.between(60'000, 80'000))}), 200,
                  "a call with a large text");
}

// The server must write these characters with no more bytes than the caller did.
void largest_arguments(Offender& bob)
{
    std::string_view const filler = pick(bob, std::array{"x", "\x7f", "<", "\xe2\x80\xa8"});
    bool const uses_socket = bob.run.one_in(2);
    for (std::size_t const size : {max_argument_bytes, max_argument_bytes + 1}) {
        Entry& entry = bob.entry({bob.own_board});
        std::size_t const left = size - entry.arguments().size();
        entry.text = repeated(filler, static_cast<std::int64_t>(left / filler.size()));
        entry.text.resize(left, 'x');
        Response const response = bob.client.await(uses_socket ? bob.client.call(bob.page(), entry)
                                                               : bob.client.post(entry));
        expect_status(response, size == max_argument_bytes ? 200 : 413,
                      fmt::format("a call of {} bytes", size));
    }
}

// The arguments and `values` are two levels. He ends with the highest tree that is accepted.
void depth(Offender& bob)
{
    auto const arrays = [](std::int64_t count) {
        return repeated("[", count) + repeated("]", count);
    };
    expect_status(bob.add({bob.any_board(), {}, "json", arrays(max_levels - 2)}), 200, "64 levels");
    expect_status(bob.add({bob.any_board(), {}, "json", arrays(max_levels - 1)}), 400, "65 levels");
    for (std::int64_t height = max_levels / 2; height > 0; --height) {
        std::string const tree = repeated(R"({"children":[)", height) + repeated("]}", height);
        if (bob.add({shared_board, {}, "tree", tree}).is_ok()) {
            return;
        }
    }
}

void key_length(Offender& bob)
{
    std::string key = fmt::format(
        "bob{}", pick(bob, std::array<std::string_view, 5>{"", "/../ann", "%2F?#", "\xc3\xa9\"",
                                                           std::string_view("\0\n", 2)}));
    key.resize(max_key_bytes, 'k');
    expect_status(bob.add({{key}}), 200, "the longest key");
    expect_status(bob.add({{key + "k"}}), 400, "a longer key");
}

// Each of these may be refused, but must be shown if it is accepted.
void extreme_numbers(Offender& bob)
{
    constexpr std::array<std::pair<char const*, char const*>, 24> numbers{{
        {"integer", "9007199254740991"},
        {"integer", "9007199254740992"},
        {"integer", R"("9007199254740992")"},
        {"integer", R"("-9223372036854775808")"},
        {"integer", R"("9223372036854775808")"},
        {"wide", R"("18446744073709551615")"},
        {"wide", R"("18446744073709551616")"},
        {"real", "1.7976931348623157e308"},
        {"real", "5e-324"},
        {"real", R"("NaN")"},
        {"real", R"("-Infinity")"},
        {"duration", "0.000001"},
        {"duration", "9223372036854"},
        {"duration", "9007199254740991"},
        {"duration", R"("9223372036854.775807")"},
        {"time", "8640000000000000"},
        {"time", "-9007199254740991"},
        {"time", "9007199254740992"},
        {"time", R"("9007199254740993")"},
        {"json", "9007199254740991"},
        {"json", "9007199254740992"},
        {"json", "[1e19]"},
        {"json", R"({"a":-18446744073709551616})"},
        {"json", "1e308"},
    }};
    for (std::int64_t left = bob.run.between(2, 4); left > 0; --left) {
        auto const [field, literal] = pick(bob, numbers);
        bob.add({shared_board, {}, field, literal});
    }
}

// -- Clients that break the protocol, and code that panics

void malformed(Offender& bob)
{
    Page& page = bob.page();
    page.browser.send(pick(bob, std::array{"", "{", "[]", R"(["ack",1000000])", R"(["ack",-1])",
                                           R"(["hello",null])", R"(["subscribe",1])",
                                           R"(["refresh",1e300,1])", R"(["call",0,1,2,3,4])"}));
    bob.client.await(bob.client.call(page, bob.entry({bob.own_board})));
    char const* const body = pick(bob, std::array{"{", "[]", "null", R"({"id":"x"})",
                                                  R"({"id":1.5})", "{\"id\":0,\"text\":\"\xff\"}"});
    Response const response = bob.client.with_retries(
        [&] { return bob.client.await(bob.client.post_text(shared_board, body)); });
    expect_status(response, 400, "a malformed body");
}

// These frames have no limit, and make the feed of Ann's view start again.
void restless_views(Offender& bob)
{
    Page& page = bob.page();
    for (std::int64_t left = bob.run.between(2, 5); left > 0; --left) {
        api_test::View& view = bob.client.subscribe(page, frame_target(shared_board, "All"));
        for (std::int64_t number = bob.run.between(0, 8); number > 0; --number) {
            page.browser.send(fmt::format(R"(["refresh",{},{}])", view.id, number));
        }
        if (bob.run.one_in(2)) {
            bob.client.unsubscribe(page, view);
        }
        bob.run.site.pass(milliseconds(bob.run.between(0, 30)));
    }
}

// He shares the feed of Ann's view, and changes its value until his window is full.
void never_acknowledges(Offender& bob)
{
    Page& page = bob.page();
    page.browser.acknowledges = false;
    api_test::View& view = bob.client.subscribe(page, frame_target(shared_board, "All"));
    expect_status(bob.client.follow(page, view), 200, "a view");
    std::int64_t const before = page.browser.data_frames;
    for (int i = 0; i < window_frames + 2; ++i) {
        program_sends(bob, shared_board);
        bob.run.site.pass(milliseconds(bob.run.plan.is_simulated() ? 400 : 30));
    }
    expect(page.browser.data_frames - before < window_frames, Property::limit,
           "the server sends more than a window");
    if (bob.run.plan.is_simulated() && bob.run.one_in(8)) {
        bob.run.site.pass(seconds(85)); // until the server closes the connection
    }
}

// His replies exceed the buffers of the connection, and then the server's send queue.
void never_reads(Offender& bob)
{
    Page& page = bob.page();
    bob.client.subscribe(page, frame_target(shared_board, "All"));
    page.reads = false;
    for (int i = 0; i < 12 && page.is_open(); ++i) {
        Entry& entry = bob.entry({.board = bob.own_board, .others = R"(,"reply_size":500000)"});
        bob.client.call(page, entry);
        bob.run.site.wait_until(
            [&] { return bob.run.site.count(fmt::format("begun {}", entry.id)) != 0; }, seconds(1));
    }
}

Entry panicking_entry(Offender& bob)
{
    bool const may_crash =
        panic_keeps_unstored_state || bob.run.plan.persist == janus::Persist::turn;
    char const* const place = may_crash && !bob.run.one_in(3) ? "handler" : "hook";
    return {.board = shared_board, .others = fmt::format(R"(,"fault":"{}")", place)};
}

void endless_panics(Offender& bob)
{
    bob.keep_requesting(bob.run.between(1, 3), 40,
                        [&bob] { return bob.client.post(bob.entry(panicking_entry(bob))); });
}

void panics(Offender& bob)
{
    for (std::int64_t left = bob.run.between(1, 6); left > 0; --left) {
        if (bob.run.one_in(4)) {
            bob.client.await(bob.client.get(shared_board, "Text", R"({"id":-1})"));
        } else {
            bob.add(panicking_entry(bob));
        }
    }
}

// -- Viewers of the room, whose feed they share with Ann

api_test::View& enter_room(Offender& bob, char const* view = "Own")
{
    api_test::View& made = bob.client.subscribe(bob.page(), room_view(view));
    expect_status(bob.client.follow(bob.page(), made), 200, "a view of the room");
    return made;
}

// His inputs need far more time than the room has.
void room_input_flood(Offender& bob)
{
    api_test::View const& view = enter_room(bob);
    std::int64_t const work_ms = bob.run.plan.is_simulated() ? bob.run.between(1, 30) : 1;
    for (int i = 0; i < 300; ++i) {
        bob.page().browser.send(move_frame(view.id, 1, work_ms));
    }
    bob.run.site.wait_until([&] { return bob.run.site.count("move bob 1") > 0; });
}

// These are denied, make his view or the handler panic, or are malformed.
void room_bad_inputs(Offender& bob)
{
    api_test::View const& view = enter_room(bob);
    for (std::int64_t left = bob.run.between(2, 6); left > 0; --left) {
        bob.page().browser.send(move_frame(view.id, bob.run.between(-3, -1)));
        bob.page().browser.send(fmt::format(
            R"(["input",{},{}])", view.id + bob.run.between(0, 1),
            pick(bob, std::array{R"("Ban",{"id":"ann"})", R"("Move",{"to":"x"})", R"("Own",{})",
                                 R"("Move",{"to":1,"by":{"id":"ann"}})", "1,2"})));
        bob.run.site.pass(milliseconds(bob.run.between(0, 150)));
    }
}

// He comes and goes, also as a caller that is denied and as one whose `on_join` panics.
void room_restless(Offender& bob)
{
    Client& alias = bob.pose_as(bob.run.one_in(2) ? "stranger" : "cursed");
    Page& other = alias.open_with_retries();
    for (std::int64_t left = bob.run.between(2, 5); left > 0; --left) {
        alias.subscribe(other, room_view("Own"));
        api_test::View& view = bob.client.subscribe(bob.page(), room_view("Own"));
        bob.page().browser.send(fmt::format(R"(["refresh",{},1])", view.id));
        bob.run.site.pass(milliseconds(bob.run.between(0, 120)));
        bob.client.unsubscribe(bob.page(), view);
    }
}

void room_silent(Offender& bob)
{
    Site& site = bob.run.site;
    bob.page().browser.acknowledges = false;
    enter_room(bob, "Ticks");
    int const before = site.count("leave bob");
    expect(site.wait_until([&] { return site.count("leave bob") > before; }), Property::limit,
           "a viewer that takes no update stays in the room");
}

constexpr auto costly = Misbehaviour::costly;
constexpr auto only_virtual = Misbehaviour::Time::only_virtual;

constexpr std::array misbehaviour_table{
    Misbehaviour{"denied_absent", denied_absent},
    Misbehaviour{"denied_active", denied_active},
    Misbehaviour{"denied_inactive", denied_inactive},
    Misbehaviour{"denied_shared", denied_shared},
    Misbehaviour{"denied_flood", denied_flood},
    Misbehaviour{"denied_expiry", denied_expiry, Misbehaviour::cheap, only_virtual},
    Misbehaviour{"invented_keys", invented_keys, costly},
    Misbehaviour{"failing_identify", failing_identify},
    Misbehaviour{"revoked_token", revoked_token, costly, only_virtual},
    Misbehaviour{"rate", rate},
    Misbehaviour{"subscriptions", subscriptions},
    Misbehaviour{"connections", connections, costly},
    Misbehaviour{"full_mailbox", full_mailbox},
    Misbehaviour{"endless_calls", endless_calls},
    Misbehaviour{"calls_in_flight", calls_in_flight, costly},
    Misbehaviour{"view_memory", view_memory},
    Misbehaviour{"large_replies", large_replies},
    Misbehaviour{"many_keys", many_keys, costly},
    Misbehaviour{"many_identities", many_identities, Misbehaviour::very_costly},
    Misbehaviour{"large_frames", large_frames},
    Misbehaviour{"largest_arguments", largest_arguments, costly},
    Misbehaviour{"depth", depth},
    Misbehaviour{"key_length", key_length},
    Misbehaviour{"extreme_numbers", extreme_numbers},
    Misbehaviour{"malformed", malformed},
    Misbehaviour{"restless_views", restless_views},
    Misbehaviour{"never_acknowledges", never_acknowledges},
    Misbehaviour{"never_reads", never_reads, costly},
    Misbehaviour{"panics", panics},
    Misbehaviour{"endless_panics", endless_panics},
    Misbehaviour{"room_input_flood", room_input_flood},
    Misbehaviour{"room_bad_inputs", room_bad_inputs},
    Misbehaviour{"room_restless", room_restless},
    Misbehaviour{"room_silent", room_silent, costly, only_virtual},
};

} // namespace

std::span<Misbehaviour const> all_misbehaviours()
{
    return misbehaviour_table;
}

} // namespace caller_workload
