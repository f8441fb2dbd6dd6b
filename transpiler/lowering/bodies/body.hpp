//! Lowers one body (of a function, arm, hook, closure) to C++ statements in await-normal form.
//! Expressions become C++ expressions; what C++ has no expression for (value `if`, `match`,
//! `catch`, everything that waits) becomes statements before them, left to right. The work is
//! spread over body_*.cpp by subject. One object per body; used by one thread.
#pragma once

#include "lowering/cpp_unit.hpp"
#include "lowering/module_context.hpp"
#include "lowering/spelling/names.hpp"
#include "lowering/values/computation.hpp"
#include "lowering/values/effects.hpp"
#include "lowering/values/integer_facts.hpp"
#include "lowering/values/local_usage.hpp"
#include "semantics/analyse/accesses.hpp"

#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

namespace janus::lowering {

/// The function a body belongs to.
struct FunctionShape {
    semantics::TypeRef result = nullptr; // null: nothing to return
    bool coroutine = false;
    bool throws_errors = false;              // arms, hooks, tests: an error that escapes is thrown
    semantics::Actor const* actor = nullptr; // whose member function it is
    std::optional<std::int64_t> reductions = std::nullopt; // @reductions
    bool counts_calls = false;                             // each call may end the turn
    bool returns_task = false; // no coroutine, but its caller awaits: `return {}`
};

/// How a value will be used.
struct Use {
    bool typed = true;  // the expression's own C++ type must be right; else the place gives it
    bool taken = false; // the place keeps the value: move it there at its last use
};
inline constexpr Use use_read{true, false};  // looked at, type not known from the place
inline constexpr Use use_pass{false, false}; // looked at, type known
inline constexpr Use use_take{true, true};   // kept, type not known
inline constexpr Use use_store{false, true}; // kept, type known

/// Where the value of an expression goes.
struct Target {
    enum class Kind : unsigned char { discard, assign, declare, return_ };
    Kind kind = Kind::discard;
    cpp::Expr place;  // assign
    std::string type; // declare
    std::string name; // declare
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

class Body {
public:
    Body(ModuleContext& module, LocalNames& names, FunctionShape shape)
        : module_(module), names_(names), shape_(shape)
    {}

    /// The C++ expression for a local; `owned` if its content may be moved out.
    void bind(semantics::Local const* local, cpp::Expr spelled, bool owned = false);
    /// The whole body, ending in a return where one is due. Comments in it are carried over.
    std::vector<cpp::Stmt> lower(semantics::Expr& body)
    {
        return lower(body, local_usage_in(body));
    }
    /// The same, by somebody who had to know already what it speaks of.
    std::vector<cpp::Stmt> lower(semantics::Expr& body, LocalUsage usage);
    /// An initialiser: the statements it needs go to `before`.
    cpp::Expr lower_value(semantics::Expr& value, std::vector<cpp::Stmt>& before);
    /// The same for an argument of a template, whose own type must be right.
    cpp::Expr lower_argument(semantics::Expr& value, std::vector<cpp::Stmt>& before);
    /// A guard over bindings that are spelled as paths; it does not leave the function.
    cpp::Expr lower_guard(semantics::Expr& value);
    /// One that may leave the function, as statements around what it lets through.
    std::vector<cpp::Stmt> lower_guard_with_jump(semantics::Expr& value,
                                                 std::vector<cpp::Stmt> passed);

    /// The operand of `return`: a local is moved out by `return` itself.
    static cpp::Expr returned(cpp::Expr value);

