//! The parts that lower one body, one for each area of the language. They call each other, because
//! any expression may appear inside any other.
#pragma once

#include "lowering/bodies/part.hpp"
#include "lowering/values/computation.hpp"
#include "ownership/storage.hpp"

namespace janus::lowering {

/// Lowers the outermost piece of code: a whole body, an initialiser or a guard. `Body` documents
/// the members.
class FunctionBodies : BodyPart {
public:
    using BodyPart::BodyPart;

    std::vector<cpp::Stmt> lower(semantics::Expr& body, LocalUsage usage);
    cpp::Expr lower_value(semantics::Expr& value, std::vector<cpp::Stmt>& before);
    cpp::Expr lower_argument(semantics::Expr& value, std::vector<cpp::Stmt>& before);
    cpp::Expr lower_guard(semantics::Expr& value);
    std::vector<cpp::Stmt> lower_guard_with_jump(semantics::Expr& value,
                                                 std::vector<cpp::Stmt> passed);

private:
    void check_stack(semantics::Expr const& body);
};

// -- Statements and control flow

/// Returns whether the expression is a variable or a part of a value. Such an expression has a C++
/// value even if its type is `void`.
bool is_stored_value(semantics::Expr const& expression);

/// Returns whether the expression can be lowered without branching statements or waits.
bool is_simple(semantics::Expr& expression);

/// Sends the value of an expression to its `Target`, as statements where C++ has no suitable
/// expression.
class Targets : BodyPart {
public:
    using BodyPart::BodyPart;

    /// Adds the statement that delivers `value`, which was lowered from `from`, to the target.
    void finish(cpp::Expr value, semantics::Expr const& from, Target const& target);
    /// Completes the target with the result of a `void` expression.
    void finish_unit(Target const& target);
    /// Adds the statements that evaluate the expression and deliver its value to the target.
    void into(semantics::Expr& expression, Target const& target);
    /// Works like `into`, but returns the statements as the contents of a new C++ block.
    Stmts into_block(semantics::Expr& expression, Target const& target);
    /// Declares the variable of a `declare` target and returns a target that assigns to it. Other
    /// targets are returned unchanged.
    Target declare_first(Target const& target);
    /// Returns the value as a plain name, and stores it in a temporary if necessary.
    cpp::Expr through_local(semantics::Expr& expression, std::string_view hint);

private:
    /// Lowers a block among other statements, with braces if it declares something.
    void scoped_block(semantics::Expr& expression, Target const& target);
    /// Lowers a conversion to an option or a result branch by branch. Returns false, and adds
    /// nothing, if the conversion must apply to the whole value.
    bool into_converted(semantics::Convert& made, Target const& target);
    /// Works like `into`, for an expression that is lowered as a whole, without branches.
    void into_single(semantics::Expr& expression, Target const& target);
};

/// Lowers sequences of statements, `let`, assignments and `defer`.
class Statements : BodyPart {
public:
    using BodyPart::BodyPart;

    /// Lowers the statements, with their comments, and then `value` into the target. Returns true
    /// if control evidently does not reach the end.
    bool statements(std::span<semantics::Stmt* const> list, semantics::Expr* value,
                    source::Span around, Target const& target);
    void let(semantics::Stmt& statement);
    /// Declares the `std::shared_ptr` that holds a variable which closures share.
    void declare_cell(semantics::Local const& local, cpp::Expr value);

private:
    void statement(semantics::Stmt& statement);
    /// Returns whether the value is the receiving end of a reply, as `Reply[T].new()` creates it.
    bool is_reply_receiver(semantics::Expr const& value) const;
    void let_pattern(semantics::Let& let);
    void assign(semantics::Stmt& statement);
    void defer(semantics::Stmt& statement);
    void compound_assign(semantics::Assign& made, cpp::Expr const& target);
    void let_reference(semantics::Let& let);
};

/// Lowers `if`, blocks, jumps, and the handling of errors and missing values.
class ControlFlow : BodyPart {
public:
    using BodyPart::BodyPart;

