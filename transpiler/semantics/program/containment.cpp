#include "semantics/program/containment.hpp"

#include "semantics/program/value_parts.hpp"

#include <algorithm>
#include <vector>

namespace janus::semantics {

namespace {

bool can_be_viewed(TypeRef type)
{
    return type->kind == TypeKind::slice || is_library_type(type, {"List"});
}

class ContainmentSearch {
public:
    /// With `skips_protocols`, the messages that an `ActorRef` accepts are not among its parts.
    explicit ContainmentSearch(std::function<bool(TypeRef)> const& predicate,
                               bool skips_protocols = false)
        : predicate_(predicate), skips_protocols_(skips_protocols)
    {}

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
        auto const in_field = [&](Field const& field) { return finds(field.type, true); };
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
    return ContainmentSearch(predicate).finds(type, false);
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
    return parameter->is_secret ||
           ContainmentSearch(declares_one, true).finds(parameter->type, false);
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
    return ContainmentSearch(is_reply, true).finds(type, false);
}

bool may_hold_reply(TypeRef type)
{
    std::function<bool(TypeRef)> const is_candidate = [](TypeRef part) {
        return is_library_type(part, {"Reply"}) || part->kind == TypeKind::function ||
               part->kind == TypeKind::dyn || part->kind == TypeKind::parameter;
    };
    return ContainmentSearch(is_candidate, true).finds(type, false);
}

} // namespace janus::semantics
