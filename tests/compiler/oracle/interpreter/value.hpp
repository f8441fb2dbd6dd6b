//! The values of the reference interpreter. A value is a plain tree that knows its own type, and a
//! copy shares nothing with the original.
#pragma once

#include "syntax/ast.hpp"

#include <string>
#include <vector>

namespace janus::oracle {

__extension__ typedef __int128 Number;

struct IntegerType {
    int bits = 64;
    bool is_signed = true;

    friend bool operator==(IntegerType, IntegerType) = default;
};

struct Binding;

struct Value {
    enum class Kind {
        unit,
        integer,
        boolean,
        string,
        list,
        map,
        tuple,
        structure,
        variant,
        some,
        null,
        ok,
        err,
        closure,
        /// An object of the C++ type `Resource`, which `number` identifies.
        resource,
        /// A struct as a type argument. The parts are its own type arguments.
        type,
        /// The text that an `impl Display` has returned, which is never quoted.
        formatted,
    };

    Kind kind = Kind::unit;
    /// An integer, a boolean, or the index of a variant's case.
    Number number = 0;
    IntegerType integer_type = {};
    std::string text = {};
    /// Fields, elements, the content of an option or a result, or a map's (key, value) tuples.
    std::vector<Value> parts = {};
    /// The type of a structure or a variant.
    ast::Decl const* declaration = nullptr;
    ast::Closure const* closure = nullptr;
    /// The variables that were visible where the closure was made.
    Binding const* captured = nullptr;
};

/// Thrown when the program panics. The code is, for example, `P002`.
struct Panic {
    std::string code;
};
/// Thrown when the program cannot be compared, because it is too large, because the language allows
/// more than one outcome, or because it shares objects that the interpreter copies.
struct Incomparable {
    std::string reason;
};
/// Thrown for a construct that the interpreter lacks. The generator must not write one.
struct Unsupported {
    std::string construct;
};

Value make_integer(Number number, IntegerType type = {});
Value make_boolean(bool truth);
Value make_string(std::string text);
Value make_composite(Value::Kind kind, std::vector<Value> parts = {});

/// Compares as `==` does: part by part, and maps regardless of their order.
bool equal(Value const& left, Value const& right);
/// Returns the text that `println` writes. A `nested` string is quoted.
std::string text_of(Value const& value, bool nested = false);
/// Returns the number of nodes and characters in the value.
std::size_t size_of(Value const& value);
/// Returns the position of the key among the entries of the map, or the number of entries.
std::size_t position_of(Value const& map, Value const& key);
/// Returns whether the value is a case of an `error` type.
bool is_error(Value const& value);

} // namespace janus::oracle
