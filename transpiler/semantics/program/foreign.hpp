//! The annotations of foreign functions, and how their values cross to C. These functions are pure.
#pragma once

#include "semantics/program/type.hpp"
#include "source/span.hpp"
#include "syntax/ast.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace janus::semantics {

struct Function;

/// The annotations of a handle type, or of a parameter or the result of a C function.
struct CMarks {
    /// What the function does with an argument.
    enum class Use : std::uint8_t { used, consumed, kept, invalidates };

    std::map<std::string_view, source::Span> written; ///< The annotations, by name.
    Use use = Use::used;
    std::string_view free;                   ///< The C function of `@free`.
    std::string_view length_name;            ///< From `@length(name)`.
    std::optional<std::uint64_t> length;     ///< From `@length(32)`.
    std::vector<std::string_view> length_of; ///< From `@length_of(a, b)`.

    bool has(std::string_view annotation) const { return written.contains(annotation); }
};

struct ForeignFunction {
    CMarks result;
    std::vector<CMarks> parameters;
    bool has_stand_in = false; ///< A call of `stand_in` names the function.
};

/// The part of a grafted Zig file that its generated Janus module cannot express.
struct GraftFacts {
    /// Why each declaration that Janus cannot use is refused. The module declares it as a function.
    std::map<std::string, std::string, std::less<>> refusals;
};

/// How a value of a type crosses to or from C.
enum class CShape : std::uint8_t { none, scalar, record, text, bytes, numbers, handle };

/// Returns the shape of a type, or that of its content if it is an option of a pointer.
CShape c_shape_of(TypeRef type);
/// Returns whether C allows the text as a name.
bool is_c_identifier(std::string_view text);
/// Returns whether a parameter is a `&mut ?T`, through which C returns a pointer.
bool is_c_output(Function const& function, std::size_t parameter);
/// Returns what the function does with a parameter. The free function of a handle consumes it.
CMarks::Use c_use_of(Function const& function, std::size_t parameter);
/// Returns the position of the parameter with this name.
std::optional<std::size_t> find_parameter(Function const& function, std::string_view name);
/// Returns the C function `name` of the same module, if it returns an integer and takes the first
/// arguments of `function`. Otherwise returns null.
Function const* find_length_function(Function const& function, std::string_view name);

/// Returns whether the function is an `extern func` that janusc declares as a C function itself.
bool is_undeclared_c_function(Function const& function);
/// Returns whether the function belongs to a graft.
bool is_zig_function(Function const& function);
} // namespace janus::semantics
