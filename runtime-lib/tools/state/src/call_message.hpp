#pragma once
// Turns the arguments of `janusc call` into a message, and its reply into JSON.

#include <optional>
#include <span>
#include <string>

#include <janus/list.hpp>
#include <janus/values/ask_error.hpp>
#include <janus/values/time_values.hpp>

#include "schema/state_json.hpp"

namespace janus::tool {

/// The exit codes of `janusc call`, apart from 0.
enum class CallExit : int {
    handler_failed = 1,
    invalid_input = 2, // as for any other Problem
    unknown_name = 3,
    no_node = 4,
    ask_failed = 5
};

struct CallProblem : schema::Problem {
    CallProblem(CallExit its_code, std::string const& text) : Problem(text), code(its_code) {}

    CallExit code;
};

struct CallMessage {
    std::string frame;
    std::optional<schema::Layout> reply; // empty if the case has no `Reply` field
    schema::SchemaLookup lookup;         // describes the grains that the reply refers to
};

/// Returns the one full name in `types` that is `name` or ends with `.name`. Throws CallProblem.
std::string find_grain_type(List<String> const& types, std::string const& name);

/// Encodes the arguments TYPE KEY... CASE [JSON] as a request. `grain` is the node's description of
/// the type. Throws Problem.
CallMessage encode_call(schema::Schema const& grain, std::span<std::string const> words,
                        Duration timeout);

/// Returns the value in the content of a ReplyFrame, or throws CallProblem if it is an error.
boost::json::value decode_reply(CallMessage const& message, std::string_view content,
                                schema::Secrets secrets);

/// Returns the problem of an ask that has failed with `error`.
CallProblem problem_of(AskError const& error);

} // namespace janus::tool
