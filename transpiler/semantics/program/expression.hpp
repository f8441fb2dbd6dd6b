//! The expressions, statements and patterns of the checked program. Include
//! "semantics/program/program.hpp" instead of this file. Nodes live in an arena: test `kind`, and
//! then downcast with `as<T>(node)`.
#pragma once

#include "semantics/program/type.hpp"
#include "source/span.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

namespace janus::semantics {

/// The comment on each operation lists the arguments of its `IntrinsicCall`, with optional ones in
/// brackets. Names in backticks are members of `IntrinsicCall`.
enum class Intrinsic : std::uint8_t {
    spawn_actor, // constructor arguments for `actor`
    /// Constructor arguments for `actor`, [name of the node]; suspends. Without a name, `text` is
    /// "any" or "other".
    spawn_remote,
    start_supervisor, // arguments for `supervisor`; suspends
    grain_reference,  // the key of the grain `actor`
    activate_grain,   // the key of the grain `actor`
    /// Value, from, to, descending, limit, after, each of which may be null, and then a value for
    /// each field of the index but the last; suspends. Lists the rows of the grain `actor` by the
    /// index whose name is `text`.
    query,
    count,    // like `query`, but counts the rows; descending, limit and after are null
    send,     // target, message; suspends if `in_loop`; `text` is "publish" for a group
    try_send, // target, message
    /// A `GrainRef`, message. In a `step.ask`, `text` is "step", and the translation of the
    /// workflow appends the name of the step.
    post,
    enlist,     // a `GrainRef`, message
    send_after, // milliseconds, target, message
    ask,        // target, case, timeout in milliseconds or null, [key]; suspends
    self_ref,
    stop_self,    // [reason]
    cluster_idle, // suspends
    cluster_run,  // suspends
    /// Supervisor, id; returns an `ActorRef`, which is optional if the id is computed.
    supervisor_child,
    start_child,        // supervisor, id, constructor arguments for `actor`; suspends
    start_remote_child, // like `start_child`, for a pool whose members run on chosen nodes
    print,
    println,
    eprint,
    eprintln,   // any values
    log,        // message, then alternating names and values; `text` is the level
    assert_,    // condition, [message]; `text` is "secret" if the operands must not be shown
    mask,       // a secret value; returns the text that is shown instead
    open_error, // the arguments of `Error.name(…)`; `text` is the name
    abs,
    min,
    max,
    cache_get,
    cache_put,
    cache_drop,  // key; `cache_put` also takes a value and milliseconds
    to_text,     // any value
    error_name,  // an error; returns the name of its case
    format_text, // value; `text` is the format
    flags_has,   // two sets of flags; tests whether the first includes the second
    whereis,
    deactivate, // a reference to a grain
    hash,
    await_task,      // a task; suspends
    remind,          // name, milliseconds or a timestamp, period in milliseconds or null
    remind_cron,     // name, cron expression, time zone or null
    forget,          // name
    old_field,       // none; reads the field `text` in a schema migration
    old_has,         // the name of a field, in a schema migration
    receive_message, // [timeout in milliseconds]; suspends
    acknowledgement, // the last message received; returns its implicit reply
    unhandled,       // a message that no arm matched
};

using source::Span;
template <class T> using NodeList = std::span<T>;

struct Function;
struct Global;
struct Field;
struct Case;
struct Expr;
struct Stmt;
struct Pattern;

enum class LocalKind : std::uint8_t { variable, parameter, state, actor_parameter };
/// A variable, parameter, state field or actor parameter.
struct Local {
    std::string_view name; // empty for a temporary that the compiler has introduced
    Span span;
    TypeRef type = nullptr;
    LocalKind kind = LocalKind::variable;
    bool mutable_ = false;
    bool constant = false; // declared with `const`
    bool used = false;
    bool assigned = false;        // written after its initialisation
    bool shared_cell = false;     // a captured `var` that lives in a cell shared with the closure
    bool only_fails = false;      // an implicit `reply` of an arm whose requests need values
    bool self = false;            // a method's `self`
    bool reference = false;       // a `&mut` reference to another place
    Function* function = nullptr; // set for a nested function, whose closure the local holds
    /// The place that `let name = &mut place` or `place?.` names; null for any other local.
    Expr* stands_for = nullptr;
    /// The value of a `let` that is a slice; null for any other local.
    Expr const* view_of = nullptr;
    /// A reference, slice or trait object refers to the local or a part of it.
    bool has_alias = false;
    /// The local refers into a collection that may be changed or copied while it is in scope.
    bool is_disturbed = false;
    /// The local is a stored field to which `erase()` gives a value that must be stored if it is
    /// used.
    bool reports_use = false;
    /// The local is a parameter, and a function that is passed for it may outlive the call.
    bool is_kept = false;
    /// The local is marked `@secret`, or is bound to a secret value.
    bool is_secret = false;
    /// The shared cell may hold a closure that captures it, so it is emptied when its block ends.
    bool is_emptied = false;
    /// The initial value is known to refer to a grain, although its type is `ActorRef`.
    bool names_grain = false;
    /// The local is a parameter, whose function suspends only to read tables.
    bool only_reads = false;
    /// For a name in a pattern, the matched place that `&mut` could lend instead; otherwise empty.
    Span copied_from = {};
    /// The name from `@was`, under which a workflow stores the local; otherwise empty.
    std::string_view stored_as = {};
};

enum class ExprKind : std::uint8_t {
    integer,
    floating,
    string,
    bytes,
    boolean,
    unit,
    none,
    local,
    global,
    function_reference,
    self_reference,
    call,
    call_value,
    field,
    tuple_element,
    index,
    slice,
    unary,
    binary,
    and_,
    or_,
    convert,
    construct,
    construct_case,
    enum_case,
    tuple,
    list,
    repeat,
    map,
    range,
    if_,
    match,
    block,
    propagate,
    catch_,
    coalesce,
    option_chain,
    closure,
    interpolation,
    return_,
    break_,
    continue_,
    panic_none,
    intrinsic,
    spawn_task,
    nursery,
    select,
};

struct Expr {
    ExprKind kind{};
    Span span;
    TypeRef type = nullptr;
    bool copies_objects = false;    // the value is stored, and needs its own trait objects
    bool is_viewed_as_copy = false; // the value is a list, and the view of it must view a copy
    bool runs_impure_impl = false;  // the node may call a `to_string` or the like that has effects
    bool is_matched_in_place = false; // the place follows `&mut` in a `match`, a `for` or the like
    bool is_borrowed_name = false;    // the place is written as a name from the pattern for that
};

/// An integer, character or boolean literal, as a 128-bit two's complement number.
struct Integer : Expr {
    std::uint64_t low = 0;
    std::uint64_t high = 0; // sign extension for negative values
    bool huge = false;      // 2^127 or more, which only `u128` holds; not negative
};
struct Floating : Expr {
    double value = 0;
};
/// A string or bytes literal.
struct Text : Expr {
    std::string_view value;
};
struct LocalRef : Expr {
    Local* local = nullptr;
};
struct GlobalRef : Expr {
    Global* global = nullptr;
};
/// A named function as a value.
struct FunctionRef : Expr {
    Function* function = nullptr;
    NodeList<TypeRef> type_arguments;
    bool confined = false; // see `Closure::confined`
};
/// A resolved call. Every parameter has its argument; the receiver of a method is arguments[0].
struct Call : Expr {
    Function* function = nullptr;
    NodeList<TypeRef> type_arguments;
    NodeList<Expr*> arguments;
    TypeRef static_owner = nullptr; // the `Type` of a static call `Type.method(…)`
    TypeRef trait = nullptr;        // for a trait's method, that trait with its type arguments
    bool in_parallel = false; // for `serve`: the handler shares nothing, so it may run in parallel
    NodeList<Actor*> grains = {};    // for `http.api`, whose second argument is then a unit
    bool is_refusal = false;         // for `Reply.send`: an error may keep saying "not executed"
    std::string_view stored_as = {}; // for a step: its name from `@was`, or empty
};
struct CallValue : Expr {
    Expr* callee = nullptr;
    NodeList<Expr*> arguments;
    /// Positions of the views and `&dyn`s that some function of the callee's type writes through.
    NodeList<std::size_t> written_through;
};
struct FieldAccess : Expr {
    Expr* base = nullptr;
    Field const* field = nullptr;
    /// The case that has the field, or null in a struct. The access panics for any other case.
    Case const* case_ = nullptr;
};
struct TupleElement : Expr {
    Expr* base = nullptr;
    std::uint32_t index = 0;
};
struct Index : Expr {
    Expr* base = nullptr; // list, array, map, string, bytes
    Expr* index = nullptr;
    bool hides_key = false; // the key of a map is secret, so a panic must not show it
};
struct Slice : Expr {
    Expr* base = nullptr;
    Expr* low = nullptr;   // null means from the start
    Expr* high = nullptr;  // null means to the end
    bool exclusive = true; // whether `high` is excluded
};
enum class UnaryOp : std::uint8_t { negate, not_, bit_not };
struct Unary : Expr {
    UnaryOp op{};
    Expr* operand = nullptr;
};
enum class BinaryOp : std::uint8_t {
    equal,
    not_equal,
    less,
    less_equal,
    greater,
    greater_equal,
    bit_or,
    bit_xor,
    bit_and,
    shift_left,
    shift_right,
    add,
    subtract,
    multiply,
    divide,
    remainder,
    power,
    concatenate,
};
/// Both operands have the same type, except that a shift takes any integer on the right. Integer
/// overflow is checked unless the program is compiled with `--wrap`.
struct Binary : Expr {
    BinaryOp op{};
    Expr* left = nullptr;
    Expr* right = nullptr;
};
/// A short-circuiting `and` or `or`.
struct Logical : Expr {
    Expr* left = nullptr;
    Expr* right = nullptr;
};
enum class Conversion : std::uint8_t {
    some,           // T → ?T
    ok,             // T → T ! E
    fail,           // E → T ! E (the operand is the error value, already of type E)
    widen,          // lossless numeric
    cast,           // `as`: checked numeric conversion
    error_widen,    // error E1 → E2 (its cases by name) or → Error
    result_error,   // T ! E1 → T ! E2
    enum_number,    // payload-free enum → integer
    dynamic,        // T → &dyn Trait
    wrap_unique,    // T → unique T
    unwrap_unique,  // unique T → T
    to_slice,       // array, list → slice
    to_list,        // slice → list: a copy
    forget,         // discards a value where `void` is expected
    grain_ref,      // a grain or `self` → GrainRef[M], and GrainRef[M] → ActorRef[M]
    narrow_ref,     // ActorRef[A | B] → ActorRef[A]
    character,      // integer ↔ char
    to_string_text, // Bytes ↔ String, where the language allows it implicitly
    plain_function, // fn → async fn
    one_of,         // a message of A → A | B
};
struct Convert : Expr {
    Conversion conversion{};
    Expr* operand = nullptr;
    bool shares = false; // a `&dyn` argument that refers to the operand instead of a copy
};
/// Constructs a struct. Every field has a value, in declaration order.
struct Construct : Expr {
    NodeList<Expr*> fields;
};
/// Constructs a case of a type that is not a payload-free enum.
struct ConstructCase : Expr {
    Case const* case_ = nullptr;
    NodeList<Expr*> fields; // null for the `Reply` that `ask` fills in
};
struct EnumCase : Expr {
    Case const* case_ = nullptr;
};
/// A tuple or list literal.
struct Many : Expr {
    NodeList<Expr*> elements;
};
struct Repeat : Expr {
    Expr* value = nullptr;
    Expr* count = nullptr;
};
/// A map literal. Keys and values alternate in `entries`.
struct MapLiteral : Expr {
    NodeList<Expr*> entries;
};
struct RangeValue : Expr {
    Expr* low = nullptr;
    Expr* high = nullptr;
    bool exclusive = false;
};
/// An `if`. As a statement it has the type `void`, and `otherwise` may be null.
struct If : Expr {
    Expr* condition = nullptr;
    Pattern* pattern = nullptr; // for `if let`, the pattern that `condition` must match
    Expr* then = nullptr;
    Expr* otherwise = nullptr;
    /// Written as `let … else`: the node ends its block, `then` is the rest of that block, and
    /// `otherwise` has the type `never`.
    bool is_let_else = false;
};
struct MatchArm {
    Span span;
    Pattern* pattern = nullptr;
    Expr* guard = nullptr;
    Expr* body = nullptr;
};
/// Runs the first matching arm. If the match is not `exhaustive` and no arm matches, a statement
/// does nothing, and a match that must yield a value panics with P005.
struct Match : Expr {
    Expr* value = nullptr;
    NodeList<MatchArm> arms;
    bool exhaustive = false;
};
struct Block : Expr {
    NodeList<Stmt*> statements;
    Expr* value = nullptr; // null if the type is `void` or `never`
};
/// `e?`, which returns null or the converted error from the function if `e` has failed.
struct Propagate : Expr {
    Expr* operand = nullptr;
    bool option = false;
};
/// Yields the value of a `T ! E`, or else runs `handler` with the error in `binding`.
struct Catch : Expr {
    Expr* operand = nullptr;
    Local* binding = nullptr; // may be null
    Expr* handler = nullptr;
};
/// `a ?? b` on options and results.
struct Coalesce : Expr {
    Expr* operand = nullptr;
    Expr* otherwise = nullptr;
};
/// `x?.f(…)`. If the option has a value, `body` runs with that value in `local`. The result is an
/// option, which is flattened if `body` itself yields an option.
struct OptionChain : Expr {
    Expr* operand = nullptr;
    Local* local = nullptr;
    Expr* body = nullptr;
};
/// How a closure captures the `self` of the enclosing method.
enum class SelfCapture : std::uint8_t { copy, const_reference, mutable_reference };
struct Closure : Expr {
    Function* function = nullptr; // holds the parameters and the body
    NodeList<Local*> captures;
    SelfCapture self_capture = SelfCapture::copy;
    bool kept = false;     // may outlive the code that created it
    bool confined = false; // is kept and shares variables, so it runs only where it was created
};
struct Let;
/// Starts `closure`, which has no parameters, as a task. The expression has the type `Task[T]`.
struct SpawnTask : Expr {
    NodeList<Let*> evaluated; // operands that the spawner evaluates before the task starts
    Expr* nursery = nullptr;  // null for a task outside any nursery
    Expr* closure = nullptr;
    bool shares = false; // shares variables, so it runs on the strand of its spawner
};
/// A block that suspends until all its tasks have ended. Its type is `void`, or `NurseryResult` if
/// it is used as a value.
struct NurseryBlock : Expr {
    enum class Form : std::uint8_t { propagates, caught, value };
    Local* nursery = nullptr;
    Expr* limit = nullptr;  // null if the number of tasks is unlimited
    Let* context = nullptr; // supplies cancellation and a deadline; may be null
    Expr* body = nullptr;
    Form form{};
    Local* error = nullptr;          // the handler's variable in the form `caught`; may be null
    Expr* handler = nullptr;         // only in the form `caught`
    TypeRef propagates_as = nullptr; // the function's error type; if null, a failure is thrown
    NodeList<TypeRef> narrower;      // error types of tasks that convert to `propagates_as`
};
/// A case of a `select`. It sends `value`, or receives if `value` is null.
struct SelectCase {
    Span span;
    Expr* channel = nullptr;
    Expr* value = nullptr;
    Local* local = nullptr; // what was received; may be null
    Expr* body = nullptr;
};
/// Waits until a case is ready. If none is, `default_body`, `timeout_body` or `closed` runs.
struct Select : Expr {
    NodeList<SelectCase> cases;
    Expr* timeout = nullptr; // milliseconds
    Expr* timeout_body = nullptr;
    Expr* default_body = nullptr;
    Expr* closed = nullptr; // runs when every channel is closed, and does not return
};
struct InterpolationPart {
    std::string_view text;
    Expr* value = nullptr;
    std::string_view format;
};
struct Interpolation : Expr {
    NodeList<InterpolationPart> parts;
};
/// A `return`, whose `value` may be null, or a `break` or `continue` of the statement `loop`.
struct Jump : Expr {
    Expr* value = nullptr;
    Stmt* loop = nullptr;
};
struct IntrinsicCall : Expr {
    Intrinsic intrinsic{};
    NodeList<Expr*> arguments;
    std::string_view text;
    Actor* actor = nullptr;
    NodeList<TypeRef> type_arguments; // of a generic actor
    Supervisor* supervisor = nullptr;
    bool in_loop = false;
};

enum class StmtKind : std::uint8_t {
    let,
    assign,
    expression,
    while_,
    for_,
    defer,
};
struct Stmt {
    StmtKind kind{};
    Span span;
};
/// A `let` or `var`. It binds one of `local`, an irrefutable `pattern` and `global`.
struct Let : Stmt {
    Local* local = nullptr;
    Pattern* pattern = nullptr;
    Global* global = nullptr; // a deferred global of a script, which is initialised here
    Expr* value = nullptr;    // null for the zero value
};
struct Assign : Stmt {
    Expr* target = nullptr; // local, global, field, index, tuple element
    Expr* value = nullptr;  // in a compound assignment, the right operand of `op`
    bool compound = false;
    BinaryOp op{};
};
struct ExprStmt : Stmt {
    Expr* value = nullptr;
};
struct While : Stmt {
    Expr* condition = nullptr;  // null for `loop`
    Pattern* pattern = nullptr; // set for `while let`
    Expr* body = nullptr;
    bool has_break = false;
    bool has_continue = false;
    bool labelled_jump = false; // some inner loop leaves or continues this one
    bool may_yield = false;     // each iteration costs a reduction, and may end the turn
};
struct For : Stmt {
    Pattern* pattern = nullptr; // irrefutable; two patterns over a map are a tuple pattern
    Expr* iterable = nullptr;   // a `RangeValue` is iterated without creating a list
    Expr* body = nullptr;
    bool labelled_jump = false;
    bool may_yield = false; // each iteration costs a reduction, and may end the turn
};
struct Defer : Stmt {
    Expr* body = nullptr;
    NodeList<Let*> evaluated; // arguments of a deferred call, evaluated at the defer
    bool on_error = false;
    bool is_retired = false; // @retired: it runs only in workflows that have already passed it
};

template <class T, class Base> T& as(Base& node)
{
    return static_cast<T&>(node);
}
template <class T, class Base> T const& as(Base const& node)
{
    return static_cast<T const&>(node);
}

inline bool is_let_else(Expr const* node)
{
    return node && node->kind == ExprKind::if_ && as<If>(*node).is_let_else;
}

// -- patterns

enum class PatternKind : std::uint8_t {
    wildcard,
    binding,
    literal,
    not_literal,
    range,
    tuple,
    case_,
    some,
    none,
    ok,
    error,
    structure,
    list,
    bits,
    either,
};
struct Pattern {
    PatternKind kind{};
    Span span;
    TypeRef type = nullptr; // the type of the value that is matched
};
/// Binds the value to `local`. If there is an `inner` pattern, the value must match it too.
struct BindingPattern : Pattern {
    Local* local = nullptr;
    Pattern* inner = nullptr;
};
/// A literal, a negated literal, or a range from `value` to `high`.
struct LiteralPattern : Pattern {
    Expr* value = nullptr;
    Expr* high = nullptr;
    bool exclusive = false;
};
/// A tuple or a list of alternatives, or a `Some`, `Ok` or `Err` with one element.
struct ManyPattern : Pattern {
    NodeList<Pattern*> elements;
};
/// Matches a case. `elements` is parallel to its fields, with null for a field that is ignored.
struct CasePattern : Pattern {
    Case const* case_ = nullptr;
    /// Index of the case's protocol in a `one_of`.
    std::optional<std::size_t> protocol = std::nullopt;
    TypeRef error = nullptr; // the type that declares the case, if `type` is the open `Error`
    NodeList<Pattern*> elements;
};
struct StructPattern : Pattern {
    NodeList<Pattern*> elements;
};
struct ListPattern : Pattern {
    NodeList<Pattern*> front;
    NodeList<Pattern*> back;
    bool has_rest = false;
    Local* rest = nullptr;
};
/// An integer field of a bit pattern, `width` bits wide.
struct BitsPart {
    Local* local = nullptr; // null for `_` and for a constant
    std::int64_t width = 0;
    Expr* constant = nullptr; // what the bits must equal, if the name is a constant
};
/// Matches bytes against bit fields, most significant first. `rest` binds the remaining bytes.
struct BitsPattern : Pattern {
    NodeList<BitsPart> parts;
    bool has_rest = false;
    Local* rest = nullptr;
};

} // namespace janus::semantics
