//! Generates `run`, `handle` and the arms of an actor.

#include "lowering/declarations/actors.hpp"

#include <algorithm>
#include <cctype>
#include <iterator>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "lowering/bodies/parts.hpp"
#include "lowering/declarations/functions.hpp"
#include "lowering/spelling/names.hpp"
#include "semantics/program/value_parts.hpp"
#include "semantics/program/walk.hpp"

namespace janus::lowering {

using namespace semantics;

namespace {

// -- Names of arms

// tools/gdb/lines.py maps these names back to the cases.

/// The length at which a part of a name is cut off, so that a call still fits on a line.
constexpr std::size_t max_phrase_length = 40;

/// A symbol comes before the symbols that are its prefixes.
constexpr std::pair<std::string_view, std::string_view> symbol_words[] = {
    {"==", "is"},    {"!=", "is_not"},  {"<=", "at_most"}, {">=", "at_least"}, {"..<", "until"},
    {"..", "to"},    {"<<", "shifted"}, {">>", "shifted"}, {"<", "below"},     {">", "above"},
    {"!", "not"},    {"+", "plus"},     {"-", "minus"},    {"*", "times"},     {"%", "mod"},
    {" / ", "over"}, {" | ", "or"},     {"\"\"", "empty"}, {"[]", "empty"}};

/// Turns Janus code into words, each of which follows an underscore.
std::string phrase_of(std::string_view code)
{
    auto const is_letter = [](unsigned char c) { return std::isalnum(c) != 0; };
    std::string phrase;
    while (!code.empty()) {
        std::string_view word(code.begin(), std::ranges::find_if_not(code, is_letter));
        auto const symbol = std::ranges::find_if(
            symbol_words, [&](auto const& entry) { return code.starts_with(entry.first); });
        if (symbol != std::end(symbol_words)) {
            word = symbol->second;
            code.remove_prefix(symbol->first.size());
        } else {
            code.remove_prefix(std::max<std::size_t>(word.size(), 1));
        }
        if (phrase.size() + word.size() > max_phrase_length) {
            return phrase + "_etc";
        }
        if (!word.empty()) {
            phrase.append("_").append(word);
        }
    }
    return phrase;
}

std::string cases_in(ModuleContext const& module, Pattern const& pattern)
{
    switch (pattern.kind) {
    case PatternKind::case_:
        return "_" + std::string(as<CasePattern>(pattern).case_->name);
    case PatternKind::wildcard:
        return "_other";
    case PatternKind::binding: {
        Pattern const* const inner = as<BindingPattern>(pattern).inner;
        return inner ? cases_in(module, *inner) : "_other";
    }
    case PatternKind::either: {
        std::string all;
        NameSet seen;
        for (Pattern const* alternative : as<ManyPattern>(pattern).elements) {
            if (all.size() > max_phrase_length) {
                return all + "_etc";
            }
            if (std::string const one = cases_in(module, *alternative); seen.insert(one).second) {
                all += all.empty() ? one : "_or" + one;
            }
        }
        return all;
    }
    default:
        return "_value" + phrase_of(module.text_of(pattern.span));
    }
}

/// Returns the words for the arm's guard, or else for what its pattern requires of the fields.
std::string condition_of_arm(ModuleContext const& module, Arm const& arm)
{
    if (arm.guard) {
        return phrase_of(module.text_of(arm.guard->span));
    }
    std::string const pattern = module.text_of(arm.head);
    return phrase_of(pattern.substr(std::min(pattern.find_first_of("({"), pattern.size())));
}

/// Returns a name for each arm, such as `on_Pay` or `on_Pay_or_Deposit`. If a later arm would have
/// the same name, the condition is added: `on_Pay_when_amount_above_balance`. The caller must still
/// make the names unique.
std::vector<std::string> arm_names(ModuleContext const& module, Actor const& actor)
{
    std::vector<std::string> names(actor.arms.size());
    NameSet later;
    for (std::size_t at = names.size(); at-- > 0;) {
        names[at] = "on" + cases_in(module, *actor.arms[at].pattern);
        if (!later.insert(names[at]).second) {
            std::string const condition = condition_of_arm(module, actor.arms[at]);
            names[at] += condition.empty() ? condition : "_when" + condition;
        }
    }
    return names;
}

// -- Choosing the arm

/// An arm and the member function that was generated for it.
struct LoweredArm {
    Arm* arm = nullptr;
    std::string function;
    /// The names that the pattern binds, in the function's order.
    std::vector<Local const*> parameters;
};

/// The names of the parameters of `handle`.
struct HandlerNames {
    std::string message;
    std::string acknowledgement; // empty if `handle` has no such parameter
    bool waits = false;          // `handle` returns a task
};

/// Returns whether the arm may get a message that has a `Reply`.
bool matches_reply_field(Arm const& arm)
{
    return std::ranges::any_of(arm.cases, [](Case const* one) { return one->reply_field >= 0; });
}

bool is_plain_binding(Pattern const* pattern)
{
    return pattern && pattern->kind == PatternKind::binding && !as<BindingPattern>(*pattern).inner;
}

/// Returns whether the pattern needs the same code for each case that it matches.
bool ignores_fields(Pattern const& pattern)
{
    if (pattern.kind == PatternKind::either) {
        return std::ranges::all_of(as<ManyPattern>(pattern).elements,
                                   [](Pattern const* one) { return ignores_fields(*one); });
    }
    if (pattern.kind == PatternKind::case_) {
        return std::ranges::all_of(as<CasePattern>(pattern).elements, [](Pattern const* field) {
            return !field || field->kind == PatternKind::wildcard;
        });
    }
    return pattern.kind == PatternKind::wildcard || is_plain_binding(&pattern);
}

/// A case of a protocol, and the name of the C++ variable that holds the message.
struct Subject {
    TypeRef protocol = nullptr;
    Case const& one;
    std::string const& message;
};

/// Generates the body of an actor's `handle`, which chooses the arm for a message.
class Dispatch {
public:
    Dispatch(ModuleContext& module, Actor const& actor, std::vector<LoweredArm> const& arms,
             HandlerNames const& names, LocalNames& locals)
        : module_(module), actor_(actor), arms_(arms), names_(names), locals_(locals)
    {}

