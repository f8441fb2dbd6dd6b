#include "board.hpp"

#include <fmt/format.h>

#include <janus/core.hpp>
#include <janus/detail/wire/wire_message.hpp>

#include "room.hpp"

namespace caller_workload {

using janus::Option;
using janus::String;

struct Tree {
    using janus_recursive = void;

    janus::List<Tree> children;

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("children", children);
    }
};

/// Has a field of each type whose JSON has limits.
struct Values {
    Option<std::int64_t> integer;
    Option<std::uint64_t> wide;
    Option<double> real;
    Option<janus::Duration> duration;
    Option<janus::Timestamp> time;
    Option<janus::JsonValue> json;
    Option<Tree> tree;

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("integer", integer);
        archive& boost::serialization::make_nvp("wide", wide);
        archive& boost::serialization::make_nvp("real", real);
        archive& boost::serialization::make_nvp("duration", duration);
        archive& boost::serialization::make_nvp("time", time);
        archive& boost::serialization::make_nvp("json", json);
        archive& boost::serialization::make_nvp("tree", tree);
    }
};

struct BoardEntry {
    std::int64_t id = 0;
    Option<String> text;
    Option<Values> values;

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("id", id);
        archive& boost::serialization::make_nvp("text", text);
        archive& boost::serialization::make_nvp("values", values);
    }
};

struct BoardMsg {
    struct Add {
        std::int64_t id = 0;
        String text = {};
        Option<Values> values = {};
        janus::Duration work = {}; ///< The handler waits this long before it changes the board.
        std::int64_t reply_size = 0;
        String fault = {}; ///< "hook" or "handler" makes that code panic.
        janus::Reply<String> reply = {};

        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("id", id);
            archive& boost::serialization::make_nvp("text", text);
            archive& boost::serialization::make_nvp("values", values);
            archive& boost::serialization::make_nvp("work", work);
            archive& boost::serialization::make_nvp("reply_size", reply_size);
            archive& boost::serialization::make_nvp("fault", fault);
            archive& boost::serialization::make_nvp("reply", reply);
        }
    };
    struct All {
        janus::Reply<janus::List<BoardEntry>> reply = {};

        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("reply", reply);
        }
    };
    /// Panics if the entry does not exist.
    struct Text {
        std::int64_t id = 0;
        String padding = {}; ///< Makes views differ, so that they share no feed.
        janus::Reply<String> reply = {};

        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("id", id);
            archive& boost::serialization::make_nvp("padding", padding);
            archive& boost::serialization::make_nvp("reply", reply);
        }
    };
    struct Announce {
        String key;

        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("key", key);
        }
    };
    enum class Case : std::uint8_t { Add, All, Text, Announce };

    janus::Variant<Add, All, Text, Announce> value;
};

class Board {
public:
    explicit Board(String key) : key_(std::move(key)) {}

    janus::Behaviour run(janus::Mailbox<BoardMsg>& inbox);
    void on_activate();
    void on_deactivate() const;
    bool on_authorize(janus::Caller const& caller, BoardMsg const& message) const;
    void janus_view(BoardMsg& message) const;

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("entries", entries_);
        archive& boost::serialization::make_nvp("activations", activations_);
    }

private:
    String key_;
    janus::List<BoardEntry> entries_;
    std::int64_t activations_ = 0;
};

} // namespace caller_workload

template <> struct janus::type_info<caller_workload::Tree> {
    static constexpr std::string_view name = "callers.Tree";
};
template <> struct janus::type_info<caller_workload::Values> {
    static constexpr std::string_view name = "callers.Values";
};
template <> struct janus::type_info<caller_workload::BoardEntry> {
    static constexpr std::string_view name = "callers.BoardEntry";
};
template <> struct janus::type_info<caller_workload::BoardMsg> {
    static constexpr std::string_view name = "callers.BoardMsg";
    static constexpr std::array<std::string_view, 4> cases{"Add", "All", "Text", "Announce"};
    static constexpr std::array<std::string_view, 5> defaults{
        "Add.text", "Add.work", "Add.reply_size", "Add.fault", "Text.padding"};
    static janus::WireMessage const wire;
};
template <> struct janus::reply_field<caller_workload::BoardMsg::Add> {
    static constexpr auto pointer = &caller_workload::BoardMsg::Add::reply;
};
template <> struct janus::reply_field<caller_workload::BoardMsg::All> {
    static constexpr auto pointer = &caller_workload::BoardMsg::All::reply;
};
template <> struct janus::reply_field<caller_workload::BoardMsg::Text> {
    static constexpr auto pointer = &caller_workload::BoardMsg::Text::reply;
};
template <> struct janus::actor_traits<caller_workload::Board> {
    using message = caller_workload::BoardMsg;
    using key = std::tuple<String>;
    static constexpr std::string_view name = "callers.Board";
    static constexpr std::array<std::string_view, 1> writing_messages{"BoardMsg.Add"};
    static constexpr std::string_view api_name = "Board";
    static constexpr std::array<std::string_view, 1> exposed_calls{"BoardMsg.Add"};
    static constexpr std::array<std::string_view, 2> exposed_views{"BoardMsg.All", "BoardMsg.Text"};
};

janus::WireMessage const janus::type_info<caller_workload::BoardMsg>::wire =
    janus::wire_message<caller_workload::BoardMsg>();

