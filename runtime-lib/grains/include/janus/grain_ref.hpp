#pragma once
// GrainRef, a reference to a grain that can be stored, and through which durable messages are
// posted and transactions are made.

#include <type_traits>
#include <utility>

#include <boost/core/nvp.hpp>

#include <janus/actor_ref.hpp>
#include <janus/bytes.hpp>
#include <janus/detail/message/protocols.hpp>
#include <janus/detail/values/components.hpp>
#include <janus/option.hpp>
#include <janus/string.hpp>

namespace janus {

namespace detail {

// Identifies a grain in any process and at any time.
struct GrainId {
    String type; // the stored name of the type; empty for no grain
    Bytes key;

    friend bool operator==(GrainId const&, GrainId const&) = default;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("type", type);
        archive& boost::serialization::make_nvp("key", key);
    }
};

JANUS_NEEDS_GRAINS GrainId id_of_grain(Address grain);
// Returns an empty address if the program has no such grain, or if the grain lacks a protocol.
JANUS_NEEDS_GRAINS Address address_of_grain(GrainId const& grain, Protocols const& protocols);
JANUS_NEEDS_GRAINS String text_of_grain(GrainId const& grain);
// Encodes the message into the outbox of the running grain, and frees the envelope.
JANUS_NEEDS_GRAINS void add_to_outbox(GrainId const& receiver, Envelope* message);
// Encodes the message into the transaction of the running turn, and frees the envelope.
JANUS_NEEDS_GRAINS void add_to_transaction(GrainId const& receiver, Envelope* message);

} // namespace detail

/// Refers to a grain that accepts messages of type `M`, by the name of its type and its key.
///
/// Unlike an `ActorRef`, a `GrainRef` can be part of a grain's stored state and of a posted
/// message. It stays valid in other processes. Any thread may copy, compare and encode it. Call the
/// other members from an actor or from `main`.
template <class M> class GrainRef {
public:
    /// The type of the messages that the grain accepts.
    using message = M;

    /// Creates a reference to no grain.
    GrainRef() = default;
    /// Refers to the same grain as `grain`. Panics if `grain` refers to a plain actor.
    template <class Other>
        requires detail::speaks<M, Other>
    explicit GrainRef(ActorRef<Other> const& grain) : id_(detail::id_of_grain(grain.address()))
    {}
    /// Wraps an untyped identity. Used by the runtime.
    explicit GrainRef(detail::GrainId id) : id_(std::move(id)) {}
    /// Narrows a reference to a grain with several protocols to some of those protocols.
    template <class Other>
        requires(!std::is_same_v<Other, M> && detail::speaks<M, Other>)
    explicit GrainRef(GrainRef<Other> const& other) : id_(other.id_)
    {}

    /// Returns a reference for `send` and `ask`. If the program no longer has the grain's type, the
    /// result behaves like a reference to an actor that is gone.
    template <class Some>
        requires detail::speaks<Some, M>
    explicit operator ActorRef<Some>() const
    {
        return ActorRef<Some>(detail::address_of_grain(id_, detail::ProtocolsOf<Some>::list()));
    }

    /// Adds a durable message to the outbox of the running grain, and returns at once. If the
    /// current turn is committed, the receiver commits exactly one turn for the message, after
    /// those for the earlier posts of this sender. A message that the receiver refuses, or whose
    /// handler keeps crashing, comes back to the sender's `on_returned`.
    ///
    /// Both grains must store their state after every turn, and the sender's `actor_traits` must
    /// have `posts = true`. Panics if the caller is not such a grain, if this is a reference to no
    /// grain, or if the message holds a `Reply` or an `ActorRef`, or is larger than 4 MiB.
    template <class P>
        requires detail::ProtocolFor<M, P>::accepts
    void post(P&& payload) const
    {
        if constexpr (detail::is_one_of<std::remove_cvref_t<P>>::value) {
            detail::visit_case(payload, [this](auto const& one) { post(one); });
        } else {
            using Protocol = typename detail::ProtocolFor<M, P>::type;
            detail::add_to_outbox(id_, detail::make_envelope<Protocol>(std::forward<P>(payload)));
        }
    }

    /// Makes the grain's turn for this message a part of the running turn's transaction, and
    /// returns at once. The message runs after the handler has returned. All turns are stored in
    /// one commit, or all are undone. The first grain's caller gets the error of any participant.
    ///
    /// Call it from the handler of a message that `actor_traits::atomic` lists, or of one that was
    /// itself enlisted. Such a handler may run several times. Panics anywhere else, if this is a
    /// reference to no grain, or if the message holds a `Reply` or an `ActorRef`.
    template <class P>
        requires detail::ProtocolFor<M, P>::accepts
    void enlist(P&& payload) const
    {
        if constexpr (detail::is_one_of<std::remove_cvref_t<P>>::value) {
            detail::visit_case(payload, [this](auto const& one) { enlist(one); });
        } else {
            using Protocol = typename detail::ProtocolFor<M, P>::type;
            detail::add_to_transaction(id_,
                                       detail::make_envelope<Protocol>(std::forward<P>(payload)));
        }
    }

    /// Returns the identity without its protocols. Used by the runtime.
    detail::GrainId const& untyped() const { return id_; }
    /// Returns the name of the grain, such as `Account("ann")`.
    String to_text() const { return detail::text_of_grain(id_); }
    /// Returns whether both references have the same stored type name and the same key.
    friend bool operator==(GrainRef const&, GrainRef const&) = default;
    /// Passes the type's name and the key to an archive.
    template <class Archive> void serialize(Archive& archive, unsigned class_version)
    {
        id_.serialize(archive, class_version);
    }

private:
    template <class> friend class GrainRef;

    detail::GrainId id_;
};

/// Returns a string that identifies the post which the running grain is handling, or `none` for any
/// other message. The string is the same in every attempt, so it can serve as an idempotency key
/// for an external service. Panics outside a grain.
JANUS_NEEDS_GRAINS Option<String> post_id();

/// Returns the error with which the handler of a post asks for another attempt. The turn is undone,
/// and the post is repeated as after a crash, but the grain keeps running.
inline Error retry_later()
{
    return Error("RetryLater");
}

} // namespace janus
