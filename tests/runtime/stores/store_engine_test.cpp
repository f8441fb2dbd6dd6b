// Registers an engine from outside the runtime, and tests how addresses find their engines.

#include <catch2.hpp>

#include <filesystem>

#include "providers.hpp"
#include "store/store_decorators.hpp"
#include "store/store_engine.hpp"

namespace store_engine_test {

using Catch::Matchers::ContainsSubstring;
using namespace janus::detail;

// This store has rows, and none of the optional interfaces.
struct ToyStore final : ForwardingStore {
    ToyStore() : ForwardingStore(janus::open_memory_store()) {}
    janus::StoreFeatures features() override { return {}; }
};

std::unique_ptr<janus::Store> open_toy(std::string const&)
{
    return std::make_unique<ToyStore>();
}

[[gnu::constructor]] void register_toy()
{
    add_store_engine(
        {.name = "toy",
         .schemes = {"toy"},
         .kind = StoreKind::memory,
         .usage = "toy://NAME#PASSWORD",
         .open = open_toy,
         .without_passwords = [](std::string const& url) { return url.substr(0, url.find('#')); }});
}

template <class... Providers> bool has_provider(StoreEngine const& engine)
{
    return ((Providers::engine == engine.name) || ...);
}

TEST_CASE("every registered engine has a provider for the conformance tests", "[store]")
{
    for (StoreEngine const& engine : store_engines()) {
        CAPTURE(std::string(engine.name));
        bool const is_tested = engine.kind == StoreKind::memory
                                   ? has_provider<ALL_PROVIDERS>(engine)
                                   : has_provider<DURABLE_PROVIDERS>(engine);
        CHECK(is_tested);
    }
}

TEST_CASE("an engine from outside the runtime interprets its own addresses", "[store]")
{
    CHECK(dynamic_cast<ToyStore*>(janus::open_store("toy://box", "").get()) != nullptr);
    CHECK(store_without_passwords("toy://box#hunter") == "toy://box");
    CHECK(!is_remote_store("toy://box"));
    CHECK(is_remote_store("postgres://db"));
    CHECK_THROWS_WITH(janus::open_store("toys://box#hunter", ""),
                      ContainsSubstring("toy://NAME#PASSWORD") && !ContainsSubstring("hunter"));
}

TEST_CASE("wrappers work on a store without the optional interfaces", "[store]")
{
    ToyProvider provider;
    FencedStore store(provider.open());
    store.stay_on(0);
    CHECK(store.features().views == nullptr);
    CHECK(store.features().diagnosis == nullptr);
}

TEST_CASE("an address of an engine that is not linked names the component", "[store]")
{
    for (StoreEngine const& absent : store_engines()) {
        if (absent.kind == StoreKind::memory) {
            continue;
        }
        std::vector<StoreEngine> others(store_engines().begin(), store_engines().end());
        std::erase_if(others, [&](StoreEngine const& other) { return other.name == absent.name; });
        std::vector<std::string> addresses;
        if (absent.takes_paths) {
            addresses = {"", "shop.db"};
        }
        for (std::string_view const scheme : absent.schemes) {
            addresses.push_back(std::string(scheme) + "://ann:hunter@db/shop");
        }
        for (std::string const& address : addresses) {
            CAPTURE(address);
            CHECK_THROWS_WITH(parse_store_address(address, others),
                              ContainsSubstring("janus::" + std::string(absent.name)) &&
                                  ContainsSubstring("janus.toml") && !ContainsSubstring("hunter"));
        }
    }
}

TEST_CASE("the URL of a file contains a path and nothing else", "[store]")
{
    TemporaryFolder const folder;
    std::string const url = "sqlite://" + folder.file("shop.db");
    janus::open_store(url, "");
    CHECK(std::filesystem::exists(folder.file("shop.db")));
    CHECK(!is_remote_store(url));
    for (char const* const address : {"sqlite://", "sqlite://:memory:", "sqlite://ann:hunter@db",
                                      "sqlite://./shop.db?key=hunter", "sqlite://postgres://db"}) {
        CHECK_THROWS_WITH(parse_store_address(address), ContainsSubstring("does not name a file") &&
                                                            !ContainsSubstring("hunter"));
    }
}

} // namespace store_engine_test
