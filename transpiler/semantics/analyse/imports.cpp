// Verifies what the imports of a separately translated module have assumed about their importers.
//
// Most analyses expect the worst of code that they cannot see (effects/node_effects.hpp). For a few
// decisions that is impossible, because it would change a C++ signature, run all actors on one
// strand, or make loops quadratic. An importer therefore makes these decisions for its imports a
// second time, with its own code in view, and is refused if one of them turns out differently.
// `janusc verify` acts as the importer of modules that only C++ joins.

#include "semantics/analyse/passes.hpp"

#include "semantics/analyse/aliasing/overlap.hpp"
#include "semantics/analyse/aliasing/passes.hpp"
#include "semantics/analyse/effects/accesses.hpp"
#include "semantics/analyse/effects/node_effects.hpp"
#include "semantics/environment/traits.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/report.hpp"
#include "semantics/program/value_parts.hpp"

namespace janus::semantics {

namespace {

/// A property of code that changes its C++, and that an importer can bring about. A kind can cause
/// those after it, so only the first difference is reported.
enum class CodeProperty : std::uint8_t {
    changes_receiver,
    writes_through_view,
    protects_view,
    copies_objects,
    cannot_yield,
    has_stand_in,
    is_disturbed_by_impl,
    shares_variables,
    is_remote,
    holds_secret_key,
    is_named_like_module,
};

struct PropertyReport {
    Module const* module = nullptr;
    Span span;
    std::string fact; // completes "cannot know that …"
    std::string hint;
};

/// The key is the property, the file of the module, and the span.
using CodeProperties =
    std::map<std::tuple<CodeProperty, std::uint32_t, std::uint32_t, std::uint32_t, std::uint32_t>,
             PropertyReport>;

/// Returns what the impls of `Eq`, `Ord`, `Hash` and `Display` do to variables. Unlike
/// `Program::of_impls`, it has the function values only if an impl can get hold of a stored one.
Accesses variables_used_by_impls(Program const& program)
{
    auto const leads_to_variable = [](ReachedNode reached) {
        Expr const& node = *reached.node;
        return (node.kind == ExprKind::global && as<GlobalRef>(node).global->mutable_) ||
               (path_of(node) && may_hold_code(node.type));
    };
    Accesses all = writes_of_defaults(program);
    for (Function const& method : program.functions) {
        if (!method.implements || !is_built_in(*method.implements)) {
            continue;
        }
        all.places.merge(accesses_beyond_parameters(method).places);
        if (method.accesses.calls_values &&
            find_reached({program, Reach::possible_calls}, {method.body}, leads_to_variable)) {
            all.places.merge(std::set(program.of_function_values.places));
        }
    }
    return all;
}

/// Returns whether the function uses its parameter at most once, and so cannot store it twice.
bool is_used_once(Function const& function, Local const* parameter)
{
    struct UseCounter final : Visitor {
        using Visitor::visit;
        void visit(Expr*& slot) override
        {
            uses += slot->kind == ExprKind::local && as<LocalRef>(*slot).local == wanted ? 1 : 0;
            for_each_child(*slot, *this);
            may_repeat |= slot->kind == ExprKind::closure || slot->kind == ExprKind::repeat;
        }
        void visit(Stmt*& slot) override
        {
            int const before = uses;
            for_each_child(*slot, *this);
            may_repeat |=
                uses != before && (slot->kind == StmtKind::for_ || slot->kind == StmtKind::while_);
        }
        Local const* wanted = nullptr;
        int uses = 0;
        bool may_repeat = false;
    } counter;
    counter.wanted = parameter;
    Expr* body = function.body;
    counter.visit(body);
    return counter.uses <= 1 && !counter.may_repeat;
}

std::set<Function const*> functions_used_as_values(Program& program)
{
    std::set<Function const*> found;
    for_each_expression(program, [&](Expr const& node) {
        if (node.kind == ExprKind::function_reference) {
            found.insert(as<FunctionRef>(node).function);
        }
    });
    return found;
}

/// Returns whether this run of `janusc` translates the module or one of its siblings.
bool is_translated_here(Module const* module)
{
    return module->to_emit ||
           (module->siblings && std::ranges::any_of(*module->siblings, &Module::to_emit));
}

/// Collects the properties of the modules that other runs of `janusc` translate.
class PropertyCollector final : public Visitor {
public:
    explicit PropertyCollector(Program& program)
        : program_(program), of_impls_(variables_used_by_impls(program)),
          function_values_(functions_used_as_values(program))
    {}

