#pragma once
// The error type of `ask`.

#include <array>
#include <cstdint>
#include <string_view>

#include <boost/core/nvp.hpp>

#include <janus/string.hpp>
#include <janus/values/errors/error_value.hpp>
#include <janus/values/reflection/type_info.hpp>
#include <janus/values/variant.hpp>

namespace janus {

namespace detail {

/// The field `maybe_executed` of the cases of `AskError` that refuse a request. Codecs store and
/// send it, but it takes no part in patterns, equality, hashes and text.
struct MaybeExecuted {
    bool value = false;

    friend bool operator==(MaybeExecuted, MaybeExecuted) { return true; }
    template <class Archive> void serialize_with(Archive& archive)
    {
        if constexpr (requires { requires Archive::is_loading::value; }) {
            value = true; // A missing field proves nothing.
        } else if constexpr (requires { archive.loads_state; }) {
            if (archive.loads_state) {
                value = true;
            }
        }
        if constexpr (
            requires { typename Archive::is_loading; } || requires { &Archive::save_error; }) {
            archive& boost::serialization::make_nvp("maybe_executed", value);
        }
    }
};

/// A fact about the cause of an `AskError`, which helps to explain the error. It reaches the caller
/// also from another node, but is not stored, and takes no part in patterns, equality and text.
struct AskErrorHint {
    bool value = false;

