//! Specialises higher-order functions for arguments that suspend. The declared function serves
//! arguments that do not suspend. A variant for each other combination is created on demand, by
//! checking the same source again with `async fn` in place of `fn`. There is one instance per
//! program.
#pragma once

#include "semantics/environment/environment.hpp"

#include <map>
#include <utility>
#include <vector>

namespace janus::semantics {

/// Describes why a function suspends. Each level may include the ones before it.
enum class Waiting : std::uint8_t { never, for_tables, for_anything };

/// Says for each parameter whether the argument is a function that suspends.
using WaitingParameters = std::vector<Waiting>;

class WaitingVariants {
public:
    explicit WaitingVariants(Environment& environment) : environment_(environment) {}

    /// Returns the variant for calls from the module `user`. Returns null if there can be none,
    /// because the function stores its argument, belongs to a trait, or is not written in Janus.
    Function* find(Function& function, WaitingParameters waiting, Module* user);

private:
    Function* make(Function& original, WaitingParameters const& waiting, Module* user);
    Function* make_library_version(Function& original, WaitingParameters const& waiting);
    Function& copy(Function& original, WaitingParameters const& waiting);
    bool check_silently(Function& made);

    struct Origin {
        Function* function = nullptr;
        WaitingParameters waiting;
    };
    struct Key {
        Function* function;
        WaitingParameters waiting;
        Module* user;
        auto operator<=>(Key const&) const = default;
    };
    Environment& environment_;
    std::map<Key, Function*> made_;
    std::map<Function const*, Origin> origins_;
};

} // namespace janus::semantics
