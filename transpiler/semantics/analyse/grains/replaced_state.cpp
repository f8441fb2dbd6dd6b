#include "semantics/analyse/grains/replaced_state.hpp"

#include "semantics/analyse/effects/accesses.hpp"
#include "semantics/analyse/effects/unseen_code.hpp"
#include "semantics/program/text/schema.hpp"
#include "semantics/program/value_parts.hpp"
#include "semantics/program/walk.hpp"

#include <algorithm>

namespace janus::semantics {

namespace {

class ReplacementSearch final : public Visitor {
public:
    explicit ReplacementSearch(Actor& grain) : grain_(grain) {}

    void run(Program const& program)
    {
        for_each_root(grain_, *this);
        code_.add(program.of_function_values);
        runs_unseen_code_ = may_run_unseen_code(program, code_);
        for (std::size_t at = 0; at < grain_.state_locals.size(); ++at) {
            Field const& field = grain_.state[at];
            if (field.mutable_ && (!field.transient || is_session_field(field))) {
                classify(*grain_.state_locals[at], {&field});
            }
        }
    }

    using Visitor::visit;
    void visit(Expr*& root) override
    {
        // A schema migration leaves no unknown fields behind.
        if (std::ranges::count(grain_.migrations, root, &Migration::body) == 0) {
            code_.add(accesses_of(*root));
        }
    }

private:
    using Place = std::vector<Field const*>;

    struct Writes {
        bool to_whole = false;
        bool to_part = false;
    };

    static bool is_own_struct(TypeRef type)
    {
        return type->kind == TypeKind::structure && !type->structure->builtin;
    }

    static bool has_fields(TypeRef type)
    {
        return is_own_struct(type) || type->kind == TypeKind::tuple ||
               (type->kind == TypeKind::variants &&
                std::ranges::any_of(type->variants->cases,
                                    [](Case const& one) { return !one.fields.empty(); }));
    }

    Writes writes_to(Local const& variable, Place const& place) const
    {
        auto const is_step_to = [](Field const* field, PathStep const& step) {
            return !step.field || step.field->name == field->name;
        };
        Writes found{.to_whole = runs_unseen_code_ && variable.has_alias};
        for (auto const& [path, kind] : code_.places) {
            if (kind != Access::Kind::write || path.global) {
                continue;
            }
            if (path.local == &variable) {
                auto const [field, step] =
                    std::mismatch(place.begin() + 1, place.end(), path.steps.begin(),
                                  path.steps.end(), is_step_to);
                found.to_whole |= step == path.steps.end();
                found.to_part |= step != path.steps.end() && field == place.end();
            } else if (path.local ? path.local->self || path.local->reference
                                  : variable.has_alias) {
                // The summary does not say what a closure has borrowed, or what a view refers to.
                TypeRef const written = path.type_after(path.steps.size());
                found.to_whole |=
                    written->kind == TypeKind::dyn || may_contain(written, place.back()->type);
            }
        }
        return found;
    }

    void classify(Local const& variable, Place const& place)
    {
        TypeRef const type = place.back()->type;
        if (!any_part(type, has_fields)) {
            return;
        }
        Writes const writes = writes_to(variable, place);
        if (is_own_struct(type) && !place.back()->boxed && !writes.to_whole) {
            grain_.in_place.push_back(place);
            for (Field const& field : type->structure->fields) {
                Place inner = place;
                inner.push_back(&field);
                classify(variable, inner);
            }
            return;
        }
        // A write to a whole collection may only add or remove elements.
        bool const is_collection = type->kind == TypeKind::structure && !is_own_struct(type);
        if (writes.to_part || (writes.to_whole && !is_collection)) {
            grain_.edited.push_back(place);
        }
    }

    Actor& grain_;
    Accesses code_;
    bool runs_unseen_code_ = false;
};

} // namespace

void find_replaced_state(Program& program)
{
    for (Actor& actor : program.actors) {
        if (actor.grain) {
            ReplacementSearch(actor).run(program);
        }
    }
}

} // namespace janus::semantics
