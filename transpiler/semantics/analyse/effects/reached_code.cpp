#include "semantics/analyse/effects/reached_code.hpp"

#include "semantics/analyse/effects/captures.hpp"
#include "semantics/analyse/effects/node_effects.hpp"
#include "semantics/analyse/effects/unseen_code.hpp"
#include "semantics/environment/traits.hpp"
#include "semantics/environment/type_properties.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/value_parts.hpp"
#include "semantics/program/walk.hpp"

#include <set>
#include <unordered_set>
#include <utility>

namespace janus::semantics {

namespace {

/// Resolves indirect calls by rapid type analysis: a function value can run only if reached code
/// creates it, and an impl only if reached code mentions its type.
class ReachedCodeWalker final : public Visitor {
public:
    ReachedCodeWalker(CodeSearch search, std::function<bool(ReachedNode)> const& test)
        : search_(search), test_(test)
    {}

    std::optional<ReachedNode> run(std::vector<Expr*> const& roots, TypeRef initialised = nullptr)
    {
        if (initialised && !roots.empty()) {
            node_ = roots.front();
            note_type(initialised);
        }
        // A work list keeps the stack shallow, however long a chain of calls is.
        enqueue(roots);
        while (!found_ && !open_.empty()) {
            for (Expr* code : std::exchange(open_, {})) {
                visit(code);
            }
            if (open_.empty() && search_.reach != Reach::named_calls) {
                follow_indirect_calls();
            }
        }
        // Only the actor's type arguments can bring unseen code to an initial value.
        if (search_.includes_unseen_code && generic_node_ &&
            may_run_unseen_code(search_.program, so_far_)) {
            note(*generic_node_, {.places = {}, .effects = {EffectKind::unknown}});
        }
        return found_;
    }

    void visit(Expr*& slot) override
    {
        node_ = slot;
        note(*slot, effects_of_node(*slot));
        if (found_) {
            return;
        }
        if (slot->kind == ExprKind::call) {
            follow_call(as<Call>(*slot));
        } else if (slot->kind == ExprKind::call_value) {
            follow_value(*as<CallValue>(*slot).callee);
        }
        if (search_.reach != Reach::named_calls) {
            note_sources_of_code(*slot);
        }
        if (slot->kind != ExprKind::closure) {
            for_each_child(*slot, *this);
        }
    }
    void visit(Stmt*& slot) override
    {
        if (slot->kind == StmtKind::for_) {
            note(*as<For>(*slot).iterable, effects_of_node(*slot));
        } else if (slot->kind == StmtKind::let && !as<Let>(*slot).value && as<Let>(*slot).local) {
            TypeRef const type = as<Let>(*slot).local->type;
            enqueue(defaults_in_zero(type));
            if (type->open) {
                so_far_.add_flags(effects_of_node(*slot));
            }
            note_type(type);
        }
        for_each_child(*slot, *this);
    }
    void visit(Pattern*& slot) override
    {
        so_far_.add_flags(effects_of_node(*slot));
        for_each_child(*slot, *this);
    }

private:
    void enqueue(std::vector<Expr*> const& roots)
    {
        for (Expr* const code : roots) {
            if (code && seen_.insert(code).second) {
                open_.push_back(code);
            }
        }
    }

    void note(Expr const& node, Accesses const& own)
    {
        so_far_.add_flags(own);
        if (!found_ && test_({&node, own.effects})) {
            found_ = ReachedNode{&node, own.effects};
        }
    }

    void follow(Function const& function)
    {
        if (is_trait_method(function)) {
            trait_methods_.emplace(function.owner, function.name);
        } else {
            enqueue({function.body});
        }
    }

    void follow_value(Expr const& value)
    {
        if (Function const* const function = named_function(value)) {
            note(value, effects_of_entering(*function));
            follow(*function);
        }
    }

    void follow_call(Call const& call)
    {
        follow(*call.function);
        for (std::size_t at = 0; at < call.arguments.size(); ++at) {
            if (is_borrowed(call, at)) {
                follow_value(*call.arguments[at]);
            }
        }
    }

    void note_type(TypeRef type)
    {
        any_part(type, [this](TypeRef part) {
            if (!seen_.insert(part).second) {
                return false;
            }
            if (part->kind != TypeKind::parameter) {
                types_.push_back(part);
            } else if (search_.actor &&
                       std::ranges::count(search_.actor->generics, part, &TypeParameter::type)) {
                // The arguments of other type parameters are named by the reached calls.
                generic_node_ = node_;
                auto const [first, end] = search_.program.type_arguments.equal_range(part);
                std::for_each(first, end, [this](auto const& use) { note_type(use.second); });
            }
            return false;
        });
    }

