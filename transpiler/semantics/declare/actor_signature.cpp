// Resolves the signatures of actors, grains and workflows: their messages, parameters and fields.

#include "semantics/declare/actor_signature.hpp"

#include "semantics/declare/declarations.hpp"

#include "semantics/advice/candidates.hpp"
#include "semantics/declare/actor_annotations.hpp"
#include "semantics/declare/columns.hpp"
#include "semantics/program/posts.hpp"
#include "semantics/program/report.hpp"

namespace janus::semantics {

Local* add_state(Environment& environment, Actor& actor, Field const& field)
{
    Local* local = environment.make_local(field.name, field.span, field.type);
    local->kind = LocalKind::state;
    local->mutable_ = field.mutable_;
    local->is_secret = field.is_secret;
    local->names_grain = field.initial && names_grain(*field.initial);
    actor.state.push_back(field);
    actor.state_locals.push_back(local);
    return local;
}

ast::Hook const* find_hook(ast::Actor const& syntax, ast::HookKind kind)
{
    for (ast::ActorMember const& member : syntax.members) {
        if (member.hook && member.hook->kind == kind) {
            return member.hook;
        }
    }
    return nullptr;
}

// -- missing message types

/// Returns the case that an arm matches, or an empty name for a literal or a catch-all binding.
static ast::Name named_case(ModuleScope const& scope, ast::ReceiveArm const& arm)
{
    auto const* path = ast::get_if<ast::PathPattern>(arm.pattern);
    if (!path) {
        return {};
    }
    ast::Name const name = path->path.back();
    bool const sure = path->leading_dot || path->positional || path->named;
    return sure || (begins_like_type(name.text) && !scope.find(name.text)) ? name : ast::Name{};
}

static ast::Name first_case(ModuleScope const& scope, ast::Actor const& actor)
{
    for (ast::ActorMember const& member : actor.members) {
        if (member.receive) {
            for (ast::ReceiveArm const& arm : member.receive->arms) {
                if (ast::Name const name = named_case(scope, arm)) {
                    return name;
                }
            }
        }
    }
    return {};
}

/// Returns the name of a message type that has this case, or an empty string.
static std::string_view protocol_with(ModuleScope const& scope, std::string_view name)
{
    Names const found = names_where(scope, [name](Symbol const& symbol) {
        if (symbol.kind != SymbolKind::variants || symbol.variants->kind != VariantsKind::message) {
            return false;
        }
        auto const& cases = symbol.variants->cases;
        return std::ranges::any_of(cases, [name](Case const& one) { return one.name == name; });
    });
    return found.empty() ? std::string_view{} : found.front();
}

/// Reports S2002 and returns true if an actor without a message type matches cases.
static bool report_missing_protocol(Environment& environment, ModuleScope const& scope,
                                    ast::Actor const& actor)
{
    ast::Name const name = first_case(scope, actor);
    if (!name) {
        return false;
    }
    std::string_view const protocol = protocol_with(scope, name.text);
    auto problem = diagnostic(Code::S2002, actor.name.span, "`{}` does not declare a message type",
                              actor.name.text);
    problem.at(name.span, "the type of this case is unknown");
    if (protocol.empty()) {
        problem.suggest(
            fmt::format("declare `message {0}Msg {{ {1}, … }}`, and write `implements {0}Msg` here",
                        actor.name.text, name.text));
    } else {
        problem.suggest(fmt::format("write `implements {}` here", protocol));
        if (actor.generics.empty() && actor.clauses.empty()) {
            // The clause follows the name, or the `)` of the parameters.
            Span head = actor.parameters.empty() ? actor.name.span : actor.parameters.back().span;
            head.end += !actor.has_parameters ? 0U : actor.parameters.empty() ? 2U : 1U;
            problem.fix({insert_after(head, fmt::format(" implements {}", protocol))});
        }
    }
    environment.report(std::move(problem));
    return true;
}

// -- workflows

static std::optional<Diagnostic> find_unfit_workflow(Actor const& actor, ast::Actor const& syntax)
{
    auto const problem = [&](std::string text, std::string help) {
        return Diagnostic{Code::S7001, actor.span, std::move(text)}.suggest(std::move(help));
    };
    if (!actor.grain) {
        return problem("only a grain can be a workflow",
                       fmt::format("declare `grain {}`", actor.name));
    }
    if (!find_hook(syntax, ast::HookKind::on_run)) {
        return problem(fmt::format("the workflow `{}` has no `on_run`", actor.name),
                       "add `on_run(input) do … end`");
    }
    if (!actor.generics.empty()) {
        return problem("a workflow cannot have type parameters",
                       "declare a workflow for each type, and let them call one generic function");
    }
    if (actor.options.persist != Persist::turn) {
        return problem("a workflow must be stored after every turn", "remove `@persist`");
    }
    if (std::ranges::any_of(syntax.members, [](ast::ActorMember const& member) {
            return member.receive && member.receive->body;
        })) {
        return problem("the `receive` of a workflow needs arms",
                       "write `receive do | Case => … end`");
    }
    return std::nullopt;
}

/// Returns whether the grain leaves the names of the compiler's fields free.
static bool check_workflow_names(Environment& environment, ast::Actor const& syntax)
{
    static constexpr std::string_view reserved[] = {"status", "step",   "error",
                                                    "input",  "output", "frame"};
    bool is_free = true;
    auto const check = [&](ast::Name name) {
        if (std::ranges::count(reserved, name.text) != 0) {
            is_free = false;
            environment.report(diagnostic(Code::S7001, name.span,
                                          "every workflow already has a field `{}`", name.text)
                                   .suggest("choose another name"));
        }
    };
    std::ranges::for_each(syntax.parameters, check, &ast::Parameter::name);
    for (ast::ActorMember const& member : syntax.members) {
        ast::Stmt const* const field = member.state ? member.state->statement : nullptr;
        if (auto const* const var = ast::get_if<ast::Var>(field)) {
            check(var->name);
        } else if (auto const* const let = ast::get_if<ast::Let>(field)) {
            check(ast::single_name(let->pattern));
        }
        if (auto const* const was =
                field ? find_annotation(member.state->annotations, "was") : nullptr) {
            check({annotation_text(was), was->span});
        }
    }
    return is_free;
}

/// The program may read `status`, so it is declared now. The translation adds the other fields.
static void declare_workflow_columns(Environment& environment, Actor& grain)
{
    Span const place{grain.span.file, grain.span.begin, grain.span.begin};
    TypeRef const status = environment.types.variants(environment.builtins.workflow_status);
    auto* const initial = environment.make<EnumCase>();
    *initial = {{ExprKind::enum_case, place, status}, &status->variants->cases.front()};
    add_state(environment, grain, {"status", place, status, initial})->mutable_ = false;
    grain.columns = {{"status", place, status},
                     {"step", place, environment.string()},
                     {"error", place, environment.string()}};
    grain.indexes = {{"status", {"status"}, place}};
}

/// Sets `Actor::workflow` and adds its columns, or reports why the actor cannot be a workflow. The
/// actor's protocols and annotations must be known.
static void resolve_workflow(Environment& environment, Actor& actor, ast::Actor const& syntax)
{
    auto const protocol =
        std::ranges::find(actor.protocols, environment.builtins.workflow, &Type::variants);
    if (protocol == actor.protocols.end()) {
        ast::Hook const* const hook = find_hook(syntax, ast::HookKind::on_run);
        if (hook && actor.message != environment.error_type()) {
            environment.report(
                diagnostic(Code::S7001, hook->name.span, "only a workflow can have `on_run`")
                    .suggest(fmt::format("write `grain {}(…) implements Workflow[In, Out]`, with "
                                         "the types of its input and its result",
                                         actor.name)));
        }
        return;
    }
    actor.workflow = Workflow{*protocol};
    if (auto problem = find_unfit_workflow(actor, syntax)) {
        return environment.report(*std::move(problem));
    }
    actor.posts = true;
    if (check_workflow_names(environment, syntax)) {
        declare_workflow_columns(environment, actor);
    }
}

// -- actors and grains

namespace {

/// A default method, and the trait it comes from.
struct Inherited {
    Function* method = nullptr;
    TypeRef trait = nullptr; // of kind dyn
};

/// Resolves the protocols, the traits and the parameters of one actor.
class ActorSignature {
public:
    ActorSignature(Environment& environment, Actor& actor, ast::Actor const& syntax,
                   ModuleScope& scope)
        : environment_(environment), actor_(actor), syntax_(syntax), scope_(scope)
    {}

