#include "semantics/canonical/checked_file.hpp"

#include <algorithm>

namespace janus::semantics {

CheckedFile::CheckedFile(syntax::ConcreteTree const& tree, FileIndex const& index)
    : tree_(tree), index_(index)
{
    for (TypedExpression const& expression : index.expressions) {
        types_by_end_.emplace(expression.span.end, expression.type);
    }
    for (Reference const& name : index.references) {
        auto const* const function = std::get_if<Function const*>(&name.target);
        bool const is_member = name.owner || (function && (*function)->owner);
        if (name.is_definition && !is_member &&
            !std::holds_alternative<Local const*>(name.target)) {
            declared_.insert(tree.file().text(name.span));
        }
    }
}

Target const* CheckedFile::target(std::uint32_t token) const
{
    Span const span = tree_.span(token);
    auto const found = std::ranges::lower_bound(
        index_.references, span.begin, {}, [](Reference const& one) { return one.span.begin; });
    return found != index_.references.end() && found->span.begin == span.begin ? &found->target
                                                                               : nullptr;
}

TypeRef CheckedFile::type_up_to(std::uint32_t token) const
{
    auto const found = types_by_end_.find(tree_.span(token).end);
    return found == types_by_end_.end() ? nullptr : found->second;
}

TypeRef CheckedFile::receiver(std::uint32_t token) const
{
    Span const span = tree_.span(token);
    auto const found = std::ranges::lower_bound(
        index_.members, span.begin, {}, [](MemberSite const& one) { return one.name.begin; });
    return found != index_.members.end() && found->name.begin == span.begin ? found->type : nullptr;
}

bool CheckedFile::means_library(std::string_view code, std::uint32_t token) const
{
    std::string_view const name = code.substr(0, code.find_first_of(".(["));
    VisibleNames const visible = index_.names_at(tree_.span(token).begin);
    if (declared_.contains(name) || !visible.region.names ||
        std::ranges::count(visible.locals, name, &Local::name) != 0) {
        return false;
    }
    Symbol const symbol = visible.region.names->find(name);
    switch (symbol.kind) {
    case SymbolKind::functions:
        return std::ranges::none_of(*symbol.functions, &Function::module);
    case SymbolKind::structure:
        return symbol.structure->builtin;
    case SymbolKind::module:
        return symbol.module->library == name;
    default:
        return !symbol;
    }
}

bool is_plain_operand(syntax::NodeView expression)
{
    using K = syntax::NodeKind;
    return std::ranges::all_of(expression.children(), [](syntax::NodeView part) {
        return part.is(K::name_expression, K::literal, K::interpolation, K::group, K::array,
                       K::member, K::call, K::index);
    });
}

} // namespace janus::semantics
