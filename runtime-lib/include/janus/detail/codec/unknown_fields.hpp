#pragma once
// UnknownFields holds the fields that another version of the program has stored and this version
// does not know. They are kept while the grain is active, and written back to the same places in
// its state. Not thread-safe.

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace janus {

// Identifies an element of a collection after other elements were added, removed or reordered. The
// hashes cover only the fields that the program knows.
struct ElementFingerprint {
    std::uint64_t whole = 0; // hashes the element, or only the key of a map entry
    // Hashes a struct's first field, often its name; otherwise equals `whole`
    std::uint64_t first = 0;

    friend bool operator==(ElementFingerprint const&, ElementFingerprint const&) = default;
};

// `encoded` is the element as the codec writes it.
ElementFingerprint fingerprint_of(std::string_view encoded, bool is_struct);

class UnknownFields {
public:
    // Complete fields with their keys, in the order in which they were read.
    std::string bytes;
    // The unknown fields of nested records, by the tag of the field or case that holds the record.
    std::map<std::uint32_t, UnknownFields> nested;
    // For a collection, one entry per element, in the order in which the collection was last read
    // or written. Both vectors are empty if no element has unknown fields.
    std::vector<UnknownFields> elements;
    std::vector<ElementFingerprint> fingerprints;

    bool is_empty() const { return bytes.empty() && nested.empty() && elements.empty(); }

    // Reorders `elements` to match the collection as it is now. An unchanged element is recognised
    // by its whole hash, and a changed one by its first field or its neighbours. The unknown fields
    // of removed elements are dropped.
    void realign(std::vector<ElementFingerprint> now);
};

} // namespace janus
