#include "lowering/declarations/foreign_types.hpp"

#include "lowering/declarations/functions.hpp"
#include "lowering/declarations/workflows.hpp"
#include "semantics/program/walk.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <unordered_set>
#include <utility>

#include <fmt/format.h>

namespace janus::lowering {
namespace {

using namespace semantics;

// -- The graph of imports

/// Returns the modules that `from` imports, directly or not, in depth-first order.
std::vector<Module const*> imported_by(Module const& from)
{
    std::vector<Module const*> found;
    std::unordered_set<Module const*> seen;
    auto const visit = [&](Module const& module, auto const& self) -> void {
        for (Module const* import : imports_and_siblings(module)) {
            if (seen.insert(import).second) {
                found.push_back(import);
                self(*import, self);
            }
        }
    };
    visit(from, visit);
    return found;
}

/// Returns those of `modules` that import `target`, directly or through each other.
std::set<Module const*> importers_of(Module const& target,
                                     std::vector<Module const*> const& modules)
{
    std::set<Module const*> found;
    auto const leads_to_target = [&](Module const* import) {
        return import == &target || found.contains(import);
    };
    for (bool grew = true; grew;) {
        grew = false;
        for (Module const* module : modules) {
            if (module != &target &&
                std::ranges::any_of(imports_and_siblings(*module), leads_to_target)) {
                grew = found.insert(module).second || grew;
            }
        }
    }
    return found;
}

// -- What a header names

/// Collects the types of other modules that the declarations of one module name.
class ForeignTypeCollector final : public Visitor {
public:
    ForeignTypeCollector(Module const& module, EntityNames const& names)
        : module_(module), names_(names)
    {
        for (Declaration const& entry : module_.declarations) {
            declaration(entry);
        }
    }

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        type(slot->type, /*by_value=*/true);
        if (slot->kind == ExprKind::global) {
            use(as<GlobalRef>(*slot).global->module);
        }
        if (slot->kind == ExprKind::call) {
            use(as<Call>(*slot).function->module);
        }
        if (slot->kind == ExprKind::function_reference) {
            use(as<FunctionRef>(*slot).function->module);
        }
        if (slot->kind == ExprKind::intrinsic) {
            auto const& call = as<IntrinsicCall>(*slot);
            use(call.actor        ? call.actor->module
                : call.supervisor ? call.supervisor->module
                                  : nullptr);
        }
        for_each_child(*slot, *this);
    }
    void bind(Local& local) override { type(local.type, /*by_value=*/false); }

    std::set<Module const*> held; // the header needs their definitions
    std::set<Module const*> used; // code in the header names their functions, variables or actors
    std::vector<Entity const*> named; // structs and variants, in the order of their first use

private:
    /// Records the modules that a type names. `by_value` says that a declaration is not enough.
    void type(TypeRef type, bool by_value)
    {
        if (!type) {
            return;
        }
        bool handle = type->kind == TypeKind::function;
        if (type->kind == TypeKind::structure) {
            Struct const& declared = *type->structure;
            handle = declared.builtin && (declared.name == "ActorRef" ||
                                          declared.name == "GrainRef" || declared.name == "Reply");
            if (!declared.builtin) {
                entity(declared, by_value);
            }
        }
        if (type->kind == TypeKind::variants && !type->variants->builtin) {
            entity(*type->variants, by_value || type->variants->payload_free);
        }
        // Unique types and traits cannot be forward-declared.
        if (type->kind == TypeKind::unique) {
            hold(names_.module_of_unique(type));
        }
        if (type->kind == TypeKind::dyn && type->trait) {
            hold(type->trait->module);
        }
        std::size_t const held_count = held_types(type).size();
        for (std::size_t at = 0; at < type->arguments.size(); ++at) {
            this->type(type->arguments[at], by_value && !handle && at < held_count);
        }
    }

    void hold(Module const* other)
    {
        if (other && other != &module_) {
            held.insert(other);
        }
    }

    void use(Module const* other)
    {
        hold(other);
        if (other && other != &module_) {
            used.insert(other);
        }
    }

    void entity(Entity const& entity, bool by_value)
    {
        if (!entity.module || entity.module == &module_) {
            return;
        }
        if (by_value) {
            held.insert(entity.module);
        }
        if (std::ranges::count(named, &entity) == 0) {
            named.push_back(&entity);
        }
    }

