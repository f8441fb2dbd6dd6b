#include "store/synced_folders.hpp"

#include <cerrno>

#include <fcntl.h>
#include <unistd.h>

#include "platform/platform.hpp"

namespace janus::detail {

// A file system that cannot sync folders reports EINVAL.
std::error_code sync_folder(std::filesystem::path const& folder)
{
    int const opened = ::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (opened < 0) {
        return {errno, std::generic_category()};
    }
    int const reason = platform::sync_file(opened) || errno == EINVAL ? 0 : errno;
    ::close(opened);
    return {reason, std::generic_category()};
}

std::error_code create_synced_folders(std::filesystem::path const& folder)
{
    std::error_code error;
    std::filesystem::path const whole = std::filesystem::absolute(folder, error);
    if (error || std::filesystem::is_directory(whole, error)) {
        return error;
    }
    error = create_synced_folders(whole.parent_path());
    if (!error) {
        std::filesystem::create_directory(whole, error);
    }
    return error ? error : sync_folder(whole.parent_path());
}

} // namespace janus::detail
