// Tests the file that holds the names of inactive grains.

#include <catch2.hpp>

#include "file_size_limit.hpp"
#include "seams/interrupts.hpp"
#include "store/name_archive.hpp"

namespace name_archive_test {

using janus::detail::NameArchive;
using Entries = std::vector<NameArchive::Entry>;

bool has_all(NameArchive& archive, Entries const& entries)
{
    return std::ranges::all_of(entries, [&](NameArchive::Entry const& entry) {
        auto const is_same = [&](std::optional<NameArchive::Entry> const& found) {
            return found && found->generation == entry.generation &&
                   found->number == entry.number && found->type == entry.type &&
                   found->key == entry.key;
        };
        return is_same(archive.find(entry.generation)) &&
               is_same(archive.find(entry.type, entry.key));
    });
}

TEST_CASE("the archive tells names apart whose hashes are equal", "[store]")
{
    // The hash ignores where the type ends and the key begins. These names fill several pages.
    constexpr std::uint32_t length = 800;
    Entries entries;
    for (std::uint32_t i = 1; i <= length; ++i) {
        entries.push_back({i, i, std::string(i, '\0'), std::string(length - i, '\0')});
    }
    NameArchive archive;
    REQUIRE(archive.add(entries));
    CHECK(has_all(archive, {entries.front(), entries[255], entries[256], entries.back()}));
    CHECK(!archive.find("", std::string(length, '\0')));
    CHECK(!archive.find(length + 1));
}

TEST_CASE("the archive loses no name, wherever the disk becomes full", "[store]")
{
    janus::detail::survive_file_size_limit();
    int reports = 0;
    NameArchive archive([&](std::string const&) { ++reports; });
    Entries added;
    int failures = 0;
    for (unsigned max_bytes = 0; added.size() < 5'000; max_bytes += 1'001) {
        Entries batch;
        for (auto i = static_cast<std::uint32_t>(added.size()); batch.size() < 50; ++i) {
            batch.push_back({i % 4 << 30 | i / 4, i, "Account", std::to_string(i)});
        }
        FileSizeLimit const limit(max_bytes);
        if (archive.add(batch)) {
            added.insert(added.end(), batch.begin(), batch.end());
        } else {
            ++failures;
        }
    }
    CHECK(failures > 100);
    CHECK(reports == failures);
    CHECK(has_all(archive, added));
}

TEST_CASE("the archive uses another folder if TMPDIR cannot be written", "[store]")
{
    char const* const before = std::getenv("TMPDIR");
    std::string const former = before != nullptr ? before : "";
    ::setenv("TMPDIR", "/nonexistent", 1);
    CHECK(NameArchive().add(Entries{{1, 1, "Account", "ann"}}));
    before != nullptr ? ::setenv("TMPDIR", former.c_str(), 1) : ::unsetenv("TMPDIR");
}

} // namespace name_archive_test
