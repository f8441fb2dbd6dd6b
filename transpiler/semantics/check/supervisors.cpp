// Checks the children, options and code of supervisors, and finds those that contain themselves.

#include "semantics/check/definitions.hpp"

#include "semantics/check/body/body_checker.hpp"
#include "semantics/declare/actor_annotations.hpp"
#include "semantics/declare/annotations.hpp"
#include "semantics/declare/declarations.hpp"

namespace janus::semantics {

// -- declarations

namespace {

/// The options seen so far on one supervisor or child, with their locations.
using GivenOptions = std::unordered_map<std::string_view, Span>;

/// Returns the option `node:` of a child, or null.
ast::Option const* node_option(ast::Child const& syntax)
{
    auto const found = std::ranges::find_if(
        syntax.options, [](ast::Option const& option) { return option.name.text == "node"; });
    return found != syntax.options.end() ? &*found : nullptr;
}

/// Reads the functions, the children and the options of one supervisor, and checks their code.
class SupervisorReader {
public:
    SupervisorReader(Environment& environment, Supervisor& supervisor,
                     ast::Supervisor const& syntax, ModuleScope& scope)
        : environment_(environment), supervisor_(supervisor), syntax_(syntax), scope_(scope)
    {}

    void functions()
    {
        for (ast::SupervisorMember const& member : syntax_.members) {
            if (!member.function) {
                continue;
            }
            ast::Function const& syntax = *member.function;
            if (!syntax.body) {
                environment_.report(Code::P0015, syntax.span,
                                    "a supervisor's function needs a body");
                continue;
            }
            Function* made =
                make_function(environment_, syntax, scope_, FunctionKind::actor_method);
            made->supervisor = &supervisor_;
            resolve_function(environment_, *made, syntax, {&scope_, {}, nullptr});
            supervisor_.functions.push_back(made);
        }
    }

    void children()
    {
        for (ast::SupervisorMember const& member : syntax_.members) {
            if (member.child) {
                child(*member.child);
            }
        }
    }

    void bodies()
    {
        for (Function* function : supervisor_.functions) {
            check_function(environment_, *function);
        }
        GivenOptions given;
        for (ast::Option const& one : syntax_.header_options) {
            if (check_not_repeated(given, one)) {
                option(one);
            }
        }
        std::size_t next = 0;
        for (ast::SupervisorMember const& member : syntax_.members) {
            if (member.option && check_not_repeated(given, *member.option)) {
                option(*member.option);
            }
            if (member.child) {
                // The entry is searched for, because a child with an unknown name has none.
                for (std::size_t at = next; at < supervisor_.children.size(); ++at) {
                    if (supervisor_.children[at].span == member.child->span) {
                        child_body(supervisor_.children[at], *member.child);
                        next = at + 1;
                        break;
                    }
                }
            }
        }
        if (supervisor_.strategy == Strategy::one_for_one) {
            return;
        }
        for (ChildSpec const& child : supervisor_.children) {
            if (child.pool) {
                environment_.report(
                    diagnostic(Code::P0010, child.span, "a pool needs the strategy `one_for_one`"));
            }
        }
    }

private:
    void child(ast::Child const& syntax)
    {
        ChildSpec made;
        made.span = syntax.span;
        ModuleScope* scope = &scope_;
        for (std::size_t at = 0; at + 1 < syntax.path.size(); ++at) {
            Symbol const part = scope->find_before(syntax.path[at].text, syntax.path[at + 1].text);
            record_symbol(environment_, syntax.path[at].span, part);
            record_qualifier(environment_, syntax.path[at + 1].span, part);
            if (part.kind == SymbolKind::module) {
                scope = part.module;
            }
        }
        ast::Name const name = syntax.path.back();
        Symbol const symbol = scope->find(name.text);
        record_symbol(environment_, name.span, symbol);
        if (symbol.kind == SymbolKind::actor) {
            made.actor = symbol.actor;
        } else if (symbol.kind == SymbolKind::supervisor) {
            made.supervisor = symbol.supervisor;
        } else if (symbol || name.text != "os_process") {
            Names const names = names_where(scope_, [](Symbol const& each) {
                return each.kind == SymbolKind::actor || each.kind == SymbolKind::supervisor;
            });
            Diagnostic problem{
                symbol ? Code::S2001 : Code::S0001, name.span,
                symbol ? fmt::format("`{}` is not an actor, a grain or a supervisor", name.text)
                       : fmt::format("undefined actor `{}`", name.text)};
            suggest_nearest(problem, name.text, names);
            environment_.report(std::move(problem));
            return;
        }
        type_arguments(made, syntax);
        decide_if_remote(made, syntax, symbol);
        GivenOptions given;
        for (ast::Option const& option : syntax.options) {
            if (check_not_repeated(given, option)) {
                child_option(made, option);
            }
        }
        if (made.id.empty()) {
            made.id = std::string(name.text);
            std::size_t count = 1;
            for (ChildSpec const& earlier : supervisor_.children) {
                if (earlier.id == made.id || earlier.id.starts_with(std::string(name.text) + "#")) {
                    ++count;
                }
            }
            if (count > 1) {
                made.id += "#" + std::to_string(count);
            }
        }
        for (ChildSpec const& earlier : supervisor_.children) {
            if (earlier.id == made.id) {
                environment_.report(
                    diagnostic(Code::S0008, syntax.span, "two children have the id `{}`", made.id)
                        .at(earlier.span, "first used here"));
            }
        }
        supervisor_.children.push_back(std::move(made));
    }

