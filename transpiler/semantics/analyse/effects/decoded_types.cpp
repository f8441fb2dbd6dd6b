// Checks the code that the runtime runs when it decodes a message, an error or the state of a
// grain: the defaults of fields, and the impls that hash and compare the keys of collections. That
// code runs on any thread, outside any actor, and possibly before `main`. A default is evaluated
// even if the bytes have a value for its field. Not thread-safe for one program.

#include "semantics/analyse/effects/passes.hpp"

#include "semantics/analyse/aliasing/passes.hpp"
#include "semantics/environment/traits.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/report.hpp"
#include "semantics/program/text/schema.hpp"
#include "semantics/program/value_parts.hpp"
#include "semantics/program/workflow.hpp"

namespace janus::semantics {

namespace {

/// Checks the defaults and the keys in each type that is added, and in the types inside it.
class DecodedTypeCheck {
public:
    DecodedTypeCheck(Program& program, Diagnostics& diagnostics)
        : program_(program), diagnostics_(diagnostics)
    {}

    void add(Variants const& type)
    {
        if (type.kind != VariantsKind::message && type.kind != VariantsKind::error) {
            return;
        }
        root_ = &type;
        actor_ = nullptr;
        for (Case const& one : type.cases) {
            for (Field const& field : one.fields) {
                check_default(field, field.type);
                search(field.type);
            }
        }
    }

    void add(Actor const& actor)
    {
        root_ = actor_ = &actor;
        search(actor.message);
        if (actor.grain || actor.is_remote || actor.visible) {
            for (Local const* const parameter : actor.parameters) {
                search(parameter->type);
            }
        }
        for (Field const& field : actor.state) {
            if (actor.grain && (!field.transient || is_session_field(field))) {
                search(field.type);
            }
        }
        if (actor.workflow && actor.workflow->translated) {
            for (WorkflowStep const& step : actor.workflow->translated->steps) {
                search(step.type);
            }
        }
    }

private:
    void search(TypeRef whole)
    {
        auto const rule = [this](ValuePart part) -> PartVerdict {
            TypeRef const type = part.type;
            if (type->kind == TypeKind::function || !seen_.insert(type).second) {
                return AcceptPart{};
            }
            check_type(type);
            return InspectPart{};
        };
        if (whole) {
            find_rejected_part(program_.types, whole, rule);
        }
    }

    void check_type(TypeRef type)
    {
        auto const check_defaults = [&](auto const& fields) {
            for (Field const& field : fields) {
                check_default(field, type);
            }
        };
        if (type->structure) {
            check_defaults(type->structure->fields);
        } else if (type->variants) {
            for (Case const& one : type->variants->cases) {
                check_defaults(one.fields);
            }
        }
        if (is_library_type(type, {"HashMap", "PriorityQueue", "Set", "SortedMap"})) {
            check_key(type->arguments[0]);
        }
        auto const [first, end] = program_.type_arguments.equal_range(type);
        std::for_each(first, end, [this](auto const& use) { search(use.second); });
    }

    /// Returns what the node does that a decoder may not do, or an empty string.
    std::string problem_of(ReachedNode reached) const
    {
        if (reads_settings(*reached.node)) {
            return {};
        }
        if (reached.effects.has({EffectKind::unknown})) {
            return "calls an `extern` function";
        }
        if (!reached.effects.is_within({EffectKind::clock, EffectKind::random, EffectKind::panics,
                                        EffectKind::names_grain, EffectKind::dispatches,
                                        EffectKind::runs_defaults})) {
            return "has an effect, such as input or output";
        }
        return use_of_variable(program_, reached);
    }

    static bool reads_settings(Expr const& node)
    {
        return node.kind == ExprKind::call && node.type->structure &&
               node.type->structure->current == as<Call>(node).function;
    }

