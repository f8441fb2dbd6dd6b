// The functions of the standard library that are written in the style of C: strings, vectors,
// sleeping and the file system.

#include <algorithm>
#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include <fmt/format.h>

#include <janus/detail/files/c_style.hpp>
#include <janus/detail/seams/file_system.hpp>
#include <janus/detail/task/spawn_blocking.hpp>
#include <janus/option.hpp>
#include <janus/spawn.hpp>
#include <janus/values/panic.hpp>
#include <janus/values/text/print.hpp>

#include "actor/pledge.hpp"
#include "seams/lock.hpp"

namespace janus {

namespace {

// -- strings, vectors and sleeping

std::int32_t position(Option<std::int64_t> const& found)
{
    return found.is_some() ? static_cast<std::int32_t>(*found) : -1;
}

// The vectors of the process, by handle.
struct Vectors {
    detail::Lock lock;
    std::map<std::int32_t, std::vector<double>> open;
    std::int32_t last = 0;
};

Vectors& vectors()
{
    static Vectors all;
    return all;
}

double& element(Vectors& all, std::int32_t vector, std::int64_t index, std::source_location where)
{
    auto const found = all.open.find(vector);
    std::size_t const length = found == all.open.end() ? 0 : found->second.size();
    if (index < 0 || static_cast<std::size_t>(index) >= length) {
        detail::panic_index(index, static_cast<long long>(length), where);
    }
    return found->second[static_cast<std::size_t>(index)];
}

} // namespace

String first_bytes(String const& text, std::int64_t length)
{
    return text.slice(0, std::clamp<std::int64_t>(length, 0, text.len()));
}

std::int32_t str_contains(String const& text, String const& part)
{
    return text.contains(part) ? 1 : 0;
}

std::int32_t str_starts_with(String const& text, String const& part)
{
    return text.starts_with(part) ? 1 : 0;
}

std::int32_t str_ends_with(String const& text, String const& part)
{
    return text.ends_with(part) ? 1 : 0;
}

std::int32_t str_equals(String const& a, String const& b)
{
    return a == b ? 1 : 0;
}

std::int32_t str_equals_ignore_case(String const& a, String const& b)
{
    return a.equals_ignore_case(b) ? 1 : 0;
}

std::int32_t str_compare(String const& a, String const& b)
{
    return a < b ? -1 : a == b ? 0 : 1;
}

std::int32_t str_index_of(String const& text, String const& part)
{
    return position(text.index_of(part));
}

std::int32_t str_last_index_of(String const& text, String const& part)
{
    return position(text.last_index_of(part));
}

std::int32_t str_length(String const& text)
{
    return static_cast<std::int32_t>(text.len());
}

std::int32_t str_is_empty(String const& text)
{
    return text.is_empty() ? 1 : 0;
}

std::int32_t str_char_count(String const& text)
{
    return static_cast<std::int32_t>(text.char_count());
}

std::int32_t str_is_valid_utf8(String const& text)
{
    return text.is_valid_utf8() ? 1 : 0;
}

String string_create(String const& text)
{
    return text;
}

String string_concat(String const& a, String const& b)
{
    return a + b;
}

std::int64_t string_length(String const& text)
{
    return text.len();
}

void string_print(String const& text)
{
    print(text);
}

void string_free(String const&) {}

std::int32_t vector_create(std::int64_t capacity)
{
    Vectors& all = vectors();
    detail::LockGuard const guard(all.lock);
    constexpr std::int64_t max_reserved = 1 << 20; // the capacity is only a hint
    std::vector<double>& made = all.open[++all.last];
    made.reserve(static_cast<std::size_t>(std::clamp<std::int64_t>(capacity, 0, max_reserved)));
    return all.last;
}

std::int32_t vector_push(std::int32_t vector, double value)
{
    Vectors& all = vectors();
    detail::LockGuard const guard(all.lock);
    auto const found = all.open.find(vector);
    if (found == all.open.end()) {
        return -1;
    }
    found->second.push_back(value);
    return 0;
}

double vector_get(std::int32_t vector, std::int64_t index, std::source_location where)
{
    Vectors& all = vectors();
    detail::LockGuard const guard(all.lock);
    return element(all, vector, index, where);
}

std::int32_t vector_set(std::int32_t vector, std::int64_t index, double value,
                        std::source_location where)
{
    Vectors& all = vectors();
    detail::LockGuard const guard(all.lock);
    element(all, vector, index, where) = value;
    return 0;
}

std::int64_t vector_len(std::int32_t vector)
{
    Vectors& all = vectors();
    detail::LockGuard const guard(all.lock);
    auto const found = all.open.find(vector);
    return found == all.open.end() ? -1 : static_cast<std::int64_t>(found->second.size());
}

std::int32_t vector_free(std::int32_t vector)
{
    Vectors& all = vectors();
    detail::LockGuard const guard(all.lock);
    return all.open.erase(vector) == 1 ? 0 : -1;
}

Task<std::int32_t> time_sleep_millis(std::int64_t milliseconds)
{
    auto sleeping = sleep(janus::milliseconds(milliseconds));
    co_await sleeping;
    co_return 0;
}

Task<std::int32_t> time_sleep_seconds(std::int64_t seconds)
{
    auto sleeping = sleep(janus::seconds(seconds));
    co_await sleeping;
    co_return 0;
}

} // namespace janus

