#include "build/build_cache.hpp"

#include "build/output_file.hpp"
#include "build/process.hpp"

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <cstring>
#include <fcntl.h>
#include <fstream>
#include <string>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>
#include <vector>

namespace janus::driver {

namespace {

namespace fs = std::filesystem;

/// A work folder of this age is assumed to be left over from a crashed build.
constexpr auto abandoned_age = std::chrono::hours(2);

struct Entry {
    fs::path path;
    std::uintmax_t size = 0;
    fs::file_time_type used;
};

std::uintmax_t size_of(fs::path const& path)
{
    std::error_code error;
    if (!fs::is_directory(path, error)) {
        std::uintmax_t const size = fs::file_size(path, error);
        return error ? 0 : size;
    }
    std::uintmax_t total = 0;
    for (fs::recursive_directory_iterator entry{path, error}, end; !error && entry != end;
         entry.increment(error)) {
        if (std::uintmax_t const size = entry->file_size(error); !error) {
            total += size;
        }
    }
    return total;
}

/// Returns whether janusc created this name. The user chooses the cache folder, so it may contain
/// other files, which must not be deleted.
bool is_ours(std::string const& name)
{
    constexpr std::size_t hash_digits = 32;   // a hash of 128 bits
    constexpr std::size_t random_letters = 6; // what mkdtemp appends to a work folder
    std::size_t const dash = name.find('-');
    bool const has_hash = dash != name.npos && name.size() == dash + 1 + hash_digits &&
                          name.find_first_not_of("0123456789abcdef", dash + 1) == name.npos;
    return has_hash || (name.starts_with("janusc-") && name.size() == dash + 1 + random_letters);
}

std::vector<Entry> entries_of(fs::path const& folder)
{
    std::vector<Entry> entries;
    std::error_code error;
    for (fs::directory_iterator entry{folder, error}, end; !error && entry != end;
         entry.increment(error)) {
        if (!is_ours(entry->path().filename())) {
            continue;
        }
        std::error_code ignored;
        entries.push_back(
            {entry->path(), size_of(entry->path()), fs::last_write_time(entry->path(), ignored)});
    }
    return entries;
}

/// Returns a checksum of all files in the folder, except the file that holds the checksum.
std::string checksum_of(fs::path const& folder)
{
    std::size_t sum = 0;
    constexpr std::size_t block_bytes = std::size_t{64} << 10;
    std::vector<char> block(block_bytes);
    std::error_code error;
    for (fs::directory_iterator file{folder, error}, end; !error && file != end;
         file.increment(error)) {
        if (file->path().filename() == "checksum") {
            continue;
        }
        auto hash =
            static_cast<std::size_t>(file->status(error).permissions() & fs::perms::owner_exec);
        std::ifstream content{file->path(), std::ios::binary};
        while (content.read(block.data(), std::ssize(block)).gcount() > 0) {
            hash = hash * 31 + std::hash<std::string_view>{}(
                                   {block.data(), static_cast<std::size_t>(content.gcount())});
        }
        sum += hash;
    }
    return std::to_string(sum);
}

} // namespace

CacheLock::CacheLock(fs::path const& file)
    : fd_(::open(file.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0666))
{
    while (fd_ >= 0 && ::flock(fd_, LOCK_EX) != 0 && errno == EINTR) {
    }
}

CacheLock::~CacheLock()
{
    if (fd_ >= 0) {
        ::close(fd_);
    }
}

fs::path BuildCache::default_folder()
{
    if (std::string const folder = environment_variable("JANUS_CACHE_DIR"); !folder.empty()) {
        return folder;
    }
    if (std::string const folder = environment_variable("XDG_CACHE_HOME"); !folder.empty()) {
        return fs::path{folder} / "janus";
    }
    if (std::string const home = environment_variable("HOME"); !home.empty()) {
        return fs::path{home} / ".cache" / "janus";
    }
    return fs::temp_directory_path() / ("janus-cache-" + std::to_string(::getuid()));
}

std::uintmax_t BuildCache::default_limit()
{
    constexpr std::uintmax_t megabyte = 1024 * 1024;
    if (std::string const text = environment_variable("JANUS_CACHE_MB"); !text.empty()) {
        char* end = nullptr;
        unsigned long long const megabytes = std::strtoull(text.c_str(), &end, 10);
        if (*end == '\0') {
            return megabytes * megabyte;
        }
    }
    return 1024 * megabyte;
}

std::optional<std::string> BuildCache::prepare() const
{
    std::error_code error;
    for (char const* part : {"entry", "work", "lock"}) {
        fs::create_directories(folder_ / part, error);
        if (error || ::access((folder_ / part).c_str(), W_OK) != 0) {
            return error ? error.message() : std::strerror(errno);
        }
    }
    return std::nullopt;
}

std::optional<fs::path> BuildCache::find(std::string const& name) const
{
    fs::path entry = folder_ / "entry" / name;
    if (::access(entry.c_str(), F_OK) != 0) {
        return std::nullopt;
    }
    if (read_whole(entry / "checksum") != checksum_of(entry)) {
        remove(name);
        return std::nullopt;
    }
    ::utimensat(AT_FDCWD, entry.c_str(), nullptr, 0);
    return entry;
}

fs::path BuildCache::store(std::string const& name, fs::path const& finished) const
{
    if (replace_file(finished / "checksum", checksum_of(finished))) {
        return finished;
    }
    fs::path const entry = folder_ / "entry" / name;
    std::error_code error;
    fs::rename(finished, entry, error);
    return error ? finished : entry;
}

void BuildCache::remove(std::string const& name) const
{
    std::error_code ignored;
    fs::remove_all(folder_ / "entry" / name, ignored);
}

std::optional<std::string> BuildCache::find_text(std::string const& name) const
{
    std::optional<fs::path> const entry = find(name);
    return entry ? read_whole(*entry / "note") : std::nullopt;
}

void BuildCache::store_text(std::string const& name, std::string const& text) const
{
    remove(name);
    try {
        TemporaryFolder const work = work_folder();
        if (!replace_file(work.path() / "entry" / "note", text)) {
            store(name, work.path() / "entry");
        }
    } catch (fs::filesystem_error const&) { // the next run recomputes the value
    }
}

fs::path BuildCache::lock_file(std::string const& name) const
{
    // Entries share a few hundred permanent lock files, so that lock files need no cleanup. Each
    // kind of entry has its own set, because building a program may also build the header.
    constexpr std::size_t locks_per_kind = 251;
    std::string const kind = name.substr(0, name.find('-') + 1);
    std::size_t const number = std::hash<std::string>{}(name) % locks_per_kind;
    return folder_ / "lock" / (kind + std::to_string(number));
}

void BuildCache::trim() const
{
    fs::file_time_type const now = fs::file_time_type::clock::now();
    std::error_code error;
    for (Entry const& entry : entries_of(folder_ / "work")) {
        if (now - entry.used > abandoned_age) {
            fs::remove_all(entry.path, error);
        }
    }

    std::vector<Entry> entries = entries_of(folder_ / "entry");
    std::uintmax_t total = 0;
    for (Entry const& entry : entries) {
        total += entry.size;
    }
    if (total <= limit_) {
        return;
    }
    std::ranges::sort(entries, {}, &Entry::used);
    for (Entry const& entry : entries) {
        // Trim to four fifths of the limit, so that the next builds need not evict again.
        if (total <= limit_ / 5 * 4) {
            return;
        }
        fs::remove_all(entry.path, error);
        total -= entry.size;
    }
}

std::map<std::string, BuildCache::Usage> BuildCache::usage_by_kind() const
{
    std::map<std::string, Usage> kinds;
    for (Entry const& entry : entries_of(folder_ / "entry")) {
        std::string const name = entry.path.filename().string();
        Usage& usage = kinds[name.substr(0, name.find('-'))];
        ++usage.entries;
        usage.bytes += entry.size;
    }
    return kinds;
}

} // namespace janus::driver
