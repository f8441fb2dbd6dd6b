#include "semantics/exhaustiveness/missing_patterns.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>

namespace janus::semantics {

namespace {

/// Returns whether a last arm for the whole case would be reached.
bool lacks_case(TypeRef scrutinee, std::vector<ArmPattern> arms, Case const& case_)
{
    std::erase_if(arms, [&](ArmPattern const& arm) {
        return arm.pattern->kind == PatternKind::case_ &&
               as<CasePattern>(*arm.pattern).case_ != &case_;
    });
    std::vector<Pattern*> ignored(case_.fields.size(), nullptr);
    CasePattern whole;
    whole.kind = PatternKind::case_;
    whole.type = scrutinee;
    whole.case_ = &case_;
    whole.elements = ignored;
    arms.push_back({&whole, false});
    return std::ranges::count(check_coverage(scrutinee, arms).unreachable, arms.size() - 1) == 0;
}

} // namespace

std::string whole_case_pattern(Case const& case_)
{
    std::vector<std::string> names;
    for (Field const& field : case_.fields) {
        bool const is_reply = std::ssize(names) == case_.reply_field;
        names.push_back(!case_.tuple               ? std::string(field.name)
                        : is_reply                 ? "reply"
                        : case_.fields.size() == 1 ? "value"
                                                   : fmt::format("value{}", names.size() + 1));
    }
    return names.empty() ? std::string(case_.name)
           : case_.tuple ? fmt::format("{}({})", case_.name, fmt::join(names, ", "))
                         : fmt::format("{} {{ {} }}", case_.name, fmt::join(names, ", "));
}

std::vector<std::string> missing_patterns(TypeRef scrutinee, std::vector<ArmPattern> const& arms)
{
    // A longer list of arms is of no use, and each case costs a pass over all arms.
    constexpr std::size_t max_cases = 200;
    std::vector<std::string> patterns;
    if (scrutinee->variants && !is_flags(scrutinee) &&
        scrutinee->variants->cases.size() <= max_cases) {
        for (Case const& case_ : scrutinee->variants->cases) {
            if (lacks_case(scrutinee, arms, case_)) {
                patterns.push_back(whole_case_pattern(case_));
            }
        }
        return patterns;
    }
    for (std::string const& witness : check_coverage(scrutinee, arms).missing) {
        if (patterns.emplace_back(witness == "…" ? "_" : witness) == "_") {
            break;
        }
    }
    return patterns;
}

} // namespace janus::semantics
