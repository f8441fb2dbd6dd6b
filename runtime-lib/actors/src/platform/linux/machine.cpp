// Information about the machine on Linux, and notifications to systemd.

#include "platform/platform.hpp"

#include <cstdlib>
#include <filesystem>
#include <fstream>

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

namespace janus::detail::platform {

namespace {

std::string first_word_of(std::filesystem::path const& file)
{
    std::string word;
    std::ifstream(file) >> word;
    return word;
}

} // namespace

std::string boot_identity()
{
    return first_word_of("/proc/sys/kernel/random/boot_id");
}

std::string network_identity()
{
    std::error_code error;
    std::string const space = std::filesystem::read_symlink("/proc/self/ns/net", error);
    std::string const boot = boot_identity();
    return error || boot.empty() ? "" : boot + ' ' + space;
}

std::optional<std::set<std::string>> found_capabilities()
{
    std::set<std::string> found;
    std::error_code ignored;
    for (auto const& [name, path] : {std::pair{"gpu", "/dev/nvidiactl"},
                                     {"gpu", "/dev/dri"},
                                     {"storage_nvme", "/sys/class/nvme/nvme0"},
                                     {"network_infiniband", "/dev/infiniband"}}) {
        if (std::filesystem::exists(path, ignored)) {
            found.insert(name);
        }
    }
    for (auto const& disk : std::filesystem::directory_iterator("/sys/block", ignored)) {
        if (exists(disk.path() / "device", ignored) &&
            first_word_of(disk.path() / "queue/rotational") == "0") {
            found.insert("ssd");
        }
    }
    return found;
}

void notify_service_manager(std::string_view state)
{
    char const* const path = std::getenv("NOTIFY_SOCKET");
    if (path == nullptr) {
        return;
    }
    sockaddr_un to{AF_UNIX, {}};
    std::size_t const length = std::string_view(path).copy(to.sun_path, sizeof to.sun_path);
    to.sun_path[0] = path[0] == '@' ? '\0' : path[0];
    int const socket = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    ::sendto(socket, state.data(), state.size(), MSG_DONTWAIT, reinterpret_cast<sockaddr*>(&to),
             static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + length));
    ::close(socket);
}

} // namespace janus::detail::platform
