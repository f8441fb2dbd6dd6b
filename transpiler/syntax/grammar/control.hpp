//! Runs the grammar, with a PEGTL control class that produces a record whenever a rule with a
//! `node_kind` succeeds.
#pragma once

#include "syntax/grammar/declarations.hpp"

namespace janus::grammar {

/// The grammar has no actions and throws its own errors, so this control calls the rules directly.
/// `pegtl::match` would need types from the input that differ between versions of PEGTL.
template <class Rule> struct control {
    template <pegtl::apply_mode Apply, pegtl::rewind_mode Mode, template <class...> class Action,
              template <class...> class Control>
    [[nodiscard]] static bool match(TokenInput& in)
    {
        if constexpr (requires { Rule::node_kind; }) {
            auto const first = in.token();
            auto const node = in.open_node();
            if (!Rule::template match<Apply, Mode, Action, Control>(in)) {
                in.drop_node(node);
                return false;
            }
            in.close_node(node, Rule::node_kind, first);
            return true;
        } else if constexpr (requires { Rule::match(in); }) {
            return Rule::match(in);
        } else {
            return Rule::template match<Apply, Mode, Action, Control>(in);
        }
    }

    /// Returns a guard for the current position. PEGTL 4 calls this instead of `in.mark()`.
    template <pegtl::apply_mode, pegtl::rewind_mode Mode, template <class...> class,
              template <class...> class>
    static RewindGuard<Mode> guard(TokenInput& in)
    {
        return in.mark<Mode>();
    }
};

template <class Rule> [[nodiscard]] bool run(TokenInput& in)
{
    return control<Rule>::template match<pegtl::apply_mode::nothing, pegtl::rewind_mode::required,
                                         pegtl::nothing, control>(in);
}

} // namespace janus::grammar
