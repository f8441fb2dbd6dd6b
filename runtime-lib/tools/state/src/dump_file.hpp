#pragma once
// A dump has one line of JSON for each row, and a last line with the dump's format and the number
// of rows. Bytes are hexadecimal.

#include <cstdio>
#include <memory>

#include "open_store.hpp"

namespace janus::tool {

/// Does not rise with the format of the store, so that a dump can move grains between two of those.
inline constexpr std::int64_t dump_format = 7;

struct DumpPage {
    std::vector<StoreKey> keys;
    std::vector<StoreRow> rows;

    DumpPage only(std::function<bool(StoreKey const&)> const& is_wanted) const
    {
        DumpPage part;
        for (std::size_t i = 0; i < keys.size(); ++i) {
            if (is_wanted(keys[i])) {
                part.keys.push_back(keys[i]);
                part.rows.push_back(rows[i]);
            }
        }
        return part;
    }
};

/// These two return the checksums in the line of a row.
std::uint64_t checksum_in_dump(StoreKey const& key, StoreRow const& row);
std::uint64_t times_checksum_in_dump(StoreRow const& row);

/// Reads a dump. The constructor and the methods throw Problem.
class DumpFile {
public:
    /// Validates the whole dump, so that a bad one causes no write. The path may name a pipe.
    explicit DumpFile(std::string path);

    std::size_t size() const { return size_; }
    /// Returns a checksum of all rows, by which a repeated restore recognises its dump.
    std::uint64_t identity() const { return identity_; }
    /// Returns whether `dump` has reported damage, so that the dump may lack grains.
    bool is_rescued() const { return is_rescued_; }
    /// Visits the rows in pages of at most `rows`. Throws at the end if the file has changed.
    void for_each_page(std::size_t rows, std::function<void(DumpPage const&)> const& visit) const;

private:
    struct Summary {
        std::int64_t format;
        std::uint64_t identity;
        bool is_rescued;
    };

    Summary read_rows(std::function<void(StoreKey const&, StoreRow)> const& visit) const;

    std::string const path_;
    std::shared_ptr<std::FILE> const file_; // stays open, because a new dump may take over the path
    std::size_t size_ = 0;
    std::uint64_t identity_ = 0;
    bool is_rescued_ = false;
};

} // namespace janus::tool
