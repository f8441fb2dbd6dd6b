#pragma once
// Ledger is the grain that the workload calls. It counts messages, and on request it works slowly,
// is called back by another grain, forwards its reply, or sets a timer or a reminder.

#include <janus/grain.hpp>
#include <janus/registry.hpp>
#include <janus/supervisor.hpp>

#include "../wire/wire/sample_messages.hpp"

namespace world_test {

struct LedgerMsg {
    // Counts the message unless `serial` is 0. The reply is an encoded `Ledger::Counts`.
    struct Add {
        std::int64_t caller = 0;
        std::int64_t serial = 0; // increases with each message of the caller
        janus::Reply<std::int64_t> reply;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("caller", caller);
            archive& boost::serialization::make_nvp("serial", serial);
            archive& boost::serialization::make_nvp("reply", reply);
        }
    };
    // Does a `Ledger::Job`. The reply is the error of a nested call, if there was one.
    struct Work {
        std::int64_t job = 0;
        janus::Reply<janus::Option<janus::AskError>> reply;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("job", job);
            archive& boost::serialization::make_nvp("reply", reply);
        }
    };
    // Is `@reentrant`.
    struct Ping {
        template <class Archive> void serialize(Archive&, unsigned) {}
    };
    struct Tick {
        std::int64_t activation = 0; // the one that has set the timer
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("activation", activation);
        }
    };
    enum class Case : std::uint8_t { Add, Work, Ping, Tick };
    janus::Variant<Add, Work, Ping, Tick> value;
};

// Receives what the ledgers of all nodes see.
class LedgerObserver {
public:
    virtual void report(std::string const& problem) = 0;
    virtual void on_message(std::int64_t activation) = 0;
    virtual void on_reminder() = 0;
    // Called in the grain's turn for each message that it has counted.
    virtual void on_counted(std::int64_t key, std::int64_t total) = 0;
    virtual bool is_over() const = 0;

protected:
    ~LedgerObserver() = default;
};

class Ledger {
public:
    enum Job : std::int64_t {
        work_slowly,
        call_partner, // the partner is the grain with the next key, and it calls back
        call_back,
        forward_reply, // to the partner, which works slowly
        set_reminder
    };
    struct Counts {
        std::int64_t total;
        std::int64_t of_caller;
    };