    Stmts run()
    {
        if (actor_.protocols.empty()) {
            return choose_value();
        }
        Stmts body;
        std::vector<TypeRef> protocols = actor_.protocols;
        if (actor_.workflow) {
            std::erase(protocols, actor_.workflow->protocol);
            if (protocols.empty()) {
                return handle_in_runtime(cpp::name(names_.message));
            }
            TypeRef const workflow = actor_.workflow->protocol;
            body.push_back(
                cpp::if_(cpp::call(fmt::format("janus::holds<{}>", module_.spell(workflow)),
                                   {cpp::name(names_.message)}),
                         handle_in_runtime(message_of(workflow))));
        }
        bool may_be_unhandled = false;
        if (actor_.protocols.size() == 1) {
            body = choose_case(actor_.message, names_.message, may_be_unhandled);
        } else if (protocols.size() == 1) {
            cpp::append(body, choose_case_of(protocols[0], may_be_unhandled));
        } else {
            body.push_back(choose_protocol(protocols, may_be_unhandled));
        }
        if (may_be_unhandled) {
            add_unhandled(body);
        } else if (names_.waits && !ends_with_return(body)) {
            body.push_back(nothing_to_await()); // never reached, but g++ cannot tell
        }
        return body;
    }

private:
    static bool ends_with_return(Stmts const& body)
    {
        return !body.empty() && body.back().kind == cpp::StmtKind::return_;
    }

    /// Returns the message of one protocol, for an actor that has several.
    cpp::Expr message_of(TypeRef protocol) const
    {
        return cpp::call(fmt::format("janus::as<{}>", module_.spell(protocol)),
                         {cpp::name(names_.message)});
    }

    Stmts handle_in_runtime(cpp::Expr workflow_message) const
    {
        cpp::Expr handling = cpp::call("janus::workflow_handle", {std::move(workflow_message)});
        if (names_.waits) {
            return {cpp::expression(std::move(handling)), nothing_to_await()};
        }
        return {cpp::jump("return", std::move(handling))};
    }

