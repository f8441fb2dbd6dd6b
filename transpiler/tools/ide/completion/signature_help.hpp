//! Shows the parameters of the call, or the fields of the literal, that the user is typing.
#pragma once

#include "ide/signature.hpp"

namespace janus::ide {

struct SignatureHelp {
    Signature signature; ///< Without the parameter that the receiver fills.
    std::string documentation;
    std::size_t active = 0; ///< The parameter at the cursor; out of range if there is none.
};

/// Returns one entry for each overload, the chosen one first. Returns none outside of a call.
[[nodiscard]] std::vector<SignatureHelp> signature_help(Cursor const& at);

} // namespace janus::ide
