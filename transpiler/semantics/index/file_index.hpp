//! What an editor needs to know about one file: what each name refers to, which names are in scope,
//! and the types of expressions. The checker records this only if `AnalyzeOptions::index` is set.
//! The index also covers code with errors, as far as the checker has understood that code.
#pragma once

#include "semantics/program/program.hpp"

#include <variant>
#include <vector>

namespace janus::semantics {

struct AliasEntity;
struct ModuleScope;

/// What a name refers to. A state field and a parameter are a `Local`, an imported module is a
/// `ModuleScope`, and a `TypeRef` is a type parameter or a type without a declaration, like `i64`.
using Target =
    std::variant<Local const*, Function const*, Global const*, Struct const*, Variants const*,
                 Trait const*, Actor const*, Supervisor const*, AliasEntity const*,
                 ExternType const*, Field const*, Case const*, ModuleScope const*, TypeRef>;

/// One name in the source. The shorthand `Point { x }` has two references with the same span, one
/// to the field and one to the local.
struct Reference {
    Span span; ///< Covers only the name.
    Target target;
    bool is_definition = false;
    /// The struct or the type with cases that declares a `Field` or a `Case`, and otherwise null.
    TypeRef owner = nullptr;
};

/// An expression with its type before any implicit conversion.
struct TypedExpression {
    Span span;
    TypeRef type = nullptr;
};

/// The name after a `.` or `?.`, with what precedes the dot.
struct MemberSite {
    enum class Kind : std::uint8_t {
        value,     ///< `value.name`. After `?.`, `type` is the content of the option.
        type,      ///< `Type.name`, or `.name` where a `type` is expected.
        module,    ///< `module.name`, also for the standard library and for `cluster`.
        own_actor, ///< `self.name` inside `actor`.
        actor      ///< `Name.name`, where `Name` is `actor` or `supervisor`.
    };
    Span name; ///< Is empty, and directly follows the dot, if the name is still missing.
    Kind kind{};
    TypeRef type = nullptr; ///< Is the error type if the receiver has an error.
    ModuleScope const* module = nullptr;
    Actor const* actor = nullptr;
    Supervisor const* supervisor = nullptr;
};

/// A call, whose closing parenthesis may be missing.
struct CallSite {
    Span span;
    Span name;                        ///< The name of the callee; empty if it has none.
    std::vector<Span> arguments;      ///< The arguments as written, without the receiver.
    Function const* callee = nullptr; ///< Null unless a declared function is called.
    Case const* case_ = nullptr;      ///< The case that the call constructs, or null.
    bool has_receiver = false;        ///< The first parameter of `callee` is not in `arguments`.
    bool waits = false;
    Expr const* node = nullptr; ///< What the call has become in the checked program, or null.
};

/// A `send`, `try_send`, `send_after`, `post`, `enlist` or `ask` that names the case of its
/// message.
struct MessageSite {
    Span span;
    Intrinsic operation{};
    Case const* case_ = nullptr;
};

/// An arm of a `receive`, in an actor or inside a body.
struct ArmSite {
    Span head; ///< The pattern.
    Actor const* actor = nullptr;
    std::vector<Case const*> cases; ///< The cases that the pattern names; empty for a catch-all.
};

/// A local, and the part of the source in which its name refers to it unless it is shadowed.
struct VisibleLocal {
    Span range;
    Local const* local = nullptr;
    bool has_open_end = false; ///< The block has no `end` or `}` of its own.
};

/// A body or a block, and the declarations around it.
struct Region {
    Span range;
    ModuleScope const* names = nullptr; ///< Use `collect_names` and `find`.
    Function const* function = nullptr; ///< Null in a handler, a hook and an initial value.
    Actor const* actor = nullptr;
};

/// The names that are visible at one position.
struct VisibleNames {
    Region region;
    std::vector<Local const*> locals; ///< The innermost comes first, and shadowed ones are omitted.
};

/// Each list is sorted by position, and its spans refer to the current text of the file.
struct FileIndex {
    std::vector<Reference> references;
    std::vector<TypedExpression> expressions;
    std::vector<MemberSite> members;
    std::vector<CallSite> calls;
    std::vector<MessageSite> messages;
    std::vector<ArmSite> arms;
    std::vector<VisibleLocal> locals;
    std::vector<Region> regions; ///< The first one is the whole file.

    // The following functions take a byte offset, which may also be at the end of a span. They
    // return the innermost match, or null.
    [[nodiscard]] Reference const* reference_at(std::uint32_t offset) const;
    [[nodiscard]] TypedExpression const* expression_at(std::uint32_t offset) const;
    [[nodiscard]] MemberSite const* member_at(std::uint32_t offset) const;
    [[nodiscard]] CallSite const* call_at(std::uint32_t offset) const;

    [[nodiscard]] VisibleNames names_at(std::uint32_t offset) const;
};

} // namespace janus::semantics