    void if_(semantics::Expr& expression, Target const& target);
    void block(semantics::Expr& expression, Target const& target);
    void jump(semantics::Expr& expression);
    cpp::Expr propagate(semantics::Expr& expression);
    /// Evaluates a result or an option into a variable, whose name it stores in `name`. Returns the
    /// expression for the content, which is valid only after a check for success.
    cpp::Expr attempt(semantics::Expr& operand, std::string& name);
    void catch_(semantics::Expr& expression, Target const& target);
    void coalesce(semantics::Expr& expression, Target const& target);
    void option_chain(semantics::Expr& expression, Target const& target);

private:
    void return_(semantics::Jump& jump);
    void throw_error(cpp::Expr error);
    void leave_with_error(semantics::Propagate const& propagate, std::string const& attempt);
    cpp::Expr none_result() const;
};

/// The conditions under which a pattern matches, and the expression for each name that it binds.
struct Bindings {
    std::vector<cpp::Expr> conditions;
    std::vector<std::pair<semantics::Local*, cpp::Expr>> locals;
};

/// Joins the conditions with `&&`. Returns `true` if there are none.
cpp::Expr all_of(std::vector<cpp::Expr> conditions);
/// Returns whether the expression of a binding makes a new list or new bytes for a `..rest`.
bool is_rest_of_list(cpp::Expr const& path);

/// Turns a pattern into conditions and bindings.
class Patterns : BodyPart {
public:
    using BodyPart::BodyPart;

    /// Appends the conditions under which the pattern matches `subject`, and the names that it
    /// binds. The subject of a tuple pattern may be a braced list of its elements.
    void test(semantics::Pattern& pattern, cpp::Expr const& subject, Bindings& bindings);
    void test_fields(semantics::CasePattern const& pattern, cpp::Expr const& payload,
                     Bindings& bindings);

private:
    void test_literal(semantics::LiteralPattern& pattern, cpp::Expr const& subject,
                      Bindings& bindings);
    /// Returns the sum value inside `whole`, which may be one of several protocols or an open
    /// error.
    cpp::Expr own_value(semantics::CasePattern const& pattern, cpp::Expr const& whole);
    void test_case(semantics::CasePattern& pattern, cpp::Expr const& whole, Bindings& bindings);
    void test_bits(semantics::BitsPattern const& pattern, cpp::Expr const& subject,
                   Bindings& bindings);
    void test_list(semantics::ListPattern& pattern, cpp::Expr const& subject, Bindings& bindings);
    /// Binds each name of an or-pattern to its value in the first alternative that matches.
    void test_either(semantics::ManyPattern& pattern, cpp::Expr const& subject, Bindings& bindings);
};

/// Lowers `match` to a `switch` or to a chain of `if` statements.
class Matches : BodyPart {
public:
    using BodyPart::BodyPart;

    void match(semantics::Expr& expression, Target const& target);
    /// Returns a block that declares the bindings and then lowers `body` into the target.
    Stmts arm_body(semantics::Expr& body, Bindings const& bindings, bool copy,
                   Target const& target);
    /// Returns the value to match. It is stored in a temporary unless it is a simple place.
    /// `is_changed` says that a guard may change the place between two tests.
    cpp::Expr subject(semantics::Expr& expression, bool is_changed = false);
    /// Declares the bindings that are `used`, as copies if `copy` and otherwise as references.
    void declare_bindings(Bindings const& bindings, bool copy, LocalUsage const& used);

private:
    bool changes_subject(semantics::Expr& code, semantics::Expr& matched);
    /// Declares a variable for each element of a matched tuple, and returns them as a braced list.
    cpp::Expr tuple_elements(semantics::Expr& tuple, bool is_changed);
    /// Declares a reference to each case of which several fields are used, and returns the bindings
    /// in terms of those references.
    Bindings with_named_cases(Bindings bindings, LocalUsage const& used);
    void match_switch(semantics::Match& match, cpp::Expr const& subject, Target const& target);
    void match_chain(semantics::Match& match, cpp::Expr const& subject, Target const& target);
    /// Lowers an arm whose guard may leave the function, and so needs statements before its test.
    Stmts guard_with_jump(semantics::MatchArm& arm, Bindings const& bindings, bool copy,
                          Target const& target, std::string& taken);
    Stmts case_body(semantics::MatchArm& arm, cpp::Expr const& subject, bool copy,
                    Target const& target);
    /// Declares `auto const& [a, b] = payload;` and returns true if every field has a name.
    bool declare_structured(semantics::CasePattern const& pattern, cpp::Expr const& payload,
                            bool copy);
};

/// Returns whether the statement is a `defer` that a C++ destructor cannot run, because it waits,
/// returns, or runs only after an error.
bool needs_region(semantics::Stmt const& statement);

/// Lowers the blocks that have work to do at their end: nurseries, `errdefer`, and a `defer` that
/// waits.
class Regions : BodyPart {
public:
    using BodyPart::BodyPart;

