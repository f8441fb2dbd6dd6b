#include "commit/grain_context.hpp"

#include <janus/detail/message/timer.hpp>

#include "activation/grain_route.hpp"

namespace janus::detail {

GrainContext::GrainContext(GrainHost& host, GrainType const& type, std::string const& key,
                           Cell& cell)
    : host_(host), type_(type), key_(key), cell_(cell)
{}

GrainContext::~GrainContext() = default;

void GrainContext::set_route(std::unique_ptr<GrainRoute> route)
{
    route_ = std::move(route);
}

std::string GrainContext::text() const
{
    return std::string(shown_name(type_.name)) + type_.key_text(key_);
}

Duration GrainContext::now() const
{
    return milliseconds(now_milliseconds(cell_));
}

} // namespace janus::detail
