// The file holds records, which are only appended, and the pages of two indexes. One index leads
// from the hash of a name to generations, and the other from a generation to its record. Memory
// holds only the positions of the pages, each of which covers hundreds of names.

#include "store/name_archive.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <map>
#include <system_error>
#include <utility>
#include <vector>

#include <fcntl.h>
#include <unistd.h>

#include "seams/real_world.hpp"

namespace janus::detail {

constexpr std::uint32_t words_per_page = 512; // 4 KiB, which is one block of most file systems
using ArchivePage = std::array<std::uint64_t, words_per_page>;

// A file without a name, which disappears with the process. Errors throw std::system_error.
class ScratchFile {
public:
    // /tmp comes last, because it may be held in memory. An image may have only its working folder.
    ScratchFile()
    {
        char const* const chosen = std::getenv("TMPDIR");
        for (char const* const folder :
             {chosen != nullptr ? chosen : "", "/var/tmp", ".", "/tmp"}) {
            std::string path = std::string(folder) + "/janus-XXXXXX";
            if (*folder != '\0' && (descriptor_ = ::mkostemp(path.data(), O_CLOEXEC)) >= 0) {
                ::unlink(path.c_str());
                return;
            }
        }
        fail(errno);
    }
    ~ScratchFile() { ::close(descriptor_); }
    ScratchFile(ScratchFile const&) = delete;
    ScratchFile& operator=(ScratchFile const&) = delete;

    void read(std::uint64_t position, void* bytes, std::size_t size) const
    {
        transfer(::pread, position, static_cast<char*>(bytes), size);
    }
    void write(std::uint64_t position, void const* bytes, std::size_t size)
    {
        transfer(::pwrite, position, static_cast<char const*>(bytes), size);
    }
    std::uint64_t end() const { return end_; }
    void append(std::string_view bytes)
    {
        write(end_, bytes.data(), bytes.size());
        end_ += bytes.size();
    }
    // Appends an aligned page of zeros, and returns its position.
    std::uint64_t append_page()
    {
        constexpr std::size_t size = sizeof(ArchivePage);
        append(std::string((size - end_ % size) % size + size, '\0'));
        return end_ - size;
    }

private:
    [[noreturn]] static void fail(int error)
    {
        throw std::system_error(error, std::generic_category(),
                                "cannot use the temporary file with the names of inactive grains");
    }
    void transfer(auto call, std::uint64_t position, auto* bytes, std::size_t size) const
    {
        for (std::size_t done = 0; done < size;) {
            ssize_t const count =
                call(descriptor_, bytes + done, size - done, static_cast<off_t>(position + done));
            if (count > 0) {
                done += static_cast<std::size_t>(count);
            } else if (count == 0 || errno != EINTR) {
                fail(count == 0 ? EIO : errno);
            }
        }
    }

    int descriptor_ = -1;
    std::uint64_t end_ = 0;
};

// Maps a hash to generations. Each pair is one word with the hash in its upper half, and each page
// holds one range of words, unsorted. A word in use is never overwritten, so that a failed write
// loses nothing.
class NameHashIndex {
public:
    explicit NameHashIndex(ScratchFile& file) : file_(file), spare_page_(file.append_page())
    {
        ranges_[0] = {file.append_page(), 0};
    }

    void add(std::uint32_t hash, std::uint32_t generation)
    {
        std::uint64_t const word = std::uint64_t{hash} << 32 | generation;
        auto found = range_of(word);
        if (found->second.count == words_per_page) {
            split(found->second);
            found = range_of(word);
        }
        Range& range = found->second;
        file_.write(range.page + range.count * sizeof word, &word, sizeof word);
        ++range.count;
    }

    std::vector<std::uint32_t> find(std::uint32_t hash)
    {
        std::vector<std::uint32_t> generations;
        ArchivePage words;
        for (auto range = range_of(std::uint64_t{hash} << 32);
             range != ranges_.end() && range->first >> 32 <= hash; ++range) {
            auto const [page, count] = range->second;
            file_.read(page, words.data(), count * sizeof words[0]);
            for (auto const *word = words.data(), *end = word + count; word != end; ++word) {
                if (*word >> 32 == hash) {
                    generations.push_back(static_cast<std::uint32_t>(*word));
                }
            }
        }
        return generations;
    }

private:
    struct Range {
        std::uint64_t page;
        std::size_t count;
    };
    using Ranges = std::map<std::uint64_t, Range>; // by the lowest word that a range may hold

    Ranges::iterator range_of(std::uint64_t word) { return std::prev(ranges_.upper_bound(word)); }

    void split(Range& range)
    {
        ArchivePage words;
        file_.read(range.page, words.data(), sizeof words);
        std::sort(words.begin(), words.end());
        // A batch that is repeated after a failure adds some of its words again.
        auto const count =
            static_cast<std::size_t>(std::unique(words.begin(), words.end()) - words.begin());
        Range const upper{file_.append_page(), count / 2};
        Range const lower{spare_page_, count - upper.count};
        file_.write(lower.page, words.data(), lower.count * sizeof words[0]);
        file_.write(upper.page, &words[lower.count], upper.count * sizeof words[0]);
        if (upper.count != 0) {
            ranges_.emplace(words[lower.count], upper);
        }
        spare_page_ = std::exchange(range, lower).page;
    }