    struct Bindings {
        std::vector<cpp::Expr> conditions;
        std::vector<std::pair<semantics::Local*, cpp::Expr>> locals;
    };
    /// The condition under which a pattern matches `subject`, and the names it then binds.
    void test(semantics::Pattern& pattern, cpp::Expr const& subject, Bindings& bindings);
    void test_literal(semantics::LiteralPattern& pattern, cpp::Expr const& subject,
                      Bindings& bindings);
    cpp::Expr own_value(semantics::CasePattern const& pattern, cpp::Expr const& whole);
    void test_case(semantics::CasePattern& pattern, cpp::Expr const& whole, Bindings& bindings);
    void test_fields(semantics::CasePattern const& pattern, cpp::Expr const& payload,
                     Bindings& bindings);
    void test_bits(semantics::BitsPattern const& pattern, cpp::Expr const& subject,
                   Bindings& bindings);
    void test_list(semantics::ListPattern& pattern, cpp::Expr const& subject, Bindings& bindings);
    void test_either(semantics::ManyPattern& pattern, cpp::Expr const& subject, Bindings& bindings);
    static cpp::Expr all_of(std::vector<cpp::Expr> conditions);

private:
    using Stmts = std::vector<cpp::Stmt>;
    struct Pending {
        source::Span span;
        std::vector<std::string> comments;
    };

    // body.cpp
    void add(cpp::Stmt statement);
    /// The statements that `make` adds, in a list of their own; pending ones go there.
    template <class Make> Stmts collected(Make const& make)
    {
        Stmts made;
        Stmts* const outer = std::exchange(out_, &made);
        make();
        out_ = outer;
        return made;
    }
    /// The same, but what waits for the next statement keeps waiting.
    template <class Make> Stmts collected_separately(Make const& make, source::Span span = {})
    {
        Pending outer = std::exchange(pending_, {span, {}});
        Stmts made = collected(make);
        pending_ = std::move(outer);
        return made;
    }
    /// The inside of a C++ block.
    template <class Make> Stmts block_of(Make const& make)
    {
        return collected_separately([&] {
            names_.open();
            make();
            names_.close();
        });
    }
    /// Adds them as they are.
    void add_all(Stmts statements);
    std::string temporary(std::string_view hint, semantics::TypeRef type, cpp::Expr value);
    std::string declare_temporary(std::string name, semantics::TypeRef type, cpp::Expr value);
    std::string_view result_keyword() const { return shape_.coroutine ? "co_return" : "return"; }
    static cpp::Stmt declaration(std::string type, std::string name, cpp::Expr value);
    void finish(cpp::Expr value, semantics::Expr const& from, Target const& target);
    void finish_unit(Target const& target);
    void into(semantics::Expr& expression, Target const& target);
    Stmts into_block(semantics::Expr& expression, Target const& target);
    /// Declares the variable of a `declare` target; what is left is to assign it.
    void scoped_block(semantics::Expr& expression, Target const& target);
    Target declare_first(Target const& target);
    bool into_converted(semantics::Convert& made, Target const& target);
    cpp::Expr through_local(semantics::Expr& expression, std::string_view hint);
    bool is_simple(semantics::Expr& expression) const;

    void begin_turn(semantics::Expr& body);
    cpp::Stmt await_turn() const;

    // value.cpp
    cpp::Expr value(semantics::Expr& expression, Use use = use_read);
    cpp::Expr written(semantics::Expr& expression, Use use = use_read);
    void effect(semantics::Expr& expression);
    cpp::Expr global_variable(semantics::Global const& variable) const;
    cpp::Expr global(semantics::Global const& read) const;
    cpp::Expr local(semantics::Expr const& expression, Use use);
    bool is_last_use(semantics::Expr const& read) const;
    cpp::Expr spelled(semantics::Local const& local, source::Span span);
    cpp::Expr field(semantics::Expr& expression, Use use);
    bool is_constant(semantics::Expr const& expression) const;
    cpp::Expr element(semantics::Index const& made, cpp::Expr base, cpp::Expr at, bool reads);
    cpp::Expr interpolation(semantics::Expr& expression);
    cpp::Expr record(semantics::Expr& expression);

