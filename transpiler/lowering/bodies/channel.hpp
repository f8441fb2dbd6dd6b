//! Lowers `select` and loops over channels.
#pragma once

#include "lowering/bodies/part.hpp"

namespace janus::lowering {

class Channels : BodyPart {
public:
    using BodyPart::BodyPart;

    /// Lowers `for v in channel`, which ends when the channel is closed and empty.
    void for_channel(semantics::For& loop);
    void select(semantics::Expr& expression, Target const& target);

private:
    std::string select_operation(semantics::SelectCase& one, bool may_be_moved);
    Stmts select_body(semantics::SelectCase& one, std::string const& operation,
                      Target const& target);
    void select_inside(semantics::Select& made, Target const& target);
};

} // namespace janus::lowering
