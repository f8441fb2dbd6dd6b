// Implements the public functions through which a program reaches grains from outside, and the
// encoding and the text of the keys that name them.

#include <fmt/format.h>

#include <janus/cluster.hpp>
#include <janus/detail/grain/grain_body.hpp>
#include <janus/grain.hpp>
#include <janus/values/panic.hpp>

#include "activation/grain_host.hpp"
#include "message/node_directory.hpp"
#include "message/runtime.hpp"
#include "message/signal.hpp"
#include "store/hashes.hpp"
#include "values/utf8.hpp"

namespace janus::detail {

// -- Finding, activating and deactivating a grain

// While its shard is congested, a reference to an inactive grain names another cell, as a reference
// from an earlier activation does. A send then takes the slow path, where its sender can be paused.
Address find_grain(Runtime& runtime, GrainType const& type, std::string key)
{
    if (key.size() > max_grain_key_bytes) [[unlikely]] {
        panic("P004", fmt::format("the key of a grain of the type {} is larger than 16 MiB",
                                  shown_name(type.name)));
    }
    Address found = host_of(runtime).find(type, std::move(key));
    if (runtime.congested_store.load(std::memory_order_acquire) != nullptr &&
        found.cell->phase.load(std::memory_order_relaxed) == Phase::inactive) {
        if (Cell* const store = host_of(runtime).congested_store_of(found.generation)) {
            found.cell = store;
        }
    }
    return found;
}

void activate_grain(Address grain)
{
    post_call(grain, make_call([](Cell& cell) { activation_of(cell).request_activation(); }));
}

void deactivate_grain(Address grain)
{
    GrainHost* const host = grain.is_grain() ? grain.cell->runtime->find<GrainHost>() : nullptr;
    if (host != nullptr && host->routes != nullptr) {
        return host->tell(grain, {GrainControl::deactivate});
    }
    post_call(grain, make_call([](Cell& cell) {
                  activation_of(cell).request_deactivation(DeactivationReason::requested);
              }));
}

// -- Keys as text, and `cluster.sweep`

// A key can be far too long for a line of the log.
std::string shorten_key_text(std::string text)
{
    // Strings are already escaped, but the program's own `to_text` could forge a line of the log.
    for (char& byte : text) {
        if (static_cast<unsigned char>(byte) < ' ' || byte == '\x7F') {
            byte = '?';
        }
    }
    constexpr std::size_t max_shown = 200;
    if (text.size() <= max_shown) {
        return text;
    }
    std::size_t const cut = whole_characters(text, max_shown).size();
    return fmt::format("{}... {} more bytes, checksum {:08x})", text.substr(0, cut),
                       text.size() - cut, static_cast<std::uint32_t>(checksum_of(text)));
}

std::string encoded_key(Option<std::string> encoded)
{
    if (encoded.is_none()) {
        panic("P004", "the key of a grain is nested too deeply");
    }
    return *std::move(encoded);
}

} // namespace janus::detail

namespace janus {

// Slashes in the namespace are escaped, so that no two pairs yield the same key.
String key_in_namespace(String const& space, String const& name)
{
    std::string key;
    for (char const letter : space.view()) {
        if (letter == '/') {
            key += "%2F";
        } else if (letter == '%') {
            key += "%25";
        } else {
            key += letter;
        }
    }
    key += '/';
    key += name.view();
    return String(key);
}

// Despite its name, `cluster.sweep` needs grains but no cluster.
void cluster::sweep(std::int64_t now_ms)
{
    detail::Runtime& runtime = detail::current_runtime();
    std::int64_t const wall = runtime.clock().wall_nanoseconds() / 1'000'000;
    detail::host_of(runtime).sweep(runtime.elapsed_milliseconds() + now_ms - wall);
}

void cluster::sweep(Timestamp now)
{
    sweep(now.millis());
}

} // namespace janus