    // operators.cpp
    cpp::Expr unary(semantics::Expr& expression);
    cpp::Expr binary(semantics::Expr& expression);
    cpp::Expr compute(semantics::BinaryOp op, cpp::Expr left, cpp::Expr right,
                      semantics::TypeRef type);
    cpp::Expr logical(semantics::Expr& expression);
    cpp::Expr convert(semantics::Expr& expression, Use use);
    cpp::Expr convert_nominal(semantics::Convert& made, Use use);
    cpp::Expr convert_result(semantics::Convert& made);
    std::string trait_of(semantics::TypeRef dyn) const;
    cpp::Expr widened_error(cpp::Expr error, semantics::TypeRef from, semantics::TypeRef to,
                            source::Span span);
    cpp::Expr enum_case(semantics::Expr& expression);
    cpp::Expr construct_case(semantics::Expr& expression, bool whole);
    cpp::Expr map(semantics::Expr& expression);
    cpp::Expr composed_value(semantics::Expr& expression, Use use);
    cpp::Expr branching_value(semantics::Expr& expression, Use use);
    std::optional<cpp::Expr> simple_branching(semantics::Expr& expression, Use use);

    // call.cpp
    struct Operand {
        semantics::Expr* expression = nullptr;
        Use use;
        bool place = false;   // a receiver: the place itself is meant, not its value
        bool borrows = false; // `&mut`: written through
    };
    /// How C++ orders the operands by itself.
    enum class Order : unsigned char { unspecified, left_to_right };
    void annotate_function_types(semantics::Call const& call, semantics::TypeKind wanted,
                                 std::vector<cpp::Expr>& parts) const;
    std::vector<cpp::Expr> in_written_order(semantics::Call& call);
    cpp::Expr literal_of(std::string type, std::span<semantics::Expr* const> elements, Order order);
    struct ResultVariable {
        std::string name;
        std::string type;
        std::string task; // what the task is called; empty: chosen when it is declared
    };
    ResultVariable take_result_variable();
    void name_task(semantics::Call const& call, ResultVariable& wanted);
    cpp::Expr call(semantics::Expr& expression);
    std::string trait_method(semantics::Call const& call) const;
    std::string foreign_name(semantics::Function const& function,
                             std::span<semantics::TypeRef const> types) const;
    cpp::Expr call_builtin(semantics::Expr& expression);
    cpp::Expr static_builtin(semantics::Call const& made, std::string const& name,
                             std::vector<cpp::Expr> arguments) const;
    cpp::Expr blocking_call(std::string const& function, std::vector<cpp::Expr> arguments);
    cpp::Expr call_value(semantics::Expr& expression);
    cpp::Expr function_value(semantics::Expr& expression);
    semantics::TypeRef function_result(semantics::Call const& call) const;
    std::vector<Operand> arguments_of(semantics::Function const& function,
                                      std::span<semantics::Expr* const> arguments) const;
    std::string type_arguments(std::span<semantics::TypeRef const> arguments) const;
    /// Declares the awaitable, awaits it and names the result.
    cpp::Expr awaited(cpp::Expr operand, std::string const& type, AwaitNames const& hints,
                      semantics::TypeRef result, ResultVariable const& wanted);

    // operands.cpp
    /// An operand on its way into a C++ expression.
    struct Lowered {
        cpp::Expr text;
        Effect effect = Effect::none;
        bool is_place = false; // looked up when the operation runs, after all other operands
        bool can_move = false; // a place in a collection or option
        bool is_lent = false;  // has no text before `lend`
    };
    /// Evaluates the operands from left to right and then looks up those that are places. If the
    /// `operation` that takes them may run code of the program, its references are protected.
    std::vector<cpp::Expr> operands(std::vector<Operand> const& wanted, Order order,
                                    semantics::Expr const* operation = nullptr);
    bool is_viewed_late(semantics::Expr const& call, semantics::Expr const& argument) const;
    Lowered lower_operand(Operand const& operand, Effect later, semantics::Expr const* operation);
    bool is_temporary(cpp::Expr const& text) const;
    void keep(Operand const& operand, Lowered& lowered);
    bool must_keep(std::vector<Operand> const& wanted, std::vector<Lowered> const& lowered,
                   std::size_t at, Order order) const;
    std::vector<bool> needed_snapshots(std::vector<Operand> const& wanted,
                                       std::vector<Lowered> const& lowered,
                                       semantics::Expr const* operation) const;
    /// Returns whether running `code` may change what a reference to `value` refers to.
    template <class Code> bool may_change(Code& code, semantics::Expr const& value) const
    {
        return is_changed_by(semantics::accesses_of(code), value);
    }
    bool is_changed_by(semantics::Accesses const& code, semantics::Expr const& value) const;
    /// Returns a copy of the value that no write can reach, not even one through a slice.
    cpp::Expr snapshot(semantics::Expr const& value, cpp::Expr text) const;

