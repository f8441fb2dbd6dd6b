#pragma once
// A Journal records which elements of a collection were added, changed or removed since a baseline.
// Only the collections in a large grain state have one (decision 74). The journal is copied with
// the collection's content, and only the sole owner of that content changes it.

#include <cstddef>
#include <cstdint>
#include <vector>

namespace janus::detail {

class Journal {
public:
    /// Elements are numbered in order, and keep their numbers when others are added or removed.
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
    /// Records a change of the element at this offset from `front()`. Closes the journal once it
    /// would be cheaper to compare all elements.
    void note(std::size_t offset) noexcept
    {
        if (notes_) [[unlikely]] {
            write(offset);
        }
    }
    /// Records that the first element was removed (1), or that one was inserted before it (-1).
    void shift(int by) noexcept
    {
        if (notes_) [[unlikely]] {
            move_front(by);
        }
    }
    /// Stops recording, so every element must be treated as changed.
    void close() noexcept;

    // The remaining methods are for the code that stores the collection.

    /// Opens an empty journal, and returns a baseline id that is unique in the process.
    std::uint64_t begin(std::size_t elements);
    /// Returns the baseline id, or 0 if the journal is closed.
    std::uint64_t baseline() const noexcept;
    /// Returns the number of the first element. The journal must be open.
    Number front() const noexcept;
    /// Returns the recorded numbers in ascending order, without duplicates.
    std::vector<Number> noted() const;

private:
    struct Notes;

    Notes* copy() const;
    void write(std::size_t offset) noexcept;
    void move_front(int by) noexcept;

    Notes* notes_ = nullptr;
};

/// The only friend of the collections that may access their journals.
struct JournalAccess;

} // namespace janus::detail