    void function(Function const& function)
    {
        for (Local const* parameter : function.parameters) {
            type(parameter->type, /*by_value=*/false);
        }
        type(function.result, /*by_value=*/false);
        // The body of a template appears in the header.
        if (!template_parameters(function).empty() && function.body) {
            Expr* body = function.body;
            visit(body);
        }
    }

    template <class Fields>
    void fields(Fields const& all, std::vector<TypeParameter> const& generics)
    {
        for (Field const& field : all) {
            type(field.type, /*by_value=*/true);
            // The functions that compute the defaults of a template appear in the header.
            if (Expr* initial = generics.empty() ? nullptr : field.initial) {
                visit(initial);
            }
        }
    }

    void declaration(Declaration const& entry)
    {
        if (entry.structure && !is_workflow_frame(*entry.structure)) {
            fields(entry.structure->fields, entry.structure->generics);
        }
        if (entry.variants) {
            for (Case const& one : entry.variants->cases) {
                fields(one.fields, entry.variants->generics);
            }
        }
        if (entry.impl && entry.impl->trait) {
            type(entry.impl->as_trait, /*by_value=*/false);
            type(entry.impl->type, /*by_value=*/false);
        }
        if (entry.unique) {
            type(entry.unique->arguments[0], /*by_value=*/true);
        }
        if (entry.global) {
            type(entry.global->type, /*by_value=*/true);
        }
        if (entry.function) {
            function(*entry.function);
        }
        for (auto const* methods : {entry.structure ? &entry.structure->methods : nullptr,
                                    entry.variants ? &entry.variants->methods : nullptr,
                                    entry.impl ? &entry.impl->methods : nullptr}) {
            if (!methods) {
                continue;
            }
            for (Function const* method : *methods) {
                if (method->module == &module_) {
                    function(*method);
                }
            }
        }
        if (entry.actor) {
            actor(*entry.actor);
        }
        if (entry.supervisor) {
            for (Local const* parameter : entry.supervisor->parameters) {
                type(parameter->type, /*by_value=*/true);
            }
        }
    }

    void actor(Actor const& actor)
    {
        type(actor.message, /*by_value=*/false);
        for (Local const* parameter : actor.parameters) {
            type(parameter->type, /*by_value=*/true);
        }
        // Only the class of a generic actor appears in the header.
        if (actor.generics.empty()) {
            return;
        }
        for (Field const& field : actor.state) {
            type(field.type, /*by_value=*/true);
            if (Expr* initial = field.initial) {
                visit(initial);
            }
        }
        for (Function const* one : actor.functions) {
            function(*one);
        }
        for (Hook const& hook : actor.hooks) {
            for (Local const* parameter : hook.parameters) {
                type(parameter->type, /*by_value=*/false);
            }
        }
        for (Arm const& arm : actor.arms) {
            Pattern* pattern = arm.pattern;
            Visitor::visit(pattern);
        }
        bodies(actor);
    }

    void bodies(Actor const& actor)
    {
        auto const body = [this](Expr* code) {
            if (code) {
                visit(code);
            }
        };
        for (Function const* one : actor.functions) {
            body(one->body);
        }
        for (Hook const& hook : actor.hooks) {
            body(hook.body);
        }
        for (Arm const& arm : actor.arms) {
            body(arm.guard);
            body(arm.body);
        }
        body(actor.message_body);
        body(actor.after_timeout);
        body(actor.after_body);
    }

    Module const& module_;
    EntityNames const& names_;
};

// -- Forward declarations and includes

std::string declaration_of(Entity const& entity, std::vector<TypeParameter> const& generics,
                           EntityNames const& names)
{
    std::string const head = template_head(type_parameters(names, generics));
    return fmt::format("namespace {} {{ {}{}struct {}; }}", names.name_space(entity.module), head,
                       head.empty() ? "" : " ", names.simple(&entity));
}

void declare(Entity const& entity, EntityNames const& names, std::vector<std::string>& declarations)
{
    for (Declaration const& entry : entity.module->declarations) {
        if (entry.structure == &entity) {
            declarations.push_back(declaration_of(entity, entry.structure->generics, names));
        }
        if (entry.variants == &entity && !entry.variants->payload_free) {
            declarations.push_back(declaration_of(entity, entry.variants->generics, names));
        }
    }
}

/// Computes which headers need each other.
class Headers {
public:
    Headers(Program const& program, EntityNames const& names) : program_(program), names_(names) {}

