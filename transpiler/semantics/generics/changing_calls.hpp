//! Calls that change their receiver for some type arguments only. Whether `store.put(key)` changes
//! a `store: S` depends on the impl for `S`, and so does whether the method around that call
//! changes its `self`. One C++ template serves all instances, so such a call is translated as a
//! change. If its receiver cannot be changed, the call gets a copy, and each instance is required
//! to leave that copy as it is. Used by one thread.
#pragma once

#include "semantics/environment/environment.hpp"
#include "semantics/generics/requirements.hpp"

#include <map>
#include <set>
#include <unordered_map>
#include <unordered_set>
#include <vector>

namespace janus::semantics {

class ChangingCalls {
public:
    /// Finds these calls, rewrites them, and sets `mutates_self` of the methods that make them on
    /// their `self`. All bodies must have been checked.
    explicit ChangingCalls(Environment& environment);

    /// Returns whether `method` changes a receiver of this type or, if the type has type
    /// parameters, whether it may do so. `trait` is the `Call::trait` of the call.
    bool changes(Function const& method, TypeRef receiver, TypeRef trait) const;

    /// Adds the requirements of those calls in the definition whose receiver cannot be changed.
    void add_requirements(Definition& definition) const;

private:
    class Rewriter;
    using Visited = std::set<std::pair<Function const*, TypeRef>>;

    /// A call on `self` or on a part of it.
    struct SelfCall {
        Function const* method = nullptr;
        TypeRef receiver = nullptr;
        TypeRef trait = nullptr;
    };

    void find_self_calls(Function& method);
    void find_candidates();
    void mark_methods();
    void rewrite_calls();
    bool changes(SelfCall call, Visited& visited) const;

    Environment& environment_;
    std::unordered_map<Function const*, std::vector<SelfCall>> self_calls_;
    /// Methods that may change `self`, but only through a bound.
    std::unordered_set<Function const*> candidates_;
    std::multimap<Entity const*, Requirement> requirements_;
};

/// Returns the method of `impl` that implements the trait's `method`; null if it has none.
Function* method_of(Impl const& impl, Function const& method);

/// Returns the error for a call of `method` that would change a receiver that cannot be changed.
Diagnostic cannot_change(Function const& method, Expr const& receiver);

} // namespace janus::semantics