    void add_unhandled(Stmts& body) const
    {
        std::vector<cpp::Expr> arguments{cpp::name(names_.message)};
        if (actor_.has_effects_in_guards) {
            arguments.push_back(cpp::name("true")); // for the parameter `maybe_executed`
        }
        body.push_back(cpp::expression(cpp::call("janus::unhandled", std::move(arguments))));
        if (names_.waits) {
            body.push_back(nothing_to_await());
        }
    }

    /// Reserves a name for the reference to a message of this protocol or case.
    std::string name_for(std::string_view type)
    {
        std::string const plain = snake_case(type);
        bool const is_free = !locals_.is_taken(plain) && !plain.ends_with('_');
        return locals_.make(is_free ? plain : temporary_name(type, "message"));
    }

    static cpp::Stmt nothing_to_await() { return cpp::jump("return", cpp::construct("", {})); }

    /// Returns the code that chooses among the cases of one protocol. Sets `may_be_unhandled` if a
    /// message may match no arm.
    Stmts choose_case(TypeRef protocol_type, std::string const& message, bool& may_be_unhandled)
    {
        Variants const& protocol = *protocol_type->variants;
        std::string const type = module_.spell(protocol_type);
        cpp::Stmt choice = cpp::statement(cpp::StmtKind::switch_);
        choice.value = cpp::call("janus::which", {cpp::name(message)});
        cpp::SwitchCase unmatched;
        std::vector<LoweredArm const*> previous; // the arms of the last entry of the switch
        for (Case const& one : protocol.cases) {
            std::string const label = fmt::format("{}::Case::{}", type, case_name(one, protocol));
            std::vector<LoweredArm const*> matching;
            for (LoweredArm const& arm : arms_) {
                auto const& cases = arm.arm->cases;
                if (std::find(cases.begin(), cases.end(), &one) != cases.end()) {
                    matching.push_back(&arm);
                }
            }
            if (matching.empty()) {
                unmatched.labels.push_back(label);
                continue;
            }
            if (matching == previous && std::ranges::all_of(matching, [](LoweredArm const* arm) {
                    return ignores_fields(*arm->arm->pattern);
                })) {
                choice.cases.back().labels.push_back(label);
                continue;
            }
            previous = matching;
            cpp::SwitchCase entry;
            entry.labels.push_back(label);
            locals_.open();
            bool const done = add_arms_of_case({protocol_type, one, message}, matching, entry.body);
            locals_.close();
            if (!done) {
                entry.body.push_back(cpp::statement(cpp::StmtKind::break_));
                may_be_unhandled = true;
            }
            choice.cases.push_back(std::move(entry));
        }
        if (!unmatched.labels.empty()) {
            unmatched.body.push_back(cpp::statement(cpp::StmtKind::break_));
            may_be_unhandled = true;
            choice.cases.push_back(std::move(unmatched));
        }
        Stmts body;
        if (choice.cases.size() != 1) {
            body.push_back(std::move(choice));
            return body;
        }
        // All messages reach the same code, so there is nothing to switch on.
        body = std::move(choice.cases[0].body);
        if (body.back().kind == cpp::StmtKind::break_) {
            body.pop_back();
        }
        return body;
    }

    /// Works like `choose_case`, for one of several protocols.
    Stmts choose_case_of(TypeRef protocol, bool& may_be_unhandled)
    {
        locals_.open();
        std::string const part = name_for(protocol->variants->name);
        Stmts body = choose_case(protocol, part, may_be_unhandled);
        locals_.close();
        if (cpp::mentions(body, part)) {
            body.insert(body.begin(), cpp::declare("auto&", part, message_of(protocol)));
        }
        return body;
    }

    /// Returns the switch over some of the protocols of an actor that has several.
    cpp::Stmt choose_protocol(std::vector<TypeRef> const& protocols, bool& may_be_unhandled)
    {
        cpp::Stmt choice = cpp::statement(cpp::StmtKind::switch_);
        choice.value = cpp::method(cpp::field(cpp::name(names_.message), "value"), "index", {});
        for (TypeRef const protocol : protocols) {
            cpp::SwitchCase entry;
            entry.labels.push_back(std::to_string(std::ranges::find(actor_.protocols, protocol) -
                                                  actor_.protocols.begin()));
            entry.body = choose_case_of(protocol, may_be_unhandled);
            if (!ends_with_return(entry.body)) {
                entry.body.push_back(cpp::statement(cpp::StmtKind::break_));
            }
            choice.cases.push_back(std::move(entry));
        }
        cpp::SwitchCase none;
        none.body.push_back(cpp::statement(cpp::StmtKind::break_));
        choice.cases.push_back(std::move(none));
        return choice;
    }

