// Enumerates the parts of a type, and decides what its values may contain.

#include "semantics/program/value_parts.hpp"

#include <bit>

#include <fmt/format.h>

namespace janus::semantics {

// -- parts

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
        Substitution const arguments = substitution_for(declared.generics, type->arguments);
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
           is_library_type(type, {"ActorRef",    "CancelToken",
                                  "Channel",     "ClusterGroup",
                                  "Context",     "File",
                                  "GrainRef",    "HttpBody",
                                  "HttpCall",    "HttpServer",
                                  "Iter",        "MetricCounter",
                                  "MetricGauge", "MetricHistogram",
                                  "NetListener", "NetSocket",
                                  "Nursery",     "Reply",
                                  "Task",        "Timer"});
}

// -- containment

namespace {

bool can_be_viewed(TypeRef type)
{
    return type->kind == TypeKind::slice || is_library_type(type, {"List"});
}

/// Searches a type and the types of its parts, recursively.
class ContainmentSearch {
public:
    /// With `skips_protocols`, the messages that an `ActorRef` accepts are not among its parts.
    explicit ContainmentSearch(std::function<bool(TypeRef)> const& predicate,
                               bool skips_protocols = false)
        : predicate_(predicate), skips_protocols_(skips_protocols)
    {}

    /// `is_declared` is true for the declared type of a field. Its type parameters are skipped,
    /// because the type arguments are searched separately.
    bool finds(TypeRef type, bool is_declared)
    {
        if (!type || (is_declared && type->kind == TypeKind::parameter)) {
            return false;
        }
        if (predicate_(type)) {
            return true;
        }
        if (type->kind == TypeKind::function || type->kind == TypeKind::slice ||
            type->kind == TypeKind::dyn ||
            (skips_protocols_ && is_library_type(type, {"ActorRef", "GrainRef"}))) {
            return false;
        }
        if (std::ranges::any_of(held_types(type),
                                [&](TypeRef part) { return finds(part, is_declared); })) {
            return true;
        }
        auto const in_field = [&](Field const& field) {
            return finds(field.type, /*is_declared=*/true);
        };
        if (type->kind == TypeKind::structure) {
            return enter(type->structure) && std::ranges::any_of(type->structure->fields, in_field);
        }
        return type->kind == TypeKind::variants && enter(type->variants) &&
               std::ranges::any_of(type->variants->cases, [&](Case const& one) {
                   return std::ranges::any_of(one.fields, in_field);
               });
    }

private:
    bool enter(Entity const* entity)
    {
        if (std::ranges::count(entered_, entity) != 0) {
            return false;
        }
        entered_.push_back(entity);
        return true;
    }

    std::function<bool(TypeRef)> const& predicate_;
    bool const skips_protocols_;
    std::vector<Entity const*> entered_;
};

} // namespace

bool may_be_same(TypeRef left, TypeRef right)
{
    if (left == right || left->kind == TypeKind::parameter || right->kind == TypeKind::parameter) {
        return true;
    }
    if (left->kind == TypeKind::slice || right->kind == TypeKind::slice) {
        return can_be_viewed(left) && can_be_viewed(right) &&
               may_be_same(left->arguments[0], right->arguments[0]);
    }
    return left->kind == right->kind && left->structure == right->structure &&
           left->variants == right->variants && left->trait == right->trait &&
           left->extern_type == right->extern_type && left->number == right->number &&
           std::ranges::equal(left->arguments, right->arguments, may_be_same);
}

bool any_part(TypeRef type, std::function<bool(TypeRef)> const& predicate)
{
    return ContainmentSearch(predicate).finds(type, /*is_declared=*/false);
}

bool may_contain(TypeRef whole, TypeRef part)
{
    return any_part(whole, [part](TypeRef type) { return may_be_same(type, part); });
}

bool holds_secret(Local const* parameter)
{
    auto const any_is_secret = [](auto const& owner) {
        return std::ranges::any_of(owner.fields, &Field::is_secret);
    };
    std::function<bool(TypeRef)> const declares_one = [&](TypeRef part) {
        return part->kind == TypeKind::structure
                   ? any_is_secret(*part->structure)
                   : part->kind == TypeKind::variants &&
                         std::ranges::any_of(part->variants->cases, any_is_secret);
    };
    return parameter->is_secret || ContainmentSearch(declares_one, /*skips_protocols=*/true)
                                       .finds(parameter->type, /*is_declared=*/false);
}

bool reaches_secret_key(TypeRef message)
{
    return message->kind == TypeKind::one_of
               ? std::ranges::any_of(message->arguments, reaches_secret_key)
               : message->kind == TypeKind::variants && message->variants->reaches_secret_key;
}

bool holds_reply(TypeRef type)
{
    std::function<bool(TypeRef)> const is_reply = [](TypeRef part) {
        return is_library_type(part, {"Reply"});
    };
    return ContainmentSearch(is_reply, /*skips_protocols=*/true).finds(type, /*is_declared=*/false);
}

bool may_hold_reply(TypeRef type)
{
    std::function<bool(TypeRef)> const is_candidate = [](TypeRef part) {
        return is_library_type(part, {"Reply"}) || part->kind == TypeKind::function ||
               part->kind == TypeKind::dyn || part->kind == TypeKind::parameter;
    };
    return ContainmentSearch(is_candidate, /*skips_protocols=*/true)
        .finds(type, /*is_declared=*/false);
}

bool is_zero_literal(Expr const& node)
{
    switch (node.kind) {
    case ExprKind::integer:
    case ExprKind::boolean:
        return as<Integer>(node).low == 0 && as<Integer>(node).high == 0;
    case ExprKind::floating:
        return std::bit_cast<std::uint64_t>(as<Floating>(node).value) == 0;
    case ExprKind::string:
    case ExprKind::bytes:
        return as<Text>(node).value.empty();
    case ExprKind::list:
        return as<Many>(node).elements.empty();
    case ExprKind::map:
        return as<MapLiteral>(node).entries.empty();
    default:
        return node.kind == ExprKind::none;
    }
}

} // namespace janus::semantics
