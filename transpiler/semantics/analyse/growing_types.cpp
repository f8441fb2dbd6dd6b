#include "semantics/analyse/growing_types.hpp"

#include "semantics/program/walk.hpp"

#include <map>
#include <set>
#include <vector>

namespace janus::semantics {

namespace {

/// An edge of the graph: a type parameter is used in the argument for the parameter `to`.
struct Flow {
    std::uint64_t to = 0;
    bool grows = false;
    Span place;
};

/// A graph whose nodes are type parameters and whose edges are uses of generic functions and types.
/// Instantiation never ends if a cycle contains an edge that `grows`.
class Flows final : public Visitor {
public:
    using Visitor::visit;

    void visit(Expr*& slot) override
    {
        if (slot->kind == ExprKind::call) {
            auto const& call = as<Call>(*slot);
            for (std::size_t at = 0;
                 at < call.type_arguments.size() && at < call.function->generics.size(); ++at) {
                add(call.type_arguments[at], call.function->generics[at].type->number, slot->span);
            }
        }
        for_each_child(*slot, *this);
    }

    /// Adds an edge to `to` from every type parameter that occurs in `type`.
    void add(TypeRef type, std::uint64_t to, Span place)
    {
        std::set<std::uint64_t> inside;
        collect(type, inside);
        for (std::uint64_t const from : inside) {
            flows_[from].push_back({to, type->kind != TypeKind::parameter, place});
        }
    }

    /// Adds the edges for all generic types that the type of a field mentions.
    void uses(TypeRef type, Span place)
    {
        Struct const* const structure =
            type->kind == TypeKind::structure ? type->structure : nullptr;
        Variants const* const variants =
            type->kind == TypeKind::variants ? type->variants : nullptr;
        auto const& generics = structure  ? structure->generics
                               : variants ? variants->generics
                                          : none_;
        for (std::size_t at = 0; at < type->arguments.size(); ++at) {
            if (at < generics.size() && generics[at].type) {
                add(type->arguments[at], generics[at].type->number, place);
            }
            if (type->arguments[at]) {
                uses(type->arguments[at], place);
            }
        }
    }

    void report(diagnostics::Diagnostics& diagnostics) const
    {
        std::set<std::uint32_t> reported;
        for (auto const& [from, flows] : flows_) {
            for (Flow const& flow : flows) {
                if (flow.grows && leads(flow.to, from) &&
                    reported.insert(flow.place.begin).second) {
                    diagnostics.add(
                        diagnostics::Diagnostic{
                            diagnostics::Code::S2002, flow.place,
                            "this instantiates itself with ever larger type arguments"}
                            .suggest("use the same type arguments at each level of the recursion"));
                }
            }
        }
    }

private:
    static void collect(TypeRef type, std::set<std::uint64_t>& inside)
    {
        if (!type) {
            return;
        }
        if (type->kind == TypeKind::parameter) {
            inside.insert(type->number);
        }
        for (TypeRef argument : type->arguments) {
            collect(argument, inside);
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
            auto const found = flows_.find(next);
            if (!seen.insert(next).second || found == flows_.end()) {
                continue;
            }
            for (Flow const& flow : found->second) {
                open.push_back(flow.to);
            }
        }
        return false;
    }

    std::map<std::uint64_t, std::vector<Flow>> flows_;
    std::vector<TypeParameter> const none_;
};

template <class Fields> void add_fields(Fields const& fields, Flows& flows)
{
    for (Field const& field : fields) {
        if (field.type) {
            flows.uses(field.type, field.span);
        }
    }
}

} // namespace

void reject_growing_types(Program& program, diagnostics::Diagnostics& diagnostics)
{
    Flows flows;
    for (Struct const& structure : program.structs) {
        if (!structure.builtin && !structure.generics.empty()) {
            add_fields(structure.fields, flows);
        }
    }
    for (Variants const& variants : program.variants) {
        if (!variants.builtin && !variants.generics.empty()) {
            for (Case const& one : variants.cases) {
                add_fields(one.fields, flows);
            }
        }
    }
    for (Function& function : program.functions) {
        if (!function.generics.empty() && function.body && function.kind != FunctionKind::closure) {
            flows.visit_function(function);
        }
    }
    flows.report(diagnostics);
}

} // namespace janus::semantics
