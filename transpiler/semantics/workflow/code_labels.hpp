//! Hashes what a node or a pattern does by itself, without its operands. Fields, cases and grains
//! count by their stored names. An operation is assumed to depend on the whole declaration of every
//! type that it touches, unless it is known to depend on less.
#pragma once

#include "semantics/program/program.hpp"
#include "semantics/program/text/stored_names.hpp"

#include <cstdint>
#include <string_view>
#include <vector>

namespace janus::semantics::workflow {

// -- digests
// A 64-bit hash of code, which is equal on every machine. It does not resist deliberate
// collisions. Instances store these hashes, so a change here makes all of them need a review.

using Digest = std::uint64_t;

/// Appends a number to a hash. The mixing is the finaliser of SplitMix64.
constexpr Digest extended(Digest digest, std::uint64_t number)
{
    constexpr auto mix = [](std::uint64_t value) {
        value += 0x9e3779b97f4a7c15;
        value = (value ^ (value >> 30)) * 0xbf58476d1ce4e5b9;
        value = (value ^ (value >> 27)) * 0x94d049bb133111eb;
        return value ^ (value >> 31);
    };
    return mix(mix(digest) ^ number);
}

constexpr Digest extended(Digest digest, std::string_view text)
{
    for (char const byte : text) {
        digest = extended(digest, static_cast<unsigned char>(byte));
    }
    return extended(digest, text.size());
}

/// Returns the hash of a sequence of unsigned numbers and strings.
template <class... Parts> constexpr Digest digest_of(Parts const&... parts)
{
    Digest digest = 0;
    ((digest = extended(digest, parts)), ...);
    return digest;
}

// -- labels

/// Describes how much of the declarations of its values' types an operation may depend on. Each
/// level includes the ones before it.
enum class Insight : std::uint8_t {
    none,      ///< It only moves values, or runs code that is hashed by itself.
    impls,     ///< It may call their impls, as `==` does.
    text,      ///< It also writes or reads the names of fields and cases.
    everything ///< It may also depend on their order, their numbers and their defaults.
};

/// Returns whether the function or its owner has type parameters.
inline bool is_generic_function(Function const& function)
{
    return !function.generics.empty() || (function.owner && function.owner->open);
}

Insight insight_of(Expr const& node);
/// Returns the insight of a `for` into a collection of this type, which decides the order.
Insight insight_of_iteration(TypeRef collection);
/// Returns the types of the node and of its operands, except for references to actors.
std::vector<TypeRef> touched_types(Expr const& node);
/// Extends a label with what an operation can tell about the types and their parts.
Digest with_declarations(Digest label, std::vector<TypeRef> const& types, Insight insight);

/// Returns the label of the node. That of a call does not cover the Janus code that it runs.
Digest label_of(Expr const& node);

/// Returns the label of the zero value of a type, apart from the defaults of its fields.
Digest label_of_zero(TypeRef type);

/// Returns the label of the conversion of an error to another type of error.
Digest label_of_widening(TypeRef from, TypeRef to);

/// Appends the literals of the pattern to `values`, and the locals that it binds to `locals`.
Digest label_of(Pattern const* pattern, std::vector<Expr*>& values, std::vector<Local*>& locals);

/// Returns the fields for which a node that constructs a struct or a case has operands, in the
/// order of the operands. Returns nothing for any other node.
std::vector<Field const*> constructed_fields(Expr const& node);

} // namespace janus::semantics::workflow
