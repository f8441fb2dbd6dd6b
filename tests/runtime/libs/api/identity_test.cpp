// Tests that a client stays bound to one caller, and only for as long as its credentials are valid.

#include <janus/jwt.hpp>
#include <janus/nursery.hpp>
#include <janus/spawn.hpp>
#include <janus/sql.hpp>

#include "activation/row_reading.hpp"
#include "api/front_end.hpp"
#include "site.hpp"

namespace api_test {

namespace {

using janus::Error;

void add_one(Browser const& browser, int id)
{
    browser.send(fmt::format(R"(["call",{},"Room",["ann"],"Do",{{"number":1}}])", id));
}

janus::Task<janus::Result<Caller, Error>> identify_by_token(janus::JwtIssuer issuer,
                                                            janus::HttpRequest request)
{
    auto verifying = issuer.identify(request, "");
    auto const claims = co_await verifying;
    if (claims.is_error()) {
        co_return Error(claims.error());
    }
    co_return Caller{claims->subject};
}

janus::Task<janus::Result<Caller, Error>> identify_in_task(janus::JwtIssuer issuer,
                                                           janus::HttpRequest request)
{
    auto task = janus::spawn_task([=] { return identify_by_token(issuer, request); });
    auto joining = task.join();
    co_return co_await joining;
}

janus::Task<String> sign(janus::JwtIssuer issuer, String subject)
{
    co_return issuer.sign(subject);
}

} // namespace

TEST_CASE("a request that is bound to another caller runs nothing", "[api]")
{
    Site site(2);
    auto const response = site.request("POST", "caller", "ann");
    String const digest = *response.header("janus-caller");
    CHECK(response.body == janus::json_stringify(digest));
    Headers const bound{{"janus-caller", digest}};
    CHECK(site.act("ann", "", 1, bound, 1) == "200 1");
    CHECK(site.act("root", "", 1, bound) == "412 CallerChanged");
    CHECK(site.get("Room/ann/All", "root", bound) == "412 CallerChanged");
    CHECK(site.open("ann").others.at(0) == fmt::format(R"(["ready","{}"])", digest.view()));

    Browser& root = site.open("root", 0, false);
    root.send(fmt::format(R"(["hello","root","{}"])", digest.view()));
    add_one(root, 100);
    site.settle();
    CHECK(root.others.at(0).starts_with(R"(["error",null,412,{"error":"CallerChanged")"));
    CHECK(std::tuple(root.close_code, room_counts.handlers) == std::tuple(4401, 1));
}

TEST_CASE("no call on a socket runs after its session has ended", "[api]")
{
    Site site;
    Browser& ann = site.open("ann");
    add_one(ann, 100);
    site.settle();
    site.signed_out.insert("ann");
    add_one(ann, 101);
    site.settle();
    REQUIRE(ann.others.size() == 3);
    CHECK(ann.others[1] == R"(["reply",100,1])");
    CHECK(ann.others[2].starts_with(R"(["error",null,401,)"));
    CHECK(std::tuple(ann.close_code, room_counts.handlers) == std::tuple(1012, 1));
}

TEST_CASE("a view ends within a minute of its session", "[api]")
{
    Site site;
    Browser& ann = site.open("ann");
    site.pass(seconds(2));
    ann.subscribe(whole_room);
    site.settle();
    site.signed_out.insert("ann");
    site.pass(seconds(61));
    CHECK(ann.close_code == 1012);
}

TEST_CASE("a view shows no change once credentials of unknown expiry have ended", "[api]")
{
    Site site;
    Browser& ann = site.open("ann");
    View const& view = ann.subscribe(whole_room);
    site.pass(seconds(5));
    CHECK(site.identifications <= 3); // an idle view costs no further run
    site.act("root", "", 1);
    site.settle();
    REQUIRE(view.frames == 2);

    site.failures.emplace("ann", janus::NetError{janus::NetError::Unreachable{}});
    site.pass(seconds(1));
    site.act("root", "", 1);
    site.pass(seconds(3));
    CHECK(std::tuple(view.frames, ann.close_code) == std::tuple(2, 0));
    CHECK(view.status == "stale");
    CHECK(view.stale_reason != "");
    site.failures.clear();
    site.pass(seconds(2));
    CHECK(std::tuple(view.frames, view.status) == std::tuple(3, "live"));

    site.signed_out.insert("ann");
    site.pass(seconds(1));
    site.act("root", "", 1);
    site.settle();
    CHECK(std::tuple(view.frames, ann.close_code) == std::tuple(3, 1012));
}

TEST_CASE("no view stays live behind the updates that wait for identify", "[api]")
{
    Site site;
    Browser& ann = site.open("ann");
    ann.subscribe(whole_room);
    ann.subscribe(R"("Room",["ann"],"Mine",{})");
    site.settle();
    site.failures.emplace("ann", janus::NetError{janus::NetError::Unreachable{}});
    for (int change = 0; change < 40; ++change) {
        site.pass(seconds(1));
        site.act("root", "", 1);
    }
    site.pass(seconds(2));
    CHECK(ann.close_code == 0);
    site.failures.clear();
    site.act("ann", "note hello");
    site.failures.emplace("ann", janus::NetError{janus::NetError::Unreachable{}});
    site.pass(seconds(2));
    CHECK(ann.close_code == 1012);
}

TEST_CASE("frames that arrive together are identified together", "[api]")
{
    Site site;
    Browser& ann = site.open("ann");
    for (int id = 100; id < 200; ++id) {
        add_one(ann, id);
    }
    site.pass(seconds(2));
    CHECK(room_counts.handlers == 100);
    CHECK(site.identifications < 50);
}

TEST_CASE("a view ends when its token expires, and resumes with a new one", "[api]")
{
    Site site;
    auto const issuer =
        janus::jwt_issuer("test", {*janus::jwt_secret(String(std::string(32, 'k')))},
                          {.lifetime = seconds(7), .leeway = seconds(2)});
    auto const token = [&] {
        return site.world.node(0).run([&] { return sign(issuer, "ann"); }).to_std();
    };
    auto* const identify = GENERATE(&identify_by_token, &identify_in_task);
    site.own_identify = janus::HttpIdentify(
        [=](janus::HttpRequest request) { return identify(issuer, std::move(request)); });
    Browser& ann = site.open(token());
    View const& view = ann.subscribe(whole_room);
    site.pass(milliseconds(7'500));
    CHECK(std::tuple(view.status, ann.close_code) == std::tuple("live", 0));
    site.pass(milliseconds(1'400));
    site.act(token(), "", 1);
    site.settle();
    CHECK(std::tuple(view.frames, ann.close_code) == std::tuple(1, 1012));
    ann.token = token();
    site.connect(ann, 0);
    CHECK(std::tuple(view.status, view.last_delta) == std::tuple("live", R"({"total":1})"));
}

TEST_CASE("the expiry of a token is found in each part of a request", "[api]")
{
    // The claims are {"exp":100.5}, and the dots are percent-encoded.
    String const token = "t=e30%2EeyJleHAiOjEwMC41fQ%2Ex";
    janus::HttpRequest request;
    SECTION("the path")
    {
        request.path = token;
    }
    SECTION("the query")
    {
        request.query = token;
    }
    SECTION("a header")
    {
        request.headers = {{"cookie", token}};
    }
    janus::detail::PresentedTokens const tokens(request);
    janus::Timestamp const expiry = janus::Timestamp() + seconds(100);
    CHECK(tokens.next_expiry(expiry - seconds(9)) == expiry);
    CHECK(tokens.next_expiry(expiry + milliseconds(100)) == expiry + seconds(1));
    CHECK(!tokens.next_expiry(expiry + seconds(300)));
}

TEST_CASE("only a verdict of identify becomes status 401", "[api]")
{
    Site site;
    auto const status_for = [&](Error const& error) {
        site.failures.insert_or_assign("ann", error);
        return site.request("POST", "caller", "ann").status;
    };
    using janus::AskError, janus::JwtError, janus::NetError, janus::SqlError;
    Error const busy = SqlError{SqlError::Timeout{"the database is busy"}};
    CHECK(status_for(busy) == 503);
    CHECK(site.log.has("the database is busy"));
    CHECK(status_for(AskError{AskError::Failed{busy.name(), busy.declared_value()}}) == 503);
    CHECK(status_for(NetError{NetError::Unreachable{}}) == 503);
    CHECK(status_for(AskError{AskError::ActorCrashed{}}) == 503);
    CHECK(status_for(JwtError{JwtError::BadSetup{}}) == 503);
    CHECK(status_for(Error("unavailable")) == 503);
    Error const not_ready = janus::detail::query_error("NotReady");
    CHECK(status_for(not_ready) == 503);
    CHECK(status_for(janus::detail::to_ask_error(not_ready)) == 503);
    CHECK(status_for(Error("NotReady")) == 401);
    CHECK(status_for(Error("Unavailable")) == 401);
    CHECK(status_for(JwtError{JwtError::Expired{}}) == 401);
    CHECK(status_for(AskError{AskError::Failed{"no_session"}}) == 401);
    CHECK(status_for(Error("Timeout")) == 401);
}

TEST_CASE("a view outlasts a brief outage inside identify, but not a long one", "[api]")
{
    Site site;
    Browser& ann = site.open("ann");
    View const& view = ann.subscribe(whole_room);
    auto const outage = [&](janus::Duration time) {
        site.failures.emplace("ann", janus::NetError{janus::NetError::Unreachable{}});
        add_one(ann, 100);
        site.pass(time);
        site.failures.clear();
    };
    site.settle();
    outage(seconds(70));
    CHECK(ann.others.back().starts_with(R"(["error",100,503,)"));
    site.pass(janus::minutes(3));
    CHECK(std::tuple(view.status, ann.close_code) == std::tuple("live", 0));
    outage(seconds(121));
    CHECK(std::tuple(ann.close_code, room_counts.handlers) == std::tuple(1012, 0));
}

} // namespace api_test
