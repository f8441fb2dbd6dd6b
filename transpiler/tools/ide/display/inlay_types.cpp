#include "ide/display/inlay_types.hpp"

#include "ide/targets.hpp"
#include "ide/tokens.hpp"

namespace janus::ide {

using namespace semantics;

namespace {

/// Returns the nearest token in this direction that is not part of a list such as `(a, b)`.
std::uint32_t skip_names(Tokens const& tokens, std::uint32_t at, int step)
{
    while (syntax::is_name(tokens.kind(at)) || tokens.kind(at) == TokenKind::comma ||
           tokens.kind(at) == TokenKind::paren_open || tokens.kind(at) == TokenKind::paren_close) {
        at += static_cast<std::uint32_t>(step);
    }
    return at;
}

/// Returns whether the name is bound without a written type. Names in the patterns of arms are left
/// out, because hints would make those lines too long.
bool lacks_type(Tokens const& tokens, std::uint32_t name, Kind kind)
{
    TokenKind const before = tokens.kind(skip_names(tokens, name, -1));
    TokenKind const after = tokens.kind(skip_names(tokens, name, 1));
    if (kind == Kind::parameter) {
        return before == TokenKind::bar && tokens.kind(name + 1) != TokenKind::colon;
    }
    return after != TokenKind::colon &&
           (after == TokenKind::walrus || before == TokenKind::keyword_let ||
            before == TokenKind::keyword_var || before == TokenKind::keyword_const ||
            before == TokenKind::keyword_for);
}

} // namespace

std::vector<InlayType> inlay_types(driver::Workspace& program, Span range)
{
    Tokens const tokens{program.sources()[range.file]};
    std::vector<InlayType> hints;
    for (Reference const& reference : program.index(range.file).references) {
        auto const* const local = target_as<Local>(reference.target);
        auto const* const global = target_as<Global>(reference.target);
        TypeRef const type = local ? local->type : global ? global->type : nullptr;
        if (!reference.is_definition || !type || type->kind == TypeKind::error ||
            !touches(range, reference.span.end)) {
            continue;
        }
        std::uint32_t const name = tokens.first_from(reference.span.begin);
        std::string text = to_string(type);
        bool const is_obvious = tokens.text(name + 2) == text; // as in `let p = Point { … }`
        if (lacks_type(tokens, name, kind_of(reference.target)) && !is_obvious) {
            hints.push_back({reference.span.end, std::move(text)});
        }
    }
    return hints;
}

} // namespace janus::ide
