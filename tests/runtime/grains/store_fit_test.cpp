#include <catch2.hpp>

#include <tuple>

#include <janus/codec.hpp>
#include <janus/system.hpp>

#include "../actors/actor/virtual_world.hpp"
#include "../stores/store_calls.hpp"
#include "../stores/temporary_folder.hpp"
#include "sample_grains.hpp"

namespace {

template <class Key> void store_one(std::string const& path, std::string const& type, Key key)
{
    auto const store = janus::open_sqlite_store(path);
    janus::StoreKey const row{type, *janus::encode(std::tuple<Key>(std::move(key)))};
    store_calls::load(*store, row);
    janus::StoreWrite write = store_calls::write_of(row, 0, 1, "");
    write.revision = 1;
    REQUIRE(store_calls::commit(*store, write).status == janus::StoreStatus::done);
}

// Returns the warnings that a program logs when it opens the store.
std::string warnings(std::string const& path, std::string const& program = "shop")
{
    virtual_world::KeptLog log;
    janus::Seams seams;
    seams.log = &log;
    janus::Options options = sample::options_with(path);
    options.program = program;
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

bool has(std::string const& text, std::string_view part)
{
    return text.find(part) != std::string::npos;
}

} // namespace

TEST_CASE("a store whose types and keys are known causes no warning", "[grain][sqlite]")
{
    TemporaryFolder const folder;
    std::string const path = folder.file("store.db");
    store_one(path, "sample.Account", janus::String("ann"));
    CHECK(warnings(path).empty());
}

TEST_CASE("a warning about an unknown stored type suggests its likeliest new name",
          "[grain][sqlite]")
{
    TemporaryFolder const folder;
    std::string const path = folder.file("store.db");
    store_one(path, "bank.Account", janus::String("ann"));
    std::string const text = warnings(path);
    INFO(text);
    CHECK(has(text, "'bank.Account'"));
    CHECK(has(text, "If that is 'sample.Account' now, write @name(\"bank.Account\")"));
}

TEST_CASE("stored keys whose type differs from the program's are reported", "[grain][sqlite]")
{
    TemporaryFolder const folder;
    std::string const path = folder.file("store.db");
    store_one(path, "sample.Account", std::int64_t{7});
    std::string const text = warnings(path);
    INFO(text);
    CHECK(has(text, "'sample.Account' under keys such as (7)"));
}

TEST_CASE("programs that use a store in turns do not warn of each other's types", "[grain][sqlite]")
{
    TemporaryFolder const folder;
    std::string const path = folder.file("store.db");
    store_one(path, "audit.Log", janus::String("x"));
    janus::StoreUser const audit{"audit", {"audit.Log"}};
    janus::open_sqlite_store(path)->features().diagnosis->types(audit);
    CHECK(has(warnings(path), "audit.Log")); // may be the same program under another name
    janus::open_sqlite_store(path)->features().diagnosis->types(audit);
    CHECK(warnings(path).empty());
    CHECK(warnings(path).empty());
    // A type that this program itself used to have is still reported.
    store_one(path, "shop.Cart", janus::String("x"));
    janus::open_sqlite_store(path)->features().diagnosis->types({"shop", {"shop.Cart"}});
    CHECK(has(warnings(path), "shop.Cart"));
}
