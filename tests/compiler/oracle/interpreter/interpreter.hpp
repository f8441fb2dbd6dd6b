//! The reference interpreter, a second implementation of the semantics of Janus. It reads the
//! syntax tree, so it shares no code with the checker or the lowering, and it is simple rather than
//! fast. It assumes a well-typed program, and supports only what the generator writes.
#pragma once

#include "value.hpp"

namespace janus::oracle {

struct Outcome {
    enum class Ending { returned, panicked, incomparable };

    Ending ending = Ending::returned;
    /// The code of the panic, or the reason why the program cannot be compared.
    std::string detail;
    std::string output;
};

/// Runs the function `main` of the modules. All modules share one namespace, so their names must
/// differ. A program that kills its process is started once more. Throws `Unsupported`.
Outcome interpret(std::vector<ast::Module const*> const& modules);

} // namespace janus::oracle
