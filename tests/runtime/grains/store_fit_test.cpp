#include <catch2.hpp>

#include <tuple>

#include <janus/codec.hpp>
#include <janus/system.hpp>

#include "../actors/actor/virtual_world.hpp"
#include "../stores/store_calls.hpp"
#include "../stores/temporary_folder.hpp"
#include "sample_grains.hpp"
#include "store/hashes.hpp"

// The refusals need schemas, and so are tested with Janus programs, in tools/driver/store_fit.sh.

namespace {

using Catch::Matchers::ContainsSubstring;

void store_row(std::string const& path, janus::StoreKey const& row, std::string const& bytes)
{
    auto const store = janus::open_sqlite_store(path);
    store_calls::load(*store, row);
    janus::StoreWrite write = store_calls::write_of(row, 0, 1, bytes);
    write.revision = 1;
    write.checksum = janus::detail::checksum_of(bytes);
    REQUIRE(store_calls::commit(*store, write).status == janus::StoreStatus::done);
}

template <class Key> void store_one(std::string const& path, std::string const& type, Key key)
{
    store_row(path, {type, *janus::encode(std::tuple<Key>(std::move(key)))}, "");
}

// Returns what a program logs when it opens the store.
std::string log_of_start(std::string const& path)
{
    virtual_world::KeptLog log;
    janus::Seams seams;
    seams.log = &log;
    janus::Options options = sample::options_with(path);
    options.program = "shop";
    janus::ActorSystem system(options, seams);
    auto const answer = system.grain<sample::Account>(janus::String("ann"))
                            .ask_blocking(sample::AccountMsg::Balance{}, janus::seconds(60));
    CHECK(answer.is_ok());
    std::string text;
    for (std::string const& line : log.lines()) {
        text += line + '\n';
    }
    return text;
}

} // namespace

TEST_CASE("only the first start on a store is logged", "[grain][sqlite]")
{
    TemporaryFolder const folder;
    std::string const path = folder.file("store.db");
    CHECK_THAT(log_of_start(path), ContainsSubstring("new, empty store '" + path));
    CHECK(log_of_start(path).empty());
}

TEST_CASE("a stored type is reported unless some program reads it", "[grain][sqlite]")
{
    TemporaryFolder const folder;
    std::string const path = folder.file("store.db");
    store_one(path, "audit.Log", janus::String("x"));
    CHECK_THAT(log_of_start(path), ContainsSubstring("write @name(\"audit.Log\")"));
    store_row(path, {"@program", "audit"}, *janus::encode(janus::List<janus::String>{"audit.Log"}));
    CHECK(log_of_start(path).empty());
}

TEST_CASE("stored keys whose type differs from the program's are reported", "[grain][sqlite]")
{
    TemporaryFolder const folder;
    std::string const path = folder.file("store.db");
    store_one(path, "sample.Account", std::int64_t{7});
    CHECK_THAT(log_of_start(path), ContainsSubstring("'sample.Account' under keys"));
}
