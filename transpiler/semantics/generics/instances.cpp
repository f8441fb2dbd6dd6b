// Decides whether types meet requirements, for each definition and for each of its instances.

#include "semantics/generics/instances.hpp"

#include "semantics/environment/grain_keys.hpp"
#include "semantics/environment/lost_errors.hpp"
#include "semantics/environment/traits.hpp"
#include "semantics/environment/zero_values.hpp"
#include "semantics/program/literal_rules.hpp"
#include "semantics/program/report.hpp"
#include "semantics/program/sendable.hpp"
#include "semantics/program/value_parts.hpp"

#include <fmt/ranges.h>

namespace janus::semantics {

// -- rules
// This is the one place that decides whether types meet a requirement, for plain code and for
// instances of generic code alike. Used by one thread.

namespace {

struct RequirementOutcome {
    std::optional<Diagnostic> problem;     // at the span of the requirement; null if it is met
    std::vector<Requirement> consequences; // further requirements that meeting this one brings
};

bool names_anonymous_struct(TypeRef type)
{
    return is_anonymous_struct(type) ||
           std::ranges::any_of(type->arguments, names_anonymous_struct);
}

/// The rules that depend on a single type.
class TypeRules {
public:
    using Problem = std::optional<Diagnostic>;

    TypeRules(Environment& environment, TypeRef type, Span span)
        : environment_(environment), type_(type), span_(span)
    {}

    Problem operator()(need::ZeroValue const& need) const
    {
        Problem found =
            because(why_no_zero_value(environment_.types, type_), Code::S2002, "has no zero value");
        if (!found) {
            return found;
        }
        std::erase(found->notes, found->message);
        return found->suggest(need.variable.empty()
                                  ? "give the elements an initial value: `[value; count]`"
                                  : fmt::format("give `{}` an initial value", need.variable));
    }

    Problem operator()(need::Sendable const& need) const
    {
        Problem found = because(why_not_sendable(type_), Code::S3002, "is not sendable");
        if (found && need.is_in_error) {
            found->note("an error may be passed to another actor, such as a supervisor");
        }
        return found;
    }

    Problem operator()(need::BlockingArgument) const
    {
        // A C++ object is locked during the call, and a closure checks where it runs.
        auto const rule = [](ValuePart part) -> PartVerdict {
            TypeRef const held = part.type;
            if (held->kind == TypeKind::function || held->extern_type ||
                is_library_type(held, {"ActorRef", "GrainRef"})) {
                return AcceptPart{};
            }
            if (is_single_threaded(held) || held->kind == TypeKind::dyn) {
                return RejectPart{fmt::format("`{}` refers to data that other tasks may change",
                                              to_string(held))};
            }
            return InspectPart{};
        };
        Problem found = because(find_rejected_part(environment_.types, type_, rule), Code::S3002,
                                "cannot be passed to a `@blocking` function");
        if (found) {
            found->suggest("pass a list or another plain value, as `&mut` if C++ changes it");
        }
        return found;
    }

    Problem operator()(need::RemoteArgument const& need) const
    {
        auto const reason = why_not_encodable(environment_.types, type_);
        if (!reason) {
            return std::nullopt;
        }
        return problem(Code::S3002,
                       fmt::format("the argument `{}` of `{}` cannot be sent to another node",
                                   need.parameter->name, need.actor->name))
            .note(*reason)
            .note("an actor with `node` or `@requires` may start on another node")
            .suggest("pass plain data or an `ActorRef`, and make the value in `on_start`")
            .at(need.parameter->span, "declared here");
    }

    Problem operator()(need::Storable const& need) const
    {
        Problem found = because(why_not_storable(type_), Code::S3002,
                                need.is_session ? "cannot be replicated" : "cannot be stored");
        if (found && need.is_session) {
            found->suggest("a session is encoded like stored state; tag the field "
                           "`Volatile.Ephemeral`, and set it again after each activation");
        }
        if (found && need.may_be_transient) {
            found->suggest("write `@transient` before the field to leave it out");
        }
        if (!found && need.is_in_name && names_anonymous_struct(type_)) {
            return problem(Code::S3002, "an anonymous struct cannot be a type argument of a grain")
                .note("the grain would lose its stored state whenever a field is added or renamed")
                .suggest("declare a struct with these fields");
        }
        if (!found && need.is_key) {
            return because(why_not_grain_key(environment_.types, type_), Code::S3002,
                           "cannot be the key of a grain");
        }
        return found;
    }

