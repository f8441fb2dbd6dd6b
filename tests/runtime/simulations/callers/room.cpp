#include "room.hpp"

#include "../../libs/api/sample_zone.hpp"

namespace caller_workload {

namespace {

janus::detail::GrainType room_type{};

} // namespace

} // namespace caller_workload

template <> janus::detail::GrainType const& janus::grain_table<api_test::Zone>::type()
{
    return caller_workload::room_type;
}

namespace caller_workload {

janus::detail::ApiType const& add_room_type(janus::detail::ProgramTypes& types, Plan const& plan,
                                            ProgramObserver observer)
{
    static janus::detail::ActorKind kind = janus::detail::actor_kind<api_test::Zone>;
    kind.limits = janus::detail::MailboxLimits(plan.mailbox);
    room_type = janus::detail::grain_type_of<api_test::Zone>;
    room_type.kind = &kind;
    room_type.persist = plan.persist;
    types.grains.push_back(&room_type);
    types.messages.push_back(&janus::type_info<api_test::ZoneMsg>::wire);
    api_test::on_zone_event = [observer](std::string event) {
        if (event != "tick" && !event.starts_with("read")) {
            observer(std::move(event));
        }
    };
    return janus::api_table<api_test::Zone>::type();
}

std::string room_view(std::string_view name, std::string_view arguments)
{
    return fmt::format(R"("Zone",["z"],"{}",{})", name, arguments);
}

std::string move_frame(std::int64_t subscription, std::int64_t to, std::int64_t work_ms)
{
    return fmt::format(R"(["input",{},"Move",{{"to":{},"work_ms":{}}}])", subscription, to,
                       work_ms);
}

} // namespace caller_workload
