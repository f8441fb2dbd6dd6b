#pragma once
// SessionLayout keeps a session from being read as other types than it was written with. The layout
// is the session's first field. An earlier Janus writes it back as an unknown field, after the
// fields that it knows, so a layout in any other position may be outdated and is ignored.

#include <string>
#include <string_view>

#include <janus/detail/codec/state_reader.hpp>
#include <janus/detail/grain/grain_base.hpp>

namespace janus::detail {

class SessionLayout {
public:
    /// Takes the layout from `reader`, which holds `bytes`. Returns why the program cannot read the
    /// other fields, or an empty string.
    std::string read(GrainType const& type, std::string_view bytes, StateReader& reader);
    /// Call it before the other fields are written.
    void write(GrainType const& type, bool has_unknown_fields, StateWriter& writer) const;

private:
    std::string kept_; // includes the unknown fields; empty if the session has the program's layout
};

} // namespace janus::detail
