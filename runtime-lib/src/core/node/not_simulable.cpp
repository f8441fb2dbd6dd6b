#include <janus/detail/node/not_simulable.hpp>

namespace janus {

std::vector<std::string_view>& detail::functions_not_simulable()
{
    static std::vector<std::string_view> names;
    return names;
}

NotSimulable::NotSimulable(std::initializer_list<std::string_view> functions)
{
    std::vector<std::string_view>& all = detail::functions_not_simulable();
    all.insert(all.end(), functions);
}

} // namespace janus