    // places.cpp
    enum class Intent : unsigned char { read, change };
    /// Returns the C++ expression that looks the place up. Indices are evaluated beforehand where
    /// they have effects, or where code with the effect `later` runs before the lookup.
    cpp::Expr place(semantics::Expr& expression, Effect later = Effect::none,
                    Intent intent = Intent::change);
    cpp::Expr place_of_element(semantics::Index& made, Effect later, Intent intent);
    cpp::Expr slice(semantics::Expr& expression);
    /// Evaluates the indices of a place now, so that it can be looked up any number of times.
    void save_indices(semantics::Expr& place);
    /// Returns the `janus::place_of(…)` of a place whose indices are saved.
    cpp::Expr route(semantics::Expr& place);

    // loans.cpp
    bool needs_loan(semantics::Expr const& call, semantics::Expr const& argument) const;
    cpp::Expr lend(semantics::Expr const& call, semantics::Expr& argument);
    std::string open_loan(std::string type, std::string_view hint, std::vector<cpp::Expr> parts);
    /// Makes the call and ends the loans of its arguments; returns the call's result.
    cpp::Expr end_loans(semantics::Expr const& call, cpp::Expr called);

    // closure.cpp
    struct Captures {
        std::vector<semantics::Local const*> locals;
        bool actor = false; // state, parameters or functions of the actor
    };
    using CapturedNames = std::map<semantics::Local const*, std::string>;
    cpp::Expr closure(semantics::Expr& expression);
    cpp::Expr confined(semantics::Expr const& value, cpp::Expr function) const;
    Captures captures_of(semantics::Function& closure) const;
    CapturedNames name_captures(Captures const& captures, semantics::Closure const& closure);
    cpp::Expr suspending_closure(semantics::Closure const& written, Captures const& captures);
    cpp::Expr recursive(semantics::Local const& itself, cpp::Expr self_taking);
    std::vector<cpp::Parameter> closure_parameters(semantics::Function& function, Body& inner,
                                                   bool by_value);

    // intrinsic.cpp
    cpp::Expr intrinsic(semantics::Expr& expression, Use use);
    cpp::Expr stored_key(std::string_view name) const;
    cpp::Expr receive_message(semantics::Expr& expression);
    cpp::Expr spawn(semantics::Expr& expression);
    cpp::Expr send(semantics::Expr& expression);
    cpp::Expr ask(semantics::Expr& expression);
    cpp::Expr log(semantics::Expr& expression);
    cpp::Expr child(semantics::Expr& expression);
    cpp::Expr milliseconds(semantics::Expr& expression);
    cpp::Expr library_call(semantics::IntrinsicCall& made);
    cpp::Expr cached(std::string_view function, std::vector<cpp::Expr> arguments) const;
    cpp::Expr assertion(semantics::IntrinsicCall& made);
    cpp::Expr compared_assertion(semantics::IntrinsicCall& made, semantics::Binary& comparison);
    std::string assertion_text(semantics::IntrinsicCall const& made) const;
    cpp::Expr send_reply(semantics::Call& made);

    // control.cpp
    void if_(semantics::Expr& expression, Target const& target);
    void block(semantics::Expr& expression, Target const& target);
    void jump(semantics::Expr& expression);
    void return_(semantics::Jump& jump);
    void throw_error(cpp::Expr error);
    cpp::Expr propagate(semantics::Expr& expression, Use use);
    void leave_with_error(semantics::Propagate const& propagate, std::string const& attempt);
    /// Names the outcome of a fallible operand; yields its success value.
    cpp::Expr attempt(semantics::Expr& operand, std::string& name);
    void catch_(semantics::Expr& expression, Target const& target);
    void coalesce(semantics::Expr& expression, Target const& target);
    void option_chain(semantics::Expr& expression, Target const& target);
    Target option_target(Target const& target);
    cpp::Expr none_result() const;

