#pragma once
// Player is a grain in several versions of one program. The versions expose different fields:
//   0  nothing
//   1  the index `score`
//   2  also the index `twice`, which is always twice the score
//   3  as version 2, with a schema migration that multiplies the score by ten
//   5  as version 1, but the index is unique

#include <array>
#include <stdexcept>

#include <janus/query.hpp>

#include "message/runtime.hpp"

namespace players {

// A positive message raises the score to that number. Zero changes nothing.
inline constexpr std::int64_t erase_player = -1;

inline std::atomic<int> activations{0};
inline std::atomic<bool> migration_fails{false};

template <int version> class Player {
public:
    explicit Player(std::int64_t key) : key_(key) {}

    janus::Behaviour run(janus::Mailbox<std::int64_t>& inbox)
    {
        for (;;) {
            std::int64_t const message = co_await inbox.next();
            if (message == erase_player) {
                janus::erase();
            } else if (message > score_) {
                set_score(message);
                // Players with an even key are so large that they are stored as changes.
                padding_ = janus::String(std::string(key_ % 2 == 0 ? 4'000 : 0, 'x'));
            }
        }
    }
    void on_activate() { ++activations; }
    std::uint32_t migrate(std::uint32_t, janus::OldState const& old)
    {
        if (migration_fails) {
            throw std::runtime_error("the schema migration has a bug");
        }
        set_score(10 * old.get<std::int64_t>("score"));
        return 2;
    }

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("score", score_);
        archive& boost::serialization::make_nvp("twice", twice_);
        archive& boost::serialization::make_nvp("padding", padding_);
    }
    void janus_columns(auto& columns) const
    {
        if constexpr (version == 1 || version == 5) {
            columns(score_);
        } else {
            columns(score_, twice_);
        }
    }

private:
    void set_score(std::int64_t score)
    {
        score_ = score;
        twice_ = 2 * score;
    }

    std::int64_t key_;
    std::int64_t score_ = 0;
    std::int64_t twice_ = 0;
    janus::String padding_;
};

template <int version> struct PlayerRow {
    std::int64_t key = 0;
    std::int64_t score = 0;
    std::int64_t twice = 0; // stays 0 in version 1

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("key", key);
        archive& boost::serialization::make_nvp("score", score);
        if constexpr (version != 1) {
            archive& boost::serialization::make_nvp("twice", twice);
        }
    }
};

inline constexpr std::size_t by_score = 1;
inline constexpr std::size_t by_twice = 2;
inline constexpr std::array<janus::ViewColumn, 3> player_columns{
    {{"id", janus::ColumnType::integer, janus::ColumnRole::key},
     {"score", janus::ColumnType::integer, janus::ColumnRole::field},
     {"twice", janus::ColumnType::integer, janus::ColumnRole::field}}};
inline constexpr janus::ViewIndex player_indexes[]{{.fields = {"score"}}, {.fields = {"twice"}}};

struct PlayerTraits {
    using message = std::int64_t;
    using key = std::tuple<std::int64_t>;
    static constexpr std::string_view name = "game.Player";
};

} // namespace players

template <> struct janus::actor_traits<players::Player<0>> : players::PlayerTraits {};

template <> struct janus::actor_traits<players::Player<5>> : players::PlayerTraits {
    static constexpr ViewIndex indexes[]{{.fields = {"score"}, .is_unique = true}};
    static constexpr GrainView view{
        name, "players", 1, {players::player_columns.data(), 2}, indexes};
};

template <int version>
struct janus::actor_traits<players::Player<version>> : players::PlayerTraits {
    static constexpr std::uint32_t revision = version == 3 ? 2 : 1;
    static constexpr GrainView view{name,
                                    "players",
                                    revision,
                                    {players::player_columns.data(), version == 1 ? 2U : 3U},
                                    {players::player_indexes, version == 1 ? 1U : 2U}};
};

// The usual table would register the type with the process, and so with the nodes of other tests.
template <int version> struct janus::grain_table<players::Player<version>> {
    static detail::GrainType const& type()
    {
        return detail::grain_type_of<players::Player<version>>;
    }
};

namespace players {

template <int version> janus::detail::ProgramTypes const* program()
{
    static janus::detail::ProgramTypes const types{{&janus::detail::grain_type_of<Player<version>>},
                                                   {&janus::detail::number_message}};
    return &types;
}

// Yields whether the player has acknowledged the message.
template <int version> janus::Task<bool> tell_player(std::int64_t key, std::int64_t message)
{
    auto asking = janus::grain<Player<version>>(key).ask(message, janus::seconds(30));
    auto const result = co_await asking;
    co_return result.is_ok();
}

template <int version> using PlayerQuery = janus::Query<std::int64_t, PlayerRow<version>>;

// Yields the page as in "1=10 2=30", with the key and the score of each row, or else the name of
// the error. A row whose fields contradict each other is followed by "!".
template <int version>
janus::Task<std::string> find_players(std::size_t column, PlayerQuery<version> query = {})
{
    auto querying = janus::grain_query<Player<version>>(player_columns[column].name, query);
    auto const found = co_await querying;
    if (found.is_error()) {
        co_return found.error().name().to_std();
    }
    std::string text;
    for (PlayerRow<version> const& row : *found) {
        text += text.empty() ? "" : " ";
        text += std::to_string(row.key) + '=' + std::to_string(row.score);
        text += version > 1 && row.twice != 2 * row.score ? "!" : "";
    }
    co_return text;
}

} // namespace players
