#include "postgresql/row_export.hpp"

#include <fmt/format.h>

#include "postgresql/connection_url.hpp"
#include "postgresql/schema.hpp"
#include "postgresql/session.hpp"
#include "postgresql/stored_keys.hpp"

namespace janus::detail {

namespace {

// One page of large states may keep the server silent for a while.
constexpr Duration export_timeout = seconds(60);

void visit_postgresql_rows(Pipeline& server, RowVisitor const& visit)
{
    std::string const cursor = fmt::format(R"(
        DECLARE exported CURSOR FOR
        SELECT type, {}, bytes || coalesce((
                SELECT string_agg(c.bytes, '' ORDER BY c.etag) FROM janus_changes c
                WHERE c.type = g.type AND c.key = g.key), ''),
            etag, stored_at, revision, checksum, next_reminder
        FROM janus_grains g WHERE etag <> 0)",
                                           whole_key_sql());
    server.queue(cursor.c_str());
    for (;;) {
        server.queue("FETCH 256 FROM exported");
        Pipeline::Rows const page = server.run().back();
        if (page.count() == 0) {
            return;
        }
        for (int at = 0; at < page.count(); ++at) {
            visit({std::string(page.bytes(0, at)), std::string(page.bytes(1, at))},
                  {.has_state = !page.is_null(2, at),
                   .bytes = std::string(page.bytes(2, at)),
                   .etag = page.number(3, at),
                   .stored_at = static_cast<std::int64_t>(page.number(4, at)),
                   .revision = static_cast<std::uint32_t>(page.number(5, at)),
                   .checksum = page.number(6, at),
                   .next_reminder = static_cast<std::int64_t>(page.number(7, at))});
        }
    }
}

} // namespace

void export_postgresql_rows(std::string const& address, RowVisitor const& visit)
try {
    std::string const name = url_without_passwords(address);
    Session session(std::make_shared<SessionGroup>(address), export_timeout);
    session.open();
    Pipeline& server = session.server();
    server.queue("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY");
    server.queue("SELECT to_regclass('janus_format')");
    if (server.run().back().is_null(0)) {
        throw StoreError(fmt::format("'{}' is not a Janus store; it was not changed", name));
    }
    server.queue("SELECT max(version) FROM janus_format");
    if (server.run().back().number(0) > postgresql_format_with_views) {
        throw StoreError(fmt::format("the store '{}' was written by a newer Janus", name));
    }
    visit_postgresql_rows(server, visit);
} catch (PostgresError const& error) {
    throw StoreError(log_line_for(address, error));
}

} // namespace janus::detail
