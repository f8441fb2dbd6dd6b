#include "admin/grain_listing.hpp"

#include "activation/grain_host.hpp"
#include "admin/grain_json.hpp"
#include "admin/stored_rows.hpp"

namespace janus::detail {

namespace {

schema::json::object listed_grain_json(GrainHost const& host, StoreKey const& grain,
                                       FoundRow const& found)
{
    return {{"grain", grain_json(host, grain)},
            {"is_damaged", found.is_damaged},
            {"bytes", found.row.bytes.size()},
            {"stored_at_ms", found.row.stored_at.millis()},
            {"outbox", found.posts().outbox.len()}};
}

} // namespace

// The rows that erased grains have left behind are skipped, but only so many in one request.
Task<schema::json::value> GrainListing::list(GrainType const& type, std::int64_t cursor)
{
    constexpr int max_rounds = 20;
    std::optional<std::string> next = cursor != 0 ? cursors_.at(cursor) : std::string();
    schema::json::array grains;
    for (int round = 0; round < max_rounds && next && grains.size() < grains_per_page; ++round) {
        std::size_t const wanted = grains_per_page - grains.size();
        auto listing = list_stored_keys(node_.grains, {std::string(type.name), *next}, wanted + 1);
        std::vector<StoreKey> keys = co_await listing;
        std::erase_if(keys, [&](StoreKey const& key) { return key.type != type.name; });
        next.reset();
        if (keys.size() > wanted) {
            next = keys.back().key;
            keys.pop_back();
        }
        auto reading = read_stored_rows(node_.grains, keys);
        std::vector<FoundRow> const rows = co_await reading;
        for (std::size_t i = 0; i < rows.size(); ++i) {
            if (rows[i].is_damaged || rows[i].row.has_fields()) {
                grains.push_back(listed_grain_json(node_.grains, keys[i], rows[i]));
            }
        }
    }
    schema::json::object response;
    response["grains"] = std::move(grains);
    response["cursor"] = cursors_.remember(next);
    co_return schema::json::value(std::move(response));
}

} // namespace janus::detail