namespace caller_workload {

namespace {

constexpr char const* registry_key = "registry";

// The description of the program, which does not change after `make_types`.
struct Program {
    Plan const* plan = nullptr;
    ProgramObserver observer;
    janus::detail::ActorKind kind{};
    janus::detail::GrainType board{};
    janus::detail::GrainType draft{};
    janus::detail::GrainType registry{}; // receives the announcements of the boards
    janus::detail::ApiType board_api{};
    janus::detail::ApiType draft_api{};
    janus::detail::ApiType const* room_api = nullptr;
    janus::detail::ProgramTypes types;
} program;

janus::ActorRef<BoardMsg> grain_at(janus::detail::GrainType const& type, String const& key)
{
    return janus::ActorRef<BoardMsg>(janus::detail::find_grain(
        janus::detail::current_runtime(), type, *janus::detail::encode_key(std::tuple{key})));
}

janus::detail::GrainType const& type_of(BoardName const& board)
{
    return board.is_draft ? program.draft : program.board;
}

} // namespace

} // namespace caller_workload

template <> janus::detail::GrainType const& janus::grain_table<caller_workload::Board>::type()
{
    return caller_workload::program.board;
}

namespace caller_workload {

janus::Behaviour Board::run(janus::Mailbox<BoardMsg>& inbox)
{
    for (;;) {
        BoardMsg& message = co_await inbox.next();
        if (auto const* const announced = janus::get_if<BoardMsg::Announce>(&message.value)) {
            program.observer("announced " + announced->key.to_std());
            continue;
        }
        auto& add = janus::as<BoardMsg::Add>(message);
        program.observer(fmt::format("begun {}", add.id));
        if (add.work != janus::Duration()) {
            auto working = janus::sleep(add.work);
            co_await working;
        }
        entries_.push({add.id, add.text, add.values});
        if (add.fault == "handler") {
            janus::panic("", "the handler panics");
        }
        if (add.reply) {
            add.reply.send(String(std::string(static_cast<std::size_t>(add.reply_size), 'r')));
        }
    }
}

void Board::on_activate()
{
    if (key_ == registry_key || program.plan->authorizes_after_activation) {
        return;
    }
    ++activations_;
    janus::ActorRef<BoardMsg> const registry = grain_at(program.registry, registry_key);
    if (program.plan->persist == janus::Persist::turn) {
        janus::GrainRef<BoardMsg>(registry).post(BoardMsg::Announce{key_});
    } else {
        registry.send(BoardMsg::Announce{key_});
    }
}

void Board::on_deactivate() const
{
    program.observer("deactivated " + key_.to_std());
}

bool Board::on_authorize(janus::Caller const& caller, BoardMsg const& message) const
{
    if (janus::holds<BoardMsg::Add>(message) && janus::as<BoardMsg::Add>(message).fault == "hook") {
        janus::panic("", "the hook panics");
    }
    return key_.view().starts_with(caller.id.view()) || caller.id == "auditor" ||
           (key_ == "shared" && caller.id != "stranger");
}

void Board::janus_view(BoardMsg& message) const
{
    janus::state_unchanged();
    if (auto* const wanted = janus::get_if<BoardMsg::Text>(&message.value)) {
        for (BoardEntry const& entry : entries_) {
            if (entry.id == wanted->id) {
                return wanted->reply.send(*entry.text);
            }
        }
        janus::panic("", "the view panics");
    }
    janus::List<BoardEntry> listed;
    for (BoardEntry const& entry : entries_) {
        bool const is_short = std::ssize(entry.text->view()) <= max_listed_text;
        listed.push({entry.id, is_short ? entry.text : Option<String>(), entry.values});
    }
    janus::as<BoardMsg::All>(message).reply.send(std::move(listed));
}

janus::StoreKey BoardName::store_key() const
{
    return {std::string(type_of(*this).name), *janus::detail::encode_key(std::tuple{String(key)})};
}

janus::detail::ProgramTypes const& make_types(Plan const& plan, ProgramObserver observer)
{
    program.plan = &plan;
    program.observer = std::move(observer);
    program.kind = janus::detail::actor_kind<Board>;
    program.kind.limits = janus::detail::MailboxLimits(plan.mailbox);

    program.board = program.registry = janus::detail::grain_type_of<Board>;
    program.registry.name = "callers.Registry";
    program.board.kind = &program.kind;
    program.board.persist = plan.persist;
    program.board.posts = plan.persist == janus::Persist::turn;
    program.draft = program.board;
    program.draft.name = "callers.Draft";
    program.draft.expiry = plan.persist == janus::Persist::never ? janus::Duration() : draft_expiry;

    program.board_api = janus::detail::api_type_of<Board>;
    if (plan.authorizes_after_activation) {
        program.board_api.make_initial = nullptr;
    }
    static janus::detail::ApiTypeRegistration const registration(program.board_api);
    program.draft_api = program.board_api;
    program.draft_api.name = "Draft";
    program.draft_api.grain = []() -> auto const& { return program.draft; };

    program.types = {{&program.board, &program.draft, &program.registry},
                     {&janus::type_info<BoardMsg>::wire}};
    program.room_api = &add_room_type(program.types, plan, program.observer);
    return program.types;
}

std::span<janus::detail::ApiType const* const> exposed_types()
{
    static std::array<janus::detail::ApiType const*, 3> const types{
        &program.board_api, &program.draft_api, program.room_api};
    return types;
}

void send_add(BoardName const& board, std::int64_t id, janus::Duration work)
{
    grain_at(type_of(board), board.key).send(BoardMsg::Add{.id = id, .work = work});
}

void deactivate_board(BoardName const& board)
{
    janus::deactivate(grain_at(type_of(board), board.key));
}

} // namespace caller_workload
