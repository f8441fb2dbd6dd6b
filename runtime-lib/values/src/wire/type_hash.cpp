#include "wire/type_hash.hpp"

#include "wire/wire_layout.hpp"

namespace janus::detail {

void TypeHash::add(std::string_view text)
{
    add(std::uint64_t{text.size()});
    for (char const letter : text) {
        value_ = (value_ ^ static_cast<unsigned char>(letter)) * 1099511628211u;
    }
}

void TypeHash::add(std::uint64_t number)
{
    for (int shift = 0; shift < 64; shift += 8) {
        value_ = (value_ ^ ((number >> shift) & 0xFF)) * 1099511628211u;
    }
}

std::uint64_t hash_of_fields(WireMessage const& type)
try {
    Layout const layout = layout_of_type(type);
    TypeHash hash;
    hash.add(layout.encoded());
    for (Layout::Node const& node : layout.nodes) {
        hash.add(std::uint64_t{node.length.value_or(0)});
    }
    return hash.value();
} catch (...) {
    return 0; // a default value has panicked, as it does on every node
}

} // namespace janus::detail
