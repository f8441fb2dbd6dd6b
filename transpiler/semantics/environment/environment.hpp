//! The state that all parts of the checker share while they analyse one program: the program under
//! construction, the module scopes, the entities of the prelude and the diagnostics.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/environment/options.hpp"
#include "semantics/environment/symbols.hpp"
#include "semantics/index/file_index.hpp"
#include "semantics/program/walk.hpp"

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

namespace janus::semantics {

// -- bodies
// What the checker finds in each function and handler. An error in one body must not hide the
// problems of another, so the findings are kept apart.

struct CheckedBody;
struct Environment;

/// A value that the program computes and does not use; see analyse/unused_values.cpp.
struct DroppedValue {
    enum class Place : std::uint8_t {
        statement,
        fallback,  // `f() catch 0`, where `f` has no value to replace
        binding,   // `let local = value`, which drops the value only if `local` stays unused
        with_step, // a step of a `with` that has no `else`
        closing,   // the call of `close` that ends a `using`
    };
    Expr* value = nullptr;
    Place place = Place::statement;
    Local const* local = nullptr;
};

struct BodyFindings {
    std::vector<diagnostics::Diagnostic> problems; ///< The diagnostics of the checker.
    std::vector<DroppedValue> dropped;
    std::vector<Expr*> unused_values; ///< Dropped values that are useless unless they have effects.
    std::vector<CheckedBody*> uses;   ///< The bodies of the functions that it calls or names.
    FileIndex index;
    bool posts = false;
    bool has_steps = false; ///< It names a step itself, and not only through a callee.
    bool is_broken = false; ///< It has an error, or uses something that has one.
};

/// The body of a function or of a handler.
struct CheckedBody {
    std::size_t number = 0; ///< Its index in `Environment::bodies`.
    Function* function = nullptr;
    std::optional<Handler> handler;
    ModuleScope* scope = nullptr;      ///< The scope in which it is written, or null.
    ast::Body const* syntax = nullptr; ///< Null for a script and for a copy that the compiler made.
    Span extent;                       ///< The text with the signature.
    BodyFindings found;

    [[nodiscard]] Actor* actor() const
    {
        return handler ? handler->actor : function ? function->actor : nullptr;
    }
    /// Returns whether the span is in the body or in its signature.
    [[nodiscard]] bool covers(Span span) const
    {
        return (!extent.empty() && extent.contains(span)) ||
               (function && syntax && function->declaration.contains(span));
    }
};

/// Adds a body. `code` is any span inside it.
CheckedBody& add_body(Environment& environment, ModuleScope& scope, Span code);
/// Returns the body of a function, which may not be checked yet. Returns null for a closure and for
/// a function that is written in C++.
CheckedBody* body_of(Environment& environment, Function& function);
/// Records that the current body depends on what the compiler infers about `function`.
void note_use(Environment& environment, Function& function);

/// While it exists, everything that the checker finds is recorded in `body`. Checks may be nested.
class CheckingBody {
public:
    CheckingBody(Environment& environment, CheckedBody& body);
    CheckingBody(CheckingBody const&) = delete;
    CheckingBody& operator=(CheckingBody const&) = delete;
    ~CheckingBody();

private:
    void exchange_state();