    void run()
    {
        actor_.generics = make_generics(environment_, syntax_.generics, context_);
        context_.generics = actor_.generics;
        for (ast::Clause const& one : syntax_.clauses) {
            for (ast::Type const* type : one.types) {
                clause(one.kind, type);
            }
        }
        parameters();
        if (actor_.protocols.size() == 1) {
            actor_.message = actor_.protocols.front();
        } else if (actor_.protocols.size() > 1) {
            actor_.message = environment_.types.composite(TypeKind::one_of, actor_.protocols);
            actor_.protocols.assign(actor_.message->arguments.begin(), // in the type's order
                                    actor_.message->arguments.end());
        } else if (!actor_.message && report_missing_protocol(environment_, scope_, syntax_)) {
            actor_.message = environment_.error_type();
        } else if (!actor_.message) {
            for (ast::ActorMember const& member : syntax_.members) {
                if (member.receive) {
                    actor_.message = environment_.scalar(TypeKind::i64);
                }
            }
        }
        functions();
        check_traits();
        read_actor_annotations(environment_, actor_, syntax_.annotations);
        stored_name();
        resolve_workflow(environment_, actor_, syntax_);
        resolve_columns(environment_, actor_, syntax_, context_);
    }

private:
    void clause(ast::ClauseKind kind, ast::Type const* type)
    {
        auto const* named = ast::get_if<ast::NamedType>(type);
        if (!named) {
            environment_.report(Code::P0010, type->span, "this must name a message or a trait");
            return;
        }
        std::string_view const name = named->path.back().text;
        Symbol const symbol = scope_.find(name);
        if (!symbol && (name == "Storage" || name == "Caching")) {
            return mixin(*named, name);
        }
        if (symbol.kind == SymbolKind::trait) {
            TypeRef const trait = TypeReader{environment_, context_}.trait(*type);
            if (trait->kind == TypeKind::dyn) {
                trait_methods(trait, type->span);
            }
            return;
        }
        if (std::string_view const near = nearest_name(name, {"Storage", "Caching"});
            !symbol && kind == ast::ClauseKind::with && !near.empty()) {
            auto problem = diagnostic(Code::S0003, type->span, "undefined type `{}`", name);
            environment_.report(
                problem.suggest(fmt::format("did you mean `{}`?", near), std::string(near)));
            return;
        }
        TypeRef const protocol = TypeReader{environment_, context_}.read(type);
        if (protocol->kind == TypeKind::error) {
            // The messages are unknown. The error type keeps the arms from being reported too.
            actor_.message = protocol;
            return;
        }
        if (kind == ast::ClauseKind::with || protocol->kind != TypeKind::variants ||
            protocol->variants->payload_free) {
            environment_.report(diagnostic(Code::P0010, type->span,
                                           "`{}` is not a message protocol", to_string(protocol))
                                    .suggest(fmt::format("declare it with `message {} {{ … }}`",
                                                         to_string(protocol))));
            return;
        }
        add_protocol(protocol, type->span);
    }

