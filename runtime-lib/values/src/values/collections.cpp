// The parts of collections that do not depend on the type of their elements: the journal of
// changes, and the hash functions.

#include <algorithm>
#include <atomic>
#include <bit>
#include <new>
#include <utility>

#include <janus/values/hashers.hpp>
#include <janus/values/journal.hpp>
#include <janus/values/shared_array.hpp>

namespace janus::detail {

// -- the journal

struct Journal::Notes {
    std::uint64_t baseline = 0;
    Number front = 0;
    std::size_t limit = 0; // the journal closes when `numbers` would exceed this size
    std::vector<Number> numbers;
};

Journal& Journal::operator=(Journal other) noexcept
{
    std::swap(notes_, other.notes_);
    return *this;
}

Journal::Notes* Journal::copy() const
{
    return new Notes(*notes_);
}

void Journal::close() noexcept
{
    delete std::exchange(notes_, nullptr);
}

void Journal::write(std::size_t offset) noexcept
{
    // A hash table's entry numbers have 32 bits. Closing the journal before they overflow forces a
    // full write, which renumbers the entries.
    constexpr std::size_t max_offset = std::size_t{1} << 31;
    if (notes_->numbers.size() == notes_->limit || offset > max_offset) {
        return close();
    }
    try {
        notes_->numbers.push_back(notes_->front + static_cast<Number>(offset));
    } catch (std::bad_alloc const&) {
        close();
    }
}

void Journal::move_front(int by) noexcept
{
    notes_->front += by;
}

std::uint64_t Journal::begin(std::size_t elements)
{
    static std::atomic<std::uint64_t> last_baseline{0};
    if (notes_ == nullptr) {
        notes_ = new Notes;
    }
    notes_->numbers.clear();
    notes_->limit = elements + 64; // the margin lets a small collection grow
    return notes_->baseline = last_baseline.fetch_add(1, std::memory_order_relaxed) + 1;
}

std::uint64_t Journal::baseline() const noexcept
{
    return notes_ != nullptr ? notes_->baseline : 0;
}

Journal::Number Journal::front() const noexcept
{
    return notes_->front;
}

std::vector<Journal::Number> Journal::noted() const
{
    std::vector<Number> numbers = notes_->numbers;
    std::sort(numbers.begin(), numbers.end());
    numbers.erase(std::unique(numbers.begin(), numbers.end()), numbers.end());
    return numbers;
}

Journal ArrayHeader::take_journal()
{
    if (count.load(std::memory_order_acquire) != (journaled | 1)) {
        return journal;
    }
    count.store(1, std::memory_order_relaxed);
    return std::move(journal);
}

void ArrayHeader::set_journal(Journal given) noexcept
{
    if (given.is_open()) {
        journal = std::move(given);
        count.store(journaled | 1, std::memory_order_relaxed);
    }
}

// -- hash functions

namespace {

// SipHash-2-4 follows Aumasson and Bernstein (2012), which also gives its rotations and its initial
// state. The key is public anyway, so it is the one of the paper's test vectors.
constexpr std::uint64_t sip_key_low = 0x0706'0504'0302'0100;
constexpr std::uint64_t sip_key_high = 0x0F0E'0D0C'0B0A'0908;
constexpr int sip_rounds_per_word = 2;
constexpr int sip_final_rounds = 4;

template <int count> void run_sip_rounds(std::array<std::uint64_t, 4>& state)
{
    auto [v0, v1, v2, v3] = state;
    for (int i = 0; i < count; ++i) {
        v0 += v1;
        v2 += v3;
        v1 = std::rotl(v1, 13) ^ v0;
        v3 = std::rotl(v3, 16) ^ v2;
        v0 = std::rotl(v0, 32) + v3;
        v2 += v1;
        v1 = std::rotl(v1, 17) ^ v2;
        v3 = std::rotl(v3, 21) ^ v0;
        v2 = std::rotl(v2, 32);
    }
    state = {v0, v1, v2, v3};
}

} // namespace

std::uint64_t SeededHasher::state_after_long_text(SeededHasher hasher,
                                                  std::string_view bytes) noexcept
{
    constexpr std::size_t block_size = ShortText::max_size;
    char const* const last = bytes.data() + bytes.size() - block_size; // may overlap another block
    for (char const* block = bytes.data(); block < last; block += block_size) {
        hasher.add_block(ShortText({block, block_size}));
    }
    hasher.add_block(ShortText({last, block_size}));
    return hasher.state_;
}

FixedHasher::FixedHasher() noexcept
    : state_{sip_key_low ^ 0x736F'6D65'7073'6575, sip_key_high ^ 0x646F'7261'6E64'6F6D,
             sip_key_low ^ 0x6C79'6765'6E65'7261, sip_key_high ^ 0x7465'6462'7974'6573}
{}

void FixedHasher::add(std::uint64_t word) noexcept
{
    state_[3] ^= word;
    run_sip_rounds<sip_rounds_per_word>(state_);
    state_[0] ^= word;
    byte_count_ += sizeof word;
}

void FixedHasher::add_bytes(std::string_view bytes) noexcept
{
    add(bytes.size());
    while (!bytes.empty()) {
        std::uint64_t word = 0;
        std::size_t const size = std::min(bytes.size(), sizeof word);
        std::memcpy(&word, bytes.data(), size);
        add(word);
        bytes.remove_prefix(size);
    }
}

std::uint64_t FixedHasher::finish() const noexcept
{
    FixedHasher last = *this;
    last.add(byte_count_ << 56);
    last.state_[2] ^= 0xFF;
    run_sip_rounds<sip_final_rounds>(last.state_);
    return last.state_[0] ^ last.state_[1] ^ last.state_[2] ^ last.state_[3];
}

} // namespace janus::detail
