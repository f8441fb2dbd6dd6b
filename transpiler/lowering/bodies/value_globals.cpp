// Lowers the uses of module-level variables.
#include "lowering/bodies/value.hpp"

#include "lowering/declarations/functions.hpp"

namespace janus::lowering {

using namespace semantics;

cpp::Expr Values::global_variable(Global const& variable) const
{
    cpp::Expr name = variable.is_on_demand ? on_demand_value(module_, variable)
                                           : cpp::name(module_.spell(variable));
    bool const changes = variable.mutable_ || variable.deferred;
    return changes ? cpp::call("janus::node_local", {std::move(name)}) : name;
}

cpp::Expr Values::global(Global const& read) const
{
    cpp::Expr name = global_variable(read);
    return read.deferred ? cpp::method(std::move(name), "value", {}) : name;
}

} // namespace janus::lowering
