#pragma once
// A synced file survives a loss of power only if the folders that lead to it are synced too.

#include <filesystem>
#include <system_error>

namespace janus::detail {

/// Waits until the entries of a folder are on the disk, and returns the error if there is one.
std::error_code sync_folder(std::filesystem::path const& folder);
/// Creates a folder and its missing parents, and syncs the entry of each.
std::error_code create_synced_folders(std::filesystem::path const& folder);

} // namespace janus::detail
