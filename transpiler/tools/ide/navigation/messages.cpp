#include "ide/navigation/messages.hpp"

#include "ide/navigation/references.hpp"

#include <set>

namespace janus::ide {

using namespace semantics;

namespace {

ArmSite const* arm_at(Cursor const& at)
{
    auto const& arms = at.index().arms;
    auto const found = std::ranges::find_if(
        arms, [&](ArmSite const& arm) { return touches(arm.head, at.offset); });
    return found == arms.end() ? nullptr : &*found;
}

bool receives(Actor const& actor, Case const& message)
{
    return std::ranges::any_of(actor.protocols, [&](TypeRef protocol) {
        return protocol->variants &&
               std::ranges::any_of(protocol->variants->cases,
                                   [&](Case const& case_) { return &case_ == &message; });
    });
}

} // namespace

Case const* message_at(Cursor const& at)
{
    Reference const* const name = reference_under(at);
    if (name && kind_of(name->target, name->owner) == Kind::message_case) {
        return target_as<Case>(name->target);
    }
    if (ArmSite const* const arm = arm_at(at)) {
        return arm->cases.empty() ? nullptr : arm->cases.front();
    }
    MessageSite const* innermost = nullptr;
    for (MessageSite const& site : at.index().messages) {
        if (touches(site.span, at.offset) && (!innermost || innermost->span.contains(site.span))) {
            innermost = &site;
        }
    }
    return innermost ? innermost->case_ : nullptr;
}

bool is_in_arm(Cursor const& at)
{
    return arm_at(at) != nullptr;
}

std::vector<Span> find_handlers(driver::Workspace& program, Case const& message)
{
    std::vector<Span> heads;
    std::set<Actor const*> handling;
    for (source::SourceFile const& file : program.sources()) {
        for (ArmSite const& arm : program.index(file.id()).arms) {
            bool const takes_the_rest = arm.cases.empty() && arm.actor &&
                                        receives(*arm.actor, message) &&
                                        !handling.contains(arm.actor);
            if (takes_the_rest || std::ranges::count(arm.cases, &message) != 0) {
                heads.push_back(arm.head);
                handling.insert(arm.actor);
            }
        }
    }
    return heads;
}

std::vector<Span> find_senders(driver::Workspace& program, Case const& message)
{
    std::vector<Span> calls;
    for (source::SourceFile const& file : program.sources()) {
        for (MessageSite const& site : program.index(file.id()).messages) {
            if (site.case_ == &message) {
                calls.push_back(site.span);
            }
        }
    }
    return calls;
}

} // namespace janus::ide
