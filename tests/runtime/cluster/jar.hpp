#pragma once
// Jar is a grain whose turns may run provisionally; see docs/internals/late-claims.md. It holds a
// string, and each write appends a letter of its own, so that a reply shows all earlier writes.

#include <functional>

#include <janus/detail/wire/wire_message.hpp>
#include <janus/grain.hpp>

namespace cold_test {

enum class Action : std::uint8_t {
    read,
    add,
    fail,  // adds the letter, and replies with the error `Refused`
    panic, // after adding the letter
    empty, // erases the jar, and replies with what it held
    post,  // adds the letter, and posts it to the second jar
    tell,  // only sends the letter to the second jar
    put,   // adds the letter without a reply
    /// Adds the letter to up to three jars in a transaction. An enlisted jar refuses if it holds
    /// more letters than the jars before it.
    transfer
};

inline constexpr std::int64_t no_jar = -1;

struct JarRequest {
    Action action = Action::read;
    std::int64_t letter = 0;
    std::int64_t second = no_jar;
    std::int64_t third = no_jar;
    std::int64_t letters_before = 0; // in the earlier jars of a transaction

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("action", reinterpret_cast<std::uint8_t&>(action));
        archive& boost::serialization::make_nvp("letter", letter);
        archive& boost::serialization::make_nvp("second", second);
        archive& boost::serialization::make_nvp("third", third);
        archive& boost::serialization::make_nvp("letters_before", letters_before);
    }
};

struct JarMsg {
    template <int> struct Asked {
        JarRequest request = {};
        janus::Reply<janus::String> reply = {};

        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("request", request);
            archive& boost::serialization::make_nvp("reply", reply);
        }
    };
    using Read = Asked<0>;
    using Change = Asked<1>;
    using Transfer = Asked<2>;
    // It is sent, posted or enlisted.
    struct Put {
        JarRequest request = {};

        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("request", request);
        }
    };
    enum class Case : std::uint8_t { Read, Change, Transfer, Put };

    janus::Variant<Read, Change, Transfer, Put> value;
};

struct JarState {
    janus::String letters;
    janus::String padding; // can make the state so large that it is stored as changes

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("letters", letters);
        archive& boost::serialization::make_nvp("padding", padding);
    }
};

} // namespace cold_test

template <> struct janus::type_info<cold_test::JarMsg> {
    static constexpr std::string_view name = "cold.JarMsg";
    static constexpr std::array<std::string_view, 4> cases{"Read", "Change", "Transfer", "Put"};
    static janus::WireMessage const wire;
};
template <int number> struct janus::reply_field<cold_test::JarMsg::Asked<number>> {
    static constexpr auto pointer = &cold_test::JarMsg::Asked<number>::reply;
};

namespace cold_test {

class Jar : public JarState {
public:
    explicit Jar(std::int64_t) {}
    janus::Behaviour run(janus::Mailbox<JarMsg>& inbox);

    // Is called at the start of each provisional turn.
    static inline std::function<void(JarRequest const&)> on_provisional_turn;

private:
    janus::Result<janus::String> handle(JarRequest const& request);
};

} // namespace cold_test

template <> struct janus::actor_traits<cold_test::Jar> {
    using message = cold_test::JarMsg;
    using key = std::tuple<std::int64_t>;
    static constexpr std::string_view name = "cold.Jar";
    static constexpr std::array<std::string_view, 1> atomic{"JarMsg.Transfer"};
    static constexpr std::array<std::string_view, 3> writing_messages{
        "JarMsg.Change", "JarMsg.Transfer", "JarMsg.Put"};
    static constexpr std::array<std::string_view, 4> repeatable_messages{
        "JarMsg.Read", "JarMsg.Change", "JarMsg.Transfer", "JarMsg.Put"};
    static constexpr bool posts = true;
    static constexpr bool hibernates = true;
    static constexpr std::int64_t idle_timeout_ms = 1'000;
};

// The usual table would register the type with the process, and so with the nodes of other tests.
template <> struct janus::grain_table<cold_test::Jar> {
    static detail::GrainType const& type() { return detail::grain_type_of<cold_test::Jar>; }
};