    void note_sources_of_code(Expr const& node)
    {
        auto const note_types = [this](NodeList<TypeRef> types) {
            std::ranges::for_each(types, [this](TypeRef type) { note_type(type); });
        };
        auto const note_variable = [this](Expr* initial, TypeRef type) {
            if (search_.reach == Reach::inputs || may_hold_code(type)) {
                enqueue(initialising_code(initial, type));
                if (!initial && type && type->open && !starts_empty(type)) {
                    so_far_.effects.add({EffectKind::runs_defaults});
                    so_far_.calls_generic_impls = true;
                }
            }
        };
        note_type(node.type);
        if (node.kind == ExprKind::call) {
            note_types(as<Call>(node).type_arguments);
            note_type(as<Call>(node).static_owner);
        } else if (node.kind == ExprKind::function_reference) {
            note_types(as<FunctionRef>(node).type_arguments);
            values_.push_back(&node);
        } else if (node.kind == ExprKind::closure) {
            values_.push_back(&node);
        } else if (node.kind == ExprKind::global) {
            note_variable(as<GlobalRef>(node).global->initial, node.type);
        } else if (node.kind == ExprKind::local && search_.actor) {
            for (std::size_t at = 0; at < search_.actor->state_locals.size(); ++at) {
                if (search_.actor->state_locals[at] == as<LocalRef>(node).local) {
                    note_variable(search_.actor->state[at].initial, node.type);
                }
            }
        }
    }

    void follow_indirect_calls()
    {
        if (so_far_.calls_values || so_far_.effects.has({EffectKind::unknown})) {
            for (Expr const* const value : std::exchange(values_, {})) {
                follow_value(*value);
            }
        }
        if (so_far_.calls_impls || !trait_methods_.empty()) {
            for (Impl const& impl : search_.program.impls) {
                follow_impl(impl);
            }
        }
        if (so_far_.effects.has({EffectKind::runs_defaults})) {
            for (TypeRef const type : types_) {
                if (type->structure) {
                    enqueue(field_defaults_of(*type->structure));
                } else if (type->variants) {
                    enqueue(field_defaults_of(*type->variants));
                }
            }
        }
    }

    void follow_impl(Impl const& impl)
    {
        auto const matches = [&](TypeRef type) { return may_be_same(type, impl.type); };
        if (!impl.trait || !impl.type || std::ranges::none_of(types_, matches)) {
            return;
        }
        bool const is_implicit = so_far_.calls_impls && is_built_in(*impl.trait);
        for (Function const* const method : impl.methods) {
            if (method &&
                (is_implicit || trait_methods_.contains({impl.trait->self, method->name}))) {
                enqueue({method->body});
            }
        }
    }

    CodeSearch const search_;
    std::function<bool(ReachedNode)> const& test_;
    std::optional<ReachedNode> found_;
    Expr const* node_ = nullptr;         // the node that was reached last
    Expr const* generic_node_ = nullptr; // a node that mentions a type parameter of the actor
    std::vector<Expr*> open_;
    std::unordered_set<void const*> seen_; // code that has been queued, and the entries of `types_`
    Accesses so_far_;                      // the flags and effects of all reached nodes
    std::vector<Expr const*> values_;      // function values that have not been followed yet
    std::vector<TypeRef> types_;
    std::set<std::pair<TypeRef, std::string_view>> trait_methods_; // by `Self` and name
};

template <class Fields> void add_field_defaults(Fields const& fields, std::vector<Expr*>& found)
{
    for (Field const& field : fields) {
        if (field.initial) {
            found.push_back(field.initial);
        }
    }
}

} // namespace

std::optional<ReachedNode> find_reached(CodeSearch search, std::vector<Expr*> const& roots,
                                        std::function<bool(ReachedNode)> const& test)
{
    return ReachedCodeWalker(search, test).run(roots);
}

std::optional<ReachedNode> find_in_initial_value(CodeSearch search, Field const& field,
                                                 std::function<bool(ReachedNode)> const& test)
{
    return ReachedCodeWalker(search, test)
        .run(initialising_code(field.initial, field.type), field.type);
}

std::vector<Expr*> initialising_code(Expr* initial, TypeRef type)
{
    if (initial) {
        return {initial};
    }
    // A variable that only the statements of a script use has no type.
    return type ? defaults_in_zero(type) : std::vector<Expr*>{};
}

std::vector<Expr*> field_defaults_of(Program const& program)
{
    std::vector<Expr*> found;
    for (Struct const& type : program.structs) {
        add_field_defaults(type.fields, found);
    }
    for (Variants const& type : program.variants) {
        std::ranges::copy(field_defaults_of(type), std::back_inserter(found));
    }
    return found;
}

std::vector<Expr*> field_defaults_of(Struct const& type)
{
    std::vector<Expr*> found;
    add_field_defaults(type.fields, found);
    return found;
}

std::vector<Expr*> field_defaults_of(Variants const& type)
{
    std::vector<Expr*> found;
    for (Case const& one : type.cases) {
        add_field_defaults(one.fields, found);
    }
    return found;
}

} // namespace janus::semantics
