//! Overload resolution: chooses which of several functions with the same name a call refers to.
#pragma once

#include "semantics/check/body/part.hpp"

#include <string_view>
#include <vector>

namespace janus::semantics {

class Overloads : public BodyPart {
public:
    using BodyPart::BodyPart;

    Function* choose(std::vector<Function*> const& overloads, CallArguments const& arguments,
                     std::string_view name);

private:
    bool may_satisfy_bounds(TypeRef type, Type const& wanted);
    int score_receiver(Function const& function, TypeRef given);
    int score_argument(Function const& function, TypeRef wanted, ast::Expr const* value);
    int score_candidate(Function const& function, CallArguments const& arguments);
};

} // namespace janus::semantics