    CodeProperties run() &&
    {
        visit_owners(program_.structs);
        visit_owners(program_.variants);
        visit_owners(program_.globals);
        visit_owners(program_.functions);
        visit_owners(program_.actors);
        visit_owners(program_.supervisors);
        return std::move(found_);
    }

private:
    template <class Entities> void visit_owners(Entities& entities)
    {
        for (auto& entity : entities) {
            module_ = entity.module;
            function_ = owner_as<Function>(&entity);
            // A default method is translated only as a method of each impl.
            if (!module_ || is_translated_here(module_) ||
                (function_ &&
                 (function_->kind == FunctionKind::closure || is_trait_method(*function_)))) {
                continue;
            }
            if (Actor const* const actor = owner_as<Actor>(&entity)) {
                note_actor(*actor);
            }
            note_name(entity);
            for_each_root(Owner{&entity}, *this);
        }
    }

    void add(CodeProperty property, Span span, std::string fact, std::string hint)
    {
        found_.try_emplace({property, module_->file, span.file, span.begin, span.end},
                           PropertyReport{module_, span, std::move(fact), std::move(hint)});
    }

    void add_sharing(Span span, std::string_view subject)
    {
        add(CodeProperty::shares_variables, span,
            fmt::format("{} shares a variable through an impl or a type argument", subject),
            "let the impl use a field or an actor instead of a module-level variable or a slice");
    }

    void add_changing(Span span, Function const& method)
    {
        add(CodeProperty::changes_receiver, span,
            fmt::format("an impl of `{}` changes `self`", method.name),
            fmt::format("declare it in the trait: `func {}(&mut self{})`", method.name,
                        method.parameters.size() > 1 ? ", …" : ""));
    }

    void add_protected_view(Span span)
    {
        add(CodeProperty::protects_view, span,
            "other code may keep this slice or reference, or copy the list behind it",
            "use a list, `[T]`, instead of a slice");
    }

    /// The module "shop/cart" is a C++ namespace in that of "shop", whose own `cart` is renamed.
    void note_name(Entity const& entity)
    {
        std::string const path = fmt::format("{}/{}", module_->path, entity.name);
        if (!(function_ && function_->actor) &&
            std::ranges::any_of(program_.modules, [&](Module const* other) {
                return other->path.starts_with(path) &&
                       (other->path == path || other->path[path.size()] == '/');
            })) {
            add(CodeProperty::is_named_like_module, entity.span,
                fmt::format("`{}` is also the name of a module", path), "rename one of the two");
        }
    }

    void note_actor(Actor const& actor)
    {
        if (actor.shares_variables) {
            add_sharing(actor.span, fmt::format("`{}`", actor.name));
        }
        if (actor.is_remote && !actor.grain && !actor.visible) {
            add(CodeProperty::is_remote, actor.span,
                fmt::format("`{}` is started on another node", actor.name),
                "declare the actor `pub`");
        }
        if (!actor.grain) {
            return;
        }
        auto const note_reference = [this](Span span, TypeRef type) {
            if (any_part(type, [](TypeRef part) {
                    return is_library_type(part, {"GrainRef"}) &&
                           reaches_secret_key(part->arguments[0]);
                })) {
                add(CodeProperty::holds_secret_key, span,
                    "this may refer to a grain with a secret key",
                    "declare that grain in the module of its messages");
            }
        };
        for (Local const* const parameter : actor.parameters) {
            note_reference(parameter->span, parameter->type);
        }
        for (Field const& field : actor.state) {
            note_reference(field.span, field.transient ? nullptr : field.type);
        }
    }

    void visit_function(Function& function) override
    {
        if (function.is_kept_plain) {
            add(CodeProperty::cannot_yield, function.span,
                "this function is used where its loops cannot yield",
                "move the loop into a function without `@reductions`, and use that");
        }
        bool const was_root = std::exchange(is_root_, true);
        Visitor::visit_function(function);
        is_root_ = was_root;
    }

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        bool const was_root = std::exchange(is_root_, false);
        if (was_root && !of_impls_.places.empty()) {
            note_disturbed_places(*slot);
        }
        if (slot->is_viewed_as_copy) {
            add_protected_view(slot->span);
        }
        note_objects(*slot);
        note_call(*slot);
        note_sharing(*slot);
        for_each_child(*slot, *this);
        is_root_ = was_root;
    }

    void bind(Local& local) override
    {
        if (local.is_disturbed) {
            add_protected_view(local.span);
        }
    }

    void note_disturbed_places(Expr& body)
    {
        Accesses const code = accesses_of(body);
        if (code.calls_generic_impls && std::ranges::any_of(code.places, [&](Access const& access) {
                return may_change(program_, of_impls_, access.path) ||
                       (access.kind == Access::Kind::write &&
                        disturbance(program_, of_impls_, access.path));
            })) {
            add(CodeProperty::is_disturbed_by_impl, body.span,
                "creating, comparing, hashing or printing a value may access a variable that this "
                "code is using",
                "use no module-level `var` in impls of `Eq`, `Ord`, `Hash` and `Display`, or in "
                "the defaults of fields");
        }
    }

