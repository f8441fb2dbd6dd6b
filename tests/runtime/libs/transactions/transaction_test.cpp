// Tests the rules of transactions one by one, on one simulated node and on three.
// tests/runtime/simulations/grains/transactions searches their interleavings and faults.

#include <catch2.hpp>

#include <janus/cluster.hpp>
#include <janus/keyed_ask.hpp>

#include "../../tools/sim/sample_cluster.hpp"
#include "commit/grain_state.hpp"
#include "message/runtime.hpp"
#include "spans/span.hpp"
#include "teller.hpp"
#include "transactions/handover.hpp"
#include "transactions/transaction_bugs.hpp"

janus::WireMessage const janus::type_info<teller_test::TellerMsg>::wire =
    janus::wire_message<teller_test::TellerMsg>();

namespace teller_test {

namespace {

using janus::AskError;
using janus::milliseconds;
using janus::seconds;

janus::GrainRef<TellerMsg> teller(std::int64_t key)
{
    return janus::GrainRef<TellerMsg>(janus::grain<Teller>(key));
}

void enlist(std::int64_t key, Script script)
{
    teller(key).enlist(TellerMsg::Plain{number_of(std::move(script))});
}

// The compiler refuses such a send, but an older version may have had no `@atomic` on the arm.
void send_atomic(std::int64_t key, Script script)
{
    janus::grain<Teller>(key).send(TellerMsg::Atomic{number_of(std::move(script))});
}

Script deposit(std::int64_t amount)
{
    return {[amount](Teller& self) { self.balance += amount; }};
}

// The payer loses one coin, and the payee runs its script.
Script pay(std::int64_t payee, Script script = deposit(1))
{
    return {[=](Teller& self) {
        self.balance -= 1;
        enlist(payee, script);
    }};
}

Script refuse_with(AskError error)
{
    return {[error](Teller& self) {
        self.balance += 1'000;
        self.error = error;
    }};
}

Script set_name(std::string name)
{
    return {[name](Teller& self) { self.name = janus::String(name); }};
}

std::string text_of(AskError const& error)
{
    bool const is_own = janus::holds<AskError::Failed>(error);
    return (is_own ? error.name() : janus::detail::describe_error(error)).to_std();
}

Script const nothing{[](Teller&) {}};
AskError const closed{AskError::Failed{janus::String("Closed")}};

struct Bank : world_test::Cluster {
    explicit Bank(std::size_t nodes, janus::Duration purge_period = janus::minutes(60))
        : Cluster(1, bank_settings(nodes, purge_period))
    {
        teller_events.clear();
        for (std::size_t node = 0; node < nodes; ++node) {
            metrics(node).events.enable({});
            metrics(node).held_grains.enable({});
        }
    }
    ~Bank()
    {
        janus::detail::is_hold_limit_off = false;
        CHECK(finish() == "");
        scripts.clear();
    }

    static world_test::World::Settings bank_settings(std::size_t nodes,
                                                     janus::Duration purge_period)
    {
        static janus::detail::ProgramTypes const types{
            {&janus::detail::grain_type_of<Teller>, &janus::detail::grain_type_of<Volatile>},
            {&janus::type_info<TellerMsg>::wire}};
        world_test::World::Settings made = settings(nodes, "none");
        made.types = &types;
        made.always_models_store = true;
        made.options.purge_after = purge_period;
        return made;
    }
    janus::detail::TransactionMetrics& metrics(std::size_t node)
    {
        return world.node(node).runtime().get<janus::detail::TransactionMetrics>();
    }
    double count_of(std::string_view event)
    {
        double sum = 0;
        for (std::size_t node = 0; node < world.size(); ++node) {
            for (auto const& series : metrics(node).events.values().series) {
                sum += series.labels.at(0) == event ? series.value : 0;
            }
        }
        return sum;
    }