    /// Reads the type arguments in `child Box[i64](3)`. They must be written, because they are not
    /// inferred for a child.
    void type_arguments(ChildSpec& child, ast::Child const& syntax)
    {
        std::size_t const wanted = child.actor ? child.actor->generics.size() : 0;
        if (syntax.generics.size() != wanted) {
            std::string_view const name = syntax.path.back().text;
            environment_.report(
                diagnostic(Code::S2001, syntax.span, "`{}` takes {}, {} given", name,
                           count_with_noun(wanted, "type argument"), syntax.generics.size())
                    .suggest(wanted == 0
                                 ? "remove the type arguments"
                                 : fmt::format("write the type arguments, as in `child {}[i64](…)`",
                                               name)));
        }
        TypeContext const context{&scope_, {}, nullptr};
        TypeReader reader{environment_, context};
        for (ast::Type const* type : syntax.generics) {
            child.type_arguments.push_back(reader.read(type));
        }
        child.type_arguments.resize(wanted, environment_.error_type());
    }

    void child_option(ChildSpec& child, ast::Option const& option)
    {
        std::string_view const name = option.name.text;
        if (name == "restart") {
            child.restart =
                static_cast<RestartPolicy>(choose(option, {"permanent", "transient", "temporary"}));
        } else if (name == "id") {
            if (auto const* text = ast::get_if<ast::StringLiteral>(option.value)) {
                child.id = std::string(text->value);
            } else {
                environment_.report(Code::S2001, option.value->span,
                                    "the id of a child must be a string literal");
            }
        } else if (name == "significant") {
            child.significant = flag(option).value_or(false);
        } else if (name == "restart_on_pledge") {
            child.restart_on_pledge = flag(option).value_or(false);
        } else if (name == "kind") {
            child.pool = choose(option, {"worker", "pool"}) == 1;
        } else if (name == "shutdown") {
            std::string_view const word = option_word(option.value);
            if (word == "brutal_kill") {
                child.shutdown = ChildSpec::Shutdown::brutal_kill;
            } else if (word == "infinity") {
                child.shutdown = ChildSpec::Shutdown::infinity;
            }
        } else if (name != "start_timeout" && name != "node") {
            unknown_option(option, {"restart", "id", "significant", "shutdown", "start_timeout",
                                    "kind", "restart_on_pledge", "node"});
        }
    }

    void decide_if_remote(ChildSpec& child, ast::Child const& syntax, Symbol const& target)
    {
        ast::Option const* const node = node_option(syntax);
        if (child.actor && !child.actor->grain) {
            child.is_remote = node != nullptr || !node_capabilities(*child.actor).empty();
            child.actor->is_remote = child.actor->is_remote || child.is_remote;
        } else if (node != nullptr) {
            environment_.report(misplaced_node_option(target, node->name.span));
        }
    }

    void option(ast::Option const& option)
    {
        std::string_view const name = option.name.text;
        if (name == "strategy") {
            supervisor_.strategy = static_cast<Strategy>(
                choose(option, {"one_for_one", "one_for_all", "rest_for_one"}));
        } else if (name == "max_restarts") {
            supervisor_.max_restarts = number(option.value);
        } else if (name == "max_seconds") {
            supervisor_.max_seconds = time(option.value);
        } else if (name == "backoff") {
            backoff(option);
        } else if (name == "auto_shutdown") {
            supervisor_.auto_shutdown = static_cast<AutoShutdown>(
                choose(option, {"never", "any_significant", "all_significant"}));
        } else {
            unknown_option(option,
                           {"strategy", "max_restarts", "max_seconds", "backoff", "auto_shutdown"});
        }
    }