    void note_objects(Expr const& node)
    {
        if (node.type && node.type->kind == TypeKind::dyn && node.type->trait->changes_objects) {
            auto const methods = dynamic_methods(*node.type->trait);
            add_changing(node.span, **std::ranges::find_if(methods, [&](Function const* method) {
                             return changes_object(program_, *method);
                         }));
        }
        Local const* const local =
            node.kind == ExprKind::local ? as<LocalRef>(node).local : nullptr;
        // A parameter that is used once needs no copy if all callers are known to have made one.
        auto const is_already_copied = [&] {
            return local && function_ && std::ranges::count(function_->parameters, local) != 0 &&
                   !function_->implements && !function_values_.contains(function_) &&
                   is_copied_by_caller(*function_, *local) && is_used_once(*function_, local);
        };
        if (node.copies_objects && !is_already_copied()) {
            add(CodeProperty::copies_objects, node.span,
                "this value holds trait objects that can change, which must be copied with it",
                node.type->open ? "use an enum instead of a `&dyn` in the type argument"
                                : "declare `&mut self` in the trait");
        }
    }

    void note_call(Expr const& node)
    {
        bool const is_call = node.kind == ExprKind::call;
        Function const* const callee = is_call ? as<Call>(node).function : named_function(node);
        if (is_call && is_trait_method(*callee) &&
            (callee->mutates_self || callee->changing_form)) {
            add_changing(node.span, *callee);
        }
        if (callee && callee->foreign && callee->foreign->has_stand_in) {
            add(CodeProperty::has_stand_in, node.span,
                fmt::format("a test replaces `{}` with a stand-in", callee->name),
                "run the tests with `janusc test`");
        }
        auto const must_know_writes = [](Local const* local) {
            return local->self || local->reference || !local->mutable_;
        };
        for (Expr const* const argument : arguments_of(node)) {
            TypeKind const kind = argument->type->kind;
            if ((kind == TypeKind::slice || kind == TypeKind::dyn) &&
                std::ranges::any_of(written_locals(accesses_through(node, *argument)),
                                    must_know_writes)) {
                add(CodeProperty::writes_through_view, argument->span,
                    "the callee writes through this argument", "pass the value as `&mut` instead");
            }
        }
    }

    void note_sharing(Expr const& node)
    {
        if (node.kind == ExprKind::spawn_task && as<SpawnTask>(node).shares) {
            add_sharing(node.span, "this task");
        } else if ((node.kind == ExprKind::closure && as<Closure>(node).confined) ||
                   (node.kind == ExprKind::function_reference && as<FunctionRef>(node).confined)) {
            add_sharing(node.span, "this function");
        } else if (node.kind == ExprKind::call && !as<Call>(node).in_parallel &&
                   as<Call>(node).function->role == LibraryRole::serves_http) {
            add_sharing(node.span, "this handler");
        }
    }

    Program& program_;
    Accesses const of_impls_;
    std::set<Function const*> const function_values_; // Their callers copy no objects.
    CodeProperties found_;
    Module const* module_ = nullptr;
    Function const* function_ = nullptr; // null in the code of other owners
    bool is_root_ = true;                // the next expression is a whole body or initialiser
};

/// Returns the imports that no other import leads to. Each has verified its own imports.
std::vector<Module const*> outermost_imports(Program const& program)
{
    std::vector<Module const*> found;
    std::ranges::remove_copy_if(program.modules, std::back_inserter(found), is_translated_here);
    for (Module const* const module : program.modules) {
        for (Module const* const import : module->imports) {
            if (!is_translated_here(module)) {
                std::erase(found, import);
            }
        }
    }
    return found;
}

} // namespace

void check_import_assumptions(Program& program, AnalyzeAlone const& analyze_alone,
                              Diagnostics& diagnostics)
{
    CodeProperties unverified = PropertyCollector{program}.run();
    for (Module const* const import : outermost_imports(program)) {
        auto const is_covered = [&](auto const& entry) {
            return sees(*import, *entry.second.module);
        };
        // The import's own translation reports its errors.
        auto const alone =
            std::ranges::any_of(unverified, is_covered) ? analyze_alone(*import) : nullptr;
        if (!alone) {
            continue;
        }
        CodeProperties const known = PropertyCollector{*alone}.run();
        auto const missed = std::ranges::find_if(unverified, [&](auto const& entry) {
            return is_covered(entry) && !known.contains(entry.first);
        });
        if (missed != unverified.end()) {
            auto const& [module, span, fact, hint] = missed->second;
            Module const& importer = program.module_storage.front();
            // The importer of `janusc verify` has no file, and is named after the program.
            std::string const unseen =
                importer.syntax->items.empty()
                    ? fmt::format("the other modules that `{}` links", importer.path)
                    : fmt::format("the code that `{}` and its other imports add", importer.path);
            diagnostics.add(
                diagnostic(Code::S2031, span, "`{}` cannot know that {}", module->path, fact)
                    .note(fmt::format("`{}` is translated on its own, without {}", module->path,
                                      unseen))
                    .suggest(hint));
        }
        std::erase_if(unverified, is_covered);
    }
}

} // namespace janus::semantics
