#include "lowering/spelling/arm_names.hpp"

#include <algorithm>
#include <cctype>

namespace janus::lowering {

using namespace semantics;

namespace {

/// The length at which a part of a name is cut off, so that a call still fits on a line.
constexpr std::size_t max_phrase_length = 40;

/// A symbol comes before the symbols that are its prefixes.
constexpr std::pair<std::string_view, std::string_view> symbol_words[] = {
    {"==", "is"},    {"!=", "is_not"},  {"<=", "at_most"}, {">=", "at_least"}, {"..<", "until"},
    {"..", "to"},    {"<<", "shifted"}, {">>", "shifted"}, {"<", "below"},     {">", "above"},
    {"!", "not"},    {"+", "plus"},     {"-", "minus"},    {"*", "times"},     {"%", "mod"},
    {" / ", "over"}, {" | ", "or"},     {"\"\"", "empty"}, {"[]", "empty"}};

/// Turns Janus code into words, each of which follows an underscore.
std::string phrase_of(std::string_view code)
{
    auto const is_letter = [](unsigned char c) { return std::isalnum(c) != 0; };
    std::string phrase;
    while (!code.empty()) {
        std::string_view word(code.begin(), std::ranges::find_if_not(code, is_letter));
        auto const symbol = std::ranges::find_if(
            symbol_words, [&](auto const& entry) { return code.starts_with(entry.first); });
        if (symbol != std::end(symbol_words)) {
            word = symbol->second;
            code.remove_prefix(symbol->first.size());
        } else {
            code.remove_prefix(std::max<std::size_t>(word.size(), 1));
        }
        if (phrase.size() + word.size() > max_phrase_length) {
            return phrase + "_etc";
        }
        if (!word.empty()) {
            phrase.append("_").append(word);
        }
    }
    return phrase;
}

std::string cases_in(ModuleContext const& module, Pattern const& pattern)
{
    switch (pattern.kind) {
    case PatternKind::case_:
        return "_" + std::string(as<CasePattern>(pattern).case_->name);
    case PatternKind::wildcard:
        return "_other";
    case PatternKind::binding: {
        Pattern const* const inner = as<BindingPattern>(pattern).inner;
        return inner ? cases_in(module, *inner) : "_other";
    }
    case PatternKind::either: {
        std::string all;
        NameSet seen;
        for (Pattern const* alternative : as<ManyPattern>(pattern).elements) {
            if (all.size() > max_phrase_length) {
                return all + "_etc";
            }
            if (std::string const one = cases_in(module, *alternative); seen.insert(one).second) {
                all += all.empty() ? one : "_or" + one;
            }
        }
        return all;
    }
    default:
        return "_value" + phrase_of(module.text_of(pattern.span));
    }
}

/// Returns the words for the arm's guard, or else for what its pattern requires of the fields.
std::string condition_of_arm(ModuleContext const& module, Arm const& arm)
{
    if (arm.guard) {
        return phrase_of(module.text_of(arm.guard->span));
    }
    std::string const pattern = module.text_of(arm.head);
    return phrase_of(pattern.substr(std::min(pattern.find_first_of("({"), pattern.size())));
}

} // namespace

std::vector<std::string> arm_names(ModuleContext const& module, Actor const& actor)
{
    std::vector<std::string> names(actor.arms.size());
    NameSet later;
    for (std::size_t at = names.size(); at-- > 0;) {
        names[at] = "on" + cases_in(module, *actor.arms[at].pattern);
        if (!later.insert(names[at]).second) {
            std::string const condition = condition_of_arm(module, actor.arms[at]);
            names[at] += condition.empty() ? condition : "_when" + condition;
        }
    }
    return names;
}

} // namespace janus::lowering
