#include "store/view/former_views.hpp"

#include <algorithm>

namespace janus::detail {

std::vector<GrainView> views_of_all_names(GrainView const& present)
{
    std::vector<GrainView> views(1, present);
    for (std::string_view const name : present.former_types) {
        GrainView& former = views.emplace_back(present);
        former.type = name;
        former.name = {};
        former.present_type = present.type;
    }
    std::ranges::reverse(views);
    return views;
}

std::vector<std::string_view> later_names_of(GrainView const& view)
{
    if (view.present_type.empty()) {
        return {};
    }
    std::vector<std::string_view> names(view.former_types.begin(),
                                        std::ranges::find(view.former_types, view.type));
    names.push_back(view.present_type);
    return names;
}

} // namespace janus::detail
