#include "sqlite/log_index.hpp"

#include <boost/endian/conversion.hpp>
#include <sqlite3.h>

namespace janus::detail {

// SQLite writes the second copy of the header first, so the copies differ during a change.
[[gnu::no_sanitize_thread]] std::optional<LogIndex> LogIndex::of(SqliteConnection& connection)
{
    constexpr int region_bytes = 32'768;
    constexpr std::size_t header_words = 12;
    sqlite3_file* file = nullptr;
    sqlite3_file_control(connection.handle(), "main", SQLITE_FCNTL_FILE_POINTER, &file);
    void volatile* region = nullptr;
    if (file->pMethods->xShmMap(file, 0, region_bytes, 0, &region) != SQLITE_OK ||
        region == nullptr) {
        return std::nullopt;
    }
    file->pMethods->xShmBarrier(file);
    auto const* const words = static_cast<std::uint32_t const volatile*>(region);
    std::uint32_t const page_bytes = static_cast<std::uint16_t const volatile*>(region)[7];
    LogIndex const found{.salts = {words[8], words[9]},
                         .last_checksum = {words[6], words[7]},
                         .page_bytes = page_bytes == 1 ? 65'536 : page_bytes,
                         .frames = words[4],
                         .copied_frames = words[24],
                         .attempted_frames = words[32]};
    file->pMethods->xShmBarrier(file);
    for (std::size_t i = 0; i < header_words; ++i) {
        if (words[i] != words[header_words + i]) {
            return std::nullopt;
        }
    }
    bool const is_stable = words[4] == found.frames && words[6] == found.last_checksum[0] &&
                           words[8] == found.salts[0];
    return is_stable ? std::optional(found) : std::nullopt;
}

// A log that starts again changes its index before it overwrites a frame.
bool lacks_last_commit(SqliteConnection& connection)
{
    constexpr std::int64_t log_header_bytes = 32, frame_header_bytes = 24, checksum_offset = 16;
    std::optional<LogIndex> const index = LogIndex::of(connection);
    sqlite3_file* log = nullptr;
    sqlite3_file_control(connection.handle(), "main", SQLITE_FCNTL_JOURNAL_POINTER, &log);
    if (!index || index->frames == 0 || log == nullptr || log->pMethods == nullptr) {
        return false;
    }
    std::int64_t const frame =
        log_header_bytes + (index->frames - 1) * (frame_header_bytes + index->page_bytes);
    std::array<std::uint32_t, 2> checksum{};
    int const code = log->pMethods->xRead(log, &checksum, sizeof checksum, frame + checksum_offset);
    for (std::uint32_t& word : checksum) {
        boost::endian::big_to_native_inplace(word);
    }
    return (code == SQLITE_OK || code == SQLITE_IOERR_SHORT_READ) &&
           checksum != index->last_checksum && LogIndex::of(connection) == index;
}

} // namespace janus::detail
