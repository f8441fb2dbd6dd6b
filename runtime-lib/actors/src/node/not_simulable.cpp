#include <janus/detail/node/not_simulable.hpp>

namespace janus {

std::vector<std::string_view>& detail::functions_not_simulable()
{
    static auto& names = *new std::vector<std::string_view>;
    return names;
}

NotSimulable::NotSimulable(std::initializer_list<std::string_view> functions)
{
    std::vector<std::string_view>& all = detail::functions_not_simulable();
    all.insert(all.end(), functions);
}

} // namespace janus