    void mixin(ast::NamedType const& type, std::string_view name)
    {
        TypeReader reader{environment_, context_};
        if (!actor_.grain && name == "Storage") {
            environment_.report(
                diagnostic(Code::P0010, type.span, "`{}` can only be used in a grain", name)
                    .suggest(fmt::format("declare `grain {}`", actor_.name)));
            return;
        }
        if (name == "Storage") {
            actor_.storage = true;
            return;
        }
        actor_.cache_key =
            type.arguments.size() == 2 ? reader.read(type.arguments[0]) : environment_.string();
        actor_.cache_value = type.arguments.size() == 2
                                 ? reader.read(type.arguments[1])
                                 : environment_.types.structure(environment_.builtins.bytes);
    }

    void trait_methods(TypeRef trait, Span span)
    {
        if (std::ranges::find(traits_, trait) != traits_.end()) {
            return;
        }
        traits_.push_back(trait);
        for (TypeRef const super : trait->trait->supertraits) {
            trait_methods(substitute(environment_.types, super, trait_arguments(trait)), span);
        }
        for (Function* wanted : trait->trait->methods) {
            if (declares_function(wanted->name)) {
                continue;
            }
            if (!environment_.function_syntax[wanted].syntax->body) {
                environment_.report(diagnostic(Code::S0010, syntax_.name.span,
                                               "`{}` does not implement `{}` of trait `{}`",
                                               actor_.name, wanted->name, trait_name(trait))
                                        .at(wanted->span, "declared here"));
                continue;
            }
            auto const other = std::ranges::find_if(inherited_, [&](Inherited const& earlier) {
                return earlier.method->name == wanted->name;
            });
            if (other == inherited_.end()) {
                inherited_.push_back({wanted, trait});
            } else {
                environment_.report(
                    diagnostic(Code::S0008, span, "`{}` is inherited from both `{}` and `{}`",
                               wanted->name, trait_name(other->trait), trait_name(trait))
                        .suggest(fmt::format("write `func {}` in the actor", wanted->name))
                        .at(other->method->span, "also declared here"));
            }
        }
    }

