#pragma once
// Journal: which elements of a collection were added, changed or removed since a baseline. Only the
// collections in a large state of a grain have one (decision 74). It is part of the collection's
// content: copied with it, and changed only by its sole owner.

#include <cstddef>
#include <cstdint>
#include <vector>

namespace janus::detail {

class Journal {
public:
    // Elements are numbered in their order, and keep their numbers while others come and go.
    using Number = std::int64_t;

    Journal() = default;
    Journal(Journal const& other) : notes_(other.notes_ ? other.copy() : nullptr) {}
    Journal(Journal&& other) noexcept : notes_(other.notes_) { other.notes_ = nullptr; }
    Journal& operator=(Journal other) noexcept;
    ~Journal()
    {
        if (notes_) [[unlikely]] {
            close();
        }
    }

    bool is_open() const noexcept { return notes_ != nullptr; }
    // Of the element at this offset from the first number. Closes the journal once it would be
    // cheaper to look at all elements.
    void note(std::size_t offset) noexcept
    {
        if (notes_) [[unlikely]] {
            write(offset);
        }
    }
    // The first element has gone (1), or one was put in front of it (-1).
    void shift(int by) noexcept
    {
        if (notes_) [[unlikely]] {
            move_front(by);
        }
    }
    // Anything may have changed.
    void close() noexcept;

    // -- for who stores the collection
    // Opens it without notes, and gives a baseline that no other one ever has.
    std::uint64_t begin(std::size_t elements);
    // 0 if it is closed.
    std::uint64_t baseline() const noexcept;
    Number front() const noexcept;
    // Ascending, each once.
    std::vector<Number> noted() const;

private:
    struct Notes;

    Notes* copy() const;
    void write(std::size_t offset) noexcept;
    void move_front(int by) noexcept;

    Notes* notes_ = nullptr;
};

// The one friend of the collections that knows where their journals are.
struct JournalAccess;

} // namespace janus::detail
