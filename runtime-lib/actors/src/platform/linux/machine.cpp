// Information about the machine and its memory on Linux, and notifications to systemd.

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <initializer_list>
#include <limits>
#include <optional>
#include <sstream>
#include <string_view>

#include <malloc.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "platform/platform.hpp"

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

// -- the memory of the machine, reduced to the limits of the process's cgroup and of its parents

namespace {

// Adds up the named entries of a file in which each line begins with a name and a number.
std::optional<std::int64_t> sum_of_entries(std::string const& path,
                                           std::initializer_list<std::string_view> names)
{
    std::optional<std::int64_t> sum;
    std::ifstream file(path);
    std::string name;
    for (std::uint64_t value = 0; file >> name >> value;) {
        if (std::ranges::find(names, name) != names.end()) {
            sum = sum.value_or(0) + static_cast<std::int64_t>(value);
        }
        file.ignore(std::numeric_limits<std::streamsize>::max(), '\n');
    }
    return sum;
}

void apply_cgroup(SystemMemory& memory, std::string const& folder, bool is_v2)
{
    constexpr std::int64_t unlimited = INT64_MAX / 2; // version 1 shows a number above this
    std::int64_t limit = 0;
    if (!(std::ifstream(folder + (is_v2 ? "/memory.max" : "/memory.limit_in_bytes")) >> limit) ||
        limit >= unlimited) {
        return;
    }
    // The cgroup's own total would include caches, which the kernel drops before it kills.
    std::string const statistics = folder + "/memory.stat";
    auto const used = is_v2 ? sum_of_entries(statistics, {"anon", "shmem", "sock", "pagetables",
                                                          "kernel_stack", "slab_unreclaimable"})
                            : sum_of_entries(statistics, {"total_rss", "total_shmem"});
    // A sandbox may show a limit without statistics.
    std::int64_t const used_bytes =
        used ? *used : static_cast<std::int64_t>(resident_bytes().value_or(0));
    memory.total_bytes = std::min(memory.total_bytes, limit);
    memory.available_bytes = std::min(memory.available_bytes, limit - used_bytes);
}

// Visits the cgroup and its parents. A container may have only a subtree of the hierarchy mounted.
void apply_hierarchy(SystemMemory& memory, std::string const& root, std::string const& cgroup,
                     bool is_v2)
{
    std::ifstream mounts(root + "/proc/self/mountinfo");
    for (std::string line; std::getline(mounts, line);) {
        std::size_t const type_at = line.find(is_v2 ? " - cgroup2 " : " - cgroup ");
        if (type_at == line.npos || (!is_v2 && line.find("memory", type_at) == line.npos)) {
            continue;
        }
        std::string ignored, subtree, mount_point;
        std::istringstream(line) >> ignored >> ignored >> ignored >> subtree >> mount_point;
        std::string path = "/" + (cgroup.starts_with(subtree) ? cgroup.substr(subtree.size()) : "");
        for (; path.size() > 1; path.erase(path.rfind('/'))) {
            apply_cgroup(memory, root + mount_point + path, is_v2);
        }
        apply_cgroup(memory, root + mount_point, is_v2);
    }
}

} // namespace

SystemMemory system_memory(std::string const& root)
{
    std::int64_t const total = std::int64_t{::sysconf(_SC_PHYS_PAGES)} * ::sysconf(_SC_PAGESIZE);
    std::string const machine = root + "/proc/meminfo";
    SystemMemory memory{total, total};
    if (auto const kib = sum_of_entries(machine, {"MemAvailable:", "SwapFree:"})) {
        memory = {sum_of_entries(machine, {"MemTotal:"}).value_or(total / 1'024) * 1'024,
                  *kib * 1'024};
    }
    std::ifstream cgroups(root + "/proc/self/cgroup");
    for (std::string id, controllers, path; std::getline(cgroups, id, ':') &&
                                            std::getline(cgroups, controllers, ':') &&
                                            std::getline(cgroups, path);) {
        if (controllers.empty() || controllers.find("memory") != controllers.npos) {
            apply_hierarchy(memory, root, path, controllers.empty());
        }
    }
    return memory;
}

void release_free_memory() noexcept
{
#if defined(__GLIBC__)
    ::malloc_trim(0);
#endif
}

} // namespace janus::detail::platform