    /// Returns the modules whose types the header of `module` holds by value.
    std::set<Module const*> const& held(Module const* module)
    {
        auto const [entry, added] = held_.try_emplace(module);
        if (added) {
            ForeignTypeCollector collector(*module, names_);
            entry->second = std::move(collector.held);
        }
        return entry->second;
    }

    /// Returns `module` and all modules whose headers would include each other with it.
    std::vector<Module const*> together(Module const& module)
    {
        std::set<Module const*> const from = all_held(&module);
        std::vector<Module const*> found;
        for (Module const* other : program_.modules) {
            bool const mutual = from.contains(other) && all_held(other).contains(&module);
            if (other == &module || mutual) {
                found.push_back(other);
            }
        }
        return found;
    }

private:
    std::set<Module const*> all_held(Module const* module)
    {
        std::set<Module const*> all;
        std::vector<Module const*> open{module};
        while (!open.empty()) {
            Module const* const next = open.back();
            open.pop_back();
            for (Module const* inner : held(next)) {
                if (all.insert(inner).second) {
                    open.push_back(inner);
                }
            }
        }
        return all;
    }

    Program const& program_;
    EntityNames const& names_;
    std::map<Module const*, std::set<Module const*>> held_;
};

/// Adds the modules that the header must include, and those that only the source needs.
/// Returns the modules that are in an import cycle with this one.
std::set<Module const*> add_includes(Module const& module, Headers& headers, ForeignNeeds& needs)
{
    std::vector<Module const*> const& together = needs.together;
    std::vector<Module const*> const reached = imported_by(module);
    std::set<Module const*> cyclic = importers_of(module, reached);
    bool const leads = together.front() == &module;
    if (!leads) {
        needs.header_includes.push_back(together.front()->path);
    }
    for (Module const* other : reached) {
        if (other == &module || (!leads && other == together.front())) {
            continue;
        }
        // The first module defines the types of all, so it needs the includes of all.
        bool wanted = false;
        for (Module const* user : together) {
            bool const direct = std::ranges::count(imports_and_siblings(*user), other) != 0;
            bool const uses = cyclic.contains(other) ? headers.held(user).contains(other) : direct;
            wanted = wanted || (uses && (leads || user == &module));
        }
        bool const apart = std::find(together.begin(), together.end(), other) == together.end();
        if (wanted && apart) {
            needs.header_includes.push_back(other->path);
        } else {
            needs.source_includes.push_back(other->path);
        }
    }
    return cyclic;
}

/// Returns the modules in `together` that the templates of `module` use, except the first one,
/// which every header includes anyway.
std::vector<std::string> late_includes(Module const& module,
                                       std::vector<Module const*> const& together,
                                       EntityNames const& names)
{
    std::vector<std::string> paths;
    if (together.size() == 1) {
        return paths;
    }
    ForeignTypeCollector collector(module, names);
    for (Module const* const other : together) {
        if (other != together.front() && collector.used.contains(other)) {
            paths.push_back(other->path);
        }
    }
    return paths;
}

} // namespace

ForeignNeeds foreign_needs(Program const& program, Module const& module, EntityNames const& names)
{
    ForeignNeeds needs;
    Headers headers(program, names);
    needs.together = headers.together(module);
    std::set<Module const*> const cyclic = add_includes(module, headers, needs);
    for (Module const* const other : module.impl_modules) {
        if (other != &module && std::ranges::count(needs.header_includes, other->path) == 0 &&
            std::ranges::count(needs.source_includes, other->path) == 0) {
            needs.source_includes.push_back(other->path);
        }
    }
    bool const leads = needs.together.front() == &module;
    needs.late_includes = late_includes(module, needs.together, names);
    needs.is_included_by_first =
        !leads && !late_includes(*needs.together.front(), needs.together, names).empty();
    std::set<Entity const*> declared;
    for (Module const* user : needs.together) {
        if (user != &module && !leads) {
            continue;
        }
        ForeignTypeCollector collector(*user, names);
        for (Entity const* entity : collector.named) {
            if (cyclic.contains(entity->module) && declared.insert(entity).second) {
                declare(*entity, names, needs.declarations);
            }
        }
    }
    return needs;
}

} // namespace janus::lowering
