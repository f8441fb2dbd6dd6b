#include <catch2.hpp>

#include <algorithm>
#include <future>

#include <janus/system.hpp>

#include "../actors/actor/virtual_world.hpp"
#include "../stores/file_size_limit.hpp"
#include "../stores/temporary_folder.hpp"
#include "activation/row_reading.hpp"
#include "sample_grains.hpp"
#include "sqlite/sqlite_connection.hpp"

namespace {

using janus::ActorSystem;
using sample::Account;
using sample::AccountMsg;

std::ptrdiff_t count(virtual_world::KeptLog const& log, std::string_view part)
{
    return std::count_if(log.lines().begin(), log.lines().end(), [&](std::string const& line) {
        return line.find(part) != std::string::npos;
    });
}

} // namespace

TEST_CASE("a limit on file sizes delays messages, and the log says why once", "[grain][sqlite]")
{
    TemporaryFolder const folder;
    virtual_world::KeptLog log;
    janus::Seams seams;
    seams.log = &log;
    ActorSystem system(sample::options_with(folder.file("store.db")), seams);
    auto const ann = system.grain<Account>(janus::String("ann"));
    auto const deposit = [&] {
        return ann.ask_blocking(AccountMsg::DepositAndTell{1, {}}, janus::seconds(60));
    };
    REQUIRE(deposit().is_ok());
    {
        FileSizeLimit const limit(4096);
        ann.send(AccountMsg::Deposit{10});
        // The ask waits behind the write until the store is known to be away.
        auto const is_refused = [&] {
            auto const balance = ann.ask_blocking(AccountMsg::Balance{}, janus::milliseconds(100));
            REQUIRE(balance.is_error());
            return balance.error().name() == janus::String("StorageFailed");
        };
        while (!is_refused()) {
        }
        ann.send(AccountMsg::Deposit{100});
    }
    system.stop();
    CHECK(system.exit_code() == 0);
    ActorSystem next(sample::options_with(folder.file("store.db")));
    auto const again = next.grain<Account>(janus::String("ann"));
    CHECK(again.ask_blocking(AccountMsg::Balance{}, janus::seconds(60)).unwrap() == 111);
    CHECK(count(log, "limit on file sizes") == 1);
    CHECK(count(log, "Account(\"ann\") is the first to wait") == 1);
    // Until the outage is known, the stalled mailbox may refuse asks with Overloaded.
    auto const overloads = count(log, "overload: asks to Account(\"ann\")");
    CHECK(overloads <= 1);
    CHECK(count(log, "Account(\"ann\")") == 1 + overloads);
    CHECK(count(log, "works again") == 1);
}

TEST_CASE("a grain whose row is damaged is not taken for absent", "[grain][sqlite]")
{
    namespace detail = janus::detail;
    TemporaryFolder const folder;
    std::string const path = folder.file("store.db");
    {
        ActorSystem system(sample::options_with(path));
        for (char const* const owner : {"damaged", "kept"}) {
            auto const account = system.grain<Account>(janus::String(owner));
            REQUIRE(account.ask_blocking(AccountMsg::DepositAndTell{1, {}}, janus::seconds(60))
                        .is_ok());
        }
    }
    {
        detail::SqliteConnection other(path);
        other.run("UPDATE grains SET bytes = NULL WHERE instr(key, CAST('damaged' AS blob))");
        REQUIRE(other.changes() == 1);
    }
    ActorSystem system(sample::options_with(path));
    auto const presence_of = [&](char const* owner) {
        auto const found = std::make_shared<std::promise<detail::GrainPresence>>();
        detail::find_presence(detail::host_of(system.runtime()), detail::grain_type<Account>(),
                              detail::encode_key(std::tuple(janus::String(owner))).unwrap(),
                              [found](detail::GrainPresence result) { found->set_value(result); });
        return found->get_future().get();
    };
    CHECK(presence_of("kept") == detail::GrainPresence::possible);
    CHECK(presence_of("damaged") == detail::GrainPresence::possible);
    CHECK(presence_of("unused") == detail::GrainPresence::absent);
}
