#include "semantics/program/value_parts.hpp"

#include "semantics/program/substitute.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <unordered_map>
#include <unordered_set>

namespace janus::semantics {

namespace {

/// No program nests one generic type this deep on purpose, so the type must be growing.
constexpr int max_self_nesting = 64;

class PartSearch {
public:
    using Reason = std::optional<std::string>;

    PartSearch(TypeTable& types, std::function<PartVerdict(ValuePart)> const& rule)
        : types_(types), rule_(rule)
    {}

    Reason search(ValuePart part)
    {
        PartVerdict verdict = rule_(part);
        if (auto* const rejected = std::get_if<RejectPart>(&verdict)) {
            return std::move(rejected->reason);
        }
        TypeRef const type = part.type;
        if (std::holds_alternative<AcceptPart>(verdict) || is_growing_ ||
            !inspected_.insert(type).second) {
            return std::nullopt;
        }
        if (type->structure && (!type->structure->builtin || type->arguments.empty())) {
            return search_declared(type, *type->structure);
        }
        if (type->variants) {
            return search_declared(type, *type->variants);
        }
        for (TypeRef const held : held_types(type)) {
            if (Reason reason = search({held})) {
                return reason;
            }
        }
        return std::nullopt;
    }

private:
    template <class Declared> Reason search_declared(TypeRef type, Declared const& declared)
    {
        Substitution arguments;
        for (std::size_t at = 0; at < type->arguments.size() && at < declared.generics.size();
             ++at) {
            arguments[declared.generics[at].type->number] = type->arguments[at];
        }
        is_growing_ = ++nesting_[&declared] > max_self_nesting;
        Reason reason = search_members(declared, arguments);
        --nesting_[&declared];
        return reason;
    }

    Reason search_members(Struct const& declared, Substitution const& arguments)
    {
        return search_fields(declared.fields, arguments, declared.name);
    }

    Reason search_members(Variants const& declared, Substitution const& arguments)
    {
        for (Case const& one : declared.cases) {
            if (Reason reason = search_fields(one.fields, arguments,
                                              fmt::format("{}.{}", declared.name, one.name))) {
                return reason;
            }
        }
        return std::nullopt;
    }

    template <class Fields>
    Reason search_fields(Fields const& fields, Substitution const& arguments,
                         std::string_view owner)
    {
        for (Field const& field : fields) {
            if (!field.type) {
                continue;
            }
            if (Reason const reason = search({substitute(types_, field.type, arguments), &field})) {
                return fmt::format("field `{}` of `{}`: {}", field.name, owner, *reason);
            }
        }
        return std::nullopt;
    }

    TypeTable& types_;
    std::function<PartVerdict(ValuePart)> const& rule_;
    std::unordered_set<TypeRef> inspected_;
    std::unordered_map<Entity const*, int> nesting_;
    bool is_growing_ = false;
};

} // namespace

std::optional<std::string> find_rejected_part(TypeTable& types, TypeRef type,
                                              std::function<PartVerdict(ValuePart)> const& rule)
{
    return PartSearch{types, rule}.search({type});
}

bool is_library_type(TypeRef type, std::initializer_list<std::string_view> names)
{
    return type->kind == TypeKind::structure && type->structure->builtin &&
           std::ranges::count(names, type->structure->name) != 0;
}

bool is_handle(TypeRef type)
{
    return type->kind == TypeKind::supervisor_ref ||
           is_library_type(type, {"HttpEventSource", "JwtIssuer", "JwtKey", "Regex"}) ||
           is_library_type(type,
                           {"SqlDatabase", "SqlRows", "SqlStatement", "SqlText", "SqlValue"}) ||
           is_library_type(type, {"ActorRef",    "Allocator",     "Arena",       "CancelToken",
                                  "Channel",     "ClusterGroup",  "Context",     "File",
                                  "GrainRef",    "HttpBody",      "HttpCall",    "HttpServer",
                                  "Iter",        "MetricCounter", "MetricGauge", "MetricHistogram",
                                  "NetListener", "NetSocket",     "Nursery",     "Reply",
                                  "Task",        "Timer"});
}

} // namespace janus::semantics