    bool declares_function(std::string_view method) const
    {
        return std::ranges::any_of(syntax_.members, [&](ast::ActorMember const& member) {
            return member.function && member.function->name.text == method;
        });
    }

    void add_protocol(TypeRef protocol, Span span)
    {
        auto& all = actor_.protocols;
        auto const same = std::ranges::find_if(
            all, [protocol](TypeRef one) { return one->variants == protocol->variants; });
        if (same == all.end()) {
            return all.push_back(protocol);
        }
        if (*same == protocol) {
            return environment_.report(
                Code::S0008, span,
                fmt::format("protocol `{}` is named twice", to_string(protocol)));
        }
        environment_.report(
            diagnostic(Code::S0006, span,
                       "`{}` has the same messages as `{}`, so patterns would be ambiguous",
                       to_string(protocol), to_string(*same))
                .suggest("declare a separate protocol for one of the two"));
    }

    /// Returns whether the parameter names the protocol, as in `actor Counter(msg: CounterMsg)`.
    /// It must be the only parameter, and the actor must have no `implements` clause.
    bool binds_protocol(ast::Parameter const& parameter)
    {
        for (ast::Clause const& one : syntax_.clauses) {
            if (one.kind == ast::ClauseKind::implements) {
                return false;
            }
        }
        auto const* named = ast::get_if<ast::NamedType>(parameter.type);
        if (syntax_.parameters.size() != 1 || !named || named->path.size() != 1) {
            return false;
        }
        Symbol const symbol = scope_.find(named->path[0].text);
        if (symbol.kind != SymbolKind::variants || symbol.variants->payload_free) {
            return false;
        }
        VariantsKind const kind = symbol.variants->kind;
        return kind == VariantsKind::message ||
               (kind != VariantsKind::error && actor_.protocols.empty());
    }

