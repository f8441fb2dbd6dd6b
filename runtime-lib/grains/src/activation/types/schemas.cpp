#include "activation/types/schemas.hpp"

#include <map>

#include <janus/grain.hpp>

#include "activation/grain_host.hpp"
#include "schema/schema.hpp"
#include "schema/state_types.hpp"
#include "store/checksum.hpp"
#include "wire/required_fields.hpp"

namespace janus {

namespace {

std::vector<std::pair<std::string_view, std::string_view>>& program_schemas()
{
    static auto& all =
        *new std::vector<std::pair<std::string_view, std::string_view>>; // written before `main`
    return all;
}

// The schema of a grain without rows, or of the first revision of a generic grain, serves only to
// compute layouts.
bool is_published(std::string_view json)
{
    return json.find(R"("unpublished": true)") == json.npos;
}

// `arguments` is the end of a name such as `shop.Cell[i64, String]`, from the opening bracket on.
// Returns whether the schema describes all of them.
bool bind_type_arguments(schema::Schema& generic, std::string_view arguments)
{
    for (auto const& parameter : generic.type_arguments()) {
        arguments.remove_prefix(arguments.starts_with('[') ? 1 : 2);
        schema::json::object const& known = parameter.value().as_object();
        auto const found = std::ranges::find_if(known, [&](auto const& one) {
            std::string const name(one.key());
            return arguments.starts_with(name + ", ") || arguments == name + ']';
        });
        if (found == known.end()) {
            return false;
        }
        generic.bind(parameter.key(), found->key());
        arguments.remove_prefix(found->key().size());
    }
    return true;
}

std::map<detail::GrainType const*, detail::StateTypes> compute_state_types()
{
    std::map<detail::GrainType const*, detail::StateTypes> all;
    for (detail::GrainType const* const type : detail::program_grain_types()) {
        for (auto const& [name, json] : program_schemas()) {
            if (name == type->name || name == type->name.substr(0, type->name.find('['))) {
                schema::Schema described{schema::parse(json)};
                // Each module that instantiates a generic grain has a schema with its arguments.
                // There is none for an instance that C++ code has made.
                if (name != type->name &&
                    bind_type_arguments(described, type->name.substr(name.size()))) {
                    all.erase(type);
                }
                all.try_emplace(type, described);
            }
        }
    }
    return all;
}

// After a rollback, the tools must use the names of the version that runs again.
void renew_if_superseded(Store& store, StoreWrite write, RowTime published_at)
{
    constexpr std::size_t max_versions = 10'000;
    StoreKey const first{write.key.type, write.key.key.substr(0, write.key.key.rfind(' ') + 1)};
    store.list_type(first, max_versions, [&store, write, first, published_at](ListResult found) {
        for (std::size_t i = 0; i < found.times.size(); ++i) {
            if (found.keys[i].type == first.type && found.keys[i].key.starts_with(first.key) &&
                found.times[i].stored_at > published_at) {
                return store.commit(write, [](CommitResult) {});
            }
        }
    });
}

} // namespace

detail::StateTypes const* detail::state_types_of(GrainType const& type)
{
    static auto const* const all = new auto(compute_state_types()); // `exit` leaves workers running
    auto const found = all->find(&type);
    return found == all->end() ? nullptr : &found->second;
}

GrainSchema::GrainSchema(std::string_view type, std::string_view json, std::uint32_t revision,
                         std::initializer_list<std::string_view> stored_types)
{
    program_schemas().emplace_back(type, json);
    detail::declare_stored_types(type, revision, stored_types);
}

std::string_view detail::schema_of(std::string_view type)
{
    for (auto const& [known, json] : program_schemas()) {
        if (known == type && is_published(json)) {
            return json;
        }
    }
    return {};
}

void detail::publish_schemas(Store& store, std::int64_t now_milliseconds)
{
    for (auto const& [type, json] : program_schemas()) {
        if (!is_published(json)) {
            continue;
        }
        StoreWrite write;
        write.bytes = std::string(json);
        write.checksum = checksum_of(json);
        write.key = {std::string(schema_type),
                     std::string(type) + ' ' + std::to_string(write.checksum)};
        write.stored_at = RowTime(now_milliseconds);
        store.load(write.key, [&store, write](LoadResult found) mutable {
            if (found.status != StoreStatus::done) {
                return;
            }
            write.expect_etag = found.row.etag;
            write.epoch = found.row.epoch;
            if (found.row.bytes == write.bytes.str() && found.row.checksum == write.checksum) {
                renew_if_superseded(store, std::move(write), found.row.stored_at);
            } else { // a damaged record is replaced
                store.commit(std::move(write), [](CommitResult) {});
            }
        });
    }
}

} // namespace janus
