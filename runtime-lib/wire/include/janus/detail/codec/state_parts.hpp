#pragma once
// StateParts is an archive that splits a state into the parts that can be stored separately. These
// are its fields, the fields of nested structs, and the elements of collections. Not thread-safe.

#include <algorithm>
#include <cstdint>
#include <memory>
#include <vector>

#include <janus/detail/codec/state_writer.hpp>
#include <janus/values/collections/journal.hpp>

namespace janus::detail {

/// Reaches the journal inside a collection, which records the elements that have changed.
struct JournalAccess {
    /// Returns null if the collection has not allocated any storage.
    template <class C> static Journal const* journal(void const* place)
    {
        C const& all = *static_cast<C const*>(place);
        if constexpr (ListShape<C>) {
            return all.elements_.data() ? &all.elements_.header_->journal : nullptr;
        } else if constexpr (DequeShape<C>) {
            return all.elements_.get() ? &all.elements_.get()->journal : nullptr;
        } else {
            return all.table_.get() ? &all.table_.get()->journal_ : nullptr;
        }
    }

    /// Encodes the element whose number is `offset` above the journal's first number. Returns false
    /// if there is no such element. The collection must have a journal.
    template <class C>
    static bool write(StateWriter& writer, void const* place, std::int64_t offset)
    {
        C const& all = *static_cast<C const*>(place);
        if constexpr (ListShape<C> || DequeShape<C>) {
            if (offset < 0 || offset >= all.len()) {
                return false;
            }
            writer.write_element(all.begin()[offset]);
        } else if constexpr (OrderedShape<C>) {
            auto const* const entry = all.table_.get()->noted_entry(offset);
            if (entry == nullptr) {
                return false;
            }
            writer.write_element(*entry);
        } else {
            // The slots are sorted by number, because an empty slot's number is at most that of the
            // next entry.
            auto const& sorted = all.table_.get()->slot_array();
            auto const* const after =
                std::partition_point(sorted.begin(), sorted.end(),
                                     [offset](auto const& slot) { return slot.number <= offset; });
            if (after == sorted.begin() || after[-1].number != offset || !after[-1].entry) {
                return false;
            }
            writer.write_element(*after[-1].entry);
        }
        return true;
    }

    /// Returns the `offset` of each element, in the order in which the collection is encoded.
    template <class C> static std::vector<std::int64_t> offsets(void const* place)
    {
        C const& all = *static_cast<C const*>(place);
        std::vector<std::int64_t> found;
        found.reserve(static_cast<std::size_t>(all.len()));
        if constexpr (ListShape<C> || DequeShape<C>) {
            while (std::ssize(found) < all.len()) {
                found.push_back(std::ssize(found));
            }
        } else if constexpr (OrderedShape<C>) {
            for (auto const& node : all.table_.get()->nodes_) {
                found.push_back(static_cast<std::int64_t>(node.number));
            }
        } else {
            for (auto const& slot : all.table_.get()->slot_array()) {
                if (slot.entry) {
                    found.push_back(slot.number);
                }
            }
        }
        return found;
    }

    /// Starts a journal and returns its baseline, or 0 if this collection cannot have a journal.
    /// With `renumber`, the elements are numbered from 0 again. Shared storage is copied, which
    /// invalidates references to the elements.
    template <class C> static std::uint64_t begin(void* place, bool renumber)
    {
        C& all = *static_cast<C*>(place);
        auto const restart = [&](Journal& journal) {
            if (renumber) {
                journal.close();
            }
            return journal.begin(static_cast<std::size_t>(all.len()));
        };
        if (renumber && all.is_empty()) {
            return 0;
        }
        if constexpr (ListShape<C>) {
            if (all.elements_.header_->views.load(std::memory_order_relaxed) != 0) {
                return 0;
            }
            Journal journal = all.elements_.make_own(all.elements_.size());
            std::uint64_t const baseline = restart(journal);
            all.elements_.header_->set_journal(std::move(journal));
            return baseline;
        } else if constexpr (DequeShape<C>) {
            return restart(all.elements_.own().journal);
        } else if constexpr (OrderedShape<C>) {
            return restart(all.table_.own().prepare_journal(renumber));
        } else {
            auto& table = all.table_.own();
            if (renumber) {
                table.next_number_ = 0;
                for (auto& slot : table.slots_) {
                    slot.number = slot.entry ? table.next_number_++ : table.next_number_;
                }
            }
            return restart(table.journal_);
        }
    }
};

/// The archive. A subclass implements `visit`, which receives each part with its path.
class StateParts {
public:
    using is_saving = std::true_type;
    using is_loading = std::false_type;