    void parameters()
    {
        TypeReader reader{environment_, context_};
        for (ast::Parameter const& parameter : syntax_.parameters) {
            TypeRef const type =
                parameter.type ? reader.read(parameter.type) : environment_.error_type();
            if (!parameter.type) {
                environment_.report(
                    Code::S2002, parameter.span,
                    fmt::format("parameter `{}` needs a type", parameter.name.text));
            }
            Local* local = environment_.make_local(parameter.name.text, parameter.name.span, type);
            if (parameter.type && binds_protocol(parameter)) {
                if (type->kind == TypeKind::variants) {
                    add_protocol(type, parameter.span);
                }
                local->kind = LocalKind::parameter;
                actor_.message_local = local;
                continue;
            }
            if (parameter.value) {
                environment_.parameter_defaults[local] = {parameter.value, &scope_};
            }
            local->kind = LocalKind::actor_parameter;
            for (Local const* earlier : actor_.parameters) {
                if (earlier->name == local->name) {
                    environment_.report(
                        Code::S0008, local->span,
                        fmt::format("parameter `{}` is declared twice", local->name));
                }
            }
            actor_.parameters.push_back(local);
        }
    }

    void functions()
    {
        for (ast::ActorMember const& member : syntax_.members) {
            if (member.function && member.function->body) {
                add_function(*member.function, context_);
            }
        }
        for (Inherited const& one : inherited_) {
            FunctionSyntax const origin = environment_.function_syntax[one.method];
            TypeContext context = inside_trait(context_, one.trait);
            context.scope = origin.scope;
            add_function(*origin.syntax, context)->inherited = true;
        }
    }

    /// Adds a function of the actor; a `self` without a type is the actor itself.
    Function* add_function(ast::Function const& syntax, TypeContext const& context)
    {
        ast::Function const* written = &syntax;
        if (!syntax.parameters.empty() && syntax.parameters[0].name.text == "self" &&
            !syntax.parameters[0].type) {
            auto* bare = environment_.make<ast::Function>();
            *bare = syntax;
            bare->parameters = syntax.parameters.subspan(1);
            written = bare;
        }
        Function* made =
            make_function(environment_, *written, *context.scope, FunctionKind::actor_method);
        made->actor = &actor_;
        resolve_function(environment_, *made, *written, context);
        environment_.function_syntax[made].outer_generics = context.generics;
        actor_.functions.push_back(made);
        return made;
    }

    /// Checks that the actor's own functions have the signatures that its traits declare.
    void check_traits()
    {
        for (TypeRef const trait : traits_) {
            Substitution const arguments = trait_arguments(trait);
            auto const substituted = [&](TypeRef type) {
                return type ? substitute(environment_.types, type, arguments) : nullptr;
            };
            for (Function const* wanted : trait->trait->methods) {
                for (Function const* own : actor_.functions) {
                    if (own->name != wanted->name || own->inherited) {
                        continue;
                    }
                    std::size_t const skip =
                        wanted->parameters.empty() || !wanted->parameters[0]->self ? 0 : 1;
                    bool fits = own->parameters.size() + skip == wanted->parameters.size();
                    for (std::size_t at = 0; fits && at < own->parameters.size(); ++at) {
                        fits = own->parameters[at]->type ==
                               substituted(wanted->parameters[at + skip]->type);
                    }
                    fits = fits && (!own->result || !wanted->result ||
                                    own->result == substituted(wanted->result));
                    if (!fits) {
                        environment_.report(
                            diagnostic(Code::S2001, own->span,
                                       "`{}` does not match its signature in trait `{}`", own->name,
                                       trait_name(trait))
                                .at(wanted->span, "declared here"));
                    }
                }
            }
        }
    }

    void stored_name()
    {
        if (!actor_.options.stored_name.empty() || !scope_.module) {
            return;
        }
        std::string path = scope_.module->path;
        std::replace(path.begin(), path.end(), '/', '.');
        actor_.options.stored_name = fmt::format("{}.{}", path, actor_.name);
    }

    Environment& environment_;
    Actor& actor_;
    ast::Actor const& syntax_;
    ModuleScope& scope_;
    TypeContext context_{&scope_, {}, nullptr};
    std::vector<TypeRef> traits_; // of kind dyn
    std::vector<Inherited> inherited_;
};

} // namespace

void resolve_actor(Environment& environment, Actor& actor, ast::Actor const& syntax,
                   ModuleScope& scope)
{
    ActorSignature{environment, actor, syntax, scope}.run();
}

} // namespace janus::semantics