    /// Returns from the function, through the ends of the enclosing regions.
    void leave();
    void leave(cpp::Expr value);
    /// Lowers a `break` or `continue` that leaves the innermost region. Returns false for other
    /// jumps.
    bool leave_loop(semantics::Jump const& jump);
    void deferred_region(semantics::Defer& deferred, std::span<semantics::Stmt* const> rest,
                         semantics::Expr* last, source::Span around, Target const& target);
    void nursery(semantics::Expr& expression, Target const& target);
    /// Starts a task, whose closure receives everything by value.
    cpp::Expr spawn_task(semantics::Expr& expression);

private:
    struct Region {
        std::string leaving;   // the `janus::ScopeExit` variable that records how the block is left
        std::string label;     // at the end of the block; empty until a jump needs it
        std::size_t loops = 0; // the number of loops around the block
        bool returns = false;  // the block contains a `return`
        std::vector<semantics::Jump> jumps; // the exits with the numbers 2, 3, …
    };

    void record_exit(Region& region, cpp::Expr exit_number);
    void go_to_end(Region& region);
    /// Declares the variable that records how the following block is left.
    void open_region();
    Stmts deferred_work(semantics::Expr& code, Region const& left);
    Region close_region(Stmts inside);
    /// Continues with the exit that the block recorded. `ends` says that the block never falls
    /// through.
    void dispatch_exits(Region const& region, bool ends);
    void finish_nursery(semantics::NurseryBlock& made, std::string const& outcome,
                        Target const& target);

    std::vector<Region> regions_; // the innermost is last
};

/// Lowers `select` and loops over channels.
class Channels : BodyPart {
public:
    using BodyPart::BodyPart;

    /// Lowers `for v in channel`, which ends when the channel is closed and empty.
    void for_channel(semantics::For& loop);
    void select(semantics::Expr& expression, Target const& target);

private:
    std::string select_operation(semantics::SelectCase& one, bool may_be_moved);
    Stmts select_body(semantics::SelectCase& one, std::string const& operation,
                      Target const& target);
    void select_inside(semantics::Select& made, Target const& target);
};

/// Returns whether an iteration of the loop may end the actor's turn.
bool may_yield(semantics::Stmt const& loop);
/// Returns whether the type is a list, or a range that `janus::indexed` accepts.
bool is_indexed(semantics::TypeRef type);

/// Lowers `while` and `for`.
class Loops : BodyPart {
public:
    using BodyPart::BodyPart;

    /// Declares the `janus::FairTurn` if the function or one of its loops may yield.
    void begin_turn(semantics::Expr& body);
    /// Returns the statement that yields if the actor's turn is used up.
    cpp::Stmt await_turn() const;
    void while_(semantics::Stmt& statement);
    void for_(semantics::Stmt& statement);
    /// Returns the statements of one iteration, including the yield and the label for `continue`.
    Stmts loop_body(semantics::Stmt& loop, semantics::Expr& body);

private:
    /// Lowers a loop over a range to a counting `for`. Returns false if that form does not apply.
    bool for_range(semantics::For& loop);
    void for_each(semantics::For& loop);
    /// Returns the operand of a range-for: the place itself if the loop cannot change it, and
    /// otherwise a copy. `is_viewed` says that a view refers to the operand, so that a temporary
    /// would end too early.
    cpp::Expr iterated(semantics::Expr& iterable, semantics::For& loop, bool is_viewed);
    /// Binds the loop's pattern, and returns the declarator of the range-for. Sets `type` to its
    /// type, and `before` to the statements that must begin each iteration.
    std::string loop_variable(semantics::For& loop, std::string& type, Stmts& before);
    void end_label(semantics::Stmt const& loop);
};

/// A list, or a row of a list, whose elements are looked up once before a loop.
struct HoistedList {
    std::string name;
    cpp::Expr list;
    std::optional<cpp::Expr> row;
    /// The indices that are checked before the loop. An empty entry stands for the loop's
    /// variable.
    std::vector<std::optional<cpp::Expr>> indices;
};

/// A number that a loop changes in a copy, which is written back after the loop.
struct PromotedNumber {
    std::string type;
    std::string name; // of the copy
    cpp::Expr variable;
};

/// The optimisations of one loop. All members are empty for an ordinary loop.
struct TightLoop {
    std::string strips; // the `janus::Strips` variable; empty if the loop is not strip-mined
    std::vector<HoistedList> lists;
    std::vector<PromotedNumber> numbers;
    std::optional<cpp::Expr> positions; // the values of the loop's variable, if it counts
    std::string in_bounds;    // the parameter that says that all checked indices are in bounds
    bool is_outlined = false; // the loop runs in a function outside of the coroutine
    std::vector<std::string> constants; // the numbers that this function captures by value
    std::map<semantics::Local const*, cpp::Expr> copied; // with their spelling outside of the loop
};

/// Optimises loops whose iterations only compute, in constant time.
class TightLoops : BodyPart {
public:
    using BodyPart::BodyPart;

