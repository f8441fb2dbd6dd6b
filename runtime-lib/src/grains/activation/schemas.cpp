#include "activation/schemas.hpp"

#include <janus/grain.hpp>

#include "store/checksum.hpp"

namespace janus {

namespace {

std::vector<std::pair<std::string_view, std::string_view>>& program_schemas()
{
    static std::vector<std::pair<std::string_view, std::string_view>> all; // written before `main`
    return all;
}

} // namespace

GrainSchema::GrainSchema(std::string_view type, std::string_view json)
{
    program_schemas().emplace_back(type, json);
}

std::string_view detail::schema_of(std::string_view type)
{
    for (auto const& [known, json] : program_schemas()) {
        if (known == type) {
            return json;
        }
    }
    return {};
}

void detail::publish_schemas(Store& store, std::int64_t now_milliseconds)
{
    for (auto const& [type, json] : program_schemas()) {
        StoreWrite write;
        write.bytes = json;
        write.checksum = checksum_of(json);
        write.key = {std::string(schema_type),
                     std::string(type) + ' ' + std::to_string(write.checksum)};
        write.stored_at = now_milliseconds;
        store.load(write.key, [&store, write](LoadResult found) mutable {
            if (found.status == StoreStatus::done && found.row.etag == 0) {
                write.epoch = found.row.epoch;
                store.commit(std::move(write), [](CommitResult) {});
            }
        });
    }
}

} // namespace janus