    // A reply with this value means that a message has arrived out of order.
    static constexpr std::int64_t out_of_order = -1;
    // The grain with this key writes on a periodic timer.
    static constexpr std::int64_t ticking_key = 200;
    // A slow turn outlasts the timeout of a migration, which is one second.
    static constexpr janus::Duration slow_turn = janus::milliseconds(1'200);
    static constexpr janus::Duration reminder_delay = janus::seconds(10);
    // It is set while a workload runs.
    static inline LedgerObserver* observer = nullptr;

    static Counts decode(std::int64_t reply) { return {reply >> 32, reply & 0xFFFF'FFFF}; }

    explicit Ledger(std::int64_t key) : key_(key) {}
    janus::Behaviour run(janus::Mailbox<LedgerMsg>& inbox);
    void on_activate();
    void on_reminder() { observer->on_reminder(); }

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("total", total_);
        archive& boost::serialization::make_nvp("is_in_order", is_in_order_);
        archive& boost::serialization::make_nvp("callers", callers_);
    }

private:
    void add(LedgerMsg::Add& message);
    janus::Task<> work(LedgerMsg::Work& message);
    void tick(LedgerMsg::Tick const& message);
    void set_timer();

    static inline std::int64_t activations_ = 0;

    std::int64_t const key_;
    std::int64_t const activation_ = ++activations_;
    std::int64_t total_ = 0;
    bool is_in_order_ = true;
    // Holds the last serial and the number of messages for each caller.
    janus::HashMap<std::int64_t, std::tuple<std::int64_t, std::int64_t>> callers_;
};

// Supervises the ticking ledger.
struct LedgerKeeper : janus::Supervisor {
    janus::List<janus::ChildSpec> children() const override;
};

} // namespace world_test

template <> struct janus::type_info<world_test::LedgerMsg> {
    static constexpr std::string_view name = "world_test.LedgerMsg";
    static constexpr std::array<std::string_view, 4> cases{"Add", "Work", "Ping", "Tick"};
    static janus::WireMessage const wire;
};
template <> struct janus::reply_field<world_test::LedgerMsg::Add> {
    static constexpr auto pointer = &world_test::LedgerMsg::Add::reply;
};
template <> struct janus::reply_field<world_test::LedgerMsg::Work> {
    static constexpr auto pointer = &world_test::LedgerMsg::Work::reply;
};
template <> struct janus::actor_traits<world_test::Ledger> {
    using message = world_test::LedgerMsg;
    using key = std::tuple<std::int64_t>;
    static constexpr bool hibernates = true;
    static constexpr std::array<std::string_view, 1> reentrant{"LedgerMsg.Ping"};
    static constexpr std::string_view name = "world_test.Ledger";
};
template <> struct janus::actor_traits<world_test::LedgerKeeper> {
    static constexpr std::string_view name = "world_test.LedgerKeeper";
};

namespace world_test {

inline janus::List<janus::ChildSpec> LedgerKeeper::children() const
{
    return {janus::child<Ledger>("ticker", Ledger::ticking_key)};
}

inline janus::Behaviour Ledger::run(janus::Mailbox<LedgerMsg>& inbox)
{
    for (;;) {
        LedgerMsg& message = co_await inbox.next();
        // A callback belongs to the turn that it interrupts, so it may begin without a lease.
        if (janus::which(message) != LedgerMsg::Case::Ping) {
            observer->on_message(activation_);
        }
        if (janus::which(message) == LedgerMsg::Case::Add) {
            add(janus::as<LedgerMsg::Add>(message));
        } else if (janus::which(message) == LedgerMsg::Case::Tick) {
            tick(janus::as<LedgerMsg::Tick>(message));
        } else if (janus::which(message) == LedgerMsg::Case::Work) {
            auto working = work(janus::as<LedgerMsg::Work>(message));
            co_await working;
        }
    }
}

inline void Ledger::add(LedgerMsg::Add& message)
{
    auto const known = callers_.get(message.caller);
    auto [last_serial, count] = known ? *known : std::tuple<std::int64_t, std::int64_t>();
    if (message.serial == 0) {
        janus::state_unchanged();
    } else {
        is_in_order_ = is_in_order_ && message.serial > last_serial;
        callers_.set(message.caller, {message.serial, ++count});
        observer->on_counted(key_, ++total_);
        if (total_ % 16 == 0) {
            set_timer();
        }
    }
    if (message.reply) {
        message.reply.send(is_in_order_ ? total_ << 32 | count : out_of_order);
    }
}

inline janus::Task<> Ledger::work(LedgerMsg::Work& message)
{
    janus::Option<janus::AskError> failure;
    if (message.job == forward_reply) {
        static_cast<void>(janus::grain<Ledger>(key_ + 1).try_send(
            LedgerMsg::Work{work_slowly, std::move(message.reply)}));
        co_return;
    }
    if (message.job == work_slowly) {
        auto sleeping = janus::sleep(slow_turn);
        co_await sleeping;
    } else if (message.job == set_reminder) {
        janus::grain_remind("once", reminder_delay);
    } else if (message.job == call_partner) {
        auto asking =
            janus::grain<Ledger>(key_ + 1).ask(LedgerMsg::Work{call_back, {}}, janus::seconds(60));
        auto const reply = co_await asking;
        failure = reply.is_ok() ? *reply : janus::Option<janus::AskError>(reply.error());
    }
    for (int left = message.job == call_back ? 4 : 0; left > 0 && !failure; --left) {
        auto sleeping = janus::sleep(janus::milliseconds(100));
        co_await sleeping;
        auto asking = janus::grain<Ledger>(key_ - 1).ask(LedgerMsg::Ping{}, janus::seconds(60));
        auto const reply = co_await asking;
        if (reply.is_error()) {
            failure = reply.error();
        }
    }
    message.reply.send(failure);
}

inline void Ledger::on_activate()
{
    if (key_ == ticking_key) {
        set_timer();
    }
}

inline void Ledger::tick(LedgerMsg::Tick const& message)
{
    if (message.activation != activation_) {
        observer->report("a timer has fired in a later activation");
    }
    if (key_ == ticking_key) {
        ++total_;
        set_timer();
    }
}

inline void Ledger::set_timer()
{
    if (!observer->is_over()) {
        janus::send_after(janus::milliseconds(700), janus::grain<Ledger>(key_),
                          LedgerMsg::Tick{activation_});
    }
}

} // namespace world_test