    Problem operator()(need::CanonicalKey) const
    {
        return because(why_key_is_ambiguous(environment_, type_), Code::S2040,
                       "cannot be the key of a grain");
    }

    Problem operator()(need::TableKey) const
    {
        Problem found = because(why_not_table_key(environment_, type_), Code::S3030,
                                "cannot be the key of a table");
        if (found) {
            found->suggest("use a number, `bool`, `char`, `String`, `Bytes`, `Duration`, "
                           "`Timestamp`, or a tuple of those");
        }
        return found;
    }

    Problem operator()(need::FitsLiteral const& need) const
    {
        if (literal_fits(*need.literal, type_)) {
            return std::nullopt;
        }
        return problem(Code::S2001, fmt::format("the literal does not fit `{}`", name()));
    }

    Problem operator()(need::IntegerOperand const& need) const
    {
        if (is_integer(type_) || type_->kind == TypeKind::character || is_unknown()) {
            return std::nullopt;
        }
        return problem(Code::S0005,
                       fmt::format("`{}` needs an integer, found `{}`", need.operation, name()));
    }

    Problem operator()(need::JsonEncodable) const
    {
        return because(why_not_json_encodable(environment_.types, type_), Code::S2030,
                       "cannot be written as JSON");
    }

    Problem operator()(need::JsonDecodable) const
    {
        return because(why_not_json_decodable(environment_.types, type_), Code::S2030,
                       "cannot be read from JSON");
    }

    Problem operator()(need::SqlValue) const
    {
        return because(why_not_sql_value(type_), Code::S2036, "cannot be a parameter of SQL");
    }

    Problem operator()(need::SqlRow) const
    {
        return because(why_not_sql_row(environment_.types, type_), Code::S2036,
                       "cannot be a row of SQL");
    }

    Problem operator()(need::ErrorType) const
    {
        if (is_error_type(type_) || is_unknown()) {
            return std::nullopt;
        }
        return problem(Code::S2001, fmt::format("`{}` is not an error type", name()))
            .note("the second type of a result must be an error type")
            .suggest("declare one with `error Name { … }`, or use `Error.any_name()`");
    }

    Problem operator()(need::Droppable) const
    {
        if (!may_hold_error(environment_.builtins, type_)) {
            return std::nullopt;
        }
        Diagnostic found =
            problem(Code::S2010, fmt::format("a `{}` is dropped, so its error is ignored", name()));
        return found.suggest("handle the error first, or write `_ = …` where the value is dropped");
    }

    template <class Other> Problem operator()(Other const&) const { return std::nullopt; }

private:
    std::string name() const { return to_string(type_); }

    bool is_unknown() const
    {
        return type_->kind == TypeKind::parameter || type_->kind == TypeKind::error;
    }

    Diagnostic problem(Code code, std::string message) const
    {
        return {code, span_, std::move(message)};
    }

    Problem because(std::optional<std::string> reason, Code code, std::string_view lack) const
    {
        if (!reason) {
            return std::nullopt;
        }
        return problem(code, fmt::format("`{}` {}", name(), lack)).note(std::move(*reason));
    }

    Environment& environment_;
    TypeRef type_;
    Span span_;
};

/// The rules that involve impls. An impl may be generic, and so bring requirements of its own.
class ImplRules {
public:
    ImplRules(Environment& environment, ChangingCalls const& changing,
              Requirement const& requirement)
        : environment_(environment), changing_(changing), types_(requirement.types),
          type_(types_[0]), span_(requirement.span)
    {}

    void operator()(need::Printable const& need)
    {
        if (std::string wrong = format_error(need.format, type_); !wrong.empty()) {
            return fail({Code::S2001, span_, std::move(wrong)});
        }
        use_own_operations(environment_.builtins.display);
    }