void janus_print_int(std::int32_t number)
{
    janus::print(janus::String(std::to_string(number) + "\n"));
}

namespace janus {

namespace {

// -- the file system

using detail::file_system;
using detail::FileKind;

// An open directory. `next` counts the entries that `fs_dir_next` has reached.
struct Listing {
    std::string path;
    List<String> names;
    std::int64_t next = 0;
};

struct Listings {
    detail::Lock lock;
    std::map<std::int32_t, Listing> open;
    std::int32_t last = 0;
};

Listings& listings()
{
    static Listings all;
    return all;
}

std::int32_t open_listing(detail::FileSystem& files, std::string const& path)
{
    Result<List<String>, IoError> names = files.list(path);
    if (names.is_error()) {
        return -1;
    }
    Listings& all = listings();
    detail::LockGuard const guard(all.lock);
    all.open.emplace(++all.last, Listing{path, *std::move(names)});
    return all.last;
}

} // namespace

Task<std::int32_t> fs_exists(String path)
{
    detail::require(Pledge::fs_read);
    auto work =
        spawn_blocking([&files = file_system(), path = path.to_std()] { return files.kind(path); });
    FileKind const kind = co_await work;
    co_return kind != FileKind::none ? 1 : 0;
}

Task<std::int32_t> fs_is_directory(String path)
{
    detail::require(Pledge::fs_read);
    auto work =
        spawn_blocking([&files = file_system(), path = path.to_std()] { return files.kind(path); });
    FileKind const kind = co_await work;
    co_return kind == FileKind::directory ? 1 : 0;
}

Task<std::int32_t> fs_is_file(String path)
{
    detail::require(Pledge::fs_read);
    auto work =
        spawn_blocking([&files = file_system(), path = path.to_std()] { return files.kind(path); });
    FileKind const kind = co_await work;
    co_return kind == FileKind::file ? 1 : 0;
}

Task<std::int64_t> fs_file_size(String path)
{
    detail::require(Pledge::fs_read);
    auto work =
        spawn_blocking([&files = file_system(), path = path.to_std()] { return files.size(path); });
    Result<std::int64_t, IoError> const size = co_await work;
    co_return size.unwrap_or(std::int64_t{-1});
}

Task<std::int32_t> fs_dir_open(String path)
{
    detail::require(Pledge::fs_read);
    auto work = spawn_blocking(
        [&files = file_system(), path = path.to_std()] { return open_listing(files, path); });
    std::int32_t const handle = co_await work;
    co_return handle;
}

std::int32_t fs_dir_next(std::int32_t directory)
{
    Listings& all = listings();
    detail::LockGuard const guard(all.lock);
    auto const found = all.open.find(directory);
    if (found == all.open.end()) {
        return -1;
    }
    Listing& listing = found->second;
    if (listing.next == listing.names.len()) {
        return 0;
    }
    ++listing.next;
    return 1;
}

String fs_dir_entry_name(std::int32_t directory)
{
    Listings& all = listings();
    detail::LockGuard const guard(all.lock);
    auto const found = all.open.find(directory);
    return found == all.open.end() ? String()
                                   : found->second.names.get(found->second.next - 1).unwrap_or("");
}

std::int32_t fs_dir_entry_name_len(std::int32_t directory)
{
    return str_length(fs_dir_entry_name(directory));
}

std::int32_t fs_dir_entry_is_dir(std::int32_t directory)
{
    String const name = fs_dir_entry_name(directory);
    Listings& all = listings();
    detail::LockGuard const guard(all.lock);
    auto const found = all.open.find(directory);
    return found != all.open.end() &&
                   file_system().kind(fmt::format("{}/{}", found->second.path, name.to_std())) ==
                       FileKind::directory
               ? 1
               : 0;
}

std::int32_t fs_dir_close(std::int32_t directory)
{
    Listings& all = listings();
    detail::LockGuard const guard(all.lock);
    return all.open.erase(directory) == 1 ? 0 : -1;
}

String fs_getcwd()
{
    std::error_code error;
    return String(std::filesystem::current_path(error).string());
}

String fs_path_extension(String const& path)
{
    return String(std::filesystem::path(path.to_std()).extension().string());
}

String fs_path_basename(String const& path)
{
    return String(std::filesystem::path(path.to_std()).filename().string());
}

String fs_path_dirname(String const& path)
{
    return String(std::filesystem::path(path.to_std()).parent_path().string());
}

} // namespace janus