    ScratchFile& file_;
    std::uint64_t spare_page_;
    Ranges ranges_;
};

class NameArchive::File {
public:
    // Adds entries whose generations belong to the page with that number. The page is written last,
    // so that an entry counts as archived only when both indexes lead to its record.
    void add(std::uint32_t page_number, std::span<Entry const* const> entries)
    {
        if (!generation_pages_.contains(page_number)) {
            generation_pages_.emplace(page_number, scratch_.append_page());
        }
        std::uint64_t const page = generation_pages_.at(page_number);
        ArchivePage positions;
        scratch_.read(page, positions.data(), sizeof positions);
        std::vector<Entry const*> missing;
        std::string records;
        for (Entry const* const entry : entries) {
            if (auto& position = positions[entry->generation % words_per_page]; position == 0) {
                position = scratch_.end() + records.size();
                Header const header{entry->number, static_cast<std::uint32_t>(entry->type.size()),
                                    entry->key.size()};
                records.append(reinterpret_cast<char const*>(&header), sizeof header);
                records.append(entry->type).append(entry->key);
                missing.push_back(entry);
            }
        }
        if (missing.empty()) {
            return;
        }
        scratch_.append(records);
        for (Entry const* const entry : missing) {
            hashes_.add(hash_name(entry->type, entry->key), entry->generation);
        }
        scratch_.write(page, positions.data(), sizeof positions);
    }

    std::optional<Entry> find(std::uint32_t generation) const
    {
        std::uint64_t position = 0;
        if (auto const page = generation_pages_.find(generation / words_per_page);
            page != generation_pages_.end()) {
            scratch_.read(page->second + generation % words_per_page * sizeof position, &position,
                          sizeof position);
        }
        if (position == 0) {
            return std::nullopt;
        }
        Header header{};
        scratch_.read(position, &header, sizeof header);
        std::string name(header.type_size + header.key_size, '\0');
        scratch_.read(position + sizeof header, name.data(), name.size());
        return Entry{generation, header.number, name.substr(0, header.type_size),
                     name.substr(header.type_size)};
    }

    std::optional<Entry> find(std::string_view type, std::string_view key)
    {
        for (std::uint32_t const generation : hashes_.find(hash_name(type, key))) {
            if (auto entry = find(generation); entry && entry->type == type && entry->key == key) {
                return entry;
            }
        }
        return std::nullopt;
    }

private:
    // Begins a record, and is followed by the type and the key.
    struct Header {
        std::uint32_t number;
        std::uint32_t type_size;
        std::uint64_t key_size;
    };
    static constexpr std::uint64_t hash_modulus = 0xFFFF'FFFB; // the largest prime of 32 bits

    // Evaluates the name as a polynomial at a random point, so that clients cannot choose keys that
    // collide. No result of the archive depends on the point, so simulations stay deterministic.
    std::uint32_t hash_name(std::string_view type, std::string_view key) const
    {
        std::uint64_t hash = 1;
        for (std::string_view const part : {type, key}) {
            for (char const byte : part) {
                hash = (hash * hash_point_ + static_cast<unsigned char>(byte)) % hash_modulus;
            }
        }
        return static_cast<std::uint32_t>(hash);
    }

    std::uint64_t const hash_point_ = RealRandom().next() % hash_modulus;
    ScratchFile scratch_;
    NameHashIndex hashes_{scratch_}; // takes the first page, so no record is at position 0
    // Each of these pages holds the positions of the records of consecutive generations, or 0.
    std::map<std::uint32_t, std::uint64_t> generation_pages_;
};

NameArchive::NameArchive(Report report_failure) : report_failure_(std::move(report_failure)) {}
NameArchive::~NameArchive() = default;

bool NameArchive::add(std::span<Entry const> entries)
{
    std::map<std::uint32_t, std::vector<Entry const*>> by_page;
    for (Entry const& entry : entries) {
        by_page[entry.generation / words_per_page].push_back(&entry);
    }
    LockGuard const guard(lock_);
    try {
        if (file_ == nullptr) {
            file_ = std::make_unique<File>();
        }
        for (auto const& [page_number, on_page] : by_page) {
            file_->add(page_number, on_page);
        }
        return true;
    } catch (std::system_error const& error) {
        report_failure_(error.what());
        return false;
    }
}

std::optional<NameArchive::Entry> NameArchive::find(std::uint32_t generation)
{
    LockGuard const guard(lock_);
    return file_ ? file_->find(generation) : std::nullopt;
}

std::optional<NameArchive::Entry> NameArchive::find(std::string_view type, std::string_view key)
{
    LockGuard const guard(lock_);
    return file_ ? file_->find(type, key) : std::nullopt;
}

} // namespace janus::detail