    // match.cpp
    void match(semantics::Expr& expression, Target const& target);
    bool can_switch(semantics::Match const& match) const;
    void match_switch(semantics::Match& match, cpp::Expr const& subject, Target const& target);
    void match_chain(semantics::Match& match, cpp::Expr const& subject, Target const& target);
    Stmts guard_with_jump(semantics::MatchArm& arm, Bindings const& bindings, bool copy,
                          Target const& target, std::string& taken);
    static void append_remaining_arms(Stmts& chain, Stmts rest, std::string const& taken);
    Stmts arm_body(semantics::Expr& body, Bindings const& bindings, bool copy,
                   Target const& target);
    Stmts case_body(semantics::MatchArm& arm, cpp::Expr const& subject, bool copy,
                    Target const& target);
    cpp::Expr subject(semantics::Expr& expression, std::string_view hint, bool is_changed = false);
    void declare_bindings(Bindings const& bindings, bool copy, LocalUsage const& used);
    bool declare_structured(semantics::CasePattern const& pattern, cpp::Expr const& payload,
                            bool copy);

    // statement.cpp
    /// True if control does not reach the end, as far as the statements themselves tell.
    bool statements(std::span<semantics::Stmt* const> list, semantics::Expr* value,
                    source::Span around, Target const& target);
    void statement(semantics::Stmt& statement);
    bool is_reply_receiver(semantics::Expr const& value) const;
    void let(semantics::Stmt& statement);
    void let_pattern(semantics::Let& let);
    void declare_cell(semantics::Local const& local, cpp::Expr value);
    void assign(semantics::Stmt& statement);
    void defer(semantics::Stmt& statement);
    void compound_assign(semantics::Assign& made, cpp::Expr const& target);
    void let_reference(semantics::Let& let);

    // region.cpp
    struct Region {
        std::string leaving;   // the variable that notes the way out
        std::string label;     // of the end, once somebody needs it
        std::size_t loops = 0; // that stand around it
        bool returns = false;
        std::vector<semantics::Jump> jumps; // ways 2, 3, …
    };
    /// Returns from the function, through the regions around.
    void leave();
    void leave(cpp::Expr value);
    void record_exit(Region& region, cpp::Expr way);
    void go_to_end(Region& region);
    bool leave_loop(semantics::Jump const& jump);
    void open_region();
    Region close_region(Stmts inside);
    void dispatch_exits(Region const& region, bool ends);
    bool needs_region(semantics::Stmt const& statement) const;
    void deferred_region(semantics::Defer& deferred, std::span<semantics::Stmt* const> rest,
                         semantics::Expr* last, source::Span around, Target const& target);
    void nursery(semantics::Expr& expression, Target const& target);
    void finish_nursery(semantics::NurseryBlock& made, std::string const& outcome,
                        Target const& target);
    cpp::Expr spawn_task(semantics::Expr& expression);

    // channel.cpp
    void for_channel(semantics::For& loop);
    std::string select_operation(semantics::SelectCase& one, bool may_be_moved);
    Stmts select_body(semantics::SelectCase& one, std::string const& operation,
                      Target const& target);
    void select(semantics::Expr& expression, Target const& target);
    void select_inside(semantics::Select& made, Target const& target);

    // loop.cpp
    void while_(semantics::Stmt& statement);
    void for_(semantics::Stmt& statement);
    bool for_range(semantics::For& loop);
    void for_each(semantics::For& loop);
    cpp::Expr iterated(semantics::Expr& iterable, semantics::For& loop, bool is_viewed);
    std::string loop_variable(semantics::For& loop, std::string& type, Stmts& before);
    Stmts loop_body(semantics::Stmt& loop, semantics::Expr& body);
    void end_label(semantics::Stmt const& loop);

