#pragma once
// Rooms, written as janusc would generate them. The workload of callers uses them too.

#include <functional>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <janus/api.hpp>
#include <janus/core.hpp>
#include <janus/detail/wire/wire_message.hpp>
#include <janus/grain.hpp>

namespace api_test {

using janus::Caller;
using janus::String;
using Positions = janus::HashMap<String, std::int64_t>;

template <class T> struct ZoneView {
    janus::Reply<T> reply = {};

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("reply", reply);
    }
};

struct ZoneMsg {
    /// An input, whose handler first waits for `work_ms`.
    struct Move {
        static constexpr std::int64_t view_panics = -1, denied = -2, handler_panics = -3;

        Caller by = {};
        std::int64_t to = 0;
        std::int64_t work_ms = 0;

        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("by", by);
            archive& boost::serialization::make_nvp("to", to);
            archive& boost::serialization::make_nvp("work_ms", work_ms);
        }
    };
    /// Shows the caller's position, followed by `padding` spaces.
    struct Own {
        Caller by = {};
        std::int64_t padding = 0;
        janus::Reply<String> reply = {};

        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("by", by);
            archive& boost::serialization::make_nvp("padding", padding);
            archive& boost::serialization::make_nvp("reply", reply);
        }
    };
    struct Ticks : ZoneView<std::int64_t> {};
    /// Shows the durable roster, the viewers and those with a position, as in "a b/a b/a b".
    struct Roster : ZoneView<String> {};
    struct Ban {
        String id;

        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("id", id);
        }
    };
    enum class Case : std::uint8_t { Move, Own, Ticks, Roster, Ban };

    janus::Variant<Move, Own, Ticks, Roster, Ban> value;
};

/// Receives events such as "join ann", "leave ann", "move ann 3", "read ann" and "tick".
inline std::function<void(std::string)> on_zone_event = [](std::string const&) {};
/// For how long each tick waits.
inline janus::Duration tick_work;

/// The base of the rooms. It has six seats, and none for the
/// stranger. The `on_join` of the caller "cursed" panics.
class Place {
public:
    explicit Place(String) {}

    janus::Behaviour run(janus::Mailbox<ZoneMsg>& inbox);
    bool on_authorize(Caller const& caller, ZoneMsg const& message) const;
    void on_join(Caller const& caller);
    void on_leave(Caller const& caller);
    void janus_view(ZoneMsg& message) const;

protected:
    janus::Set<String> roster_;
    std::int64_t ticks_ = 0;

private:
    Positions positions_;
    String banned_;
};

/// A room without a tick, whose roster is in its session.
struct Lounge : Place {
    using Place::Place;
    void janus_session(auto& archive)
    {
        archive& boost::serialization::make_nvp("roster", roster_);
    }
};

/// A room with a tick, whose roster is stored.
struct Zone : Place {
    using Place::Place;
    janus::Task<> on_tick();

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("roster", roster_);
    }
};

/// The same room, but with `@persist(.none)`.
struct Arena : Zone {
    using Zone::Zone;
};

struct ZoneTraits {
    using message = ZoneMsg;
    using key = std::tuple<String>;
    static constexpr std::array<std::string_view, 1> exposed_inputs{"ZoneMsg.Move"};
    static constexpr std::array<std::string_view, 3> exposed_views{"ZoneMsg.Own", "ZoneMsg.Ticks",
                                                                   "ZoneMsg.Roster"};
    static constexpr std::int64_t grace_ms = 3'000;
    static constexpr bool has_transient_state = true;
};

} // namespace api_test

