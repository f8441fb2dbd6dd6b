#pragma once
// The list of the C++ functions that keep a program from being simulated.

#include <initializer_list>
#include <string_view>
#include <vector>

namespace janus {

/// Used by generated code. A module defines a variable of this class to register the C++ functions
/// that it may call and that are not marked `@simulable`. `--sim` refuses to run such a program.
class NotSimulable {
public:
    /// Registers the names, which must stay valid for the life of the program.
    explicit NotSimulable(std::initializer_list<std::string_view> functions);
};

namespace detail {

/// Returns the names that `NotSimulable` has registered.
std::vector<std::string_view>& functions_not_simulable();

} // namespace detail

} // namespace janus
