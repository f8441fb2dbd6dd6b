#include "syntax/canonical/old_forms.hpp"

#include <map>
#include <utility>

namespace janus::syntax {

namespace {

constexpr OldForm old_form_table[] = {
#define JANUS_OLD_NAME(kind, rewriting, old, canonical) \
    {OldForm::Kind::kind, Rewriting::rewriting, old, canonical},
#define JANUS_OLD_CONSTRUCT(name, ...) JANUS_OLD_NAME(construct, __VA_ARGS__)
#include "syntax/canonical/old_forms.def"
};

} // namespace

std::span<OldForm const> old_forms()
{
    return old_form_table;
}

OldForm const& old_form(Construct construct)
{
    return old_form_table[static_cast<std::size_t>(construct)];
}

OldForm const* find_old_name(OldForm::Kind kind, std::string_view name)
{
    static auto const by_name = [] {
        std::map<std::pair<OldForm::Kind, std::string_view>, OldForm const*> made;
        for (OldForm const& form : old_form_table) {
            made[{form.kind, form.old.substr(0, form.old.find_first_of("(["))}] = &form;
        }
        return made;
    }();
    auto const found = by_name.find({kind, name});
    return found == by_name.end() ? nullptr : found->second;
}

} // namespace janus::syntax