    void operator()(need::Bound const& need)
    {
        TypeRef const trait = types_[1];
        if (!implements(trait)) {
            return fail(unsatisfied(trait, need.required_by));
        }
        if (is_built_in(*trait->trait)) {
            return use_built_in_trait(*trait->trait);
        }
        if (auto const found = find_impl(environment_, type_, trait)) {
            for (TypeParameter const& parameter : found->impl->generics) {
                for (TypeRef const bound : parameter.type->bounds) {
                    follow(need, {substitute(environment_.types, parameter.type, found->arguments),
                                  substitute(environment_.types, bound, found->arguments)});
                }
            }
        }
        for (TypeRef const super : supertraits(trait)) {
            follow(need::Bound{trait->trait->name}, {type_, super});
        }
    }

    void operator()(need::TraitObject)
    {
        TypeRef const trait = types_[1];
        follow(need::Bound{"&dyn"}, types_);
        for (Function const* const method : trait->trait->methods) {
            if (is_dynamic(*method)) {
                if (Function const* const own = implementation(*method, trait)) {
                    outcome.consequences.push_back(instance_of(*own, type_, {}, span_));
                }
            }
        }
        for (TypeRef const super : supertraits(trait)) {
            if (!is_built_in(*super->trait)) {
                follow(need::TraitObject{}, {type_, super});
            }
        }
    }

    void operator()(need::TraitMethod const& need)
    {
        Function const& method = *need.method;
        if (type_->kind == TypeKind::dyn && implies(*type_->trait, *types_[1]->trait)) {
            if (!is_dynamic(method)) {
                fail(diagnostic(Code::S2001, span_, "`{}` cannot be called through `{}`",
                                method.name, to_string(type_))
                         .note("it has type parameters, mentions `Self` or takes no `self`"));
            }
            return;
        }
        Function const* const own = implementation(method, types_[1]);
        if (!own) {
            // An impl that lacks the method has been reported where it is declared.
            if (method.derived || !find_impl(environment_, type_, types_[1])) {
                fail(unsatisfied(types_[1], method.name));
            }
            return;
        }
        outcome.consequences.push_back(
            instance_of(*own, type_, std::span{types_}.subspan(2), span_));
    }

    void operator()(need::UnchangedReceiver const& need)
    {
        if (changing_.changes(*need.method, type_, types_.size() > 1 ? types_[1] : nullptr)) {
            fail(cannot_change(*need.method, *need.receiver));
        }
    }

    template <class Other> void operator()(Other const&) {}

    RequirementOutcome outcome;

private:
    void fail(Diagnostic problem) { outcome.problem = std::move(problem); }

    void follow(Need need, std::vector<TypeRef> types)
    {
        outcome.consequences.push_back({need, std::move(types), span_});
    }

    /// An impl of a subtrait does not provide the methods of its supertraits.
    bool implements(TypeRef trait) const
    {
        bool const needs_impl = !is_built_in(*trait->trait) && !trait->trait->methods.empty() &&
                                type_->kind != TypeKind::dyn && type_->kind != TypeKind::never;
        return needs_impl ? find_impl(environment_, type_, trait).has_value()
                          : satisfies(environment_, type_, trait);
    }

    Diagnostic unsatisfied(TypeRef trait, std::string_view required_by) const
    {
        return diagnostic(Code::S2003, span_,
                          "type `{}` does not satisfy trait bound `{}` required by `{}`",
                          to_string(type_), trait_name(trait), required_by)
            .suggest(missing_impl(environment_, type_, trait->trait));
    }

    std::vector<TypeRef> supertraits(TypeRef trait) const
    {
        std::vector<TypeRef> found;
        for (TypeRef const super : trait->trait->supertraits) {
            found.push_back(substitute(environment_.types, super, trait_arguments(trait)));
        }
        return found;
    }

    Function const* implementation(Function const& method, TypeRef trait) const
    {
        auto const found = find_impl(environment_, type_, trait);
        return found ? method_of(*found->impl, method) : nullptr;
    }

    void use_built_in_trait(Trait const& trait)
    {
        use_own_operations(&trait);
        if (&trait == environment_.builtins.hash) {
            use_own_operations(environment_.builtins.eq);
        }
    }

    /// Comparing, hashing or printing a value calls the methods that its parts have for that.
    void use_own_operations(Trait const* trait)
    {
        find_rejected_part(environment_.types, type_, [&](ValuePart part) -> PartVerdict {
            if (Function const* const own = own_operation(environment_, part.type, trait)) {
                outcome.consequences.push_back(instance_of(*own, part.type, {}, span_));
                return AcceptPart{};
            }
            bool const is_opaque = is_handle(part.type) || part.type->kind == TypeKind::dyn ||
                                   part.type->kind == TypeKind::function;
            return is_opaque ? PartVerdict{AcceptPart{}} : InspectPart{};
        });
    }

