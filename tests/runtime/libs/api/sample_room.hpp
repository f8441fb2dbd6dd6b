#pragma once
// Grains with exposed cases, written as janusc would generate them.

#include <janus/api.hpp>
#include <janus/core.hpp>
#include <janus/detail/wire/wire_message.hpp>
#include <janus/grain.hpp>
#include <janus/nursery.hpp>

#include "sample_error.hpp"

namespace api_test {

using janus::Caller;
using janus::String;

template <class T> struct Request {
    Caller by = {};
    String text = {};
    std::int64_t number = 0;
    janus::Reply<T> reply = {};

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("by", by);
        archive& boost::serialization::make_nvp("text", text);
        archive& boost::serialization::make_nvp("number", number);
        archive& boost::serialization::make_nvp("reply", reply);
    }
};

struct Board {
    std::int64_t total = 0;
    janus::HashMap<String, String> notes;

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("total", total);
        archive& boost::serialization::make_nvp("notes", notes);
    }
};

struct RoomMsg {
    /// Does what `text` says, and replies with the total.
    struct Do : Request<std::int64_t> {};
    /// The caller's own note. It panics if that is "panic".
    struct Mine : Request<String> {};
    /// Does the same as `Do`, but is not exposed.
    struct Admin : Request<std::int64_t> {};
    /// Replies with `number` bytes.
    struct Echo : Request<String> {};
    struct All {
        janus::Reply<Board> reply = {};

        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("0", reply);
        }
    };
    enum class Case : std::uint8_t { Do, Mine, Admin, All, Echo };

    janus::Variant<Do, Mine, Admin, All, Echo> value;
};

/// What the grains have done, for the tests to look at.
struct RoomCounts {
    int activations = 0;
    int deactivations = 0;
    int handlers = 0;
    int views = 0;
    bool activation_panics = false;
    std::function<void()> end_process;
};
inline RoomCounts room_counts;

/// A room admits its owner, after whom it is named, and the owner's guests.
class Room {
public:
    explicit Room(String name) : owner_(std::move(name)) {}

    janus::Behaviour run(janus::Mailbox<RoomMsg>& inbox);
    void on_activate();
    void on_deactivate() { ++room_counts.deactivations; }
    void on_reminder() { board_.total += 10; }
    bool on_authorize(Caller const& caller, RoomMsg const&) const;
    void janus_view(RoomMsg& message);

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("board", board_);
        archive& boost::serialization::make_nvp("guests", guests_);
    }

private:
    void act(Request<std::int64_t>& request);
    janus::Task<> add_later();

    String owner_;
    Board board_;
    janus::Set<String> guests_;
    std::int64_t bonus_ = 0; // is not stored, so that a task may change it
};

/// A room that stores nothing.
struct Game : Room {
    using Room::Room;
};
/// A room that only its activation can authorise.
struct Club : Room {
    using Room::Room;
};

struct RoomTraits {
    using message = RoomMsg;
    using key = std::tuple<String>;
    static constexpr std::array<std::string_view, 2> exposed_calls{"RoomMsg.Do", "RoomMsg.Echo"};
    static constexpr std::array<std::string_view, 2> exposed_views{"RoomMsg.Mine", "RoomMsg.All"};
    using error_fields = RoomErrorFields;
};

} // namespace api_test

template <> struct janus::type_info<api_test::Board> {
    static constexpr std::string_view name = "api_test.Board";
};
template <> struct janus::type_info<api_test::RoomMsg> {
    static constexpr std::string_view name = "api_test.RoomMsg";
    static constexpr std::array<std::string_view, 5> cases{"Do", "Mine", "Admin", "All", "Echo"};
    static constexpr std::array<std::string_view, 5> defaults{"Echo.text", "Do.text", "Do.number",
                                                              "Mine.text", "Mine.number"};
    static inline janus::WireMessage const wire = janus::wire_message<api_test::RoomMsg>();
};
template <> struct janus::reply_field<api_test::RoomMsg::Do> {
    static constexpr auto pointer = &api_test::RoomMsg::Do::reply;
};
template <> struct janus::reply_field<api_test::RoomMsg::Mine> {
    static constexpr auto pointer = &api_test::RoomMsg::Mine::reply;
};
template <> struct janus::reply_field<api_test::RoomMsg::Admin> {
    static constexpr auto pointer = &api_test::RoomMsg::Admin::reply;
};
template <> struct janus::reply_field<api_test::RoomMsg::Echo> {
    static constexpr auto pointer = &api_test::RoomMsg::Echo::reply;
};
template <> struct janus::reply_field<api_test::RoomMsg::All> {
    static constexpr auto pointer = &api_test::RoomMsg::All::reply;
};