    /// The type arguments of `owner` select the impls that the default may call.
    void check_default(Field const& field, TypeRef owner)
    {
        if (!field.initial || !owner) {
            return;
        }
        auto const reject = [&](Span span, std::string_view problem) {
            report(&field, span, fmt::format("the default of `{}` {}", field.name, problem),
                   "remove the default, and pass the value where the field is set");
        };
        Expr const* const value = without_conversions(field.initial);
        if (value->type->kind == TypeKind::never) {
            return reject(value->span, "always panics");
        }
        Field in_owner = field;
        in_owner.type = owner;
        if (auto const found =
                find_in_initial_value(code_search(), in_owner, [this](ReachedNode reached) {
                    return !problem_of(reached).empty();
                })) {
            reject(found->node->span, problem_of(*found));
        }
    }

    void check_key(TypeRef key)
    {
        any_part(key, [this](TypeRef part) {
            auto const [first, end] = program_.type_arguments.equal_range(part);
            if (!keys_.insert(part).second) {
                return false;
            }
            std::for_each(first, end, [this](auto const& use) { check_key(use.second); });
            for (Impl const& impl : program_.impls) {
                if (part->kind != TypeKind::parameter && impl.trait && impl.type &&
                    is_built_in(*impl.trait) && may_be_same(part, impl.type)) {
                    std::ranges::for_each(impl.methods,
                                          [this](Function const* one) { check_method(one); });
                }
            }
            return false;
        });
    }

    void check_method(Function const* method)
    {
        if (!method || !method->body ||
            (method->name != "eq" && method->name != "hash" && method->name != "compare")) {
            return;
        }
        // A caller without permission can make a decoder run the method.
        auto const problem_in_method = [this](ReachedNode one) {
            using enum EffectKind;
            return one.effects.has({sends, starts_actor, starts_task, io}) &&
                           !reads_settings(*one.node)
                       ? std::string("has an effect, such as input or output")
                       : use_of_variable(program_, one);
        };
        if (auto const found = find_reached(code_search(), {method->body}, [&](ReachedNode one) {
                return !problem_in_method(one).empty();
            })) {
            report(method, found->node->span,
                   fmt::format("the `{}` of a key {}", method->name, problem_in_method(*found)),
                   "compute the result from the fields alone");
        }
    }

    CodeSearch code_search() const
    {
        return {program_, Reach::possible_calls, actor_, /*includes_unseen_code=*/false};
    }

    using Culprit = std::variant<Field const*, Function const*>;

    void report(Culprit culprit, Span span, std::string message, char const* hint)
    {
        if (reported_.insert(culprit).second) {
            diagnostics_.add(
                Diagnostic{Code::P0010, span, std::move(message)}
                    .note(fmt::format("the runtime runs this code on any thread when it decodes "
                                      "the data of `{}`",
                                      root_->name))
                    .suggest(hint));
        }
    }

    Program& program_;
    Diagnostics& diagnostics_;
    Entity const* root_ = nullptr; // the declaration whose types are being searched
    Actor const* actor_ = nullptr; // null unless `root_` is an actor
    std::unordered_set<TypeRef> seen_;
    std::unordered_set<TypeRef> keys_; // the parts of keys that have been checked
    std::unordered_set<Culprit> reported_;
};

} // namespace

std::string use_of_variable(Program& program, ReachedNode reached)
{
    if (reached.node->kind != ExprKind::global) {
        return {};
    }
    Global const& global = *as<GlobalRef>(*reached.node).global;
    return global.deferred || is_shared_variable(program, global)
               ? fmt::format("uses the module-level variable `{}`", global.name)
               : std::string();
}

void check_decoded_types(Program& program, Diagnostics& diagnostics)
{
    DecodedTypeCheck check{program, diagnostics};
    for (Variants const& type : program.variants) {
        if (type.module) {
            check.add(type);
        }
    }
    for (Actor const& actor : program.actors) {
        check.add(actor);
    }
}

void check_decoded_types_of_workflows(Program& program, Diagnostics& diagnostics)
{
    DecodedTypeCheck check{program, diagnostics};
    for (Actor const& actor : program.actors) {
        if (actor.workflow) {
            check.add(actor);
        }
    }
}

} // namespace janus::semantics