    Environment& environment_;
    CheckedBody& body_;
    CheckedBody& outer_;
    diagnostics::Diagnostics diagnostics_ = diagnostics::Diagnostics::recorder();
    std::set<std::pair<TypeRef, TypeRef>> missed_bounds_;
};

// -- the environment

using diagnostics::Code;
using diagnostics::Diagnostic;
using diagnostics::insert_after;
using diagnostics::insert_before;

/// The prelude's types that the language itself refers to.
struct Builtins {
    Struct* string = nullptr;
    Struct* bytes = nullptr;
    Struct* list = nullptr;
    Struct* hash_map = nullptr;
    Struct* set = nullptr;
    Struct* deque = nullptr;
    Struct* sorted_map = nullptr;
    Struct* table = nullptr;
    Function* discard_entry = nullptr; // a table's `remove` without a result, which reads nothing
    Function* table_cursor = nullptr;
    Struct* priority_queue = nullptr;
    Struct* option = nullptr; // holds only the methods, because options have their own `TypeKind`
    Struct* result = nullptr;
    Struct* reply = nullptr;
    Struct* actor_ref = nullptr;
    Struct* grain_ref = nullptr;
    Struct* timestamp = nullptr;
    Struct* duration = nullptr;
    Struct* pid = nullptr;
    Struct* child_status = nullptr;
    Struct* task = nullptr;
    Struct* nursery = nullptr;
    Variants* nursery_result = nullptr;
    Struct* iter = nullptr;
    Struct* range = nullptr; // holds only the methods, because ranges have their own `TypeKind`
    Struct* channel = nullptr;
    Variants* channel_error = nullptr;
    Struct* group = nullptr;
    Variants* group_event = nullptr;
    Struct* timer = nullptr;
    Variants* exit_reason = nullptr;
    Variants* deactivation_reason = nullptr;
    Variants* ask_error = nullptr;
    Struct* context = nullptr;
    Variants* capability_error = nullptr;
    Variants* os_process = nullptr;
    Variants* workflow = nullptr;
    Variants* workflow_status = nullptr;
    Trait* eq = nullptr;
    Trait* ord = nullptr;
    Trait* hash = nullptr;
    Trait* numeric = nullptr;
    Trait* summable = nullptr; // numbers and `Duration`
    Trait* integral = nullptr;
    Trait* iterable = nullptr;
    Trait* comparison = nullptr;
    Trait* display = nullptr;
    Trait* clone = nullptr;
};

/// The syntax of a function, which is kept until its body is checked.
struct FunctionSyntax {
    ast::Function const* syntax = nullptr;
    ModuleScope* scope = nullptr;
    Impl* impl = nullptr;
    /// Type parameters of the struct or impl around a method.
    std::vector<TypeParameter> outer_generics;
    /// Bounds such as `where T: Ord` on the type parameters of the enclosing type.
    std::vector<std::pair<TypeParameter, std::vector<TypeRef>>> where;
    bool checking = false;
    bool checked = false;
    std::vector<std::size_t> begun_defaults; // parameters whose default value is being checked
};

/// The `let` or `var` of a module-level variable. It is checked when the variable is first used.
struct GlobalSyntax {
    ast::Stmt const* statement = nullptr;
    ModuleScope* scope = nullptr;
    bool checking = false;
    bool checked = false;
};

/// The globals that one `let` or `var` of a script binds; see check/definitions.hpp.
struct ScriptValue {
    std::vector<Global*> globals;
    bool is_needed = false;
    Expr* value = nullptr;      // null for the zero value
    Pattern* pattern = nullptr; // null for a single name
};

/// Identifies an overloaded call by its span and its first candidate.
using ChoicePlace = std::tuple<std::uint32_t, std::uint32_t, std::uint32_t, Function const*>;

/// The default value of a parameter of an actor or supervisor, checked where it is used.
struct ParameterDefault {
    ast::Expr const* value = nullptr;
    ModuleScope* scope = nullptr;
};

/// The default of a field. The syntax is kept because a use may precede the check of the default,
/// or supply type arguments.
struct FieldDefault {
    ast::Expr const* value = nullptr;
    ModuleScope* scope = nullptr;
    std::vector<TypeParameter> const* generics = nullptr; // of the type that declares the field
    bool open = false;                                    // true while it is being checked
};

/// A call of a method on a place. Methods may be mutually recursive, so whether the call changes
/// the place is known only after all bodies have been checked.
struct ReceiverUse {
    Function const* method = nullptr;
    Local* local = nullptr;     // the variable that the place belongs to
    Function* caller = nullptr; // the method whose `self` is `local`, or null
    Span receiver;
    CheckedBody* body = nullptr; // the body that contains the call
};

struct Environment {
    Environment(Program& program_, AnalyzeOptions const& options_, diagnostics::Diagnostics& sink)
        : program(program_), types(program_.types), options(options_), diagnostics(sink)
    {}

