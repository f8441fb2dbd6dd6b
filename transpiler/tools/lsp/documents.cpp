#include "lsp/documents.hpp"

#include <algorithm>
#include <filesystem>
#include <set>

#include "build/build_cache.hpp"
#include "build/output_file.hpp"
#include "driver/import_path.hpp"
#include "lsp/protocol.hpp"
#include "platform/platform.hpp"

namespace janus::lsp {

namespace fs = std::filesystem;

// -- Documents

namespace {

// A workspace may be a whole home folder. Looking at this many entries takes a fraction of a
// second.
constexpr std::size_t max_entries_searched = 50'000;

/// Returns the path under which a document is checked. The compiler needs one that ends in `.jan`,
/// even for a text that has never been saved.
std::string document_path(std::string_view uri)
{
    std::optional<std::string> const local = path_of_uri(uri);
    fs::path const path = local.value_or("/unsaved/" + percent_encoded(uri) + "/main");
    std::string const name = path.filename().string();
    return (fs::path{real_path(path.parent_path().string())} /
            (name.ends_with(".jan") ? name : name + ".jan"))
        .string();
}

bool is_skipped_folder(fs::path const& folder)
{
    std::string const name = folder.filename().string();
    return name.starts_with('.') || name == "build" || name == "node_modules";
}

} // namespace

std::string real_path(std::string_view path)
{
    std::error_code error;
    fs::path real = fs::weakly_canonical(path, error);
    if (error) {
        real = fs::path{path}.lexically_normal();
    }
    return (real.has_filename() ? real : real.parent_path()).string();
}

Document& Documents::open(std::string_view uri, std::string text)
{
    if (std::optional<std::string> const local = path_of_uri(uri)) {
        remember_links(fs::path{*local}.parent_path().string());
    }
    std::string const path = document_path(uri);
    return open_[real_path(path)] = Document{std::string(uri), path, std::move(text), 0};
}

void Documents::close(Document const& document)
{
    std::erase_if(open_, [&](auto const& entry) { return &entry.second == &document; });
}

Document* Documents::find(std::string_view uri)
{
    for (auto& [path, document] : open_) {
        if (document.uri == uri) {
            return &document;
        }
    }
    auto const found = open_.find(real_path(document_path(uri)));
    return found == open_.end() ? nullptr : &found->second;
}

Document const* Documents::find_path(std::string_view path) const
{
    auto found = open_.find(std::string(path));
    if (found == open_.end()) {
        found = open_.find(real_path(path));
    }
    return found == open_.end() ? nullptr : &found->second;
}

void Documents::add_folder(std::string_view uri)
{
    if (std::optional<std::string> const folder = path_of_uri(uri)) {
        remove_folder(uri);
        remember_links(*folder);
        folders_.push_back(real_path(*folder));
    }
}

void Documents::remove_folder(std::string_view uri)
{
    std::erase(folders_, real_path(path_of_uri(uri).value_or("")));
}

void Documents::remember_links(std::string const& folder)
{
    for (fs::path path = folder; path.has_relative_path(); path = path.parent_path()) {
        if (std::string real = real_path(path.string()); real != path.string()) {
            linked_folders_[std::move(real)] = path.string();
        }
    }
}

std::string Documents::uri_of(std::string_view path) const
{
    if (Document const* const document = find_path(path)) {
        return document->uri;
    }
    fs::path const real = real_path(path);
    for (fs::path folder = real; folder.has_relative_path(); folder = folder.parent_path()) {
        if (auto const link = linked_folders_.find(folder.string());
            link != linked_folders_.end()) {
            return uri_of_path((link->second / real.lexically_relative(folder)).string());
        }
    }
    return uri_of_path(real.string());
}

std::optional<std::string> Documents::read(std::string_view path) const
{
    watch(std::string(path));
    if (Document const* const document = find_path(path)) {
        return document->text;
    }
    // Editors hide the byte order mark, so it must not count as a column.
    constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";
    std::optional<std::string> text = disk_.read(path);
    if (text && text->starts_with(byte_order_mark)) {
        text->erase(0, byte_order_mark.size());
    }
    return text;
}

bool Documents::exists(std::string_view path) const
{
    watch(std::string(path));
    return disk_.exists(path) || find_path(path) != nullptr;
}

bool Documents::is_directory(std::string_view path) const
{
    return disk_.is_directory(path);
}

std::vector<std::string> Documents::sources_in(std::string const& folder) const
{
    watch(folder);
    std::set<std::string> found;
    std::error_code error;
    for (fs::directory_iterator entry{folder, error}, end; !error && entry != end;
         entry.increment(error)) {
        if (entry->path().extension() == ".jan" && disk_.exists(entry->path().string())) {
            found.insert(entry->path().string());
        }
    }
    for (auto const& [path, document] : open_) {
        if (fs::path{document.path}.parent_path() == folder) {
            found.insert(document.path);
        }
    }
    return {found.begin(), found.end()};
}

std::vector<std::string> Documents::sources_below(std::string const& folder) const
{
    std::vector<std::string> found;
    std::error_code error;
    std::size_t count = 0;
    auto const options = fs::directory_options::skip_permission_denied;
    for (fs::recursive_directory_iterator entry{folder, options, error}, end;
         !error && entry != end && ++count < max_entries_searched; entry.increment(error)) {
        if (is_skipped_folder(entry->path())) {
            entry.disable_recursion_pending();
        } else if (entry->path().extension() == ".jan") {
            found.push_back(entry->path().string());
        }
    }
    std::ranges::sort(found);
    return found;
}

// -- Changes on disk

Documents::Stamp Documents::stamp_of(std::string const& path)
{
    struct stat status{};
    if (::stat(path.c_str(), &status) != 0) {
        return {};
    }
    timespec const time = platform::modification_time(status);
    return {time.tv_sec, time.tv_nsec, status.st_size, static_cast<std::int64_t>(status.st_ino)};
}

void Documents::watch(std::string const& path) const
{
    if (!stamps_.contains(path)) {
        stamps_.emplace(path, stamp_of(path));
    }
}

std::vector<std::string> Documents::take_disk_changes()
{
    std::vector<std::string> changed;
    for (auto& [path, stamp] : stamps_) {
        if (Stamp const current = stamp_of(path); current != stamp) {
            stamp = current;
            changed.push_back(path);
        }
    }
    return changed;
}

// -- Files of the prelude

namespace {

std::string const& prelude_folder()
{
    static std::string const folder =
        real_path((fs::absolute(driver::BuildCache::default_folder()) / "prelude").string());
    return folder;
}

} // namespace

std::string write_prelude_file(source::SourceFile const& part)
{
    auto const path = fs::path{prelude_folder()} / JANUS_VERSION / part.path();
    if (driver::read_whole(path) != part.text()) {
        auto const read_only = fs::perms{0444};
        if (auto const problem = driver::replace_file(path, part.text(), read_only)) {
            throw RequestError(ErrorCode::request_failed,
                               *problem + "; set JANUS_CACHE_DIR to a folder that you can write");
        }
    }
    return path.string();
}

bool is_prelude_file(std::string const& path)
{
    return driver::is_below(prelude_folder(), path);
}

} // namespace janus::lsp
