#include "driver/named_folders.hpp"

#include "driver/disk.hpp"

#include <algorithm>
#include <filesystem>
#include <fmt/format.h>

namespace janus::driver {

namespace {

namespace fs = std::filesystem;

/// Throws `fs::filesystem_error` if a folder cannot be read.
std::vector<std::string> sources_below(fs::path const& folder)
{
    std::vector<std::string> sources;
    for (fs::recursive_directory_iterator at{folder}, end; at != end; ++at) {
        if (at->path().filename().string().starts_with('.')) {
            at.disable_recursion_pending();
        } else if (at->path().extension() == ".jan" && at->is_regular_file()) {
            sources.push_back(at->path().lexically_normal().string());
        }
    }
    std::ranges::sort(sources);
    return sources;
}

fs::path common_folder(LoadOptions const& options)
{
    fs::path common = fs::path{absolute_path(options, options.files.front())}.parent_path();
    for (std::string const& file : options.files) {
        fs::path const path = absolute_path(options, file);
        while (*path.lexically_relative(common).begin() == "..") {
            common = common.parent_path();
        }
    }
    return common;
}

} // namespace

std::optional<std::string> expand_folders(LoadOptions& options)
{
    std::vector<std::string> files;
    bool names_only_folders = true;
    for (std::string const& name : options.files) {
        if (!Disk{}.is_directory(name)) {
            files.push_back(name);
            names_only_folders = false;
            continue;
        }
        try {
            std::vector<std::string> const found = sources_below(name);
            if (found.empty()) {
                return fmt::format("the folder '{}' contains no .jan file", name);
            }
            files.insert(files.end(), found.begin(), found.end());
        } catch (fs::filesystem_error const& error) {
            return fmt::format("cannot read everything below '{}' ({}); name the files instead",
                               name, error.code().message());
        }
    }
    options.files = std::move(files);
    if (names_only_folders && options.module_root.empty()) {
        options.module_root = common_folder(options).string();
    }
    return std::nullopt;
}

} // namespace janus::driver
