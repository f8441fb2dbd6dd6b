#pragma once
// Operations on whole messages: combining protocols with `OneOf`, taking a message out of its
// envelope, and reporting an unmatched message as a dead letter. Use them only in an actor.

#include <string_view>
#include <type_traits>
#include <utility>

#include <janus/detail/message/envelope.hpp>
#include <janus/detail/scheduler/current.hpp>
#include <janus/option.hpp>
#include <janus/reply.hpp>
#include <janus/string.hpp>
#include <janus/values/reflection/type_info.hpp>
#include <janus/values/text/text.hpp>
#include <janus/values/variant.hpp>

namespace janus {

/// The message type of an actor with several protocols. `value.index()` identifies the protocol.
template <class... Messages> struct OneOf {
    Variant<Messages...> value;

    friend bool operator==(OneOf const&, OneOf const&) = default;
    String to_text() const
    {
        String text;
        detail::visit_case(*this, [&](auto const& message) { text = janus::to_text(message); });
        return text;
    }
};

namespace detail {

// `type` is the protocol of the message type `M` in which a payload `P` is sent, if `M` accepts it.
template <class M, class P> struct ProtocolFor {
    using type = M;
    static constexpr bool accepts = PayloadFor<P, M>;
};

// Selects the first protocol that has the case P.
template <class P, class First, class... Others> struct ProtocolFor<OneOf<First, Others...>, P> {
    static constexpr auto find()
    {
        if constexpr (PayloadFor<P, First>) {
            return std::type_identity<First>{};
        } else if constexpr (sizeof...(Others) > 0) {
            return std::type_identity<typename ProtocolFor<OneOf<Others...>, P>::type>{};
        } else {
            return std::type_identity<void>{};
        }
    }
    using type = typename decltype(find())::type;
    static constexpr bool accepts =
        !std::is_void_v<type> || std::is_same_v<std::remove_cvref_t<P>, OneOf<First, Others...>>;
};

template <class T> struct is_one_of : std::false_type {};
template <class... Messages> struct is_one_of<OneOf<Messages...>> : std::true_type {};

// Moves the payload, which must be one of `Messages`, into a OneOf.
template <class... Messages>
OneOf<Messages...> take_one_of(Envelope& envelope, std::type_identity<OneOf<Messages...>>)
{
    Option<OneOf<Messages...>> message;
    auto take = [&]<class M>(std::type_identity<M>) {
        if (envelope.operations == &payload_operations<M>) {
            message.emplace(OneOf<Messages...>{std::move(*static_cast<M*>(envelope.payload()))});
        }
    };
    (take(std::type_identity<Messages>{}), ...);
    return std::move(*message);
}

// Moves the message out of the envelope, and frees the envelope.
template <class M> M open_envelope(Envelope* envelope)
{
    struct Disposal {
        Envelope* envelope;
        ~Disposal()
        {
            envelope->operations->destroy(envelope->payload());
            free_envelope(envelope);
        }
    } disposal{envelope};
    if constexpr (is_one_of<M>::value) {
        return take_one_of(*envelope, std::type_identity<M>{});
    } else {
        return std::move(*static_cast<M*>(payload_of<M>(envelope)));
    }
}

// An archive that fails every pending Reply among the fields that it visits.
struct FailReplies {
    AskError error;

    template <class Field> FailReplies& operator&(Field const& field)
    {
        visit(field.value());
        return *this;
    }
    template <class T> void visit(Reply<T>& reply)
    {
        if (reply) {
            reply.fail(error);
        }
    }
    template <class T> void visit(T&) {}
};

template <class M> void fail_replies(M& message, AskError const& error)
{
    FailReplies visitor{error};
    if constexpr (is_one_of<M>::value) {
        visit_case(message, [&](auto& content) { fail_replies(content, error); });
    } else if constexpr (Sum<M>) {
        visit_case(message, [&](auto& content) {
            if constexpr (requires { content.serialize(visitor, 0U); }) {
                content.serialize(visitor, 0U);
            }
        });
    }
}

// Logs `dead letter: <actor> got <type>.<case>` and fails the acknowledgement.
void dead_letter_unmatched(std::string_view type_name, std::string_view case_name);

} // namespace detail

/// Handles a message that no receive arm matched. Its caller gets `Unhandled`, and the actor
/// continues. Set `maybe_executed` if the message may have had an effect, for example in a guard.
template <class M> void unhandled(M& message, bool maybe_executed = false)
{
    if constexpr (detail::is_one_of<M>::value) {
        detail::visit_case(message, [&](auto& content) { unhandled(content, maybe_executed); });
    } else if constexpr (!requires { type_info<M>::may_be_ignored; }) {
        if (!maybe_executed) {
            detail::declare_not_executed(detail::request_slot(detail::current_cell().request));
        }
        detail::fail_replies(message, AskError{AskError::Unhandled{}});
        detail::dead_letter_unmatched(detail::name_of_type<M>(), detail::name_of_case<M>(&message));
    }
}

} // namespace janus