    Environment& environment_;
    ChangingCalls const& changing_;
    std::vector<TypeRef> const& types_;
    TypeRef type_;
    Span span_;
};

/// Checks what can be told from the types alone, without following calls. A type parameter is
/// assumed to meet every requirement.
std::optional<Diagnostic> check_types(Environment& environment, Requirement const& requirement)
{
    return std::visit(TypeRules{environment, requirement.types[0], requirement.span},
                      requirement.need);
}

/// Checks a requirement whose types have no type parameters, and finds the impls that it uses.
/// A `need::Instance` is always met; the caller checks the requirements of that instance.
RequirementOutcome check_requirement(Environment& environment, ChangingCalls const& changing,
                                     Requirement const& requirement)
{
    if (std::optional<Diagnostic> problem = check_types(environment, requirement)) {
        return {std::move(problem), {}};
    }
    ImplRules rules{environment, changing, requirement};
    std::visit(rules, requirement.need);
    return std::move(rules.outcome);
}

// -- instances

/// A definition that instantiates itself to this depth is assumed to grow without end.
constexpr std::size_t max_recursive_instances = 64;

/// More uses than this between the first use and an unmet requirement are not listed.
constexpr std::size_t max_listed_uses = 4;

bool has_type_parameters(Requirement const& requirement)
{
    return std::ranges::any_of(requirement.types, [](TypeRef type) { return type->open; });
}

/// Reports at most one error and one warning for each place, because one wrong type often breaks
/// several rules.
class OncePerPlace {
public:
    explicit OncePerPlace(Environment& environment) : environment_(environment) {}

    void report(Diagnostic problem)
    {
        if (places_.emplace(problem.span.file, problem.span.begin, problem.severity).second) {
            environment_.report(std::move(problem));
        }
    }

private:
    Environment& environment_;
    std::set<std::tuple<std::uint32_t, std::uint32_t, diagnostics::Severity>> places_;
};

/// Follows the instances that the roots need, and reports each requirement that one does not meet.
class InstanceCheck {
public:
    InstanceCheck(Environment& environment, ChangingCalls const& changing,
                  Definitions const& definitions)
        : environment_(environment), changing_(changing), problems_(environment),
          definitions_(definitions)
    {}

    void run(std::span<Entity const* const> roots)
    {
        for (Entity const* const root : roots) {
            for (Requirement const& requirement : definitions_.at(root).requirements) {
                if (!has_type_parameters(requirement) && !check_from(*root->module, requirement)) {
                    return;
                }
            }
        }
    }

    Instances result;

private:
    /// A definition with types for its parameters.
    struct Instance {
        Definition const* definition = nullptr;
        std::vector<TypeRef> arguments;
        Span used_at;
        Instance const* user = nullptr; // the instance that `used_at` is in; null for plain code
    };

    struct Pending {
        Requirement requirement;
        Instance const* inside = nullptr;
    };

    /// Returns false if the instances grow without end, so that checking cannot continue.
    bool check_from(Module& root, Requirement const& first)
    {
        pending_ = {{first, nullptr}};
        while (!pending_.empty()) {
            Pending const next = std::move(pending_.back());
            pending_.pop_back();
            if (!std::holds_alternative<need::Instance>(next.requirement.need)) {
                check(root, next);
            } else if (!instantiate(next)) {
                return false;
            }
        }
        return true;
    }