    /// Returns whether the loop yields once per strip instead of once per iteration.
    bool is_strip_mined(semantics::Stmt& loop) const;
    /// Chooses the optimisations for a loop. Call it after lowering the loop's operand and before
    /// lowering its body, and pass the result to `add_loop`.
    TightLoop open_loop(semantics::Stmt& loop, std::optional<cpp::Expr> positions = {});
    /// Returns the call of `access`, "at" or "own", for an element of a hoisted list.
    cpp::Expr hoisted_element(semantics::Index const& element, std::string access, cpp::Expr at);
    /// Adds the loop with its optimisations, and closes the scope that `open_loop` opened.
    void add_loop(cpp::Stmt made, TightLoop tight);

private:
    /// Returns the lists whose elements can be looked up before the loop, and records their
    /// accesses. Returns none if the loop writes to none of them, unless `also_to_read` is set.
    std::vector<HoistedList> hoist(Computation const& iteration, bool also_to_read);
    /// Copies the numbers that only this function can reach, so that the C++ compiler knows that no
    /// write to an element changes them. Changed copies are written back after each strip (scalar
    /// promotion), unless the loop panics.
    void keep_in_registers(semantics::Expr& part, Computation const& iteration, TightLoop& tight);
    /// Selects the indices to check before the loop: the loop's variable and those that never
    /// change.
    void prove_bounds(semantics::For& loop, Computation const& iteration, TightLoop& tight);
    cpp::Stmt run_strip(cpp::Stmt loop, TightLoop const& tight);
    Stmts with_hoisted_lists(cpp::Stmt loop, TightLoop const& tight);
};

/// Fuses chains such as `xs.map(f).filter(g).sum()` into one loop.
class Pipelines : BodyPart {
public:
    using BodyPart::BodyPart;

    /// Returns the fused form of the chain that ends in `last`, or nothing if it cannot be fused.
    std::optional<cpp::Expr> pipeline(semantics::Call& last);
};

// -- Expressions

/// Returns the C++ name of a case, which must differ from the other names in the struct of its sum
/// type: the struct's own name, `Case`, `value` and `serialize`.
std::string case_name(semantics::Case const& one, semantics::Variants const& owner);
/// Returns the type of a case's payload, with `typename` where C++ needs it.
std::string case_type(ModuleContext const& module, semantics::TypeRef owner,
                      semantics::Case const& one);

/// Lowers variables, literals and constructors, and dispatches all other expressions.
class Values : BodyPart {
public:
    using BodyPart::BodyPart;

    /// Returns the expression in C++, after adding the statements that must run before it.
    cpp::Expr value(semantics::Expr& expression, Use use = use_read);
    /// Works like `value`, without the special cases for `void`, `never` and trait objects.
    cpp::Expr written(semantics::Expr& expression, Use use = use_read);
    cpp::Expr global_variable(semantics::Global const& variable) const;
    /// Returns the C++ expression to which a local is bound.
    cpp::Expr spelled(semantics::Local const& local, source::Span span);
    /// Returns whether C++ sees the expression as `const`. Returns false if in doubt.
    bool is_constant(semantics::Expr const& expression) const;
    /// Returns the access to an element. Fixed arrays need an explicit bounds check. With `reads`,
    /// a list or map is accessed with `at`, because its non-const `[]` would first copy shared
    /// elements.
    cpp::Expr element(semantics::Index const& made, cpp::Expr base, cpp::Expr at, bool reads);
    /// Returns `?:` or `unwrap_or` for an `if`, `??` or `catch` that needs no statements.
    std::optional<cpp::Expr> simple_branching(semantics::Expr& expression, Use use);
    /// Returns the text of an interpolation, without its first `skipped` parts.
    cpp::Expr interpolation(semantics::Expr& expression, std::size_t skipped = 0);

private:
    cpp::Expr local(semantics::Expr const& expression, Use use);
    cpp::Expr record(semantics::Expr& expression);
    cpp::Expr enum_case(semantics::Expr& expression);
    /// Returns a value of the whole sum type if `whole`, and otherwise only the case, as `send`
    /// takes it.
    cpp::Expr construct_case(semantics::Expr& expression, bool whole);
    cpp::Expr map(semantics::Expr& expression);
    cpp::Expr composed_value(semantics::Expr& expression, Use use);
    cpp::Expr branching_value(semantics::Expr& expression, Use use);
    cpp::Expr literal_of(std::string type, std::span<semantics::Expr* const> elements,
                         OperandOrder order);

