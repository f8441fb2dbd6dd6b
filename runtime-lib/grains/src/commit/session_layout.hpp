#pragma once
// SessionLayout keeps a session from being read as other types than it was written with. The layout
// is the session's first field.

#include <string>

#include <janus/detail/codec/state_reader.hpp>
#include <janus/detail/grain/grain_base.hpp>

namespace janus::detail {

struct StateTypes;

class SessionLayout {
public:
    /// Takes the layout from `reader`. Returns why the program cannot read the other fields,
    /// or an empty string.
    std::string read(StateTypes const* types, StateReader& reader);
    /// Call it before the other fields are written.
    void write(StateTypes const* types, bool has_unknown_fields, StateWriter& writer) const;

private:
    std::string kept_; // includes the unknown fields; empty if the session has the program's layout
};

} // namespace janus::detail
