// Tests how the limits of cgroups are found, with copies of the kernel's files.

#include <catch2.hpp>

#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "platform/platform.hpp"

namespace system_memory_test {

struct Machine {
    Machine()
    {
        REQUIRE(::mkdtemp(root.data()) != nullptr);
        write("/proc/meminfo", "MemTotal: 100 kB\nMemFree: 1 kB\nMemAvailable: 50 kB\n");
    }
    ~Machine() { std::filesystem::remove_all(root); }

    void write(char const* path, char const* text) const
    {
        std::filesystem::create_directories(std::filesystem::path(root + path).parent_path());
        std::ofstream(root + path) << text;
    }
    void expect(std::int64_t total, std::int64_t available) const
    {
        auto const memory = janus::detail::platform::system_memory(root);
        CHECK(memory.total_bytes == total);
        CHECK(memory.available_bytes == available);
    }

    std::string root = std::filesystem::temp_directory_path() / "janus-memory-XXXXXX";
};

TEST_CASE_METHOD(Machine, "the parent of a cgroup of version 2 limits the memory", "[platform]")
{
    write("/proc/self/cgroup", "0::/pod/app\n");
    write("/proc/self/mountinfo", "4 3 0:2 / /cg rw shared:9 - cgroup2 cgroup2 rw\n");
    write("/cg/pod/app/memory.max", "max\n");
    expect(102'400, 51'200);
    write("/cg/pod/memory.max", "9000\n");
    write("/cg/pod/memory.stat", "anon 1000\nfile 7000\nshmem 500\n");
    expect(9'000, 7'500);
}

TEST_CASE_METHOD(Machine, "a mounted subtree of cgroups of version 1 limits the memory",
                 "[platform]")
{
    write("/proc/self/cgroup", "5:cpu:/\n4:memory:/docker/a/app\n0::/\n");
    write("/proc/self/mountinfo", "4 3 0:2 /docker/a /cg rw - cgroup cgroup rw,memory\n");
    write("/cg/app/memory.limit_in_bytes", "9223372036854771712\n");
    write("/cg/memory.limit_in_bytes", "8000\n");
    write("/cg/memory.stat", "rss 1\ntotal_cache 5000\ntotal_rss 2000\n");
    expect(8'000, 6'000);
    write("/cg/app/memory.limit_in_bytes", "3000\n");
    write("/cg/app/memory.stat", "total_rss 500\n");
    expect(3'000, 2'500);
}

} // namespace system_memory_test