    void backoff(ast::Option const& option)
    {
        if (option_word(option.value) == "none") {
            supervisor_.no_backoff = true;
            return;
        }
        auto const* call = ast::get_if<ast::Call>(option.value);
        if (!call || option_word(call->callee) != "exponential") {
            environment_.report(
                diagnostic(Code::S2001, option.value->span,
                           "`backoff` must be `none` or `exponential(base_ms, cap_ms)`"));
            return;
        }
        for (ast::Argument const& argument : call->arguments) {
            if (argument.name.text == "jitter") {
                BodyChecker body = checker();
                supervisor_.backoff_jitter =
                    body.check(argument.value, environment_.scalar(TypeKind::f64));
                body.finish();
            } else if (argument.name.text == "reset_after") {
                supervisor_.backoff_reset_ms = time(argument.value);
            } else {
                supervisor_.backoff.push_back(time(argument.value));
            }
        }
        if (supervisor_.backoff.size() != 2) {
            environment_.report(Code::S2001, option.value->span,
                                "`exponential` takes two numbers: base and cap in milliseconds");
        }
    }

    void child_body(ChildSpec& child, ast::Child const& syntax)
    {
        if (child.significant && child.restart == RestartPolicy::permanent) {
            environment_.report(diagnostic(Code::P0010, syntax.span,
                                           "a significant child must be transient or temporary"));
        }
        for (ast::Option const& option : syntax.options) {
            if (option.name.text == "shutdown" &&
                child.shutdown == ChildSpec::Shutdown::milliseconds) {
                child.shutdown_ms = time(option.value);
            }
            if (option.name.text == "start_timeout") {
                child.start_timeout_ms = time(option.value);
            }
        }
        if (!child.actor && !child.supervisor) {
            return process_arguments(child, syntax);
        }
        if (child.is_remote) {
            ast::Option const* const node = node_option(syntax);
            BodyChecker body = checker();
            child.node = body.parts.spawning.node_choice(node != nullptr ? node->value : nullptr);
            body.finish();
        }
        if (child.pool) {
            return;
        }
        std::vector<Local*> const& parameters =
            child.actor ? child.actor->parameters : child.supervisor->parameters;
        BodyChecker body = checker();
        child.arguments = body.parts.spawning.constructor_arguments(
            parameters, syntax.arguments, describe_child(child), syntax.span,
            substitution_of(child));
        body.finish();
    }

    /// Checks the arguments of `child os_process("program", ["argument"])`.
    void process_arguments(ChildSpec& child, ast::Child const& syntax)
    {
        if (child.pool) {
            environment_.report(
                diagnostic(Code::P0010, syntax.span, "an `os_process` child cannot be a pool")
                    .suggest("declare one child for each process"));
        }
        BodyChecker body = checker();
        TypeRef const text = environment_.string();
        TypeRef const wanted[] = {text, environment_.list(text)};
        bool plain = !syntax.arguments.empty() && syntax.arguments.size() <= 2;
        for (ast::Argument const& argument : syntax.arguments) {
            plain = plain && argument.value && !argument.name;
        }
        if (!plain) {
            environment_.report(
                diagnostic(Code::S2001, syntax.span,
                           "`os_process` takes a program and a list of its arguments")
                    .suggest(
                        "write `child os_process(\"grep\", [\"-n\", \"word\"]), id: \"grep\"`"));
            return;
        }
        for (std::size_t at = 0; at < syntax.arguments.size(); ++at) {
            child.arguments.push_back(body.check(syntax.arguments[at].value, wanted[at]));
        }
        body.finish();
    }

    Expr* number(ast::Expr const* value)
    {
        BodyChecker body = checker();
        Expr* made = body.check(value, environment_.scalar(TypeKind::i64));
        body.finish();
        return made;
    }

    Expr* time(ast::Expr const* value)
    {
        BodyChecker body = checker();
        Expr* made = body.parts.expressions.check_time(value);
        body.finish();
        return made;
    }

    /// Returns the index of the option's value in `words`. Reports any other value and returns 0.
    std::size_t choose(ast::Option const& option, std::vector<std::string_view> const& words)
    {
        std::string_view const word = option_word(option.value);
        auto const found = std::ranges::find(words, word);
        if (found != words.end()) {
            return static_cast<std::size_t>(found - words.begin());
        }
        auto problem = diagnostic(Code::S2001, option.value ? option.value->span : option.span,
                                  "`{}` must be {}", option.name.text, option_choices(words));
        suggest_nearest(problem, word, words);
        environment_.report(std::move(problem));
        return 0;
    }