    // tight_loop.cpp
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
        std::map<semantics::Local const*, cpp::Expr>
            copied; // with their spelling outside of the loop
    };
    bool is_strip_mined(semantics::Stmt& loop) const;
    /// Between the operand of a loop and its body; `add_loop` ends it.
    TightLoop open_loop(semantics::Stmt& loop, std::optional<cpp::Expr> positions = {});
    std::vector<HoistedList> hoist(Computation const& iteration, bool also_to_read);
    void keep_in_registers(semantics::Expr& part, Computation const& iteration, TightLoop& tight);
    void prove_bounds(semantics::For& loop, Computation const& iteration, TightLoop& tight);
    cpp::Expr hoisted_element(semantics::Index const& element, std::string access, cpp::Expr at);
    void add_loop(cpp::Stmt made, TightLoop tight);
    cpp::Stmt run_strip(cpp::Stmt loop, TightLoop const& tight);
    Stmts with_hoisted_lists(cpp::Stmt loop, TightLoop const& tight);

    // pipeline.cpp
    std::optional<cpp::Expr> pipeline(semantics::Call& last);

    ModuleContext& module_;
    LocalNames& names_;
    FunctionShape shape_;
    Stmts* out_ = nullptr;
    std::map<semantics::Local const*, cpp::Expr> locals_;
    std::set<semantics::Local const*> owned_;
    std::vector<semantics::Expr const*> last_uses_;
    LocalUsage usage_;
    IntegerFacts facts_;
    std::string actor_object_;    // inside closures that wait: how the actor is reached
    Pending pending_;             // for the next statement added
    bool fresh_scope_ = false;    // the block lowered next has braces of its own
    bool sends_ = false;          // what is read goes into a message
    bool holds_elements_ = false; // lists that a place leads through are kept as they are
    std::set<semantics::Local const*> reply_receivers_; // hold a `Reply[T].new()`
    semantics::Expr const* bare_case_ = nullptr;        // a case that is sent, not stored
    static constexpr char const* discarded_result = "*";
    std::string result_name_; // the variable the wait that is lowered next initialises, or nobody
    std::string result_type_;
    NameSet temporaries_;                                  // names whose content nobody else reads
    std::unordered_set<semantics::Local const*> deferred_; // a `defer` uses them
    struct Loop {
        std::string end; // labels, once somebody needs them
        std::string next;
    };
    int labels_ = 0;
    std::map<semantics::Stmt const*, Loop> loops_;
    std::vector<semantics::Stmt const*> loop_stack_;
    struct Hoisted {
        std::string list;
        std::string in_bounds; // empty: not known before the loop
    };
    std::map<semantics::Index const*, Hoisted> hoisted_;
    std::map<semantics::Expr const*, cpp::Expr> evaluated_; // what stands for these from now on
    std::vector<std::string> open_loans_;                   // of the call that is being lowered
    semantics::Expr const* separated_ = nullptr; // its trait objects are being copied already
    std::vector<Region> regions_;
    std::string turn_; // the variable that counts rounds; empty if nothing here does
};

/// Free of what else the struct of all cases declares: its own name, `Case` and `value`.
std::string case_name(semantics::Case const& one, semantics::Variants const& owner);
/// How the runtime is told a length of time: a `Duration` as it is, or so many `unit`.
cpp::Expr as_time(semantics::Expr const& given, cpp::Expr spelled,
                  std::string_view unit = "milliseconds");
/// The type of a case's payload, with `typename` where C++ needs it.
std::string case_type(ModuleContext const& module, semantics::TypeRef owner,
                      semantics::Case const& one);

/// A round of the loop may end the turn.
bool may_yield(semantics::Stmt const& loop);
/// A list, or a range that `janus::indexed` takes.
bool is_indexed(semantics::TypeRef type);

/// Returns the name of the variable, callee or message case that an expression is about, for naming
/// temporaries. Returns an empty string if there is none.
std::string_view name_hint(semantics::Expr const& expression);

/// A variable or a part of a value, which C++ has even if its type is `void`.
bool is_stored_value(semantics::Expr const& expression);
/// A method of `Reply`.
bool is_reply_method(semantics::Function const& function, std::string_view name);

} // namespace janus::lowering
