#include "semantics/advice/option_words.hpp"

#include <algorithm>
#include <array>
#include <limits>

namespace janus::semantics {

std::string_view option_word(ast::Expr const* value)
{
    if (auto const* name = ast::get_if<ast::NameExpr>(value)) {
        return name->name.text;
    }
    if (value && value->kind == ast::ExprKind::enum_literal) {
        return ast::as<ast::Literal>(*value).path[0].text;
    }
    return {};
}

std::string option_choices(std::vector<std::string_view> const& words, std::string_view prefix)
{
    std::string text;
    for (std::size_t at = 0; at < words.size(); ++at) {
        text += at == 0 ? "`" : at + 1 == words.size() ? " or `" : ", `";
        text.append(prefix).append(words[at]) += '`';
    }
    return text;
}

std::optional<std::int64_t> literal_milliseconds(ast::Expr const* value)
{
    struct Unit {
        std::string_view name;
        std::uint64_t milliseconds;
    };
    constexpr std::array<Unit, 5> units{{{"millis", 1},
                                         {"seconds", 1000},
                                         {"minutes", 60'000},
                                         {"hours", 3'600'000},
                                         {"days", 86'400'000}}};
    std::uint64_t factor = 1;
    if (auto const* member = ast::get_if<ast::Member>(value)) {
        auto const unit = std::find_if(units.begin(), units.end(), [member](Unit const& one) {
            return one.name == member->name.text;
        });
        if (unit == units.end()) {
            return std::nullopt;
        }
        factor = unit->milliseconds;
        value = member->base;
    }
    constexpr std::uint64_t max_value = std::numeric_limits<std::int64_t>::max();
    auto const* number = ast::get_if<ast::IntLiteral>(value);
    if (!number || number->high != 0 || number->low > max_value / factor) {
        return std::nullopt;
    }
    return static_cast<std::int64_t>(number->low * factor);
}

} // namespace janus::semantics