    static janus::Task<std::string> ask(std::int64_t grain, std::int64_t script, std::string key)
    {
        auto asking = janus::ask_with_key(janus::grain<Teller>(grain), TellerMsg::Atomic{script},
                                          janus::String(key), seconds(20));
        janus::Result<std::int64_t> const reply = co_await asking;
        co_return reply.is_ok() ? std::to_string(*reply) : text_of(reply.error());
    }
    static janus::Behaviour ask_into(std::string& reply, std::int64_t grain, std::int64_t script,
                                     std::string key)
    {
        auto asking = ask(grain, script, std::move(key));
        reply = co_await asking;
    }
    // Returns the balance after the atomic turn, or the error. A key always has the same message.
    std::string call(std::int64_t grain, Script script, std::string key = {})
    {
        std::int64_t const number = number_for(std::move(script), key);
        return world.node(0).run([=] { return ask(grain, number, key); });
    }
    // Works like `call`, but the result stays empty until time has passed.
    std::string const& begin(std::int64_t grain, Script script, std::string key = {})
    {
        std::int64_t const number = number_for(std::move(script), key);
        janus::detail::start_function(world.node(0).runtime(),
                                      ask_into(replies.emplace_back(), grain, number, key), true);
        return replies.back();
    }
    std::int64_t number_for(Script script, std::string const& key)
    {
        std::int64_t const number = number_of(script);
        std::int64_t const first = key.empty() ? number : keys.emplace(key, number).first->second;
        scripts[static_cast<std::size_t>(first)] = std::move(script);
        return first;
    }
    // Runs the script in an ordinary turn, and returns "ok" or the error.
    std::string plain(std::int64_t grain, Script script)
    {
        std::int64_t const number = number_of(std::move(script));
        return world.node(0).run([=]() -> janus::Task<std::string> {
            auto asking = janus::grain<Teller>(grain).ask(TellerMsg::Plain{number}, seconds(20));
            janus::Result<void> const reply = co_await asking;
            co_return reply.is_ok() ? "ok" : reply.error().name().to_std();
        });
    }
    void post(std::int64_t receiver, Script script)
    {
        std::int64_t const number = number_of(std::move(script));
        plain(99, {[=](Teller&) { teller(receiver).post(TellerMsg::Atomic{number}); }});
    }
    void migrate(std::int64_t grain, char const* node)
    {
        world.node(0).run([=]() -> janus::Task<> {
            auto migrating =
                janus::cluster::migrate(janus::grain<Teller>(grain), janus::String(node));
            auto const result = co_await migrating;
            CHECK(result.is_ok());
        });
    }

    static janus::StoreKey key_of(std::int64_t grain)
    {
        return {"bank.Teller", *janus::detail::encode_key(std::tuple{grain})};
    }
    janus::StoreRow row(std::int64_t grain)
    {
        auto const found = world.store().rows().find(key_of(grain));
        return found != world.store().rows().end() ? found->second : janus::StoreRow();
    }
    TellerState stored(std::int64_t grain)
    {
        janus::StoreRow found = row(grain);
        REQUIRE(janus::detail::StoredState().load(found));
        TellerState state;
        if (found.has_fields()) {
            janus::StateReader reader(std::string_view(found.bytes), janus::Unknown::skip);
            state.serialize(reader, 0);
        }
        return state;
    }
    // Returns the stored balances of the grains from 1 on, which must equal those in memory.
    std::vector<std::int64_t> balances(std::int64_t count = 2)
    {
        std::vector<std::int64_t> found;
        for (std::int64_t grain = 1; grain <= count; ++grain) {
            found.push_back(stored(grain).balance);
            CHECK(call(grain, nothing) == std::to_string(found.back()));
        }
        return found;
    }
    static std::ptrdiff_t events(std::string const& event)
    {
        return std::ranges::count(teller_events, event);
    }