    bool sends_ = false; // the value being lowered goes into a message
};

/// Returns whether C++ could take a value of this type for the error of a result, if the
/// conversions that make the value were left implicit.
bool may_look_like_error(semantics::TypeRef type);
/// Returns the error in a form that C++ cannot take for the value of the type `result`.
cpp::Expr as_failure(cpp::Expr error, semantics::TypeRef result);

/// Lowers unary and binary operators and conversions.
class Operators : BodyPart {
public:
    using BodyPart::BodyPart;

    cpp::Expr unary(semantics::Expr& expression);
    cpp::Expr binary(semantics::Expr& expression);
    /// Applies the operator to lowered operands of type `type`, with an overflow check for
    /// integers.
    cpp::Expr compute(semantics::BinaryOp op, cpp::Expr left, cpp::Expr right,
                      semantics::TypeRef type);
    cpp::Expr logical(semantics::Expr& expression);
    cpp::Expr convert(semantics::Expr& expression, Use use);
    /// Returns the C++ class of the trait behind a `&dyn` type.
    std::string trait_of(semantics::TypeRef dyn) const;
    /// Converts an error, case by case, to an error type that has all of its cases.
    cpp::Expr widened_error(cpp::Expr error, semantics::TypeRef from, semantics::TypeRef to,
                            source::Span span);

private:
    cpp::Expr convert_nominal(semantics::Convert& made, Use use);
    cpp::Expr convert_result(semantics::Convert& made);
};

/// Suggested names for the two temporaries of a wait.
struct AwaitNames {
    std::string awaitable;
    std::string result = "result";

    static AwaitNames of_call(std::string_view callee)
    {
        return {temporary_name(callee, "task"), temporary_name(callee, "result")};
    }
    static AwaitNames of_request(std::string_view message)
    {
        return {temporary_name(message, "request"), temporary_name(message, "reply")};
    }
};

/// The variable that the result of a wait initialises, so that no temporary is needed.
struct ResultVariable {
    std::string name; // empty for a temporary, or `discarded_result`
    std::string type;
    std::string task; // the name of the awaitable; if empty, it is chosen at its declaration
};

/// Returns the name of the variable, callee or message case that an expression is about, for naming
/// temporaries. Returns an empty string if there is none.
std::string_view name_hint(semantics::Expr const& expression);
/// Returns whether the function is the method `name` of `Reply`.
bool is_reply_method(semantics::Function const& function, std::string_view name);

/// Lowers calls of functions, methods and function values, and the waits for their results.
class Calls : BodyPart {
public:
    using BodyPart::BodyPart;