    std::optional<bool> flag(ast::Option const& option)
    {
        if (auto const* value = ast::get_if<ast::BoolLiteral>(option.value)) {
            return value->value;
        }
        environment_.report(Code::S2001, option.value->span,
                            fmt::format("`{}` must be `true` or `false`", option.name.text));
        return std::nullopt;
    }

    void unknown_option(ast::Option const& option, std::vector<std::string_view> known)
    {
        auto problem =
            diagnostic(Code::P0010, option.name.span, "there is no option `{}`", option.name.text);
        std::string_view const name = option.name.text;
        bool const of_child = name == "restart" || name == "shutdown" || name == "significant";
        if (of_child && std::ranges::find(known, "strategy") != known.end()) {
            problem.suggest(fmt::format("set this option on a child: `child Worker, {}: …`", name));
        } else if (!suggest_nearest(problem, name, known)) {
            problem.note(fmt::format("the options are {}", option_choices(known)));
        }
        environment_.report(std::move(problem));
    }

    bool check_not_repeated(GivenOptions& given, ast::Option const& option)
    {
        auto const [earlier, added] = given.emplace(option.name.text, option.span);
        if (!added) {
            environment_.report(
                diagnostic(Code::S0008, option.name.span, "`{}` is given twice", option.name.text)
                    .at(earlier->second, "first given here"));
        }
        return added;
    }

    BodyChecker checker() { return BodyChecker{environment_, scope_, supervisor_}; }

    Environment& environment_;
    Supervisor& supervisor_;
    ast::Supervisor const& syntax_;
    ModuleScope& scope_;
};

} // namespace

std::string describe_child(ChildSpec const& child)
{
    return child.actor ? fmt::format("actor `{}`", child.actor->name)
                       : fmt::format("supervisor `{}`", child.supervisor->name);
}

Substitution substitution_of(ChildSpec const& child)
{
    Substitution made;
    for (std::size_t at = 0; at < child.type_arguments.size(); ++at) {
        made[child.actor->generics[at].type->number] = child.type_arguments[at];
    }
    return made;
}

void resolve_supervisor(Environment& environment, Supervisor& supervisor,
                        ast::Supervisor const& syntax, ModuleScope& scope)
{
    SupervisorReader reader{environment, supervisor, syntax, scope};
    reader.functions();
    reader.children();
}

void check_supervisor(Environment& environment, Supervisor& supervisor,
                      ast::Supervisor const& syntax, ModuleScope& scope)
{
    SupervisorReader{environment, supervisor, syntax, scope}.bodies();
}

// -- cycles

namespace {

/// Reports a supervisor that is among its own descendants.
class CycleFinder {
public:
    explicit CycleFinder(Environment& environment) : environment_(environment) {}

    void visit(Supervisor const& supervisor)
    {
        if (!seen_.insert(&supervisor).second) {
            return;
        }
        open_.push_back(&supervisor);
        for (ChildSpec const& child : supervisor.children) {
            // A pool starts empty, so it may contain one of its ancestors.
            if (!child.supervisor || child.pool) {
                continue;
            }
            auto const again = std::ranges::find(open_, child.supervisor);
            if (again != open_.end()) {
                report(child, again);
            } else {
                visit(*child.supervisor);
            }
        }
        open_.pop_back();
    }

private:
    using Path = std::vector<Supervisor const*>;

    void report(ChildSpec const& child, Path::const_iterator first)
    {
        std::string path;
        for (auto at = first; at != open_.end(); ++at) {
            path += fmt::format("`{}` starts ", (*at)->name);
        }
        std::string_view const name = child.supervisor->name;
        environment_.report(diagnostic(Code::S4003, child.span,
                                       "supervisor `{}` would start itself recursively", name)
                                .note(fmt::format("{}`{}`", path, name))
                                .suggest("remove the child, or declare it with `kind: pool`"));
    }

    Environment& environment_;
    std::unordered_set<Supervisor const*> seen_;
    Path open_;
};

} // namespace

void check_supervisor_cycles(Environment& environment)
{
    CycleFinder finder{environment};
    for (Supervisor const& supervisor : environment.program.supervisors) {
        finder.visit(supervisor);
    }
}

} // namespace janus::semantics
