#pragma once
// Teller is a grain whose handlers run the functions that a test passes to it, so that each test
// can show a whole transaction in one place.

#include <deque>
#include <functional>

#include <janus/detail/wire/wire_message.hpp>
#include <janus/grain.hpp>
#include <janus/query.hpp>

namespace teller_test {

struct TellerState {
    std::int64_t balance = 0;
    janus::Option<janus::String> name = {}; // is unique
    janus::HashMap<std::int64_t, janus::String> notes = {};

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("balance", balance);
        archive& boost::serialization::make_nvp("name", name);
        archive& boost::serialization::make_nvp("notes", notes);
    }
};

class Teller;

struct Script {
    std::function<void(Teller&)> run;
    janus::Duration delay = {}; // for which the handler sleeps first
};
// A message holds a position in this list.
inline std::deque<Script> scripts;
// Records the activations, reminders and returned posts of all tellers.
inline std::vector<std::string> teller_events;

inline std::int64_t number_of(Script script)
{
    scripts.push_back(std::move(script));
    return std::ssize(scripts) - 1;
}

struct TellerMsg {
    // This case is atomic, and replies with the balance.
    struct Atomic {
        std::int64_t script = 0;
        janus::Reply<std::int64_t> reply = {};

        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("script", script);
            archive& boost::serialization::make_nvp("reply", reply);
        }
    };
    struct Plain {
        std::int64_t script = 0;

        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("script", script);
        }
    };
    enum class Case : std::uint8_t { Atomic, Plain };

    janus::Variant<Atomic, Plain> value;
};

} // namespace teller_test

template <> struct janus::type_info<teller_test::TellerMsg> {
    static constexpr std::string_view name = "bank.TellerMsg";
    static constexpr std::array<std::string_view, 2> cases{"Atomic", "Plain"};
    static janus::WireMessage const wire;
};
template <> struct janus::reply_field<teller_test::TellerMsg::Atomic> {
    static constexpr auto pointer = &teller_test::TellerMsg::Atomic::reply;
};

namespace teller_test {

class Teller : public TellerState {
public:
    explicit Teller(std::int64_t key) : key_(key) {}

    janus::Behaviour run(janus::Mailbox<TellerMsg>& inbox)
    {
        for (;;) {
            TellerMsg& message = co_await inbox.next();
            auto* const atomic = janus::get_if<TellerMsg::Atomic>(&message.value);
            Script const& script = scripts.at(static_cast<std::size_t>(
                atomic != nullptr ? atomic->script : janus::as<TellerMsg::Plain>(message).script));
            if (script.delay > janus::Duration()) {
                auto sleeping = janus::sleep(script.delay);
                co_await sleeping;
            }
            script.run(*this);
            if (janus::Option<janus::AskError> const refusal = std::exchange(error, {})) {
                atomic != nullptr ? atomic->reply.fail(*refusal)
                                  : inbox.acknowledgement().fail(*refusal);
            } else if (atomic != nullptr) {
                atomic->reply.send(balance);
            }
        }
    }
    void on_activate() { note("is activated"); }
    void on_reminder() { note("is reminded"); }
    void on_returned(janus::GrainRef<TellerMsg> const&, TellerMsg const&,
                     janus::AskError const& reason)
    {
        note("gets back " + reason.name().to_std());
    }
    void janus_columns(auto& columns) const { columns(name); }

    janus::Option<janus::AskError> error; // a script sets it to refuse its message

private:
    void note(std::string const& event)
    {
        teller_events.push_back(std::to_string(key_) + ' ' + event);
    }

    std::int64_t key_;
};

// A grain that stores nothing, and so cannot take part.
class Volatile : public Teller {
public:
    using Teller::Teller;
};

inline constexpr std::array<janus::ViewColumn, 2> teller_columns{
    {{"id", janus::ColumnType::integer, janus::ColumnRole::key},
     {"name", janus::ColumnType::text, janus::ColumnRole::field}}};
inline constexpr janus::ViewIndex teller_indexes[]{{.fields = {"name"}, .is_unique = true}};

} // namespace teller_test

template <> struct janus::actor_traits<teller_test::Teller> {
    using message = teller_test::TellerMsg;
    using returned = teller_test::TellerMsg;
    using key = std::tuple<std::int64_t>;
    static constexpr std::string_view name = "bank.Teller";
    static constexpr std::array<std::string_view, 1> atomic{"TellerMsg.Atomic"};
    static constexpr GrainView view{name, "tellers", 1, teller_test::teller_columns,
                                    teller_test::teller_indexes};
    static constexpr bool posts = true;
    static constexpr bool hibernates = true;
    static constexpr std::uint32_t max_post_attempts = 2;
};

template <> struct janus::actor_traits<teller_test::Volatile> {
    using message = teller_test::TellerMsg;
    using returned = teller_test::TellerMsg;
    using key = std::tuple<std::int64_t>;
    static constexpr std::string_view name = "bank.Volatile";
    static constexpr bool durable = false;
};

// The usual table would register the types with the process, and so with the nodes of other tests.
template <std::derived_from<teller_test::Teller> T> struct janus::grain_table<T> {
    static detail::GrainType const& type() { return detail::grain_type_of<T>; }
};