    /// Returns and clears the variable that the next wait should initialise. Call it before
    /// lowering the operands, so that a wait among them does not use the variable.
    ResultVariable take_result_variable();
    cpp::Expr call(semantics::Expr& expression);
    cpp::Expr call_value(semantics::Expr& expression);
    cpp::Expr function_value(semantics::Expr& expression);
    /// Declares the awaitable, awaits it in a statement of its own, and returns the name of the
    /// result.
    cpp::Expr awaited(cpp::Expr operand, std::string const& type, AwaitNames const& hints,
                      semantics::TypeRef result, ResultVariable const& wanted);

private:
    std::string task_type(semantics::Expr const& call, std::string const& plain) const;
    /// Wraps the lambdas passed to parameters of kind `wanted` in their `janus::Function` type,
    /// because C++ gives each lambda a type of its own.
    void annotate_function_types(semantics::Call const& call, semantics::TypeKind wanted,
                                 std::vector<cpp::Expr>& parts) const;
    /// Evaluates named arguments in source order and returns them in parameter order.
    std::vector<cpp::Expr> in_written_order(semantics::Call& call,
                                            std::vector<Operand> const& wanted);
    /// Reserves the name of the task early if an argument is a closure that waits. That closure is
    /// part of the task's initialiser, so its own temporaries must not shadow the task.
    void name_task(semantics::Call const& call, ResultVariable& wanted);
    /// Returns the template arguments of `http_api`, or an empty string for any other call.
    std::string grain_classes(semantics::Call const& call) const;
    /// Returns the callee of a trait method: a static function of the trait for a `&dyn`, and a
    /// member of `janus::Impl` for a type parameter.
    std::string trait_method(semantics::Call const& call) const;
    /// Returns the name of a runtime or C++ function. A trailing `<>` is filled with the first type
    /// argument.
    std::string foreign_name(semantics::Function const& function,
                             std::span<semantics::TypeRef const> types) const;
    cpp::Expr call_builtin(semantics::Expr& expression);
    /// Lowers a static function of a library type, such as `Channel[T].buffered(3)`.
    cpp::Expr static_builtin(semantics::Call const& made, std::string const& name,
                             std::vector<cpp::Expr> arguments) const;
    std::vector<Operand> arguments_of(semantics::Function const& function,
                                      std::span<semantics::Expr* const> arguments) const;
    std::string type_arguments(std::span<semantics::TypeRef const> arguments) const;
};

class Body;

/// Lowers closures to lambdas.
class Closures : BodyPart {
public:
    using BodyPart::BodyPart;

    cpp::Expr closure(semantics::Expr& expression);
    /// Wraps a function that uses variables which other code changes, so that it can only run where
    /// it was created.
    cpp::Expr confined(semantics::Expr const& value, cpp::Expr function) const;

private:
    struct Captures {
        std::vector<semantics::Local const*> locals;
        bool actor = false; // the closure uses state, parameters or functions of the actor
    };
    using CapturedNames = std::map<semantics::Local const*, std::string>;

    Captures captures_of(semantics::Function& closure) const;
    bool is_captured_by_reference(semantics::Closure const& closure,
                                  semantics::Local const& local) const;
    std::string capture_text(semantics::Closure const& closure, semantics::Local const& local,
                             std::string const& name) const;
    std::string capture_parameter_type(semantics::Closure const& closure,
                                       semantics::Local const& local) const;
    CapturedNames name_captures(Captures const& captures, semantics::Closure const& closure);
    cpp::Expr suspending_closure(semantics::Closure const& written, Captures const& captures);
    /// Wraps a lambda whose first parameter is the function itself in a `janus::Function`.
    cpp::Expr recursive(semantics::Local const& itself, cpp::Expr self_taking);
    std::vector<cpp::Parameter> closure_parameters(semantics::Function& function, Body& inner,
                                                   bool by_value);
};

/// Returns `spelled` as a `janus::Duration`. If `given` is a number, it is a count of `unit`.
cpp::Expr as_time(semantics::Expr const& given, cpp::Expr spelled,
                  std::string_view unit = "milliseconds");

/// Lowers the operations that are built into the compiler, such as `spawn`, `send`, `ask` and
/// `assert`.
class Intrinsics : BodyPart {
public:
    using BodyPart::BodyPart;

    cpp::Expr intrinsic(semantics::Expr& expression);
    /// Lowers a duration, or a number of milliseconds, to a `janus::Duration`.
    cpp::Expr milliseconds(semantics::Expr& expression);
    /// Lowers `reply.send(…)` to `send` for a success and to `fail` for an error.
    cpp::Expr send_reply(semantics::Call& made);

private:
    /// Returns the name under which a field of the actor's state is stored.
    cpp::Expr stored_key(std::string_view name) const;
    /// Lowers an inner `receive`. Its message is the current one until the enclosing block ends.
    cpp::Expr receive_message(semantics::Expr& expression);
    cpp::Expr spawn(semantics::Expr& expression);
    cpp::Expr send(semantics::Expr& expression);
    cpp::Expr ask(semantics::Expr& expression);
    cpp::Expr query(semantics::IntrinsicCall& made);
    cpp::Expr log(semantics::Expr& expression);
    cpp::Expr child(semantics::Expr& expression);
    cpp::Expr library_call(semantics::IntrinsicCall& made);
    cpp::Expr cached(std::string_view function, std::vector<cpp::Expr> arguments) const;
    cpp::Expr assertion(semantics::IntrinsicCall& made);
    /// Lowers an assertion of a comparison in a test, whose failure shows both sides.
    cpp::Expr compared_assertion(semantics::IntrinsicCall& made, semantics::Binary& comparison);
    /// Returns the default message of an assertion, which quotes the condition in a test.
    std::string assertion_text(semantics::IntrinsicCall const& made) const;
};

// -- Operands, places and ownership

/// Orders the operands of one operation, and copies or lends those that the operation may
/// invalidate.
class Operands : BodyPart {
public:
    using BodyPart::BodyPart;

