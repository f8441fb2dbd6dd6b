#include "postgresql/member_table_cache.hpp"

namespace janus::detail {

namespace {

std::string_view take_bytes(std::string_view& packed, std::size_t size)
{
    std::string_view const taken = packed.substr(0, size);
    packed.remove_prefix(taken.size());
    return taken;
}

std::uint64_t take_big_endian(std::string_view& packed, std::size_t size)
{
    std::uint64_t number = 0;
    for (char const byte : take_bytes(packed, size)) {
        number = number << 8 | static_cast<unsigned char>(byte);
    }
    return number;
}

} // namespace

// The heartbeats are packed into one value, because the protocol would add more bytes to each row
// than the row has. The age is limited to what four bytes hold, which is 24 days.
void MemberTableCache::queue_reads(Pipeline& server) const
{
    server.queue(R"(
        SELECT version, xmin::text::bigint, CASE WHEN xmin::text::bigint <> $1 THEN document END
        FROM janus_members)",
                 {document_writer_});
    Pipeline::Array known;
    for (auto const& [node, report] : reports_) {
        known.add(report.hash);
    }
    server.queue(R"(
        SELECT string_agg(int8send(node) || int8send(counter) || int4send(age::int), '') AS beats,
            string_agg(int8send(node) || int8send(hash) || int4send(length(report)) || report, '')
                FILTER (WHERE hash <> ALL ($1::bigint[])) AS reports
        FROM (SELECT node, counter, report, hash_array_extended(ARRAY[report], node) AS hash,
                  least(greatest(date_part('epoch', now() - at) * 1000, 0), 2147483647) AS age
              FROM janus_heartbeats) AS heartbeats)",
                 {known});
}

std::string const& MemberTableCache::update_document(Pipeline::Rows const& rows)
{
    if (std::uint64_t const writer = rows.number(1); writer != document_writer_) {
        document_writer_ = writer;
        document_ = rows.bytes(2);
    }
    return document_;
}

std::vector<Heartbeat> MemberTableCache::update_heartbeats(Pipeline::Rows const& rows)
{
    for (std::string_view changed = rows.bytes(1); !changed.empty();) {
        Report& report = reports_[take_big_endian(changed, 8)];
        report.hash = take_big_endian(changed, 8);
        std::size_t const size = take_big_endian(changed, 4);
        report.bytes = take_bytes(changed, size);
    }
    std::vector<Heartbeat> heartbeats;
    std::map<std::uint64_t, Report> present;
    for (std::string_view counters = rows.bytes(0); !counters.empty();) {
        Heartbeat& heartbeat = heartbeats.emplace_back();
        heartbeat.node = take_big_endian(counters, 8);
        heartbeat.counter = take_big_endian(counters, 8);
        heartbeat.age = static_cast<std::int64_t>(take_big_endian(counters, 4));
        present.insert(reports_.extract(heartbeat.node));
        heartbeat.report = present[heartbeat.node].bytes;
    }
    reports_ = std::move(present);
    return heartbeats;
}

} // namespace janus::detail
