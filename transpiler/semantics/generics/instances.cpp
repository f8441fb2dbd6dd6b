#include "semantics/generics/instances.hpp"

#include "semantics/generics/collect_requirements.hpp"
#include "semantics/generics/requirement_rules.hpp"
#include "semantics/program/type.hpp"

#include <deque>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <map>
#include <set>

namespace janus::semantics {

namespace {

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

    bool check_from(Module& root, Requirement const& first);
    bool instantiate(Pending const& use);
    void check(Module& root, Pending const& next);
    static void note_impl(Module& root, Function const& method);
    void report(Diagnostic problem, Instance const* inside);

    Environment& environment_;
    ChangingCalls const& changing_;
    OncePerPlace problems_;
    Definitions const& definitions_;
    std::deque<Instance> instances_;
    std::set<std::pair<Entity const*, std::vector<TypeRef>>> instantiated_;
    std::set<std::vector<TypeRef>> checked_bounds_;
    std::vector<Pending> pending_;
};

/// Returns false if the instances grow without end, so that checking cannot continue.
bool InstanceCheck::check_from(Module& root, Requirement const& first)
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

bool InstanceCheck::instantiate(Pending const& use)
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
            Diagnostic{Code::S2002, use.requirement.span,
                       "this instantiates itself with ever larger type arguments"}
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

void InstanceCheck::check(Module& root, Pending const& next)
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
void InstanceCheck::note_impl(Module& root, Function const& method)
{
    if (std::ranges::count(root.impl_modules, method.module) == 0) {
        root.impl_modules.push_back(method.module);
    }
}

void InstanceCheck::report(Diagnostic problem, Instance const* inside)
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