    /// Evaluates the operands from left to right and then looks up those that are places. If
    /// `operation` may run code of the program, the references that it receives are protected.
    std::vector<cpp::Expr> operands(std::vector<Operand> const& wanted, OperandOrder order,
                                    semantics::Expr const* operation = nullptr);
    /// Returns a copy of the value that no write can reach, not even one through a slice.
    cpp::Expr snapshot(semantics::Expr const& value, cpp::Expr text) const;

private:
    /// An operand that has been lowered but not yet passed to its operation.
    struct Lowered {
        cpp::Expr text;
        Effect effect = Effect::none;
        bool is_place = false; // looked up when the operation runs, after all other operands
        bool can_move = false; // a place in a collection or option
        bool is_lent = false;  // `text` stays empty until `Loans::lend` provides it
    };

    bool is_viewed_late(semantics::Expr const& call, semantics::Expr const& argument) const;
    Lowered lower_operand(Operand const& operand, Effect later, semantics::Expr const* operation);
    void keep(Operand const& operand, Lowered& lowered);
    bool is_left_alone(std::vector<Operand> const& wanted, std::size_t at) const;
    bool finish_reading(std::vector<Operand> const& wanted, std::vector<Lowered>& lowered,
                        std::vector<semantics::Local const*> const& locals, std::size_t except);
    void unshare(std::vector<Operand> const& wanted, std::vector<Lowered>& lowered,
                 semantics::Expr const* operation);
    bool must_keep(std::vector<Operand> const& wanted, std::vector<Lowered> const& lowered,
                   std::size_t at, OperandOrder order) const;
    std::vector<bool> needed_snapshots(std::vector<Operand> const& wanted,
                                       std::vector<Lowered> const& lowered,
                                       semantics::Expr const* operation) const;
};

enum class Intent : unsigned char { read, change };

/// Lowers places, the expressions that name storage.
class Places : BodyPart {
public:
    using BodyPart::BodyPart;

    /// Returns the C++ expression that looks the place up. Indices are evaluated beforehand where
    /// they have effects, or where code with the effect `later` runs before the lookup.
    cpp::Expr place(semantics::Expr& expression, Effect later = Effect::none,
                    Intent intent = Intent::change);
    /// Returns the field of `whole`, which is the lowered base of the access.
    cpp::Expr field_of(semantics::FieldAccess const& access, cpp::Expr whole);
    cpp::Expr slice(semantics::Expr& expression);
    /// Evaluates the indices of a place now, so that it can be looked up any number of times.
    void save_indices(semantics::Expr& place);
    /// Returns the `janus::place_of(…)` of a place whose indices are saved.
    cpp::Expr route(semantics::Expr& place);

private:
    cpp::Expr place_of_element(semantics::Index& made, Effect later, Intent intent);
};

/// Lends the arguments that a call may change and that a plain C++ reference cannot carry.
class Loans : BodyPart {
public:
    using BodyPart::BodyPart;

    /// Returns whether the argument must be passed through a loan.
    bool needs_loan(semantics::Expr const& call, semantics::Expr const& argument) const;
    /// Declares the loans for the argument and returns the expression to pass.
    cpp::Expr lend(semantics::Expr const& call, semantics::Expr& argument);
    /// Makes the call, ends the loans of its arguments, and returns the call's result.
    cpp::Expr end_loans(semantics::Expr const& call, cpp::Expr called);

private:
    std::string open_loan(std::string type, std::string_view hint, std::vector<cpp::Expr> parts);

    std::vector<std::string> open_loans_; // of the call that is being lowered
};

/// Returns the runtime function `janus::name`, or its form in `janus::if_plain` if type arguments
/// decide whether the type is plain. `may_be_plain(type)` must be true.
std::string optimisation(std::string_view name, semantics::TypeRef type);

/// Turns the results of the liveness analysis into `std::move`, and releases dead copies.
class Moves : BodyPart {
public:
    using BodyPart::BodyPart;

