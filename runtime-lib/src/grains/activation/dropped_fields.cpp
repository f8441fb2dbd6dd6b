#include "activation/dropped_fields.hpp"

#include <map>

#include <janus/detail/codec/codec_format.hpp>

#include "activation/schemas.hpp"
#include "json/json_reader.hpp"

namespace janus::detail {

namespace {

namespace json = boost::json;

// Maps the tag path of every field and case in a schema to its dotted name.
class FieldNames : public std::map<std::vector<std::uint32_t>, std::string> {
public:
    explicit FieldNames(json::value const& schema) : types_(schema.at("types").as_object())
    {
        add(schema.at("state"), {}, "");
    }

private:
    void add(json::value const& type, key_type const& tags, std::string const& place)
    {
        // The definition is removed while it is visited, so that a recursive type terminates.
        if (type.is_string() && types_.contains(type.as_string())) {
            json::value definition = std::exchange(types_[type.as_string()], nullptr);
            add(definition, tags, place);
            types_[type.as_string()] = std::move(definition);
        }
        for (std::size_t i = 1; type.is_array() && i < type.as_array().size(); ++i) {
            if (json::value const& part = type.at(i);
                type.at(0) == "struct" || type.at(0) == "union") {
                key_type inner = tags;
                inner.push_back(field_tag(part.at(part.as_array().size() > 2 ? 2 : 0).as_string()));
                std::string const name =
                    place + (place.empty() ? "" : ".") + part.at(0).as_string().c_str();
                add(part.at(1), inner, emplace(inner, name).first->second);
            } else {
                add(part, tags, place);
            }
        }
    }

    json::object types_;
};

json::value parsed(std::string_view text)
{
    std::size_t read = 0;
    boost::system::error_code error;
    return read_json(text, read, error);
}

// Every pending store call shares this object, and its destructor reports the result. It needs no
// lock, because the store runs all callbacks on one thread.
struct Search {
    std::string_view own;
    std::uint32_t revision;
    FoundDropped done;
    std::string field = {};
    LoadResult failure{StoreStatus::done, {}};

    ~Search() { done(std::move(field), std::move(failure)); }

    void compare(json::value const& newer)
    try {
        if (newer.at("revision").to_number<std::uint32_t>() == revision) {
            FieldNames const kept(newer);
            for (auto const& [tags, name] : FieldNames(parsed(own))) {
                field = field.empty() && !kept.contains(tags) ? name : field;
            }
        }
    } catch (std::exception const&) { // a damaged schema is ignored
    }
};

} // namespace

void find_dropped_field(Store& store, std::string_view type, std::uint32_t revision,
                        FoundDropped done)
{
    std::shared_ptr<Search> const search(new Search{schema_of(type), revision, std::move(done)});
    StoreKey const first{std::string(schema_type), std::string(type) + ' '};
    store.list(first, 1'000, [&store, search, first](ListResult listed) {
        search->failure = {listed.status, {}, 0, listed.failure};
        for (StoreKey const& key : listed.keys) {
            if (key.type == first.type && key.key.starts_with(first.key)) {
                store.read(key, [search](LoadResult found) {
                    found.status == StoreStatus::done ? search->compare(parsed(found.row.bytes))
                                                      : void(search->failure = std::move(found));
                });
            }
        }
    });
}

} // namespace janus::detail
