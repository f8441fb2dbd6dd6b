// The journal in which a collection notes the elements that have changed since it was stored.
#include <janus/values/collections/journal.hpp>

#include <algorithm>
#include <atomic>
#include <new>
#include <utility>

#include <janus/values/collections/shared_array.hpp>

namespace janus::detail {

struct Journal::Notes {
    std::uint64_t baseline = 0;
    Number front = 0;
    std::size_t limit = 0; // the journal closes when `numbers` would exceed this size
    std::vector<Number> numbers;
    std::vector<Splice> splices;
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

void Journal::write_splice(std::size_t offset, int by, std::size_t size) noexcept
try {
    // Each splice goes through all notes, so their product must stay small.
    constexpr std::size_t max_splices = 1'024;
    Number const number = notes_->front + static_cast<Number>(offset);
    if (offset == (by > 0 ? size : size - 1)) {
        write(offset);
    } else if (offset == 0) {
        notes_->numbers.push_back(by > 0 ? number - 1 : number);
        notes_->front -= by;
        if (notes_->numbers.size() > notes_->limit) {
            close();
        }
    } else if (notes_->splices.size() == max_splices) {
        close();
    } else {
        notes_->splices.push_back({number, by});
        if (by < 0) {
            std::erase(notes_->numbers, number);
        }
        for (Number& noted : notes_->numbers) {
            noted += noted >= number ? by : 0;
        }
        if (by > 0) {
            write(offset);
        }
    }
} catch (std::bad_alloc const&) {
    close();
}

std::uint64_t Journal::begin(std::size_t elements, Number front)
{
    static std::atomic<std::uint64_t> last_baseline{0};
    if (notes_ == nullptr) {
        notes_ = new Notes;
    }
    notes_->numbers.clear();
    notes_->splices.clear();
    notes_->front = front;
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

std::vector<Journal::Splice> const& Journal::splices() const noexcept
{
    return notes_->splices;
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

} // namespace janus::detail
