// Tests that the pool returns the pages of free blocks to the system, and no others.

#include <catch2.hpp>

#include <algorithm>
#include <cstdint>
#include <cstring>
#include <fstream>
#include <sstream>
#include <string>
#include <vector>

#include <janus/detail/memory/memory_pool.hpp>

#include "memory/pages.hpp"
#include "platform/platform.hpp"

namespace unused_memory_test {

using namespace janus::detail;

// Returns whether Linux has been advised to use a huge page at this address.
bool prefers_huge_page(void const* pointer)
{
    auto const address = reinterpret_cast<std::uintptr_t>(pointer);
    std::ifstream mappings("/proc/self/smaps");
    bool is_inside = false;
    for (std::string line; std::getline(mappings, line);) {
        std::istringstream fields(line);
        std::uintptr_t begin = 0, end = 0;
        if (fields >> std::hex >> begin && fields.get() == '-' && fields >> end) {
            is_inside = begin <= address && address < end;
        } else if (is_inside && line.starts_with("VmFlags:")) {
            return line.find(" hg") != std::string::npos;
        }
    }
    return false;
}

TEST_CASE("the pool returns the memory of a burst, and keeps the blocks in use", "[pool]")
{
    if (JANUS_SANITIZED || !platform::resident_bytes()) {
        return;
    }
    constexpr std::size_t size = 992; // does not divide a page
    constexpr std::size_t count = 40'000, kept_every = 1'000;
    std::vector<char*> blocks(count);
    for (char*& block : blocks) {
        block = static_cast<char*>(std::memset(allocate_block(size), 1, size));
    }
    // The blocks of each page are freed in two steps, as when several mailboxes drain in turn.
    for (std::size_t const first : {0U, 1U}) {
        release_all_free_memory();
        std::size_t const peak = *platform::resident_bytes();
        for (std::size_t i = first; i < count; i += 2) {
            if (i % kept_every != 0) {
                free_block(blocks[i], size);
            }
        }
        release_unused_memory();
        release_unused_memory();
        if (first == 1) {
            CHECK(*platform::resident_bytes() < peak - count * size * 3 / 4);
        }
    }
    // The kernel would otherwise bring the pages back within minutes.
    CHECK(!prefers_huge_page(blocks[count / 2 + kept_every / 2]));
    for (std::size_t i = 0; i < count; i += kept_every) {
        CHECK(std::count(blocks[i], blocks[i] + size, 1) == size);
        free_block(blocks[i], size);
    }
}

} // namespace unused_memory_test