    TypeRef scalar(TypeKind kind) const { return types.scalar(kind); }
    TypeRef error_type() const { return types.scalar(TypeKind::error); }
    TypeRef string() { return types.structure(builtins.string); }
    TypeRef list(TypeRef element) { return types.structure(builtins.list, {element}); }
    TypeRef slice(TypeRef element) { return types.composite(TypeKind::slice, {element}); }
    TypeRef option(TypeRef inner) { return types.composite(TypeKind::option, {inner}); }
    TypeRef result(TypeRef value, TypeRef error)
    {
        return types.composite(TypeKind::result, {value, error});
    }
    TypeRef open_error() { return types.scalar(TypeKind::open_error); }
    TypeRef grain_ref(TypeRef message) { return types.structure(builtins.grain_ref, {message}); }
    TypeRef actor_ref(TypeRef message) { return types.structure(builtins.actor_ref, {message}); }

    void report(Diagnostic problem) { diagnostics.add(std::move(problem)); }
    void report(Code code, Span span, std::string message)
    {
        diagnostics.add(Diagnostic{code, span, std::move(message)});
    }
    /// Reports that a feature is not implemented yet. `instead` suggests a workaround.
    void unsupported(Span span, std::string_view feature, std::string instead)
    {
        report(
            Diagnostic{Code::C0001, span, std::string(feature) + " cannot be compiled yet"}.suggest(
                std::move(instead)));
    }

    /// Allocates a node of the checked program.
    template <class T> T* make() { return program.arena->make<T>(); }
    Local* make_local(std::string_view name, Span span, TypeRef type)
    {
        Local& local = program.locals.emplace_back();
        local.name = name;
        local.span = span;
        local.type = type;
        return &local;
    }
    /// Copies the string into the arena, so that it lives as long as the program.
    std::string_view keep(std::string_view text) { return program.arena->text(text); }

