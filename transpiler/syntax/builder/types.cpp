//! Builds types and patterns.

#include "syntax/builder/builder.hpp"

namespace janus::syntax {

using ast::PatternKind;
using ast::TypeKind;
using K = NodeKind;
using T = TokenKind;

// -- Types

ast::Type* Builder::type(NodeView node)
{
    auto const parts = node.children();
    std::size_t at = 0;
    auto const is_bang = [&] {
        return at < parts.size() && parts[at].kind() == K::type_operator &&
               is(parts[at].first(), T::exclamation);
    };
    ast::Type* left = nullptr;
    if (!is_bang()) {
        left = type_sum(parts, at);
        if (!is_bang()) {
            return left;
        }
    }
    ++at;
    auto* const result = make<ast::ResultType>(TypeKind::result, span(node));
    if (at == parts.size()) {
        report(diagnostics::Code::P0005, span(parts.back()),
               "expected an error type after `!`; write `!T` to allow any error");
        result->right = left;
        return result;
    }
    result->left = left;
    result->right = type_sum(parts, at);
    return result;
}

ast::Type* Builder::type_sum(std::vector<NodeView> const& parts, std::size_t& at)
{
    std::vector<ast::Type*> types{type_primary(parts[at++])};
    while (at < parts.size() && parts[at].kind() == K::type_operator &&
           is(parts[at].first(), T::bar)) {
        ++at;
        types.push_back(type_primary(parts[at++]));
    }
    if (types.size() == 1) {
        return types.front();
    }
    auto* const result =
        make<ast::ManyType>(TypeKind::one_of, join(types.front()->span, types.back()->span));
    result->parts = list(types);
    return result;
}

ast::Type* Builder::type_primary(NodeView node)
{
    switch (node.kind()) {
    case K::type_named:
        return named_type(node);
    case K::type_optional: {
        auto* const result = wrapped_type(node, TypeKind::optional);
        if (!is(node.first(), T::question_question)) {
            return result;
        }
        auto* const outer = make<ast::WrappedType>(TypeKind::optional, result->span);
        outer->inner = result;
        return outer;
    }
    case K::type_slice:
        return wrapped_type(node, TypeKind::slice);
    case K::type_pointer:
        return wrapped_type(node, TypeKind::pointer);
    case K::type_reference: {
        auto* const result =
            static_cast<ast::WrappedType*>(wrapped_type(node, TypeKind::reference));
        result->mut = is(node.first() + 1, T::word_mut);
        return result;
    }
    case K::type_dyn: {
        auto* const result = make<ast::DynType>(TypeKind::dyn, span(node));
        result->trait = static_cast<ast::NamedType*>(named_type(node.front()));
        return result;
    }
    case K::type_list:
    case K::type_array:
        return bracket_type(node);
    case K::type_function:
        return function_type(node);
    case K::type_tuple: {
        auto const types = types_in(node);
        bool const trailing_comma = types.size() == 1 && is(node.last() - 2, T::comma);
        if (types.size() == 1 && !trailing_comma) {
            return types.front();
        }
        auto* const result = make<ast::ManyType>(TypeKind::tuple, span(node));
        result->parts = types;
        return result;
    }
    default: {
        auto* const result = make<ast::RecordType>(TypeKind::structure, span(node));
        std::vector<ast::Name> names;
        std::vector<ast::Type*> types;
        for (NodeView const child : node) {
            if (child.kind() == K::field) {
                ast::Field const one = field(child);
                if (one.visible) {
                    report(diagnostics::Code::P0010, one.span,
                           "the fields of an anonymous struct are always public");
                }
                names.push_back(one.name);
                types.push_back(one.type);
            }
        }
        result->names = list(names);
        result->types = list(types);
        return result;
    }
    }
}

ast::List<ast::Type*> Builder::types_in(NodeView node)
{
    std::vector<ast::Type*> types;
    for (NodeView const child : node) {
        if (child.kind() == K::type) {
            types.push_back(type(child));
        }
    }
    return list(types);
}

ast::Type* Builder::named_type(NodeView node)
{
    auto* const result = make<ast::NamedType>(TypeKind::named, span(node));
    std::uint32_t end = node.first();
    while (end < node.last() && !is(end, T::square_open)) {
        ++end;
    }
    result->path = path(node.first(), end);
    result->arguments = types_in(node);
    return result;
}

ast::Type* Builder::wrapped_type(NodeView node, TypeKind kind)
{
    auto* const result = make<ast::WrappedType>(kind, span(node));
    result->inner = type(node.find(K::type));
    return result;
}

ast::Type* Builder::bracket_type(NodeView node)
{
    auto const parts = node.children();
    if (parts.size() == 1) {
        return wrapped_type(node, TypeKind::list);
    }
    auto* const result = make<ast::ArrayType>(TypeKind::array, span(node));
    result->element = type(parts[1]);
    if (node.kind() == K::type_array) {
        result->size = expression(parts[0]);
        return result;
    }
    // In `[N]T`, the grammar has parsed the size as a type, because `[N]` alone would be a list.
    auto const* const size = type(parts[0]);
    auto const* const named = ast::get_if<ast::NamedType>(size);
    if (named == nullptr || !named->arguments.empty()) {
        report(diagnostics::Code::P0002, size->span,
               "an array size must be a number or a constant");
        result->size = error_expression(size->span);
        return result;
    }
    auto* base = make<ast::NameExpr>(ast::ExprKind::name, named->path[0].span);
    base->name = named->path[0];
    result->size = base;
    for (auto const& part : named->path.subspan(1)) {
        auto* const inner =
            make<ast::Member>(ast::ExprKind::member, join(result->size->span, part.span));
        inner->base = result->size;
        inner->name = part;
        result->size = inner;
    }
    return result;
}

ast::Type* Builder::function_type(NodeView node)
{
    auto* const result = make<ast::FunctionType>(TypeKind::function, span(node));
    result->async = is(node.first(), T::keyword_async);
    std::vector<ast::Type*> parameters;
    for (NodeView const child : node) {
        if (child.kind() == K::type_parameter) {
            parameters.push_back(type(child.find(K::type)));
        } else {
            result->result = type(child);
        }
    }
    result->parameters = list(parameters);
    return result;
}

// -- Patterns

ast::Pattern* Builder::pattern(NodeView node)
{
    std::vector<ast::Pattern*> alternatives;
    for (NodeView const child : node) {
        alternatives.push_back(pattern_item(child));
    }
    if (alternatives.size() == 1) {
        return alternatives.front();
    }
    auto* const result = make<ast::ManyPattern>(PatternKind::either, span(node));
    result->elements = list(alternatives);
    return result;
}

ast::Pattern* Builder::pattern_item(NodeView node)
{
    switch (node.kind()) {
    case K::pattern_at: {
        auto* const result = make<ast::AtPattern>(PatternKind::binding_at, span(node));
        auto const parts = node.children();
        result->name = name(parts[0]);
        result->inner = pattern_item(parts[1]);
        return result;
    }
    case K::pattern_not: {
        auto* const result = make<ast::LiteralPattern>(PatternKind::not_literal, span(node));
        result->value = literal(node.front());
        return result;
    }
    case K::pattern_literal:
        return pattern_literal(node);
    case K::pattern_path:
        return pattern_path(node);
    case K::pattern_tuple:
    case K::pattern_list: {
        bool const tuple = node.kind() == K::pattern_tuple;
        auto* const result =
            make<ast::ManyPattern>(tuple ? PatternKind::tuple : PatternKind::list, span(node));
        result->elements = patterns_in(node);
        bool const grouped =
            tuple && result->elements.size() == 1 && !is(node.last() - 2, T::comma);
        return grouped ? result->elements.front() : result;
    }
    case K::pattern_fields: {
        auto* const result = make<ast::FieldsPattern>(PatternKind::fields, span(node));
        result->fields = field_patterns(node);
        return result;
    }
    case K::pattern_rest: {
        auto* const result = make<ast::RestPattern>(PatternKind::rest, span(node));
        if (node.has_children()) {
            result->name = name(node.front());
        }
        return result;
    }
    default: {
        auto* const result = make<ast::BitsPattern>(PatternKind::bits, span(node));
        result->parts = bits_parts(node);
        return result;
    }
    }
}

ast::List<ast::BitsPart> Builder::bits_parts(NodeView node)
{
    std::vector<ast::BitsPart> parts;
    for (std::uint32_t token = node.first(); token < node.last(); ++token) {
        if (is(token, T::integer)) {
            parts.back().width = integer(token);
        } else if (is_word(kind(token))) {
            parts.push_back({name(token), nullptr});
        }
    }
    return list(parts);
}

ast::List<ast::Pattern*> Builder::patterns_in(NodeView node)
{
    std::vector<ast::Pattern*> elements;
    for (NodeView const child : node) {
        elements.push_back(child.kind() == K::pattern ? pattern(child) : pattern_item(child));
    }
    return list(elements);
}

ast::Pattern* Builder::pattern_literal(NodeView node)
{
    auto const parts = node.children();
    if (parts.size() == 1) {
        auto* const result = make<ast::LiteralPattern>(PatternKind::literal, span(node));
        result->value = literal(parts[0]);
        return result;
    }
    auto* const result = make<ast::RangePattern>(PatternKind::range, span(node));
    auto const bound = [this](NodeView part) {
        return part.kind() == K::literal ? literal(part) : expression(part);
    };
    result->low = bound(parts[0]);
    result->high = bound(parts[1]);
    result->exclusive = is(parts[0].last(), T::dot_dot_less);
    return result;
}

ast::Pattern* Builder::pattern_path(NodeView node)
{
    NodeView payload;
    for (NodeView const child : node) {
        payload = child;
    }
    std::uint32_t const end = payload ? payload.first() : node.last();
    if (!payload && end == node.first() + 1 && text(node.first()) == "_") {
        return make<ast::Pattern>(PatternKind::wildcard, span(node));
    }
    auto* const result = make<ast::PathPattern>(PatternKind::path, span(node));
    result->leading_dot = is(node.first(), T::dot);
    result->path = path(node.first(), end);
    if (payload && payload.kind() == K::pattern_tuple) {
        result->positional = true;
        result->elements = patterns_in(payload);
    } else if (payload) {
        result->named = true;
        result->fields = field_patterns(payload);
    }
    return result;
}

ast::List<ast::FieldPattern> Builder::field_patterns(NodeView node)
{
    std::vector<ast::FieldPattern> fields;
    for (NodeView const child : node) {
        if (child.kind() == K::pattern_rest) {
            fields.push_back({{}, pattern_item(child)});
            continue;
        }
        auto const inner = child.find(K::pattern);
        fields.push_back({name(child.front()), inner ? pattern(inner) : nullptr});
    }
    return list(fields);
}

} // namespace janus::syntax
