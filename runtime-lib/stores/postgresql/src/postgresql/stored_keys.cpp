#include "postgresql/stored_keys.hpp"

#include <vector>

#include <fmt/format.h>

namespace janus::detail {

namespace {

bool has_long_key(BatchingStore::Request const& request)
{
    return request.write.key.key.size() > max_plain_key && !request.listed;
}

} // namespace

void StoredKeys::look_up(Pipeline& server, BatchingStore::Requests requests)
{
    std::vector<StoreKey const*> asked;
    for (Request const& request : requests) {
        if (has_long_key(request)) {
            StoreKey const& key = *asked.emplace_back(&request.write.key);
            server.queue("SELECT substr($1::bytea, 1, $2::bigint::int) || sha256($1)",
                         {key.key, std::uint64_t{max_plain_key}});
        }
    }
    if (asked.empty()) {
        return;
    }
    std::vector<Pipeline::Rows> const found = server.run();
    for (std::size_t i = 0; i < asked.size(); ++i) {
        shortened_.emplace(*asked[i], found[i].bytes(0));
    }
}

StoredKey StoredKeys::of(Request const& request) const
{
    StoreKey const& key = request.write.key;
    auto const found = has_long_key(request) ? shortened_.find(key) : shortened_.end();
    return {key.type, found != shortened_.end() ? found->second : key.key};
}

bool StoredKeys::queue_whole_key(Pipeline& server, Tables tables, Request const& request) const
{
    StoreWrite const& write = request.write;
    bool const may_be_first_commit =
        request.call == BatchingStore::Call::commit && write.expect_etag == 0;
    if (!may_be_first_commit || !shortened_.contains(write.key)) {
        return false;
    }
    std::string const sql = tables.sql(R"(
        INSERT INTO janus_changes (type, key, etag, bytes/*+, bucket*/)
        VALUES ('', $1, 0, $2/*+, ?*/) ON CONFLICT DO NOTHING)");
    server.queue(sql.c_str(), {of(request).second, write.key.key});
    return true;
}

KeyArrays::KeyArrays(StoredKeys const& stored, std::span<BatchingStore::Request* const> requests)
{
    for (BatchingStore::Request const* const one : requests) {
        auto const [type, key] = stored.of(*one);
        types.add(type);
        keys.add(key);
    }
}

std::string stored_key_sql(std::string_view whole)
{
    return fmt::format(
        "CASE WHEN length({0}) <= {1} THEN {0} ELSE substr({0}, 1, {1}) || sha256({0}) END", whole,
        max_plain_key);
}

std::string whole_key_sql()
{
    return fmt::format(R"(
        CASE WHEN length(g.key) <= {} THEN g.key ELSE coalesce(
            (SELECT c.bytes FROM janus_changes c WHERE c.type = '' AND c.key = g.key/*+
                AND c.bucket = ?*/), g.key) END)",
                       max_plain_key);
}

} // namespace janus::detail
