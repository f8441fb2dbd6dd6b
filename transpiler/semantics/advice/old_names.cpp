#include "semantics/advice/old_names.hpp"

#include <fmt/format.h>

namespace janus::semantics {

using syntax::OldForm;

OldForm const* find_old_method(TypeRef owner, std::string_view name)
{
    bool const is_of_library = owner->structure ? owner->structure->builtin
                                                : owner->kind == TypeKind::array ||
                                                      owner->kind == TypeKind::slice ||
                                                      owner->kind == TypeKind::range;
    if (!is_of_library) {
        return nullptr;
    }
    auto const find = [&](std::string_view type) {
        return find_old_name(OldForm::Kind::method, fmt::format("{}.{}", type, name));
    };
    OldForm const* const own = owner->structure ? find(owner->structure->name) : nullptr;
    return own ? own : find("*");
}

bool has_old_name(Function const& function)
{
    return !function.module &&
           (function.owner ? find_old_method(function.owner, function.name)
                           : find_old_name(OldForm::Kind::function, function.name));
}

bool has_old_name(Symbol const& symbol)
{
    if (symbol.kind == SymbolKind::functions) {
        return has_old_name(*symbol.functions->front());
    }
    return symbol.structure && symbol.structure->builtin &&
           find_old_name(OldForm::Kind::type, symbol.structure->name);
}

} // namespace janus::semantics
