// A sender may read the level of an envelope that the receiver has just freed.

#include <array>
#include <cstdint>
#include <cstring>

#include <catch2.hpp>

#include "memory/block_checks.hpp"
#include "message/mailbox/inbox_level.hpp"

namespace {

// This payload leaves its bytes untouched, so that a huge message needs no physical memory.
template <std::size_t size> struct UntouchedPayload {
    explicit UntouchedPayload(int) {}
    std::array<char, size> bytes;
};

template <std::size_t size> janus::detail::Envelope* freed_envelope()
{
    using namespace janus::detail;
    Envelope* const envelope = make_envelope<UntouchedPayload<size>>(0);
    envelope->next = nullptr;
    set_level(*envelope, 0);
    free_envelope(envelope);
    return envelope;
}

} // namespace

TEST_CASE("the level of a freed envelope of any size can be read", "[mailbox]")
{
    // malloc unmaps a freed block of more than 32 MiB at once.
    for (auto* const envelope :
         {freed_envelope<8>(), freed_envelope<2'000>(), freed_envelope<33 << 20>()}) {
        CHECK(janus::detail::inbox_level(reinterpret_cast<std::uintptr_t>(envelope)) == 0);
    }
}

TEST_CASE("large stable blocks are reused, and hold every size of their class", "[mailbox]")
{
    using namespace janus::detail;
    for (std::size_t size = largest_block + 1; size < 5 * largest_block; ++size) {
        void* const block = allocate_stable_block(size);
        std::memset(block, 1, size);
        free_stable_block(block, size);
        REQUIRE(allocate_stable_block(size) == block);
        free_stable_block(block, size);
    }
}

#if JANUS_CHECKS_ADDRESSES
TEST_CASE("AddressSanitizer knows which pooled blocks are freed", "[mailbox]")
{
    using namespace janus::detail;
    CHECK(__asan_address_is_poisoned(freed_envelope<2'000>()));
    void* const freed = allocate_block(64);
    free_block(freed, 64);
    void* const next = allocate_block(64);
    CHECK(__asan_address_is_poisoned(freed));
    CHECK(__asan_region_is_poisoned(next, 64) == nullptr);
    free_block(next, 64);
}
#endif
