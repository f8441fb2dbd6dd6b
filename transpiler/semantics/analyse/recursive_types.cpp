// Finds types that contain themselves by value, directly or through other types.
//
// A cycle is broken by boxing a payload of an enum or an optional field of a struct
// (`Field::boxed`, `Variants::recursive`). Lists, maps and references store their elements
// elsewhere, so they never form a cycle. Not thread-safe for one program.

#include "semantics/analyse/passes.hpp"

#include "semantics/program/components.hpp"
#include "semantics/program/report.hpp"

#include <numeric>

namespace janus::semantics {

namespace {

/// A struct or an enum in the containment graph.
struct TypeNode {
    Entity* entity = nullptr;
    Variants* variants = nullptr; // null for a struct
    std::vector<TypeParameter> const* generics = nullptr;
    std::vector<Field*> fields;
    std::size_t component = 0; // equal for nodes that contain each other by value
    bool contains_itself = false;
};

/// Builds the graph of the types that contain each other, and finds its cycles.
class Containment {
public:
    Containment(Program& program, Diagnostics& diagnostics) : diagnostics_(diagnostics)
    {
        for (Struct& structure : program.structs) {
            if (!structure.builtin) {
                indices_[&structure] = nodes_.size();
                nodes_.push_back(
                    {&structure, nullptr, &structure.generics, declared_fields(structure)});
            }
        }
        for (Variants& variants : program.variants) {
            indices_[&variants] = nodes_.size();
            nodes_.push_back({&variants, &variants, &variants.generics, declared_fields(variants)});
        }
    }

    void run()
    {
        find_held_parameters();
        find_components();
        for (std::vector<std::size_t> const& members : members_) {
            bool const of_one_module = std::ranges::all_of(members, [&](std::size_t member) {
                return nodes_[member].entity->module == nodes_[members.front()].entity->module;
            });
            if (!of_one_module) {
                report_modules(members);
            }
        }
        for (std::size_t i = 0; i < nodes_.size(); ++i) {
            if (nodes_[i].variants) {
                box(i);
            }
        }
        find_components(); // The remaining cycles consist of structs only.
        for (std::size_t i = 0; i < nodes_.size(); ++i) {
            if (!nodes_[i].variants && nodes_[i].contains_itself && box(i)) {
                find_cycles(std::vector<std::size_t>{members_[nodes_[i].component]});
            }
        }
        for (std::size_t i = 0; i < nodes_.size(); ++i) {
            if (nodes_[i].contains_itself) {
                report(i);
            }
        }
    }

private:
    /// Calls `found` for every node, and `parameter` for every type parameter, that a value of
    /// `type` contains directly and by value.
    template <class Found, class Parameter>
    void contents(TypeRef type, Found const& found, Parameter const& parameter) const
    {
        switch (type->kind) {
        case TypeKind::parameter:
            parameter(type);
            return;
        case TypeKind::option:
        case TypeKind::result:
        case TypeKind::tuple:
        case TypeKind::array:
        case TypeKind::unique:
            for (TypeRef held : held_types(type)) {
                contents(held, found, parameter);
            }
            return;
        case TypeKind::structure:
        case TypeKind::variants:
            break;
        default:
            return;
        }
        Entity const* entity = type->kind == TypeKind::structure
                                   ? static_cast<Entity const*>(type->structure)
                                   : type->variants;
        auto index = indices_.find(entity);
        if (index == indices_.end()) { // The prelude's containers store their elements elsewhere.
            return;
        }
        found(index->second);
        for (std::size_t i = 0; i < type->arguments.size(); ++i) {
            if (held_.contains({index->second, i})) {
                contents(type->arguments[i], found, parameter);
            }
        }
    }

    std::set<std::size_t> contents(TypeRef type) const
    {
        std::set<std::size_t> nodes;
        contents(type, [&](std::size_t node) { nodes.insert(node); }, [](TypeRef) {});
        return nodes;
    }

    std::vector<std::size_t> all_nodes() const
    {
        std::vector<std::size_t> all(nodes_.size());
        std::iota(all.begin(), all.end(), std::size_t{0});
        return all;
    }

    /// Fills in `held_` by a fixed point. `struct Pair[A, B] { a: A, rest: [B] }` contains an `A`
    /// by value, but no `B`. Whenever the result for a type grows, the types that mention it are
    /// redone.
    void find_held_parameters()
    {
        std::vector<std::set<std::size_t>> const users = this->users();
        std::vector<std::size_t> open = all_nodes();
        while (!open.empty()) {
            std::size_t const node = open.back();
            open.pop_back();
            std::size_t const before = held_.size();
            auto hold = [&](TypeRef parameter) {
                auto const& generics = *nodes_[node].generics;
                for (std::size_t position = 0; position < generics.size(); ++position) {
                    if (generics[position].type == parameter) {
                        held_.insert({node, position});
                    }
                }
            };
            for (Field const* field : nodes_[node].fields) {
                if (field->type) {
                    contents(field->type, [](std::size_t) {}, hold);
                }
            }
            if (held_.size() != before) {
                open.insert(open.end(), users[node].begin(), users[node].end());
            }
        }
    }

    /// Returns, for each node, the nodes whose fields mention it.
    std::vector<std::set<std::size_t>> users() const
    {
        std::vector<std::set<std::size_t>> users(nodes_.size());
        for (std::size_t i = 0; i < nodes_.size(); ++i) {
            std::vector<TypeRef> open;
            for (Field const* field : nodes_[i].fields) {
                if (field->type) {
                    open.push_back(field->type);
                }
            }
            while (!open.empty()) {
                TypeRef const type = open.back();
                open.pop_back();
                for (std::size_t named : contents(type)) {
                    users[named].insert(i);
                }
                auto const& inner = type->arguments;
                open.insert(open.end(), inner.begin(), inner.end());
            }
        }
        return users;
    }