    FunctionShape shape_of_guards() const
    {
        FunctionShape shape{.throws_errors = true, .actor = &actor_};
        shape.returns_task = names_.waits;
        return shape;
    }

    /// Dispatches messages that are plain values, such as numbers.
    Stmts choose_value()
    {
        std::string const& message = names_.message;
        Stmts body;
        for (LoweredArm const& arm : arms_) {
            Body tester(module_, locals_, shape_of_guards());
            bind_members(module_, actor_, tester);
            Bindings bindings;
            tester.test(*arm.arm->pattern, cpp::name(message), bindings);
            if (add_arm_call(arm, message, tester, bindings, body)) {
                return body;
            }
        }
        add_unhandled(body);
        return body;
    }

    /// Tries the arms for one case in order. Returns true if one of them always matches.
    bool add_arms_of_case(Subject const& subject, std::vector<LoweredArm const*> const& matching,
                          Stmts& body)
    {
        Case const& one = subject.one;
        std::string const type = case_type(module_, subject.protocol, one);
        cpp::Expr const payload =
            cpp::call(fmt::format("janus::as<{}>", type), {cpp::name(subject.message)});
        std::vector<cpp::Expr> fields;
        std::string names_text;
        if (binds_all_fields(one, matching)) {
            auto const& pattern = as<CasePattern>(*matching[0]->arm->pattern);
            for (Pattern const* element : pattern.elements) {
                std::string const name = locals_.take(as<BindingPattern>(*element).local->name);
                names_text += (names_text.empty() ? "" : ", ") + name;
                fields.push_back(cpp::name(name));
            }
            body.push_back(cpp::declare("auto&", fmt::format("[{}]", names_text), payload));
            return try_arms(subject, matching, payload, fields, body);
        }
        std::string const name = name_for(one.name);
        bool const always_matches = try_arms(subject, matching, cpp::name(name), {}, body);
        if (cpp::mentions(body, name)) {
            body.insert(body.begin(), cpp::declare("auto&", name, payload));
        }
        return always_matches;
    }

    bool try_arms(Subject const& subject, std::vector<LoweredArm const*> const& matching,
                  cpp::Expr const& payload, std::vector<cpp::Expr> const& fields, Stmts& body)
    {
        for (LoweredArm const* arm : matching) {
            for (Pattern* pattern : alternatives(subject.one, *arm->arm->pattern)) {
                Body tester(module_, locals_, shape_of_guards());
                bind_members(module_, actor_, tester);
                Bindings bindings;
                bind_payload(subject, *pattern, payload, fields, tester, bindings);
                if (add_arm_call(*arm, subject.message, tester, bindings, body)) {
                    return true;
                }
            }
        }
        return false;
    }

    /// `| n(1) | n(2) =>` is tried once for each alternative of the case.
    static std::vector<Pattern*> alternatives(Case const& one, Pattern& pattern)
    {
        if (pattern.kind != PatternKind::either) {
            return {&pattern};
        }
        std::vector<Pattern*> found;
        for (Pattern* alternative : as<ManyPattern>(pattern).elements) {
            bool const other = alternative->kind == PatternKind::case_ &&
                               as<CasePattern>(*alternative).case_ != &one;
            if (!other) {
                found.push_back(alternative);
            }
        }
        return found;
    }

    /// Returns whether the case has a single arm, and that arm binds every field to a name.
    static bool binds_all_fields(Case const& one, std::vector<LoweredArm const*> const& matching)
    {
        Pattern const& pattern = *matching[0]->arm->pattern;
        if (matching.size() != 1 || pattern.kind != PatternKind::case_ || one.fields.empty()) {
            return false;
        }
        auto const& elements = as<CasePattern>(pattern).elements;
        return std::ranges::all_of(elements, is_plain_binding);
    }

