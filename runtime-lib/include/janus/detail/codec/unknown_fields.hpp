#pragma once
// UnknownFields: what another version of the program stored and this one does not know, kept while
// a grain is active and written back with its state, wherever in the state it was. A value; not
// shared between threads.

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace janus {

// By what an element of a collection is found again, though others were added, removed or sorted:
// hashes of what the program knows of it.
struct ElementFingerprint {
    std::uint64_t whole = 0; // of a map's entry: the key
    std::uint64_t first = 0; // the first field of a struct, often its name; else as `whole`

    friend bool operator==(ElementFingerprint const&, ElementFingerprint const&) = default;
};

// Of an element as the codec writes it.
ElementFingerprint fingerprint_of(std::string_view encoded, bool is_struct);

class UnknownFields {
public:
    // Whole fields, key and value, in the order they were read.
    std::string bytes;
    // By the tag of the field, or of the case, that leads to the record.
    std::map<std::uint32_t, UnknownFields> nested;
    // Of a collection, in its order when it was read or last written: as many as it has elements,
    // or none if no element has unknown fields.
    std::vector<UnknownFields> elements;
    std::vector<ElementFingerprint> fingerprints;

    bool is_empty() const { return bytes.empty() && nested.empty() && elements.empty(); }

    // Gives the elements to those of the collection as it is now. One that is the same goes where
    // it went; one that was changed is known by its first field, or by its neighbours. What
    // belonged to elements that are gone is dropped.
    void realign(std::vector<ElementFingerprint> now);
};

} // namespace janus