template <> struct janus::type_info<api_test::ZoneMsg> {
    static constexpr std::string_view name = "api_test.ZoneMsg";
    static constexpr std::array<std::string_view, 5> cases{"Move", "Own", "Ticks", "Roster", "Ban"};
    static constexpr std::array<std::string_view, 2> defaults{"Move.work_ms", "Own.padding"};
    static inline janus::WireMessage const wire = janus::wire_message<api_test::ZoneMsg>();
};
template <> struct janus::reply_field<api_test::ZoneMsg::Own> {
    static constexpr auto pointer = &api_test::ZoneMsg::Own::reply;
};
template <> struct janus::reply_field<api_test::ZoneMsg::Ticks> {
    static constexpr auto pointer = &api_test::ZoneMsg::Ticks::reply;
};
template <> struct janus::reply_field<api_test::ZoneMsg::Roster> {
    static constexpr auto pointer = &api_test::ZoneMsg::Roster::reply;
};
template <> struct janus::actor_traits<api_test::Lounge> : api_test::ZoneTraits {
    static constexpr std::string_view name = "api_test.Lounge";
    static constexpr std::string_view api_name = "Lounge";
};
template <> struct janus::actor_traits<api_test::Zone> : api_test::ZoneTraits {
    static constexpr std::string_view name = "api_test.Zone";
    static constexpr std::string_view api_name = "Zone";
    static constexpr std::int64_t tick_ms = 100;
};
template <> struct janus::actor_traits<api_test::Arena> : janus::actor_traits<api_test::Zone> {
    static constexpr std::string_view name = "api_test.Arena";
    static constexpr std::string_view api_name = "Arena";
    static constexpr janus::Persist persist = janus::Persist::never;
};

namespace api_test {

inline janus::Behaviour Place::run(janus::Mailbox<ZoneMsg>& inbox)
{
    for (;;) {
        ZoneMsg& message = co_await inbox.next();
        if (auto const* const ban = janus::get_if<ZoneMsg::Ban>(&message.value)) {
            banned_ = ban->id;
            continue;
        }
        ZoneMsg::Move const move = janus::as<ZoneMsg::Move>(message);
        if (move.work_ms != 0) {
            auto working = janus::sleep(janus::milliseconds(move.work_ms));
            co_await working;
        }
        on_zone_event(fmt::format("move {} {}", move.by.id.view(), move.to));
        if (move.to == ZoneMsg::Move::handler_panics || !positions_.contains(move.by.id)) {
            janus::panic("", "the input panics");
        }
        positions_.set(move.by.id, move.to);
    }
}

inline bool Place::on_authorize(Caller const& caller, ZoneMsg const& message) const
{
    auto const* const move = janus::get_if<ZoneMsg::Move>(&message.value);
    auto const viewers = janus::grain_viewers();
    return caller.id != "stranger" && caller.id != banned_ &&
           (move == nullptr || move->to != ZoneMsg::Move::denied) &&
           (viewers.contains(caller.id) || viewers.len() < 6 || caller.id == "auditor");
}

inline void Place::on_join(Caller const& caller)
{
    on_zone_event("join " + caller.id.to_std());
    roster_.insert(caller.id);
    positions_.set(caller.id, 0);
    if (caller.id == "cursed") {
        janus::panic("", "`on_join` panics");
    }
}

inline void Place::on_leave(Caller const& caller)
{
    on_zone_event("leave " + caller.id.to_std());
    roster_.remove(caller.id);
    positions_.remove(caller.id);
}

inline janus::Task<> Zone::on_tick()
{
    on_zone_event("tick");
    ++ticks_;
    if (tick_work != janus::Duration()) {
        auto working = janus::sleep(tick_work);
        co_await working;
    }
}

inline void Place::janus_view(ZoneMsg& message) const
{
    if (auto* const own = janus::get_if<ZoneMsg::Own>(&message.value)) {
        on_zone_event("read " + own->by.id.to_std());
        std::int64_t const position = positions_.get(own->by.id).unwrap();
        if (position == ZoneMsg::Move::view_panics) {
            janus::panic("", "the view panics");
        }
        return own->reply.send(janus::to_text(position) + String(" ").repeat(own->padding));
    }
    if (auto* const ticks = janus::get_if<ZoneMsg::Ticks>(&message.value)) {
        return ticks->reply.send(ticks_);
    }
    auto const sorted = [](auto const& ids) {
        std::set<std::string> all;
        for (String const& id : ids) {
            all.insert(id.to_std());
        }
        return fmt::format("{}", fmt::join(all, " "));
    };
    janus::as<ZoneMsg::Roster>(message).reply.send(
        String(fmt::format("{}/{}/{}", sorted(roster_), sorted(janus::grain_viewers().keys()),
                           sorted(positions_.keys()))));
}

} // namespace api_test