    /// Adds the conditions and bindings of a pattern for one case. `fields` are the names of a
    /// structured binding of the payload, or are empty if there is none.
    void bind_payload(Subject const& subject, Pattern& pattern, cpp::Expr const& payload,
                      std::vector<cpp::Expr> const& fields, Body& tester, Bindings& bindings)
    {
        if (pattern.kind == PatternKind::binding && as<BindingPattern>(pattern).inner) {
            auto& named = as<BindingPattern>(pattern);
            bool const any = named.local->type->kind == TypeKind::one_of;
            bindings.locals.emplace_back(named.local,
                                         cpp::name(any ? names_.message : subject.message));
            return bind_payload(subject, *named.inner, payload, fields, tester, bindings);
        }
        if (pattern.kind != PatternKind::case_) {
            return tester.test(pattern, cpp::name(names_.message), bindings);
        }
        auto const& made = as<CasePattern>(pattern);
        for (std::size_t i = 0; i < made.elements.size(); ++i) {
            if (!made.elements[i]) {
                continue;
            }
            Field const& field = subject.one.fields[i];
            cpp::Expr held = fields.empty() ? cpp::field(payload, module_.field(field)) : fields[i];
            if (field.boxed) {
                held = cpp::prefix("*", std::move(held));
            }
            tester.test(*made.elements[i], held, bindings);
        }
    }

    /// Adds `if (…) { return on_Case(…); }`. Returns true if the arm needs no condition.
    bool add_arm_call(LoweredArm const& lowered, std::string const& message, Body& tester,
                      Bindings& bindings, Stmts& body)
    {
        Arm& arm = *lowered.arm;
        if (actor_.message_local) {
            tester.bind(actor_.message_local, cpp::name(names_.message));
        }
        for (auto const& [local, path] : bindings.locals) {
            tester.bind(local, path);
        }
        bool const guard_leaves = arm.guard && leaves(*arm.guard);
        if (arm.guard && !guard_leaves) {
            bindings.conditions.push_back(tester.lower_guard(*arm.guard));
        }
        std::vector<cpp::Expr> arguments;
        // A message that is passed on whole must still be whole, so nothing is moved out of it.
        bool const takes_any_reply = arm.acknowledgement && matches_reply_field(arm);
        bool keeps_message = arm.names_message || takes_any_reply;
        // A local may name all of the message, or its part `message` for one of several protocols.
        for (auto const& [local, path] : bindings.locals) {
            keeps_message =
                keeps_message || (path.kind == cpp::ExprKind::name && bindings.locals.size() > 1 &&
                                  (path.text == names_.message || path.text == message));
        }
        if (arm.names_message) {
            arguments.push_back(cpp::name(names_.message));
        }
        for (Local const* parameter : lowered.parameters) {
            auto const found = std::find_if(
                bindings.locals.begin(), bindings.locals.end(),
                [&](auto const& entry) { return entry.first->name == parameter->name; });
            cpp::Expr value = found->second;
            // The rest of a list pattern is a temporary, so it needs no `std::move`.
            bool const is_temporary =
                is_rest_of_list(value) ||
                (value.kind == cpp::ExprKind::call && value.parts[0].kind == cpp::ExprKind::member);
            bool const keep = is_scalar(parameter->type) || keeps_message || is_temporary;
            arguments.push_back(keep ? value : cpp::move(value));
        }
        if (takes_any_reply) {
            arguments.push_back(cpp::call("janus::any_reply", {cpp::name(names_.message)}));
        } else if (arm.acknowledgement) {
            arguments.push_back(cpp::move(cpp::name(names_.acknowledgement)));
        }
        Stmts calling = call(arm, cpp::call(lowered.function, std::move(arguments)));
        if (guard_leaves) {
            calling = tester.lower_guard_with_jump(*arm.guard, std::move(calling));
        }
        if (bindings.conditions.empty()) {
            cpp::append(body, std::move(calling));
            return !guard_leaves;
        }
        body.push_back(cpp::if_(all_of(std::move(bindings.conditions)), std::move(calling)));
        return false;
    }

    std::string resume_after(Arm const& arm) const
    {
        std::string errors;
        for (TypeRef error : arm.resumes) {
            errors += (errors.empty() ? "" : ", ") + module_.spell(error);
        }
        return fmt::format("janus::resume_after<{}>", errors);
    }

