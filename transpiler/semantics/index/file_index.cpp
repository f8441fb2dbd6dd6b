// Looks up the records of an index by position.

#include "semantics/index/file_index.hpp"

namespace janus::semantics {

static bool touches(Span span, std::uint32_t offset)
{
    return span.begin <= offset && offset <= span.end;
}

/// Returns the shortest site that touches the offset. Among equals, the first one wins.
template <class Site>
static Site const* innermost(std::vector<Site> const& sites, Span Site::* span,
                             std::uint32_t offset)
{
    Site const* found = nullptr;
    for (Site const& site : sites) {
        if ((site.*span).begin > offset) {
            break;
        }
        if (touches(site.*span, offset) &&
            (!found || (site.*span).size() < (found->*span).size())) {
            found = &site;
        }
    }
    return found;
}

Reference const* FileIndex::reference_at(std::uint32_t offset) const
{
    return innermost(references, &Reference::span, offset);
}

TypedExpression const* FileIndex::expression_at(std::uint32_t offset) const
{
    return innermost(expressions, &TypedExpression::span, offset);
}

MemberSite const* FileIndex::member_at(std::uint32_t offset) const
{
    return innermost(members, &MemberSite::name, offset);
}

CallSite const* FileIndex::call_at(std::uint32_t offset) const
{
    return innermost(calls, &CallSite::span, offset);
}

VisibleNames FileIndex::names_at(std::uint32_t offset) const
{
    VisibleNames found;
    if (Region const* const region = innermost(regions, &Region::range, offset)) {
        found.region = *region;
    }
    for (auto one = locals.rbegin(); one != locals.rend(); ++one) {
        if (touches(one->range, offset) &&
            std::ranges::count(found.locals, one->local->name, &Local::name) == 0) {
            found.locals.push_back(one->local);
        }
    }
    return found;
}

} // namespace janus::semantics
