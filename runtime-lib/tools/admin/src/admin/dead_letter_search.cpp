#include "admin/dead_letter_search.hpp"

#include "admin/grain_json.hpp"
#include "admin/stored_rows.hpp"

namespace janus::detail {

Task<schema::json::value> DeadLetterSearch::search(std::int64_t cursor)
{
    constexpr std::size_t page_size = 64; // commits wait behind the reads of one page
    constexpr std::size_t max_rows = 4'096;
    constexpr std::size_t enough_letters = 100;
    std::optional<StoreKey> next = skip_to_sender(cursor != 0 ? cursors_.at(cursor) : StoreKey());
    schema::json::array letters;
    std::size_t searched = 0;
    while (next && searched < max_rows && letters.size() < enough_letters) {
        auto listing = list_stored_keys(host_, *next, page_size + 1);
        std::vector<StoreKey> keys = co_await listing;
        next.reset();
        if (keys.size() > page_size) {
            next = skip_to_sender(keys.back());
            keys.pop_back();
        }
        std::erase_if(keys, [this](StoreKey const& key) { return skip_to_sender(key) != key; });
        searched += keys.size();
        auto reading = read_stored_rows(host_, std::move(keys));
        std::vector<FoundRow> const rows = co_await reading;
        for (FoundRow const& found : rows) {
            schema::json::array const more = dead_letters_json(host_, found.key, found.posts());
            letters.insert(letters.end(), more.begin(), more.end());
        }
    }
    schema::json::object response;
    response["dead_letters"] = std::move(letters);
    response["searched"] = searched;
    response["cursor"] = cursors_.remember(next);
    co_return schema::json::value(std::move(response));
}

std::optional<StoreKey> DeadLetterSearch::skip_to_sender(StoreKey const& from) const
{
    std::optional<StoreKey> first;
    for (GrainType const* const type : host_.types()) {
        if (type->posts && type->name >= from.type && (!first || type->name < first->type)) {
            first = type->name == from.type ? from : StoreKey{std::string(type->name), ""};
        }
    }
    return first;
}

} // namespace janus::detail