template <> struct janus::actor_traits<api_test::Room> : api_test::RoomTraits {
    static constexpr std::string_view name = "api_test.Room";
    static constexpr std::string_view api_name = "Room";
};
template <> struct janus::actor_traits<api_test::Game> : api_test::RoomTraits {
    static constexpr std::string_view name = "api_test.Game";
    static constexpr std::string_view api_name = "Game";
    static constexpr bool durable = false;
};
template <> struct janus::actor_traits<api_test::Club> : api_test::RoomTraits {
    static constexpr std::string_view name = "api_test.Club";
    static constexpr std::string_view api_name = "Club";
    static constexpr bool authorizes_after_activation = true;
};

namespace api_test {

inline void Room::on_activate()
{
    ++room_counts.activations;
    if (room_counts.activation_panics) {
        janus::panic("", "the activation panics");
    }
}

inline janus::Behaviour Room::run(janus::Mailbox<RoomMsg>& inbox)
{
    for (;;) {
        RoomMsg& message = co_await inbox.next();
        ++room_counts.handlers;
        if (janus::holds<RoomMsg::Admin>(message)) {
            act(janus::as<RoomMsg::Admin>(message));
        } else if (auto* const echo = janus::get_if<RoomMsg::Echo>(&message.value)) {
            echo->reply.send(String(std::string(static_cast<std::size_t>(echo->number), 'x')));
        } else if (!janus::holds<RoomMsg::Do>(message)) {
            janus_view(message);
        } else if (janus::as<RoomMsg::Do>(message).text == "end the process") {
            room_counts.end_process();
            auto pause = janus::sleep(janus::minutes(1));
            co_await pause;
        } else if (janus::as<RoomMsg::Do>(message).text == "match no arm") {
            janus::unhandled(message);
        } else {
            act(janus::as<RoomMsg::Do>(message));
        }
    }
}

inline void Room::act(Request<std::int64_t>& request)
{
    auto const [verb, rest] =
        request.text.split_once(" ").unwrap_or(std::tuple(request.text, String()));
    if (verb == "refuse") {
        return request.reply.fail(janus::AskError{janus::AskError::Failed{"not_yours"}});
    }
    if (verb == "lock") {
        return request.reply.fail(locked_error(request.number + board_.total, rest));
    }
    if (verb == "object") {
        String const field(std::string(static_cast<std::size_t>(request.number), 'x'));
        janus::AskError const error{janus::AskError::Deadlock{field}};
        return request.reply.fail(
            janus::AskError{janus::AskError::Failed{"not_yours", {error, {}, false}}});
    }
    if (verb == "busy") {
        return request.reply.fail(janus::AskError{janus::AskError::Overloaded{}});
    }
    if (verb == "invite") {
        guests_.insert(rest);
    } else if (verb == "expel") {
        guests_.remove(rest);
    } else if (verb == "note") {
        board_.notes.set(request.by.id, rest);
    } else if (verb == "fill") {
        board_.notes.set(rest, String(std::string(static_cast<std::size_t>(request.number), 'x')));
        request.number = 0;
    } else if (verb == "remind") {
        janus::grain_remind("add", janus::seconds(1));
    } else if (verb == "work") {
        (void)janus::spawn_sharing_task([this] { return add_later(); });
    } else if (verb == "panic") {
        board_.notes.set("panic", "a secret of the panic");
    }
    board_.total = janus::add(board_.total, request.number);
    if (verb == "panic") {
        janus::panic("", "a secret of the panic");
    }
    request.reply.send(board_.total);
}

inline janus::Task<> Room::add_later()
{
    auto pause = janus::sleep(janus::seconds(3));
    co_await pause;
    bonus_ += 100;
}

inline bool Room::on_authorize(Caller const& caller, RoomMsg const&) const
{
    if (caller.id == "panicking") {
        janus::panic("", "the hook panics");
    }
    return caller.id == owner_ || guests_.contains(caller.id) || caller.roles.contains("admin");
}

inline void Room::janus_view(RoomMsg& message)
{
    janus::state_unchanged();
    ++room_counts.views;
    if (janus::holds<RoomMsg::All>(message)) {
        Board shown = board_;
        shown.total += bonus_;
        return janus::as<RoomMsg::All>(message).reply.send(shown);
    }
    auto& mine = janus::as<RoomMsg::Mine>(message);
    String const note = board_.notes.get_or(mine.by.id, "");
    if (note == "panic") {
        janus::panic("", "the view panics");
    }
    if (note == "locked") {
        return mine.reply.fail(locked_error(1, note));
    }
    if (note == "end the process") {
        room_counts.end_process();
    }
    mine.reply.send(note);
}

} // namespace api_test