    Stmts call(Arm const& arm, cpp::Expr called) const
    {
        Stmts made;
        if (arm.keeps_state) {
            made.push_back(cpp::expression(cpp::call("janus::state_unchanged", {})));
        }
        if (!arm.suspends && !arm.resumes.empty()) {
            cpp::Lambda handling;
            handling.captures.push_back("&");
            handling.body.push_back(cpp::expression(std::move(called)));
            called = cpp::call(resume_after(arm),
                               {cpp::name(names_.message), cpp::lambda(std::move(handling))});
        }
        if (arm.suspends && !arm.resumes.empty()) {
            called = cpp::call(resume_after(arm), {cpp::name(names_.message), std::move(called)});
        }
        if (arm.suspends || !names_.waits) {
            made.push_back(cpp::jump("return", std::move(called)));
            return made;
        }
        made.push_back(cpp::expression(std::move(called)));
        made.push_back(nothing_to_await());
        return made;
    }

    ModuleContext& module_;
    Actor const& actor_;
    std::vector<LoweredArm> const& arms_;
    HandlerNames const& names_;
    LocalNames& locals_;
};

// -- The member functions

/// Adds the member functions that receive messages to the class of one actor.
class Handler {
public:
    Handler(ModuleContext& module, Actor& actor, cpp::Actor& made)
        : module_(module), actor_(actor), made_(made), taken_(module.names.members(&actor))
    {
        for (Arm const& arm : actor.arms) {
            waits_ = waits_ || arm.suspends;
            acknowledges_ = acknowledges_ || (arm.acknowledgement && !matches_reply_field(arm));
        }
    }

    void run()
    {
        std::vector<std::string> const names = arm_names(module_, actor_);
        // The first arms of a workflow describe `janus::workflow_handle` to the analyses.
        std::size_t const first =
            actor_.workflow ? actor_.workflow->protocol->variants->cases.size() : 0;
        for (std::size_t at = first; at < names.size(); ++at) {
            add_arm(actor_.arms[at], names[at]);
        }
        if (inherits_run()) {
            return;
        }
        if (!actor_.arms.empty()) {
            made_.functions.push_back(handle());
        }
        if (actor_.message_body) {
            made_.functions.push_back(message_function());
        }
        if (actor_.after_body) {
            add_after();
        }
        std::ranges::move(functions_, std::back_inserter(made_.functions));
        add_receive_loop();
    }

private:
    /// Returns whether `janus::WorkflowGrain::run` suffices. A view would need `handle`.
    bool inherits_run() const
    {
        return actor_.workflow && actor_.protocols.size() == 1 && arms_.empty() &&
               !actor_.after_body && std::ranges::none_of(actor_.exposed, &ExposedCase::is_view);
    }

    std::string free_name(std::string name)
    {
        std::string const stem = name;
        NameSet const& declared = module_.names.declared(&module_.module);
        for (int number = 2; taken_.contains(name) || declared.contains(name); ++number) {
            name = fmt::format("{}_{}", stem, number);
        }
        taken_.insert(name);
        return name;
    }

    void add_arm(Arm& arm, std::string const& function)
    {
        LoweredArm lowered;
        lowered.arm = &arm;
        lowered.function = free_name(spell_name(function));
        LocalNames names = names_around(module_, &actor_);
        cpp::Function made;
        made.owner = made_.name;
        made.name = lowered.function;
        made.result = arm.suspends ? "janus::Task<>" : "void";
        made.place = arm.span.begin;
        made.written = arm.span;
        Body body(module_, names,
                  {.coroutine = arm.suspends,
                   .throws_errors = true,
                   .actor = &actor_,
                   .reductions = arm.reductions});
        bind_members(module_, actor_, body);
        LocalUsage usage = local_usage_in(*arm.body);
        if (arm.names_message) {
            add_message(*actor_.message_local, usage, body, names, made);
        }
        Bindings bindings;
        body.test(*arm.pattern, cpp::name("message"), bindings);
        LocalUsage const in_guard = arm.guard ? local_usage_in(*arm.guard) : LocalUsage{};
        for (auto const& [local, path] : bindings.locals) {
            // A reply is passed even if only the guard uses it, so that it ends with the arm.
            if (usage.uses(local) || !in_guard.uses(local) || may_hold_reply(local->type)) {
                add_parameter(*local, usage, body, names, made, lowered);
            }
        }
        if (arm.acknowledgement) {
            std::string const name = names.take(arm.acknowledgement->name);
            body.bind(arm.acknowledgement, cpp::name(name), /*owned=*/true);
            made.parameters.push_back({"janus::Reply<void>", name});
        }
        made.body = body.lower(*arm.body, std::move(usage));
        made.comments = module_.comments.take_around(arm.span);
        if (!arm.head.empty()) {
            made.comments.push_back(fmt::format("// | {} =>", module_.comments.text(arm.head)));
        }
        functions_.push_back(std::move(made));
        arms_.push_back(std::move(lowered));
    }