    /// Groups the types that contain each other by value. Boxed fields do not count.
    void find_components()
    {
        std::vector<std::size_t> const all = all_nodes();
        for (TypeNode& node : nodes_) {
            node.component = 0;
        }
        members_.assign(1, all);
        find_cycles(all);
    }

    /// Splits one component into strongly connected components, ignoring the fields boxed so far.
    void find_cycles(std::vector<std::size_t> const& among)
    {
        std::size_t const whole = among.empty() ? 0 : nodes_[among.front()].component;
        std::map<std::size_t, std::size_t> place;
        for (std::size_t at = 0; at < among.size(); ++at) {
            place[among[at]] = at;
        }
        Edges edges(among.size());
        for (std::size_t at = 0; at < among.size(); ++at) {
            TypeNode& node = nodes_[among[at]];
            node.contains_itself = false;
            for (Field const* field : node.fields) {
                if (!field->type || field->boxed) {
                    continue;
                }
                for (std::size_t inner : contents(field->type)) {
                    node.contains_itself = node.contains_itself || inner == among[at];
                    if (nodes_[inner].component == whole) {
                        edges[at].push_back(place.at(inner));
                    }
                }
            }
        }
        std::vector<std::size_t> const found = components(edges);
        members_[whole].clear();
        std::size_t const first = members_.size();
        for (std::size_t at = 0; at < among.size(); ++at) {
            std::size_t const component = first + found[at];
            if (component >= members_.size()) {
                members_.resize(component + 1);
            }
            nodes_[among[at]].component = component;
            members_[component].push_back(among[at]);
        }
        for (std::size_t component = first; component < members_.size(); ++component) {
            if (members_[component].size() > 1) {
                for (std::size_t member : members_[component]) {
                    nodes_[member].contains_itself = true;
                }
            }
        }
    }

    bool leads_back(Field const& field, std::size_t owner) const
    {
        if (!field.type || field.boxed) {
            return false;
        }
        auto direct = contents(field.type);
        return std::ranges::any_of(direct, [&](std::size_t node) {
            return nodes_[node].component == nodes_[owner].component;
        });
    }

    /// Returns whether a value of the type can exist without a value of `owner`.
    bool can_end_recursion(TypeRef type, std::size_t owner) const
    {
        if (is_anonymous_struct(type)) {
            return std::ranges::all_of(
                type->arguments, [&](TypeRef field) { return can_end_recursion(field, owner); });
        }
        return type->kind == TypeKind::option || !leads_back(Field{{}, {}, type}, owner);
    }

    /// Boxes the fields of the node that lead back to it. Returns whether it has boxed any.
    bool box(std::size_t index)
    {
        TypeNode& node = nodes_[index];
        bool changed = false;
        for (Field* field : node.fields) {
            if (!leads_back(*field, index)) {
                continue;
            }
            if (node.variants) {
                node.variants->recursive = true;
            } else if (!can_end_recursion(field->type, index)) {
                continue; // Only an optional field can end the recursion of a struct.
            }
            field->boxed = changed = true;
        }
        return changed;
    }

    void report(std::size_t index)
    {
        TypeNode const& node = nodes_[index];
        auto field = std::ranges::find_if(
            node.fields, [&](Field const* each) { return leads_back(*each, index); });
        Span span = field == node.fields.end() ? node.entity->span : (*field)->span;
        bool const tuple = field != node.fields.end() && (*field)->type->kind == TypeKind::tuple;
        diagnostics_.add(
            diagnostic(Code::S4003, span, "`{}` contains itself by value", node.entity->name)
                .note("a value of this type would have infinite size")
                .suggest(tuple
                             ? fmt::format("an option inside a tuple does not end the recursion; "
                                           "make the whole field an option, `?{}`, or use a struct",
                                           to_string((*field)->type))
                             : "make the field an option, or hold it in a list"));
    }

    void report_modules(std::vector<std::size_t> const& members)
    {
        for (std::size_t at = 0; at < members.size(); ++at) {
            TypeNode const& node = nodes_[members[at]];
            auto const other = std::find_if(
                members.begin() + static_cast<std::ptrdiff_t>(at) + 1, members.end(),
                [&](std::size_t far) { return nodes_[far].entity->module != node.entity->module; });
            if (other == members.end()) {
                continue;
            }
            TypeNode const& far = nodes_[*other];
            diagnostics_.add(
                diagnostic(Code::S4003, node.entity->span,
                           "`{}` and `{}` contain each other by value, but are in different files",
                           node.entity->name, far.entity->name)
                    .at(far.entity->span, fmt::format("`{}` declared here", far.entity->name))
                    .suggest("declare both in one file"));
        }
    }

    Diagnostics& diagnostics_;
    std::vector<TypeNode> nodes_;
    std::map<Entity const*, std::size_t> indices_;
    std::vector<std::vector<std::size_t>> members_; // the nodes of each component
    /// The type parameters that a type contains by value, as pairs of node and parameter position.
    std::set<std::pair<std::size_t, std::size_t>> held_;
};

} // namespace

void find_recursive_types(Program& program, Diagnostics& diagnostics)
{
    Containment{program, diagnostics}.run();
}

} // namespace janus::semantics