    Program& program;
    TypeTable& types;
    AnalyzeOptions const& options;
    diagnostics::Diagnostics& diagnostics;
    Builtins builtins;
    ModuleScope prelude;
    std::deque<ModuleScope> scopes;
    Siblings siblings;
    std::deque<ModuleScope> libraries; // the library modules that have been used so far
    std::deque<AliasEntity> aliases;
    std::unordered_map<Function const*, FunctionSyntax> function_syntax;
    std::unordered_map<Local const*, ParameterDefault> parameter_defaults;
    std::unordered_map<Field const*, FieldDefault> field_defaults;
    /// Methods from impls for types that have no declaration, such as `impl i64` and `impl ?T`.
    std::unordered_map<TypeRef, std::vector<Function*>> other_methods;
    std::unordered_map<Global const*, GlobalSyntax> global_syntax;
    std::unordered_map<ast::Stmt const*, ScriptValue> script_values;
    std::unordered_map<Local const*, ast::Expr const*> local_constants;
    std::map<ChoicePlace, Function*> choices; // the overloads chosen in the current statement
    /// Calls of methods that were not known to change their receiver yet.
    std::vector<ReceiverUse> receiver_uses;
    /// The cases that each actor takes from its mailbox with a `receive` inside a body.
    std::unordered_map<Actor const*, std::unordered_set<Case const*>> received_inside;
    /// Impls of built-in traits that have errors. They count as present, to avoid further errors.
    std::vector<Impl const*> broken_impls;
    /// The first body stands for all code outside bodies, such as signatures and initial values.
    std::deque<CheckedBody> bodies{1};
    CheckedBody* body = &bodies.front(); // the body that is being checked
    std::unordered_map<Function const*, CheckedBody*> function_bodies;
    std::unordered_set<std::string_view> state_names;       // of all actors
    std::unordered_map<TypeRef, Span> type_parameter_names; // filled only for an index
    /// The missing bounds of type parameters that the current body has already reported.
    std::set<std::pair<TypeRef, TypeRef>> missed_bounds;
    std::unordered_map<std::string, Struct*> records; // see `record_type`
    /// For each file, the lowest offsets of undefined names; see `deserves_suggestion`.
    std::map<std::uint32_t, std::set<std::uint32_t>> first_undefined_names;
    std::uint64_t next_identity = 1;
};

// -- traits and methods

/// Returns whether the type satisfies the trait, with any type arguments. Built-in traits follow
/// fixed rules, and the traits of the program need an impl.
bool satisfies(Environment& environment, TypeRef type, Trait const* trait);
/// Returns whether the type satisfies `trait`, a type of kind `dyn`, with its type arguments.
bool satisfies(Environment& environment, TypeRef type, TypeRef trait);

/// Returns each instance of a trait of the program that `type` implements, as types of kind `dyn`.
std::vector<TypeRef> implementations(Environment& environment, TypeRef type, Trait const& trait);

/// An impl with the types that its type parameters stand for.
struct ImplInstance {
    Impl const* impl = nullptr;
    Substitution arguments;
};
/// Finds the impl of exactly `trait` (of kind dyn) for `type`. Does not check the impl's bounds.
std::optional<ImplInstance> find_impl(Environment& environment, TypeRef type, TypeRef trait);
/// Returns whether `wanted` is `trait` itself or one of its supertraits that are resolved so far.
bool implies(Trait const& trait, Trait const& wanted);

/// Returns the type of the elements of a collection, a range or an iterator, and null for any other
/// type. The elements of a map are pairs.
TypeRef element_type(Environment& environment, TypeRef type);
/// Returns the `T` for which `type` satisfies the library's bound `Iterable[T]`, or null. An option
/// counts as a collection of at most one element.
TypeRef iterable_element(Environment& environment, TypeRef type);

/// Maps each of the type parameters to the argument at its position.
Substitution bind_generics(std::vector<TypeParameter> const& generics,
                           std::span<TypeRef const> arguments);

/// Returns whether the type may be the `E` of a `T ! E`.
bool is_error_type(TypeRef type);

/// Returns whether some type matches both, as with `Box[T]` and `Box[i64]`.
bool types_overlap(TypeRef first, TypeRef second);

/// Returns the inherent and trait methods of the type that are called `name`, or all of them if
/// `name` is empty.
std::vector<Function*> methods_of(Environment& environment, TypeRef type, std::string_view name);

// -- the editor's index
// Records what an editor needs in the index of the current body. Every function does nothing
// unless `AnalyzeOptions::index` is set, and none has an effect on the diagnostics. A later
// reference replaces an earlier one for the same name, so the checker may record a guess.

/// Returns the index to record in, or null if nothing is recorded.
inline FileIndex* recording(Environment& environment)
{
    return environment.options.index ? &environment.body->found.index : nullptr;
}

/// Returns the declaration that a symbol stands for. For overloads, that is the first one.
[[nodiscard]] Target target_of(Symbol const& symbol);

/// Records that the name at `span` refers to `target`. See `Reference` for `owner`.
void record_name(Environment& environment, Span span, Target target, TypeRef owner = nullptr);
/// Records that the name at `span` refers to `target_of(symbol)`.
void record_symbol(Environment& environment, Span span, Symbol const& symbol);
/// Records the declaration of a type parameter.
void record_type_parameter(Environment& environment, Span span, TypeRef type);

/// Records that `name` follows a dot after `qualifier`, if that is a module, actor or supervisor.
void record_qualifier(Environment& environment, Span name, Symbol const& qualifier);
void record_qualifier(Environment& environment, Span name, ModuleScope const& module);
/// Records that `name` follows a dot after a value or a type. The first valid record counts.
void record_receiver(Environment& environment, Span name, MemberSite::Kind kind, TypeRef type);

/// Returns the record of the call at `span`, which is added if there is none. Returns null if
/// nothing is recorded. The pointer is valid until the next call.
CallSite* record_call(Environment& environment, Span span, ast::List<ast::Argument> arguments);
/// Appends the cases that the pattern or its alternatives name, without those of nested patterns.
void add_named_cases(Pattern const& pattern, std::vector<Case const*>& cases);
/// Records the cases that an arm of a `receive` names.
void record_arm(Environment& environment, Actor const& actor, Pattern const& pattern);

/// Returns the part of `span` that a name of this length has at its end, as in `a.b.name`.
inline Span name_at_end(Span span, std::string_view name)
{
    return {span.file, span.end - std::min(span.size(), static_cast<std::uint32_t>(name.size())),
            span.end};
}

} // namespace janus::semantics
