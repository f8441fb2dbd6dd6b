//! Builds literals, and decodes their escapes.

#include <algorithm>
#include <charconv>
#include <cstdlib>

#include <fmt/format.h>

#include "source/utf8.hpp"
#include "syntax/builder/builder.hpp"

namespace janus::syntax {

using diagnostics::Code;
using T = TokenKind;

// -- Literals

namespace {

/// Returns a value above every base for a character that is not a hexadecimal digit.
unsigned digit_value(char character)
{
    if (character >= '0' && character <= '9') {
        return static_cast<unsigned>(character - '0');
    }
    if (character >= 'a' && character <= 'f') {
        return static_cast<unsigned>(character - 'a') + 10;
    }
    if (character >= 'A' && character <= 'F') {
        return static_cast<unsigned>(character - 'A') + 10;
    }
    return UINT8_MAX;
}

/// Computes `literal = literal * base + digit` in 128 bits. Returns false on overflow.
bool accumulate(ast::IntLiteral& literal, unsigned base, unsigned digit)
{
    auto const step = [base](std::uint64_t half, std::uint64_t& carry) {
        std::uint64_t const low = (half & 0xFFFFFFFFU) * base + carry;
        std::uint64_t const high = (half >> 32U) * base + (low >> 32U);
        carry = high >> 32U;
        return (high << 32U) | (low & 0xFFFFFFFFU);
    };
    std::uint64_t carry = digit;
    literal.low = step(literal.low, carry);
    literal.high = step(literal.high, carry);
    return carry == 0;
}

bool is_number_suffix(std::string_view suffix)
{
    for (auto const known : {"i8", "i16", "i32", "i64", "i128", "u8", "u16", "u32", "u64", "u128",
                             "isize", "usize", "f32", "f64"}) {
        if (suffix == known) {
            return true;
        }
    }
    return false;
}

bool bad_underscores(std::string_view digits)
{
    return digits.empty() || digits.front() == '_' || digits.back() == '_' ||
           digits.find("__") != std::string_view::npos;
}

} // namespace

ast::Expr* Builder::literal(NodeView node)
{
    if (is(node.first(), T::minus)) {
        auto* const result = make<ast::Unary>(ast::ExprKind::unary, span(node));
        result->op = ast::UnaryOp::minus;
        result->operand = literal(node.first() + 1);
        return result;
    }
    return literal(node.first());
}

ast::Expr* Builder::literal(std::uint32_t token)
{
    switch (kind(token)) {
    case T::integer:
        return integer(token);
    case T::floating:
        return floating(token);
    case T::character:
        return character(token);
    case T::keyword_true:
    case T::keyword_false: {
        auto* const result = make<ast::BoolLiteral>(ast::ExprKind::bool_literal, span(token));
        result->value = is(token, T::keyword_true);
        return result;
    }
    case T::keyword_null:
        return make<ast::Expr>(ast::ExprKind::null_literal, span(token));
    default:
        return string(token);
    }
}

ast::Expr* Builder::integer(std::uint32_t token)
{
    auto* const result = make<ast::IntLiteral>(ast::ExprKind::int_literal, span(token));
    auto rest = text(token);
    unsigned base = 10;
    if (rest.size() > 1 && rest[0] == '0') {
        char const mark = static_cast<char>(rest[1] | ('a' - 'A')); // in lower case
        base = mark == 'x' ? 16 : mark == 'b' ? 2 : mark == 'o' ? 8 : 10;
        rest.remove_prefix(base == 10 ? 0 : 2);
    }
    std::size_t size = 0;
    while (size < rest.size() && (rest[size] == '_' || digit_value(rest[size]) < base)) {
        ++size;
    }
    auto const digits = rest.substr(0, size);
    result->suffix = rest.substr(size);
    if (bad_underscores(digits)) {
        report(Code::L0005, result->span,
               fmt::format("bad number `{}`: `_` is allowed only between digits", text(token)));
    } else if (!result->suffix.empty() && !is_number_suffix(result->suffix)) {
        report(Code::L0005, result->span,
               fmt::format("bad number `{}`: unknown suffix `{}`", text(token), result->suffix));
        result->suffix = {};
    }
    for (char const digit : digits) {
        if (digit != '_' && !accumulate(*result, base, digit_value(digit))) {
            result->too_large = true;
        }
    }
    return result;
}

ast::Expr* Builder::floating(std::uint32_t token)
{
    auto* const result = make<ast::FloatLiteral>(ast::ExprKind::float_literal, span(token));
    auto const whole = text(token);
    std::size_t size = 0;
    std::string digits;
    bool after_exponent = false;
    for (; size < whole.size(); ++size) {
        char const character = whole[size];
        bool const exponent = !after_exponent && (character == 'e' || character == 'E');
        bool const sign = (character == '+' || character == '-') && after_exponent;
        if (digit_value(character) > 9 && character != '_' && character != '.' && !exponent &&
            !sign) {
            break;
        }
        after_exponent = after_exponent || exponent;
        if (character != '_') {
            digits += character;
        }
    }
    auto const number = whole.substr(0, size);
    result->suffix = whole.substr(size);
    bool const bad_suffix =
        !result->suffix.empty() && result->suffix != "f32" && result->suffix != "f64";
    auto const point = number.find('.');
    bool const near_point =
        point != std::string_view::npos && (number[point - 1] == '_' || number[point + 1] == '_');
    if (bad_underscores(number) || near_point || bad_suffix) {
        report(Code::L0005, result->span, fmt::format("bad number `{}`", whole));
        result->suffix = {};
    }
    auto const read = std::from_chars(digits.data(), digits.data() + digits.size(), result->value);
    // Only overflow is an error. A literal that underflows becomes zero.
    if (read.ec == std::errc::result_out_of_range && std::strtod(digits.c_str(), nullptr) > 1) {
        report(Code::L0005, result->span, fmt::format("bad number `{}`: too large", whole));
    }
    return result;
}

ast::Expr* Builder::character(std::uint32_t token)
{
    auto* const result = make<ast::CharLiteral>(ast::ExprKind::char_literal, span(token));
    auto content = text(token);
    content.remove_prefix(1);
    if (!content.empty() && content.back() == '\'') {
        content.remove_suffix(1);
        result->is_closed = true;
    }
    bool const raw_byte = content.substr(0, 2) == "\\x";
    auto const value = unescape(content, result->span.begin + 1, /*interpolated=*/false);
    if (!value.empty()) {
        // `'\xFF'` is one byte, not the start of a UTF-8 sequence.
        result->code_point =
            raw_byte ? static_cast<unsigned char>(value[0]) : source::first_code_point(value);
    }
    return result;
}

ast::Expr* Builder::string(std::uint32_t token)
{
    auto* const result = make<ast::StringLiteral>(ast::ExprKind::string_literal, span(token));
    result->value = string_value(token);
    switch (kind(token)) {
    case T::string_multi_line:
        result->form = ast::StringForm::multi_line;
        break;
    case T::string_bytes:
        result->form = ast::StringForm::bytes;
        break;
    case T::string_regex:
        result->form = ast::StringForm::regex;
        if (!text(token).starts_with("re")) {
            diagnostics_.add(
                diagnostics::Diagnostic(Code::P0018, result->span, "`r\"…\"` is not Janus")
                    .suggest(R"(write `"""a\d+"""`; a string in three quotes has no escapes)"));
            break;
        }
        diagnostics_.add(diagnostics::Diagnostic(Code::C0001, result->span,
                                                 "regular expression literals are not supported")
                             .suggest("pass the pattern as a string to `regex.compile`"));
        break;
    default:
        break;
    }
    return result;
}

std::string_view Builder::string_value(std::uint32_t token)
{
    auto whole = text(token);
    std::uint32_t const begin = span(token).begin;
    if (is(token, T::string_multi_line)) {
        bool const closed = whole.size() >= 6;
        // A checkout on Windows must not change the value.
        std::string value(whole.substr(3, closed ? whole.size() - 6 : whole.size() - 3));
        for (std::size_t at = 0; (at = value.find("\r\n", at)) != value.npos; ++at) {
            value.erase(at, 1);
        }
        return arena_.text(value);
    }
    auto const quote = static_cast<std::uint32_t>(whole.find('"'));
    whole.remove_prefix(quote + 1);
    if (!whole.empty() && whole.back() == '"') {
        whole.remove_suffix(1);
    }
    if (is(token, T::string_regex)) {
        return whole;
    }
    return unescape(whole, begin + quote + 1, /*interpolated=*/false);
}

ast::Expr* Builder::interpolation(NodeView node)
{
    auto* const result = make<ast::Interpolation>(ast::ExprKind::interpolation, span(node));
    std::vector<ast::InterpolationPart> parts;
    auto const piece = [&](std::uint32_t token, std::size_t skip, std::size_t drop) {
        auto const whole = text(token);
        auto const size = whole.size() > skip + drop ? whole.size() - skip - drop : 0;
        return unescape(whole.substr(skip, size),
                        span(token).begin + static_cast<std::uint32_t>(skip),
                        /*interpolated=*/true);
    };
    // Every token before a value ends with `{`; every token after one begins with `:format}`.
    std::uint32_t token = node.first();
    std::size_t skip = 2;
    for (NodeView const child : node) {
        ast::InterpolationPart part;
        part.text = piece(token, skip, 1);
        part.value = expression(child);
        token = child.last();
        auto const tail = text(token);
        auto const brace = tail.find('}');
        skip = brace == std::string_view::npos ? tail.size() : brace + 1;
        if (!tail.empty() && tail.front() == ':') {
            part.format = tail.substr(1, skip - 2);
        }
        parts.push_back(part);
    }
    parts.push_back({piece(token, skip, 1), nullptr, {}});
    result->parts = list(parts);
    return result;
}

// -- Escapes

namespace {

struct Escape {
    std::size_t size = 0; // including the backslash
    std::string value;
    char const* problem = nullptr;
};

Escape simple_escape(char character)
{
    switch (character) {
    case 'n':
        return {2, "\n"};
    case 't':
        return {2, "\t"};
    case 'r':
        return {2, "\r"};
    case '0':
        return {2, std::string(1, '\0')};
    case '\\':
    case '"':
    case '\'':
    case '{':
    case '}':
        return {2, std::string(1, character)};
    default:
        return {2, {}, "unknown escape"};
    }
}

bool parse_hex(std::string_view digits, std::uint32_t& value)
{
    auto const result = std::from_chars(digits.data(), digits.data() + digits.size(), value, 16);
    return !digits.empty() && result.ec == std::errc{} &&
           result.ptr == digits.data() + digits.size();
}

Escape byte_escape(std::string_view text)
{
    std::uint32_t value = 0;
    if (text.size() < 4 || !parse_hex(text.substr(2, 2), value)) {
        return {2, {}, "`\\x` needs two hexadecimal digits"};
    }
    return {4, std::string(1, static_cast<char>(value))};
}

Escape unicode_escape(std::string_view text)
{
    constexpr std::size_t max_close = std::string_view("\\u{00000000").size();
    auto const close = text.find('}');
    std::uint32_t value = 0;
    if (text.size() < 4 || text[2] != '{' || close == std::string_view::npos || close > max_close ||
        !parse_hex(text.substr(3, close - 3), value)) {
        return {2, {}, "`\\u` needs hexadecimal digits in braces, as in `\\u{41}`"};
    }
    bool const is_surrogate = value >= 0xD800 && value <= 0xDFFF;
    if (value > U'\U0010FFFF' || is_surrogate) {
        return {close + 1, {}, "this is not a Unicode character"};
    }
    Escape result{close + 1, {}};
    source::append_utf8(result.value, value);
    return result;
}

Escape read_escape(std::string_view text)
{
    if (text.size() < 2) {
        return {text.size(), {}, "unknown escape"};
    }
    switch (text[1]) {
    case 'x':
        return byte_escape(text);
    case 'u':
        return unicode_escape(text);
    default: {
        auto escape = simple_escape(text[1]);
        if (escape.problem != nullptr) {
            escape.size = 1 + std::min(source::code_point_size(text[1]), text.size() - 1);
        }
        return escape;
    }
    }
}

} // namespace

/// Returns the value of the text between quotes. Text without escapes is not copied.
std::string_view Builder::unescape(std::string_view text, std::uint32_t offset, bool interpolated)
{
    bool const plain = text.find_first_of("\\\r") == std::string_view::npos &&
                       (!interpolated || text.find_first_of("{}") == std::string_view::npos);
    if (plain) {
        return text;
    }
    std::string value;
    for (std::size_t at = 0; at < text.size();) {
        char const character = text[at];
        if (character == '\\') {
            auto const escape = read_escape(text.substr(at));
            auto const begin = offset + static_cast<std::uint32_t>(at);
            if (escape.problem != nullptr) {
                std::string const written(text.substr(at, escape.size));
                report(Code::L0004,
                       {file_.id(), begin, begin + static_cast<std::uint32_t>(escape.size)},
                       fmt::format("bad escape `{}`: {}", written, escape.problem));
            }
            value += escape.value;
            at += escape.size;
            continue;
        }
        bool const doubled = interpolated && (character == '{' || character == '}') &&
                             at + 1 < text.size() && text[at + 1] == character;
        value += text.substr(at).starts_with("\r\n") ? "" : text.substr(at, 1);
        at += doubled ? 2 : 1;
    }
    return arena_.text(value);
}

} // namespace janus::syntax