    std::deque<std::string> replies;
    std::map<std::string, std::int64_t> keys;
};

using Balances = std::vector<std::int64_t>;

} // namespace

TEST_CASE("a transaction is one commit, and a key makes it happen once", "[cluster]")
{
    Bank bank(GENERATE(1u, 3u));
    CHECK(bank.call(1, pay(2, pay(3))) == "-1");
    CHECK(bank.balances(3) == Balances{-1, -1, 1});
    for (int repetition = 0; repetition < 2; ++repetition) {
        CHECK(bank.call(1, pay(2), "key") == "-2");
        CHECK(bank.row(1).etag == 2);
        CHECK(bank.row(2).etag == 2);
        bank.plain(1, {[](Teller&) { janus::deactivate(janus::grain<Teller>(1)); }});
        bank.pass(seconds(1));
    }
    CHECK(bank.balances() == Balances{-2, 0});
}

TEST_CASE("a participant's error undoes all turns, and a key stores it", "[cluster]")
{
    Bank bank(GENERATE(1u, 3u));
    CHECK(bank.call(1, pay(2, pay(3, refuse_with(closed))), "key") == "Closed");
    CHECK(bank.call(1, pay(2), "key") == "Closed");
    CHECK(bank.call(1, refuse_with(closed)) == "Closed");
    CHECK(bank.balances(3) == Balances{0, 0, 0});
    CHECK(!bank.row(1).has_fields());

    CHECK(bank.call(1, pay(2, refuse_with(AskError{AskError::MailboxFull{}})), "full") ==
          "MailboxFull");
    CHECK(bank.call(1, pay(2), "full") == "-1");
    CHECK(Bank::events("1 is activated") + Bank::events("2 is activated") == 2);
}

TEST_CASE("a transaction that cannot run stores nothing, not even its key", "[cluster]")
{
    Bank bank(GENERATE(1u, 3u));
    Script const panics{[](Teller&) { throw std::runtime_error("a bug"); }};
    auto const enlists = [](std::int64_t count) {
        return Script{[count](Teller&) {
            for (std::int64_t other = 0; other < count; ++other) {
                enlist(100 + other, nothing);
            }
        }};
    };
    Script const enlists_volatile{[](Teller&) {
        janus::GrainRef<TellerMsg>(janus::grain<Volatile>(1)).enlist(TellerMsg::Plain{});
    }};
    CHECK(bank.call(1, pay(2, panics), "key") == "ActorCrashed");
    CHECK(bank.call(1, pay(2, pay(3, panics)), "key") == "ActorCrashed");
    CHECK(bank.call(1, pay(2, pay(1)), "key").find("Teller(1) -> Teller(2) -> Teller(1)") !=
          std::string::npos);
    CHECK(bank.call(1, pay(1), "key").starts_with("Deadlock"));
    CHECK(bank.call(1, enlists(64), "key") == "TransactionTooLarge");
    CHECK(bank.call(1, pay(2, enlists_volatile), "key") == "TransactionNotSupported");
    CHECK(bank.balances(3) == Balances{0, 0, 0});
    CHECK(bank.call(1, enlists(63), "key") == "0");
    CHECK(!bank.row(100).has_state); // a grain that is only read does not come to life
    CHECK(bank.row(100).etag != 0);
}

TEST_CASE("only an atomic arm can enlist or set a unique field", "[cluster]")
{
    Bank bank(1);
    CHECK(bank.plain(1, pay(2)) == "ActorCrashed");
    CHECK(bank.plain(1, set_name("ann")) == "ActorCrashed");
    CHECK(bank.balances() == Balances{0, 0});
    CHECK(bank.stored(1).name.is_none());
}

TEST_CASE("a send to an atomic arm runs in its order, or becomes a dead letter", "[cluster]")
{
    Bank bank(GENERATE(1u, 3u));
    std::int64_t seen = 0;
    bank.plain(3, {[&](Teller&) {
                   send_atomic(1, pay(2));
                   send_atomic(1, pay(2, refuse_with(closed)));
                   send_atomic(1, pay(2));
                   janus::grain<Teller>(1).send(
                       TellerMsg::Plain{number_of({[&](Teller& self) { seen = self.balance; }})});
               }});
    bank.pass(seconds(2));
    CHECK(seen == -2);
    CHECK(bank.balances() == Balances{-2, 2});
    CHECK(bank.log.has("dead letter: TellerMsg.Atomic to Teller(1), which failed with Closed"));
    CHECK(!bank.log.has("whose commit has failed"));

    std::int64_t const script = number_of(pay(2));
    CHECK(bank.world.node(0).run([=]() -> janus::Task<std::int64_t> {
        auto const reply = janus::Reply<std::int64_t>::create();
        janus::grain<Teller>(1).send(TellerMsg::Atomic{script, reply});
        auto waiting = reply.wait(seconds(20));
        janus::Result<std::int64_t> const balance = co_await waiting;
        co_return balance.is_ok() ? *balance : 0;
    }) == -3);
}

TEST_CASE("sends to an atomic arm are repeated after conflicts", "[cluster]")
{
    Bank bank(GENERATE(1u, 3u));
    for (std::int64_t const grain : {1, 2}) { // or one may have finished before the other is active
        bank.plain(grain, {[](Teller&) {}});
    }
    bank.plain(3, {[](Teller&) {
                   for (int call = 0; call < 20; ++call) {
                       Script script = pay(2 - call % 2, deposit(2));
                       script.delay = milliseconds(5);
                       send_atomic(1 + call % 2, script);
                   }
               }});
    bank.pass(seconds(10));
    CHECK(bank.balances() == Balances{10, 10});
    CHECK(bank.count_of("conflict") > 0);
}

TEST_CASE("sends to an atomic arm migrate in their order", "[cluster]")
{
    Bank bank(3);
    std::vector<int> order;
    bank.plain(3, {[&](Teller&) {
                   for (int call = 0; call < 8; ++call) {
                       send_atomic(
                           1, {[&, call](Teller&) { order.push_back(call); }, milliseconds(250)});
                   }
               }});
    bank.migrate(1, "node-2");
    bank.migrate(1, "node-3");
    bank.pass(seconds(5));
    CHECK(order == std::vector{0, 1, 2, 3, 4, 5, 6, 7});
}

TEST_CASE("a post makes a transaction happen once, or comes back", "[cluster]")
{
    Bank bank(GENERATE(1u, 3u));
    int runs = 0;
    bank.post(1, pay(2));
    bank.post(1, pay(2, refuse_with(closed)));
    bank.post(1, pay(2, {[&](Teller&) { throw std::runtime_error(std::to_string(++runs)); }}));
    bank.post(1, pay(2));
    bank.pass(seconds(10));
    CHECK(bank.balances() == Balances{-2, 2});
    CHECK(Bank::events("99 gets back Closed") == 1);
    CHECK(Bank::events("99 gets back ActorCrashed") == 1);
    CHECK(runs == 2);
}

TEST_CASE("an aborted turn is taken back from a large state and its hidden fields", "[cluster]")
{
    Bank bank(GENERATE(1u, 3u));
    std::string const key = GENERATE("", "key ");
    auto const change = [](std::int64_t note, Script payee) {
        return Script{[=](Teller& self) {
            self.notes.remove(note);
            self.notes.set(1'000 + note, janus::String("new"));
            janus::grain_remind(janus::to_text(note), seconds(2));
            teller(3).post(TellerMsg::Plain{number_of(deposit(1))});
            pay(2, payee).run(self);
        }};
    };
    bank.plain(1, {[](Teller& self) {
                   for (std::int64_t note = 0; note < 200; ++note) {
                       self.notes.set(note, janus::String(std::string(100, 'x')));
                   }
               }});
    Script const fails = pay(4, pay(1));
    for (std::int64_t round = 0; round < 4; ++round) {
        std::string const own_key = key.empty() ? key : key + std::to_string(round);
        CHECK(bank.call(1, change(100 + round, fails), own_key).starts_with("Deadlock"));
        std::string const before = bank.row(1).bytes;
        CHECK(bank.call(1, change(round, deposit(1)), own_key) == std::to_string(-1 - round));
        CHECK((round == 0 || bank.row(1).bytes.starts_with(before))); // it has appended a change
    }
    bank.pass(seconds(5));
    TellerState const state = bank.stored(1);
    CHECK(state.notes.len() == 200);
    CHECK((state.notes.contains(100) && state.notes.contains(1'003) && !state.notes.contains(3)));
    CHECK(bank.balances(3) == Balances{-4, 4, 4});
    CHECK(Bank::events("1 is reminded") == 4);
    CHECK(Bank::events("1 is activated") == 1);
}

TEST_CASE("an erasure is a part of its transaction", "[cluster]")
{
    Bank bank(GENERATE(1u, 3u));
    auto const close = [](Script recipient) {
        return Script{[=](Teller&) {
            janus::erase();
            enlist(2, recipient);
        }};
    };
    bank.plain(1, deposit(7));
    CHECK(bank.call(1, close(refuse_with(closed))) == "Closed");
    CHECK(bank.balances() == Balances{7, 0});
    CHECK(bank.call(1, close(deposit(7)), GENERATE("", "key")) == "0");
    CHECK(!bank.row(1).has_fields());
    CHECK(bank.balances() == Balances{0, 7});
}

TEST_CASE("transactions that wait for each other need no timer", "[cluster]")
{
    Bank bank(GENERATE(1u, 3u));
    janus::detail::is_hold_limit_off = true;
    bank.world.store().service_times.per_batch = milliseconds(5);
    for (int call = 0; call < 30; ++call) {
        Script script = pay(1 + (call + 1) % 3, pay(1 + (call + 2) % 3, deposit(2)));
        script.delay = milliseconds(1);
        bank.begin(1 + call % 3, script, call % 2 == 0 ? std::to_string(call) : "");
    }
    bank.pass(seconds(10));
    for (std::string const& reply : bank.replies) {
        CAPTURE(reply);
        REQUIRE((!reply.empty() && !std::isalpha(reply[0])));
    }
    CHECK(bank.balances(3) == Balances{0, 0, 0});
    CHECK(bank.count_of("conflict") > 0);
    CHECK(bank.count_of("write_kept") > 0);
    CHECK(bank.count_of("settled") == 0);
}

TEST_CASE("a busy grain shares one commit among many transactions", "[cluster]")
{
    Bank bank(1);
    bool const is_payer = GENERATE(false, true);
    bank.balances(41);
    bank.world.store().service_times.per_batch = milliseconds(50);
    for (std::int64_t other = 2; other <= 41; ++other) {
        bank.begin(is_payer ? 1 : other, pay(is_payer ? other : 1), std::to_string(other));
    }
    bank.pass(seconds(1));
    CHECK(bank.stored(1).balance == (is_payer ? -40 : 40));
    CHECK(bank.row(1).etag <= 4);
}

TEST_CASE("a held grain shows nothing, and settles after its hold limit", "[cluster]")
{
    Bank bank(GENERATE(1u, 3u));
    Script slow = deposit(1);
    slow.delay = milliseconds(1'500);
    std::string const& payment = bank.begin(1, pay(2, slow));
    bank.pass(milliseconds(500));
    std::int64_t seen = 1;
    CHECK(bank.plain(1, {[&](Teller& self) { seen = self.balance; }}) == "ok");
    CHECK(seen == 0);
    CHECK(bank.count_of("settled") == 1);
    bank.pass(seconds(10));
    CHECK(payment == "-1");
    CHECK(bank.balances() == Balances{-1, 1});
}

TEST_CASE("an outage of the store during a transaction restarts no grain", "[cluster]")
{
    using Reach = janus::detail::ModelStore::Reach;
    Bank bank(GENERATE(1u, 3u));
    Reach const reach = GENERATE(Reach::refused, Reach::ignored);
    janus::Duration const outage = milliseconds(GENERATE(1'300, 2'900, 8'000));
    for (int i = 0; i < 2; ++i) {
        bank.call(1, pay(2));
    }
    for (std::size_t node = 0; node < bank.world.size(); ++node) {
        bank.world.store().cut(node, outage, reach);
    }
    std::string const& payment = bank.begin(1, pay(2));
    bank.pass(seconds(19));
    CHECK(payment == "-3");
    CHECK(bank.count_of("settled") == 0);
    CHECK(bank.balances() == Balances{-3, 3});
}

TEST_CASE("the purge keeps a settled row from a late commit for its period", "[cluster]")
{
    bool const outlasts_period = GENERATE(false, true);
    Bank bank(1, outlasts_period ? seconds(1) : seconds(600));
    bank.balances();
    bank.world.store().lock_row(Bank::key_of(2), seconds(100));
    CHECK(bank.call(1, pay(2)) == "Timeout");
    bank.pass(seconds(20));
    CHECK(bank.call(3, pay(1, nothing)) == "-1"); // erases the settled row once more
    bank.plain(1, {[](Teller&) { janus::deactivate(janus::grain<Teller>(1)); }});
    bank.pass(seconds(40));
    CHECK((bank.row(1).etag == 0) == outlasts_period);
    CHECK(bank.call(1, nothing) == "0");
    bank.pass(seconds(30));
    std::int64_t const late = outlasts_period ? 1 : 0;
    CHECK(bank.stored(2).balance == late);

    // Even a commit that has outlasted the period must not be overwritten.
    CHECK(bank.call(1, pay(2), "key") == std::to_string(-1 - late));
    CHECK(bank.balances() == Balances{-1 - late, 1 + late});
}

TEST_CASE("a chain that outlasts the hold limit restarts no grain", "[cluster]")
{
    Bank bank(GENERATE(1u, 3u));
    Script chain = deposit(7);
    for (std::int64_t next = 8; next > 1; --next) {
        chain.delay = milliseconds(300);
        chain = pay(next, chain);
    }
    CHECK(bank.call(1, chain) == "-1");
    CHECK(bank.stored(8).balance == 7);
    CHECK(Bank::events("8 is activated") == 1);
    CHECK(bank.count_of("settled") == 0);
}

TEST_CASE("the next activation of a killed participant waits for its verdict", "[cluster]")
{
    Bank bank(GENERATE(1u, 3u));
    Script slow = deposit(1);
    slow.delay = milliseconds(400);
    bank.balances();
    bank.begin(1, pay(2, slow));
    bank.pass(milliseconds(100));
    bank.plain(3, {[](Teller&) { janus::grain<Teller>(1).kill(); }});
    bank.pass(milliseconds(100));
    CHECK(bank.call(1, nothing) == "-1");
    CHECK(Bank::events("1 is activated") == 2);
    CHECK(bank.balances() == Balances{-1, 1});
}

TEST_CASE("a client's plain ask starts a transaction, which a migration waits for", "[cluster]")
{
    Bank bank(3);
    bank.balances();
    Script slow = deposit(1);
    slow.delay = milliseconds(300);
    std::int64_t const script = number_of(pay(2, slow));
    std::size_t const client = bank.world.start_client({0, 1, 2});
    bank.pass(seconds(1));
    CHECK(bank.world.node(client).run([=] { return Bank::ask(1, script, ""); }) == "-1");
    bank.world.crash(client);
    for (char const* const node : {"node-2", "node-3"}) {
        bank.begin(1, pay(2, slow));
        bank.pass(milliseconds(200));
        bank.migrate(1, node);
        bank.pass(seconds(5));
    }
    CHECK(bank.replies == std::deque<std::string>{"-2", "-3"});
    CHECK(bank.balances() == Balances{-3, 3});
}

TEST_CASE("a trace shows the transaction between its handlers", "[cluster]")
{
    Bank bank(1);
    janus::detail::Runtime& runtime = bank.world.node(0).runtime();
    runtime.spans = std::make_shared<janus::detail::SpanRecorder>(
        janus::detail::SpanSettings{}, runtime.clock(), runtime.random(), runtime.metrics);
    CHECK(bank.call(1, pay(2)) == "-1");
    std::map<std::uint64_t, janus::detail::SpanData> spans;
    std::uint64_t last = 0;
    for (janus::detail::SpanData const& span : runtime.spans->take_batch()) {
        spans[span.context.span_id] = span;
        last = span.name == "commit Teller" ? span.context.span_id : last;
    }
    std::string path;
    for (; last != 0; last = spans.at(last).parent_id) {
        path.insert(0, "/" + spans.at(last).name);
    }
    CHECK(path == "/ask TellerMsg.Atomic/handle TellerMsg.Atomic/transaction Teller"
                  "/handle TellerMsg.Plain/commit Teller");
}

TEST_CASE("at most one grain has a unique value, also in a race", "[cluster]")
{
    Bank bank(3);
    std::string const violation = "UniqueViolation { field: \"name\" }";
    CHECK(bank.call(1, set_name("ann")) == "0");
    CHECK(bank.call(2, set_name("ann"), "key") == violation);
    CHECK(bank.call(2, set_name(std::string(300, 'x'))) == "InvalidValue { field: \"name\" }");
    CHECK(bank.call(3, pay(2, set_name("ann"))) == violation);
    CHECK(bank.plain(1, {[](Teller& self) { self.name = janus::none; }}) == "ok");
    CHECK(bank.call(2, set_name("ann"), "key") == violation);
    CHECK(bank.call(3, pay(2, set_name("ann"))) == "-1");
    CHECK(bank.world.store().refused_duplicates == 0);

    CHECK(bank.call(4, {[](Teller& self) {
                        set_name("bob").run(self);
                        enlist(1, set_name("bob"));
                    }}) == violation);
    std::size_t const refused = bank.world.store().refused_duplicates;
    bank.world.store().lock_row(Bank::key_of(1), milliseconds(500));
    std::string const& loser = bank.begin(1, set_name("bob"));
    bank.pass(milliseconds(200));
    CHECK(bank.call(4, set_name("bob")) == "0");
    bank.pass(seconds(3));
    CHECK(loser == violation);
    CHECK(bank.world.store().refused_duplicates == refused + 1);
    CHECK(Bank::events("1 is activated") + Bank::events("4 is activated") == 2);
}

} // namespace teller_test