    friend bool operator==(AskErrorHint, AskErrorHint) { return true; }
};

} // namespace detail

/// The reason why an `ask` got no reply. It has the shape of a generated `error` type, so it is
/// matched and printed like one. Check `maybe_executed()` before retrying. Any thread may use it.
struct AskError {
#define JANUS_PLAIN_CASE(Name)                                         \
    struct Name {                                                      \
        friend bool operator==(Name const&, Name const&) = default;    \
        template <class Archive> void serialize(Archive&, unsigned) {} \
    }
#define JANUS_REFUSAL_CASE(Name)                                            \
    struct Name {                                                           \
        detail::MaybeExecuted maybe_executed = {};                          \
        friend bool operator==(Name const&, Name const&) = default;         \
        template <class Archive> void serialize(Archive& archive, unsigned) \
        {                                                                   \
            maybe_executed.serialize_with(archive);                         \
        }                                                                   \
    }
    /// No reply arrived in time. The handler may still run.
    JANUS_PLAIN_CASE(Timeout);
    /// The actor had ended before it could handle the message.
    JANUS_REFUSAL_CASE(ActorDead);
    /// The actor crashed while it was handling the message, or the grain could not be activated.
    struct ActorCrashed {
        detail::AskErrorHint was_activating = {}; ///< Set if the activation has failed.
        friend bool operator==(ActorCrashed const&, ActorCrashed const&) = default;
        template <class Archive> void serialize(Archive&, unsigned) {}
    };
    /// No arm of the actor's `receive` matched the message.
    JANUS_REFUSAL_CASE(Unhandled);
    /// The handler dropped its `Reply` without sending a value.
    JANUS_PLAIN_CASE(NoReply);
    /// The actor's mailbox was full.
    JANUS_REFUSAL_CASE(MailboxFull);
    /// The caller was cancelled while it was waiting.
    JANUS_PLAIN_CASE(Cancelled);
    /// No node of the cluster can host the grain.
    JANUS_REFUSAL_CASE(NoCapableNode);
    /// The connection to the actor's node was lost.
    JANUS_PLAIN_CASE(NodeLost);
    /// The message was refused, because a mailbox, the store or a link was too far behind to
    /// complete it by its deadline.
    JANUS_REFUSAL_CASE(Overloaded);
    /// A transaction has more than 64 grains, or its writes do not fit into one message.
    JANUS_PLAIN_CASE(TransactionTooLarge);
    /// A grain cannot take part in a transaction, or cannot read the message that enlists it.
    JANUS_PLAIN_CASE(TransactionNotSupported);
    /// The turn has set a `@unique` field whose index is still being built, and was undone.
    JANUS_REFUSAL_CASE(NotReady);
#undef JANUS_PLAIN_CASE
#undef JANUS_REFUSAL_CASE
    /// The actor is waiting for its restart, which is due in `after_ms` milliseconds.
    struct Restarting {
        std::int64_t after_ms = 0;                 ///< The time until the restart, in milliseconds.
        detail::MaybeExecuted maybe_executed = {}; ///< See `AskError::maybe_executed()`.
        friend bool operator==(Restarting const&, Restarting const&) = default;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("after_ms", after_ms);
            maybe_executed.serialize_with(archive);
        }
    };
    /// The ask would have closed a cycle of waiting actors, which `chain` lists.
    struct Deadlock {
        String chain;                              ///< The actors in the cycle.
        detail::MaybeExecuted maybe_executed = {}; ///< See `AskError::maybe_executed()`.
        friend bool operator==(Deadlock const&, Deadlock const&) = default;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("chain", chain);
            maybe_executed.serialize_with(archive);
        }
    };
    /// Another process that uses the same store has activated the grain.
    struct ActiveElsewhere {
        std::int64_t process = 0;                  ///< Identifies the other process.
        detail::MaybeExecuted maybe_executed = {}; ///< See `AskError::maybe_executed()`.
        friend bool operator==(ActiveElsewhere const&, ActiveElsewhere const&) = default;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("process", process);
            maybe_executed.serialize_with(archive);
        }
    };
    /// The grain's store failed. If `maybe_committed` is set, the change may have been stored.
    struct StorageFailed {
        bool maybe_committed = false;              ///< Whether the change may have been stored.
        detail::MaybeExecuted maybe_executed = {}; ///< See `AskError::maybe_executed()`.
        detail::AskErrorHint is_permanent = {};    ///< Set if waiting does not remove the cause.
        friend bool operator==(StorageFailed const&, StorageFailed const&) = default;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("maybe_committed", maybe_committed);
            maybe_executed.serialize_with(archive);
        }
    };
    /// The handler replied with an error of its own, whose name this case prints.
    struct Failed {
        String name;                   ///< The name of the handler's error.
        detail::ErrorValue error = {}; ///< The handler's error; read it with `as_error_of`.
        friend bool operator==(Failed const&, Failed const&) = default;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            error.serialize_with(archive, name,
                                 [&] { archive& boost::serialization::make_nvp("name", name); });
        }
    };
    /// The turn was undone, because another grain has the value that it gave to a `@unique` field.
    struct UniqueViolation {
        String field; ///< The fields of the index, as in "author, slug".
        friend bool operator==(UniqueViolation const&, UniqueViolation const&) = default;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("field", field);
        }
    };
    /// The turn was undone, because it gave a `@unique` field a string that the index cannot hold.
    struct InvalidValue {
        String field; ///< The name of the field.
        friend bool operator==(InvalidValue const&, InvalidValue const&) = default;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("field", field);
        }
    };

    /// Names the cases, in the order of the alternatives of `value`.
    enum class Case : std::uint8_t {
        Timeout,
        ActorDead,
        ActorCrashed,
        Restarting,
        Unhandled,
        NoReply,
        MailboxFull,
        Deadlock,
        Cancelled,
        NoCapableNode,
        ActiveElsewhere,
        NodeLost,
        StorageFailed,
        Failed,
        Overloaded,
        TransactionTooLarge,
        TransactionNotSupported,
        UniqueViolation,
        InvalidValue,
        NotReady
    };

    /// Holds the current case.
    Variant<Timeout, ActorDead, ActorCrashed, Restarting, Unhandled, NoReply, MailboxFull, Deadlock,
            Cancelled, NoCapableNode, ActiveElsewhere, NodeLost, StorageFailed, Failed, Overloaded,
            TransactionTooLarge, TransactionNotSupported, UniqueViolation, InvalidValue, NotReady>
        value;

    friend bool operator==(AskError const&, AskError const&) = default;

    /// Returns false only if the message certainly had no effect, so that a retry is safe. The
    /// case does not determine the result, because a handler can pass any error on.
    bool maybe_executed() const;
    /// Makes `maybe_executed()` return true.
    void set_maybe_executed();
    /// Returns whether the case is one with which the runtime refuses a request, such as
    /// `Overloaded`. For all other errors, `maybe_executed()` is always true.
    bool is_refusal() const;
    /// Returns the name of the case, or for `Failed` the name of the handler's error.
    String name() const;
};

template <> struct type_info<AskError> {
    static constexpr std::string_view name = "AskError";
    static constexpr bool may_skip_defaults = true;
    static constexpr bool is_error = true;
    static ErrorCodec const codec;
    static constexpr std::array<std::string_view, 20> cases{"Timeout",
                                                            "ActorDead",
                                                            "ActorCrashed",
                                                            "Restarting",
                                                            "Unhandled",
                                                            "NoReply",
                                                            "MailboxFull",
                                                            "Deadlock",
                                                            "Cancelled",
                                                            "NoCapableNode",
                                                            "ActiveElsewhere",
                                                            "NodeLost",
                                                            "StorageFailed",
                                                            "Failed",
                                                            "Overloaded",
                                                            "TransactionTooLarge",
                                                            "TransactionNotSupported",
                                                            "UniqueViolation",
                                                            "InvalidValue",
                                                            "NotReady"};
};

} // namespace janus