    /// Adds the whole message as a parameter, for an arm whose body or guard names it.
    void add_message(Local const& local, LocalUsage const& usage, Body& body, LocalNames& names,
                     cpp::Function& made)
    {
        std::string const name = names.take(local.name);
        made.parameters.push_back({module_.spell(local.type), name, !usage.uses(&local)});
        body.bind(&local, cpp::name(name), /*owned=*/true);
    }

    void add_parameter(Local const& local, LocalUsage const& usage, Body& body, LocalNames& names,
                       cpp::Function& made, LoweredArm& lowered)
    {
        std::string const type = module_.spell(local.type);
        std::string const name = names.take(local.name);
        made.parameters.push_back({type, name, !usage.uses(&local)});
        lowered.parameters.push_back(&local);
        body.bind(&local, cpp::name(name), /*owned=*/true);
        if (local.shared_cell) {
            module_.unsupported(local.span, "changing a pattern's variable in a closure");
        }
    }

    cpp::Function handle()
    {
        cpp::Function made;
        made.owner = made_.name;
        made.name = "handle";
        made.result = waits_ ? "janus::Task<>" : "void";
        if (waits_) {
            made.comments.push_back("// Returns the task of the matching arm, or an empty task if "
                                    "that arm never waits.");
        }
        LocalNames names = names_around(module_, &actor_);
        names.around(taken_);
        std::string const message = names.make("message");
        made.parameters.push_back({made_.message + "&", message});
        std::string acknowledgement;
        if (acknowledges_) {
            acknowledgement = names.make("acknowledgement");
            made.parameters.push_back({"janus::Reply<void>", acknowledgement});
        }
        made.place = actor_.arms.front().span.begin;
        HandlerNames const handler_names{message, acknowledgement, waits_};
        made.body = Dispatch(module_, actor_, arms_, handler_names, names).run();
        for (cpp::Parameter& parameter : made.parameters) {
            parameter.maybe_unused = !cpp::mentions(made.body, parameter.name);
        }
        return made;
    }

    cpp::Function message_function()
    {
        LocalNames names = names_around(module_, &actor_);
        cpp::Function made;
        made.owner = made_.name;
        made.name = "handle";
        bool const waits = actor_.message_suspends;
        made.result = waits ? "janus::Task<std::int64_t>" : "std::int64_t";
        made.comments.push_back("// Handles one message. A result other than 0 stops the actor.");
        made.place = actor_.message_body->span.begin;
        made.written = actor_.message_body->span;
        TypeRef const result = actor_.stop_code;
        Body body(module_, names,
                  {.result = result, .coroutine = waits, .throws_errors = true, .actor = &actor_});
        bind_members(module_, actor_, body);
        LocalUsage const usage = local_usage_in(*actor_.message_body);
        Local const& local = *actor_.message_local;
        // The checker calls the message `__msg` if the program gives it no name.
        std::string const name = names.take(local.name == "__msg" ? "message" : local.name);
        body.bind(&local, cpp::name(name), /*owned=*/true);
        made.parameters.push_back({made_.message + "&", name, !usage.uses(&local)});
        made.body = body.lower(*actor_.message_body);
        return made;
    }

    void add_after()
    {
        LocalNames names = names_around(module_, &actor_);
        cpp::Function made;
        made.owner = made_.name;
        made.name = after_ = free_name("on_timeout");
        made.result = actor_.after_suspends ? "janus::Task<>" : "void";
        made.place = actor_.after_body->span.begin;
        made.written = actor_.after_body->span;
        made.comments.push_back(
            "// The `after` clause, which runs when no message arrives in time.");
        Body body(module_, names,
                  {.coroutine = actor_.after_suspends, .throws_errors = true, .actor = &actor_});
        bind_members(module_, actor_, body);
        made.body = body.lower(*actor_.after_body);
        functions_.push_back(std::move(made));
    }