    bool instantiate(Pending const& use)
    {
        Entity const* const generic = std::get<need::Instance>(use.requirement.need).generic;
        std::vector<TypeRef> const& types = use.requirement.types;
        auto const found = definitions_.find(generic);
        if (types.empty() || found == definitions_.end() ||
            !instantiated_.emplace(generic, types).second) {
            return true;
        }
        Definition const& definition = found->second;

        std::size_t repeats = 0;
        for (Instance const* user = use.inside; user; user = user->user) {
            repeats += user->definition == &definition ? 1 : 0;
        }
        if (repeats >= max_recursive_instances) {
            problems_.report(
                diagnostic(Code::S2002, use.requirement.span,
                           "this instantiates itself with ever larger type arguments")
                    .suggest("use the same type arguments at each level of the recursion"));
            return false;
        }

        instances_.push_back({&definition, types, use.requirement.span, use.inside});
        if (generic->module) {
            result.all.push_back({generic, types});
        }
        Substitution arguments;
        for (std::size_t at = 0; at < types.size(); ++at) {
            arguments[definition.parameters[at]->number] = types[at];
            if (generic->module) {
                result.type_arguments.emplace_back(definition.parameters[at], types[at]);
            }
        }
        // In reverse, so that the first requirement is taken from the stack first.
        for (auto own = definition.requirements.rbegin(); own != definition.requirements.rend();
             ++own) {
            if (!has_type_parameters(*own)) {
                continue;
            }
            Requirement made = *own;
            for (TypeRef& type : made.types) {
                type = substitute(environment_.types, type, arguments);
            }
            if (!has_type_parameters(made)) {
                pending_.push_back({std::move(made), &instances_.back()});
            }
        }
        return true;
    }

    void check(Module& root, Pending const& next)
    {
        Need const& need = next.requirement.need;
        if (std::holds_alternative<need::Bound>(need) &&
            !checked_bounds_.insert(next.requirement.types).second) {
            return;
        }
        RequirementOutcome outcome = check_requirement(environment_, changing_, next.requirement);
        if (outcome.problem) {
            return report(std::move(*outcome.problem), next.inside);
        }
        bool const calls_impl = std::holds_alternative<need::TraitMethod>(need) ||
                                std::holds_alternative<need::TraitObject>(need);
        for (Requirement& consequence : outcome.consequences) {
            if (auto const* const use = std::get_if<need::Instance>(&consequence.need);
                use && calls_impl) {
                note_impl(root, static_cast<Function const&>(*use->generic));
            }
            pending_.push_back({std::move(consequence), next.inside});
        }
    }

    /// The C++ of `root` instantiates a call of `method`, which belongs to an impl.
    static void note_impl(Module& root, Function const& method)
    {
        if (std::ranges::count(root.impl_modules, method.module) == 0) {
            root.impl_modules.push_back(method.module);
        }
    }

    void report(Diagnostic problem, Instance const* inside)
    {
        std::size_t listed = 0;
        for (Instance const* instance = inside; instance; instance = instance->user) {
            Definition const& definition = *instance->definition;
            bool const is_listed = listed++ < max_listed_uses || !instance->user;
            if (is_listed && definition.entity->module) {
                std::vector<std::string> bindings;
                for (std::size_t at = 0; at < definition.parameters.size(); ++at) {
                    bindings.push_back(fmt::format("`{}` = `{}`", definition.parameters[at]->name,
                                                   to_string(instance->arguments[at])));
                }
                problem.at(problem.span,
                           fmt::format("required here, in `{}` with {}", definition.entity->name,
                                       fmt::join(bindings, ", ")));
            }
            problem.span = instance->used_at;
        }
        problems_.report(std::move(problem));
    }

    Environment& environment_;
    ChangingCalls const& changing_;
    OncePerPlace problems_;
    Definitions const& definitions_;
    std::deque<Instance> instances_;
    std::set<std::pair<Entity const*, std::vector<TypeRef>>> instantiated_;
    std::set<std::vector<TypeRef>> checked_bounds_;
    std::vector<Pending> pending_;
};

/// Returns whether `check_requirement` can find more than `check_types` has found.
bool needs_instance_check(Requirement const& requirement)
{
    return has_type_parameters(requirement) ||
           !std::holds_alternative<need::FitsLiteral>(requirement.need);
}

} // namespace

void check_definition(Environment& environment, Definition& definition)
{
    OncePerPlace problems{environment};
    std::vector<Requirement> remaining;
    for (Requirement& requirement : definition.requirements) {
        if (std::optional<Diagnostic> problem = check_types(environment, requirement)) {
            problems.report(std::move(*problem));
        } else if (needs_instance_check(requirement)) {
            remaining.push_back(std::move(requirement));
        }
    }
    definition.requirements = std::move(remaining);
}

Instances check_instances(Environment& environment, ChangingCalls const& changing,
                          Definitions const& definitions, std::span<Entity const* const> roots)
{
    InstanceCheck check{environment, changing, definitions};
    check.run(roots);
    return std::move(check.result);
}

} // namespace janus::semantics
