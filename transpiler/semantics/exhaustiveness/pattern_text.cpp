#include "semantics/exhaustiveness/pattern_constructors.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace janus::semantics {

namespace {

using Kind = Constructor::Kind;

bool all_wildcards(std::vector<std::string> const& parts)
{
    return std::all_of(parts.begin(), parts.end(), [](auto const& part) { return part == "_"; });
}

std::string joined(std::vector<std::string> const& parts)
{
    std::string text;
    for (std::string const& part : parts) {
        text += (text.empty() ? "" : ", ") + part;
    }
    return text;
}

/// Formats fields as `{ x: 0, .. }`, leaving out those that are wildcards.
template <class Fields> std::string record(Fields const& fields, std::vector<std::string> parts)
{
    std::vector<std::string> shown;
    for (std::size_t i = 0; i < parts.size(); ++i) {
        if (parts[i] != "_") {
            shown.push_back(fmt::format("{}: {}", fields[i].name, parts[i]));
        }
    }
    if (shown.size() < parts.size()) {
        shown.push_back("..");
    }
    return "{ " + joined(shown) + " }";
}

std::string case_text(Constructor const& constructor, std::vector<std::string> const& parts)
{
    Case const& case_ = *constructor.case_;
    std::string text = constructor.variants ? std::string{constructor.variants->name} : "Error";
    text += "." + std::string{case_.name};
    if (all_wildcards(parts)) { // The name alone matches any payload.
        return text;
    }
    return case_.tuple ? fmt::format("{}({})", text, joined(parts))
                       : fmt::format("{} {}", text, record(case_.fields, parts));
}

std::string decimal(SortableInteger magnitude)
{
    std::string digits;
    do {
        digits.insert(digits.begin(), static_cast<char>('0' + static_cast<int>(magnitude % 10)));
        magnitude /= 10;
    } while (magnitude != 0);
    return digits;
}

std::string number_text(TypeRef type, SortableInteger value)
{
    SortableInteger zero = is_signed_integer(type) ? SortableInteger{1} << 127 : 0;
    return value < zero ? "-" + decimal(zero - value) : decimal(value - zero);
}

/// Formats an interval. One that reaches a limit of its type is shown as `_`, because the
/// programmer will want to cover it with a wildcard.
std::string interval_text(TypeRef type, Constructor const& interval)
{
    if (interval.low == min_ordinal(type) || interval.high == max_ordinal(type)) {
        return "_";
    }
    if (type->kind == TypeKind::character) {
        bool plain = interval.low == interval.high && interval.low > ' ' && interval.low < 0x7F;
        return plain ? fmt::format("'{}'", static_cast<char>(interval.low)) : "_";
    }
    std::string low = number_text(type, interval.low);
    return interval.low == interval.high
               ? low
               : fmt::format("{}..{}", low, number_text(type, interval.high));
}

} // namespace

std::string pattern_text(TypeRef type, Constructor const& constructor,
                         std::vector<std::string> const& parts)
{
    type = matched_type(type);
    switch (constructor.kind) {
    case Kind::whole:
        if (type->kind == TypeKind::tuple) {
            return fmt::format("({})", joined(parts));
        }
        return all_wildcards(parts) ? "_"
                                    : fmt::format("{} {}", type->structure->name,
                                                  record(type->structure->fields, parts));
    case Kind::truth:
        return constructor.low != 0 ? "true" : "false";
    case Kind::case_:
        return case_text(constructor, parts);
    case Kind::none:
        return "null";
    case Kind::some:
        return fmt::format("Some({})", joined(parts));
    case Kind::ok:
        return fmt::format("Ok({})", joined(parts));
    case Kind::error:
        return fmt::format("Err({})", joined(parts));
    case Kind::interval:
        return interval_text(type, constructor);
    case Kind::length: {
        auto elements = parts;
        if (constructor.open) {
            elements.emplace_back("..");
        }
        return fmt::format("[{}]", joined(elements));
    }
    case Kind::text:
    case Kind::other:
        return "_";
    }
    return "_";
}

} // namespace janus::semantics