    /// Analyses the body. Without this call, nothing is moved.
    void analyse(semantics::Expr& body);

    /// Returns whether the place belongs to a C++ variable of this body that is not a reference.
    bool is_owned(semantics::Expr const& place) const;
    /// Returns whether the read of a place has this finality, and moving from it is worthwhile.
    bool can_take(semantics::Expr const& read,
                  ownership::Finality when = ownership::Finality::last) const;
    /// Returns `text`, which is the dead place `read`, as a move unless it may hold a resource.
    cpp::Expr moved(semantics::Expr const& read, cpp::Expr text) const;
    /// Returns the value for a receiver that keeps it, moved where that is possible.
    cpp::Expr taken(semantics::Expr& expression, Use use);

    /// Notes that `subject` is the C++ expression for the matched `value`.
    void note_subject(semantics::Expr const& value, cpp::Expr const& subject);
    /// Decides whether the names of the pattern take their parts out of `value`, after
    /// `note_subject`. `copies` says that they would otherwise be copies instead of references.
    void plan_bindings(semantics::Expr const& value, semantics::Pattern& pattern, bool copies);
    bool is_moved_binding(semantics::Local const* local) const
    {
        return moved_bindings_.contains(local);
    }
    /// Adds the planned moves to the bindings, and returns whether there are any.
    bool move_bindings(Bindings& bindings) const;

    /// Empties the variables that hold a dead copy, if they are plain.
    void release(ownership::SharedCopy const& copy);
    /// Empties the temporary for a matched value after its arms, if later code changes the
    /// original.
    void end_match(semantics::Expr const& whole, semantics::Expr const& value,
                   Target const& target);

private:
    bool is_dead(semantics::Expr const& read, ownership::Finality when) const;
    ownership::Resources resources_at_risk(semantics::Expr const& read) const;

    std::map<semantics::Expr const*, cpp::Expr> temporary_subjects_;
    std::map<semantics::Local const*, ownership::Resources> moved_bindings_;
};

/// Lowers the operations that have a form which avoids building a new collection.
class Reuse : BodyPart {
public:
    using BodyPart::BodyPart;

    /// Lowers `place = place ++ tail` to an append.
    void append(ownership::Append const& parts);
    /// Lowers `list ++ [element]` without the second list.
    std::optional<cpp::Expr> appended(semantics::Binary& joined);
    /// Lowers `map[key] = (map.get(key) ?? start) + number` with one lookup.
    std::optional<cpp::Expr> accumulated(std::optional<ownership::EntryAccess> const& write);

    /// Notes that only the first element of `list` is used, before `list` is lowered.
    void needs_only_first(semantics::Expr const& list) { only_first_.insert(&list); }
    /// Notes what a call of `first` or `update` needs of its operands, before they are lowered.
    void prepare(semantics::Call const& call);
    /// Returns whether the closure gets the value in a map, which it must not lose by a panic.
    bool borrows_entry(semantics::Function const& closure) const
    {
        return borrowing_.contains(&closure);
    }
    /// Returns the call of the library method `name`, or of a cheaper one with the same effect.
    cpp::Expr method(semantics::Call const& call, cpp::Expr receiver, std::string const& name,
                     std::vector<cpp::Expr> arguments) const;

private:
    std::set<semantics::Expr const*> only_first_;
    std::set<semantics::Function const*> borrowing_;
};

/// Holds one instance of each part for a body.
struct Parts {
    explicit Parts(BodyState& state) : body(state) {}
    Parts(Parts const&) = delete;

    BodyState& body;

    FunctionBodies function_bodies{body, *this};
    Targets targets{body, *this};
    Values values{body, *this};
    Operators operators{body, *this};
    Calls calls{body, *this};
    Operands operands{body, *this};
    Places places{body, *this};
    Loans loans{body, *this};
    Moves moves{body, *this};
    Reuse reuse{body, *this};
    Closures closures{body, *this};
    Intrinsics intrinsics{body, *this};
    ControlFlow control_flow{body, *this};
    Matches matches{body, *this};
    Patterns patterns{body, *this};
    Statements statements{body, *this};
    Regions regions{body, *this};
    Channels channels{body, *this};
    Loops loops{body, *this};
    TightLoops tight_loops{body, *this};
    Pipelines pipelines{body, *this};
};

} // namespace janus::lowering
