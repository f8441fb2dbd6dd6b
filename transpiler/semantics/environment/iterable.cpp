// Finds the element types of collections.
#include "semantics/environment/environment.hpp"

#include <algorithm>
#include <array>

namespace janus::semantics {

TypeRef element_type(Environment& environment, TypeRef type)
{
    if (type->kind == TypeKind::range || type->kind == TypeKind::array ||
        type->kind == TypeKind::slice) {
        return type->arguments[0];
    }
    if (type->kind != TypeKind::structure) {
        return nullptr;
    }
    Builtins const& known = environment.builtins;
    if (is_map(type)) {
        return environment.types.composite(TypeKind::tuple,
                                           {type->arguments[0], type->arguments[1]});
    }
    if (type->structure == known.bytes) {
        return environment.scalar(TypeKind::u8);
    }
    std::array const collections{known.list, known.range, known.iter,
                                 known.set,  known.deque, known.priority_queue};
    return std::ranges::count(collections, type->structure) != 0 ? type->arguments[0] : nullptr;
}

TypeRef iterable_element(Environment& environment, TypeRef type)
{
    return type->kind == TypeKind::option ? type->arguments[0] : element_type(environment, type);
}

} // namespace janus::semantics
