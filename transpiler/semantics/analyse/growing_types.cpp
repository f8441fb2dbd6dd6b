// Detects generic functions and types that instantiate themselves with ever larger type arguments,
// such as an `f[T]` that calls `f[[T]]`. The C++ compiler would never finish instantiating them.

#include "semantics/analyse/passes.hpp"

#include "semantics/program/report.hpp"

namespace janus::semantics {

namespace {

/// An edge of the graph: a type parameter is used in the argument for the parameter `to`.
struct ParameterUse {
    std::uint64_t to = 0;
    bool grows = false;
    Span place;
};

/// A graph whose nodes are type parameters and whose edges are uses of generic functions and types.
/// Instantiation never ends if a cycle contains an edge that `grows`.
class ParameterGraph {
public:
    void add_call(Call const& call)
    {
        for (std::size_t at = 0;
             at < call.type_arguments.size() && at < call.function->generics.size(); ++at) {
            add(call.type_arguments[at], call.function->generics[at].type->number, call.span);
        }
    }

    void add_fields(std::vector<Field*> const& fields)
    {
        for (Field const* const field : fields) {
            if (field->type) {
                add_type(field->type, field->span);
            }
        }
    }

    void report(Diagnostics& diagnostics) const
    {
        std::set<std::uint32_t> reported;
        for (auto const& [from, uses] : edges_) {
            for (ParameterUse const& use : uses) {
                if (use.grows && leads(use.to, from) && reported.insert(use.place.begin).second) {
                    diagnostics.add(
                        diagnostic(Code::S2002, use.place,
                                   "this instantiates itself with ever larger type arguments")
                            .suggest("use the same type arguments at each level of the recursion"));
                }
            }
        }
    }

private:
    /// Adds an edge to `to` from every type parameter that occurs in `type`.
    void add(TypeRef type, std::uint64_t to, Span place)
    {
        std::vector<TypeRef> inside;
        collect_parameters(type, inside);
        for (TypeRef const from : inside) {
            edges_[from->number].push_back({to, type->kind != TypeKind::parameter, place});
        }
    }

    /// Adds the edges for all generic types that the type of a field mentions.
    void add_type(TypeRef type, Span place)
    {
        auto const* const generics = type->structure  ? &type->structure->generics
                                     : type->variants ? &type->variants->generics
                                                      : nullptr;
        for (std::size_t at = 0; at < type->arguments.size(); ++at) {
            if (generics && at < generics->size() && (*generics)[at].type) {
                add(type->arguments[at], (*generics)[at].type->number, place);
            }
            add_type(type->arguments[at], place);
        }
    }

    bool leads(std::uint64_t from, std::uint64_t to) const
    {
        std::set<std::uint64_t> seen;
        std::vector<std::uint64_t> open{from};
        while (!open.empty()) {
            std::uint64_t const next = open.back();
            open.pop_back();
            if (next == to) {
                return true;
            }
            auto const found = edges_.find(next);
            if (!seen.insert(next).second || found == edges_.end()) {
                continue;
            }
            for (ParameterUse const& use : found->second) {
                open.push_back(use.to);
            }
        }
        return false;
    }

    std::map<std::uint64_t, std::vector<ParameterUse>> edges_;
};

} // namespace

void reject_growing_types(Program& program, Diagnostics& diagnostics)
{
    ParameterGraph graph;
    auto const add_types = [&](auto& types) {
        for (auto& type : types) {
            if (!type.builtin && !type.generics.empty()) {
                graph.add_fields(declared_fields(type));
            }
        }
    };
    add_types(program.structs);
    add_types(program.variants);
    for (Function& function : program.functions) {
        if (!function.generics.empty() && function.body && function.kind != FunctionKind::closure) {
            for_each_expression(&function, [&](Expr const& node) {
                if (node.kind == ExprKind::call) {
                    graph.add_call(as<Call>(node));
                }
            });
        }
    }
    graph.report(diagnostics);
}

} // namespace janus::semantics