    /// Generates the body of the loop in `run`, which receives and handles one message.
    void add_receive_loop()
    {
        LocalNames names = names_around(module_, &actor_);
        made_.inbox = names.make("inbox");
        std::string const message = names.make("message");
        bool const handles = !actor_.arms.empty() || actor_.message_body;
        cpp::Expr const inbox = cpp::name(made_.inbox);
        Stmts body;
        cpp::Expr received = cpp::name(message);
        if (actor_.after_body) {
            std::string const option = names.make("received");
            receive_for(option, names, body);
            received = cpp::prefix("*", cpp::name(option));
        } else {
            body.push_back(cpp::declare(made_.message + "&", message,
                                        cpp::prefix("co_await ", cpp::method(inbox, "next", {}))));
        }
        std::vector<cpp::Expr> arguments{received};
        if (acknowledges_) {
            arguments.push_back(cpp::method(inbox, "acknowledgement", {}));
        }
        cpp::Expr call = cpp::call(handles ? "handle" : "janus::unhandled", std::move(arguments));
        if (actor_.message_body) {
            stop_on_nonzero_result(std::move(call), names, body);
        } else if (handles && waits_) {
            std::string const handled = names.make("handled");
            body.push_back(cpp::declare("janus::Task<>", handled, std::move(call)));
            body.push_back(cpp::expression(cpp::prefix("co_await ", cpp::name(handled))));
        } else {
            body.push_back(cpp::expression(std::move(call)));
        }
        made_.loop = std::move(body);
    }

    /// Calls the body of a `receive` without arms, and stops the actor unless the result is 0.
    void stop_on_nonzero_result(cpp::Expr call, LocalNames& names, Stmts& body)
    {
        std::string const code = names.make("code");
        if (actor_.message_suspends) {
            std::string const handled = names.make("handled");
            body.push_back(cpp::declare("auto", handled, std::move(call)));
            call = cpp::prefix("co_await ", cpp::name(handled));
        }
        body.push_back(cpp::declare("std::int64_t const", code, std::move(call)));
        body.push_back(cpp::if_(cpp::binary("!=", cpp::name(code), cpp::name("0")),
                                {cpp::expression(cpp::call("janus::stop_self", {}))}));
    }

    void receive_for(std::string const& option, LocalNames& names, Stmts& body)
    {
        Body timeout(module_, names, {.coroutine = true, .throws_errors = true, .actor = &actor_});
        bind_members(module_, actor_, timeout);
        Stmts before;
        cpp::Expr limit = timeout.lower_value(*actor_.after_timeout, before);
        cpp::append(body, std::move(before));
        cpp::Expr waiting = cpp::method(cpp::name(made_.inbox), "receive_for",
                                        {as_time(*actor_.after_timeout, std::move(limit))});
        body.push_back(cpp::declare(fmt::format("janus::Option<{}>", made_.message), option,
                                    cpp::prefix("co_await ", std::move(waiting))));
        Stmts idle;
        if (actor_.after_suspends) {
            std::string const waited = names.make("timed_out");
            idle.push_back(cpp::declare("janus::Task<>", waited, cpp::call(after_, {})));
            idle.push_back(cpp::expression(cpp::prefix("co_await ", cpp::name(waited))));
        } else {
            idle.push_back(cpp::expression(cpp::call(after_, {})));
        }
        idle.push_back(cpp::statement(cpp::StmtKind::continue_));
        body.push_back(cpp::if_(cpp::method(cpp::name(option), "is_none", {}), std::move(idle)));
    }

    ModuleContext& module_;
    Actor& actor_;
    cpp::Actor& made_;
    NameSet taken_;
    std::vector<LoweredArm> arms_;
    std::vector<cpp::Function> functions_;
    std::string after_;
    bool waits_ = false;
    bool acknowledges_ = false;
};

} // namespace

void lower_handler(ModuleContext& module, Actor& actor, cpp::Actor& made)
{
    Handler(module, actor, made).run();
}

} // namespace janus::lowering
