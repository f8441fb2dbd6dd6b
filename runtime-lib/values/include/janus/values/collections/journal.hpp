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
    /// Elements are numbered in order, and only a `Splice` changes their numbers.
    using Number = std::int64_t;
    /// An insertion (`by` is 1) or a removal (-1) inside a list, which renumbers all that follows.
    struct Splice {
        Number number;
        int by;
    };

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
    /// Records that a list of `size` elements is about to gain (1) or lose (-1) one at `offset`.
    void splice(std::size_t offset, int by, std::size_t size) noexcept
    {
        if (notes_) [[unlikely]] {
            write_splice(offset, by, size);
        }
    }
    /// Stops recording, so every element must be treated as changed.
    void close() noexcept;

    // The remaining methods are for the code that stores the collection.

    /// Opens an empty journal, and returns a baseline id that is unique in the process.
    std::uint64_t begin(std::size_t elements, Number front);
    /// Returns the baseline id, or 0 if the journal is closed.
    std::uint64_t baseline() const noexcept;
    /// Returns the number of the first element. The journal must be open.
    Number front() const noexcept;
    /// Returns the recorded numbers in ascending order, without duplicates. They are the numbers
    /// that the elements have after all splices.
    std::vector<Number> noted() const;
    /// Returns the splices, oldest first.
    std::vector<Splice> const& splices() const noexcept;

private:
    struct Notes;

    Notes* copy() const;
    void write(std::size_t offset) noexcept;
    void write_splice(std::size_t offset, int by, std::size_t size) noexcept;

    Notes* notes_ = nullptr;
};

/// The only friend of the collections that may access their journals.
struct JournalAccess;

} // namespace janus::detail