    /// A type-erased part of the state. It is valid only during `visit`.
    struct Part {
        void* value;
        void (*write)(StateWriter& writer, std::uint32_t tag, void const* value);
        /// The next four members are null unless the part is a collection. See JournalAccess.
        Journal const* (*journal)(void const* value) = nullptr;
        bool (*write_element)(StateWriter& writer, void const* value,
                              std::int64_t offset) = nullptr;
        std::uint64_t (*begin_journal)(void* value, bool renumber) = nullptr;
        std::vector<std::int64_t> (*offsets)(void const* value) = nullptr;
        bool is_sorted = false; // the order in which the elements are stored does not matter
        bool is_string = false;
        bool is_bytes = false;
    };
    /// The tags of the fields that lead to a part, ending with the part's own tag.
    using Path = std::vector<std::uint32_t>;

    template <class T> StateParts& operator&(boost::serialization::nvp<T> const& field)
    {
        note_name(field.name());
        show(field_tag(field.name()), field.const_value());
        return *this;
    }
    template <class T> StateParts& operator&(StoredField<T> const& field)
    {
        note_name(field.name());
        show(field_tag(field.key), field.const_value());
        return *this;
    }

    /// Visits the field `tag`. A plain struct is split into its fields, and any other value is one
    /// part.
    template <class T> void show(std::uint32_t tag, T const& value)
    {
        if (static_cast<void const*>(std::addressof(value)) == constant_) {
            return;
        }
        path_.push_back(tag);
        if constexpr (Record<T> && std::is_aggregate_v<T>) {
            const_cast<T&>(value).serialize(*this, 0u);
        } else if constexpr (SequenceShape<T> && !ArrayShape<T>) {
            visit(path_, {const_cast<T*>(&value), &write<T>, &JournalAccess::journal<T>,
                          &JournalAccess::write<T>, &JournalAccess::begin<T>,
                          &JournalAccess::offsets<T>, OrderedShape<T>});
        } else {
            visit(path_, {.value = const_cast<T*>(&value),
                          .write = &write<T>,
                          .is_string = std::is_same_v<T, String>,
                          .is_bytes = std::is_same_v<T, Bytes>});
        }
        path_.pop_back();
    }

    /// Leaves out a field that can no longer change, so that no commit has to encode it. The first
    /// time, that changes the set of parts, and so causes a snapshot which includes the field.
    void skip_constant(void const* field) { constant_ = field; }

    /// Visits a collection of the runtime that keeps its own journal.
    void show_part(std::uint32_t tag, Part const& part)
    {
        path_.push_back(tag);
        visit(path_, part);
        path_.pop_back();
    }

    /// Visits each of a record's NewerFields as a part. A record that replaces this one lacks those
    /// parts, which causes a snapshot without them.
    void remaining_fields(Bytes const& fields);

protected:
    ~StateParts() = default;

    virtual void visit(Path const& path, Part const& part) = 0;
    /// Returns the name of the grain's field that contains the part being visited.
    char const* outermost_name() const { return outermost_name_; }

private:
    void note_name(char const* name)
    {
        if (path_.empty()) {
            outermost_name_ = name;
        }
    }
    template <class T> static void write(StateWriter& writer, std::uint32_t tag, void const* value)
    {
        writer.write_field(tag, *static_cast<T const*>(value));
    }

    Path path_;
    void const* constant_ = nullptr;
    char const* outermost_name_ = "";
};

} // namespace janus::detail
