#pragma once
// A C++20 client of `http.api` for games. It does no I/O and has no clock, so it fits the WebSocket
// and the loop of any engine. Copy this file into your project. It needs only Boost.JSON, so
// include <boost/json/src.hpp> in one source file. docs/internals/api.md specifies the protocol.

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/json.hpp>
#include <boost/version.hpp>

namespace janus_game {

namespace json = boost::json;

/// The failure of a call, a live view or a connection.
struct Error {
    std::int64_t status; ///< An HTTP status, or 0 if the connection was lost.
    std::string name;    ///< The name of the grain's error, or one such as "Forbidden".
    std::string message;
    bool maybe_executed = false; ///< The call may have taken effect all the same.
    json::value fields = {};     ///< The fields of an error that the program has declared.
};

/// A case of one grain, as in `{"Zone", {7}, "Near"}`. `key` has the parts of the grain's key.
struct Target {
    std::string type;
    json::array key;
    std::string name;
    json::object arguments = {};
};

/// A value that follows a grain.
class View {
public:
    /// A stale value was true earlier. A view that is loading or has failed has no value.
    enum class Status { loading, live, stale, failed };

    Status status = Status::loading;
    json::value value;
    std::optional<Error> error; ///< Why the view has failed, or why it waits if that is known.

private:
    friend class Client;

    Target target_;
    std::int64_t id_ = 0;
    bool is_subscribed_ = false; // on the present connection
    // The tag and the data frames since it name `value`, so that a server can resume with a delta.
    std::string tag_;
    std::int64_t frames_ = 0;
};

namespace detail {

inline json::value parse(std::string_view text)
{
    json::parse_options options;
    options.max_depth = 1'024; // The default is 32.
#if BOOST_VERSION >= 108300    // Older versions may get the last digit of a float wrong.
    options.numbers = json::number_precision::precise;
#endif
    return json::parse(text, {}, options);
}

inline void apply_delta(json::value& value, json::value const& delta)
{
    if (json::object const* const changes = delta.if_object()) {
        for (auto const& change : *changes) {
            if (change.value().is_array() && change.value().get_array().empty()) {
                value.as_object().erase(change.key());
            } else {
                apply_delta(value.as_object()[change.key()], change.value());
            }
        }
    } else if (json::array const* const parts = delta.if_array(); parts == nullptr) {
        value = delta;
    } else if (parts->size() == 1) {
        value = parts->front();
    } else if (parts->size() == 2) {
        value.as_string().append(parts->back().as_string());
    } else {
        json::array elements;
        for (std::size_t step = 0, at = 0; step < parts->size(); step += 3) {
            at += parts->at(step).to_number<std::size_t>();
            json::value const& kept = parts->at(step + 1);
            json::array const* const deltas = kept.if_array();
            std::size_t const count = deltas ? deltas->size() : kept.to_number<std::size_t>();
            for (std::size_t index = 0; index < count; ++index) {
                elements.push_back(std::move(value.as_array().at(at++)));
                if (deltas != nullptr) {
                    apply_delta(elements.back(), (*deltas)[index]);
                }
            }
            json::array const& items = parts->at(step + 2).as_array();
            elements.insert(elements.end(), items.begin(), items.end());
        }
        value = std::move(elements);
    }
}

// Removes a varint from the front of `bytes`.
inline std::uint64_t take_varint(std::string_view& bytes)
{
    std::uint64_t number = 0;
    for (int shift = 0; shift < 56 && !bytes.empty(); shift += 7) {
        auto const byte = static_cast<unsigned char>(bytes.front());
        bytes.remove_prefix(1);
        number |= std::uint64_t{byte & 0x7FU} << shift;
        if (byte < 0x80) {
            return number;
        }
    }
    throw std::runtime_error("a binary frame is malformed");
}

// Orders members by the UTF-16 of their names, in which U+E000 to U+FFFF come last.
inline bool precedes(json::key_value_pair const* a, json::key_value_pair const* b)
{
    auto const rank = [](unsigned char byte) { return (byte | 1) == 0xEF ? byte + 0x10 : byte; };
    return std::ranges::lexicographical_compare(a->key(), b->key(), {}, rank, rank);
}

// Appends the numbers of a value, in the order in which number steps count them.
inline void find_numbers(json::value& value, std::vector<json::value*>& numbers)
{
    if (json::object* const object = value.if_object()) {
        std::vector<json::key_value_pair*> members;
        for (json::key_value_pair& member : *object) {
            members.push_back(&member);
        }
        std::ranges::sort(members, precedes);
        for (json::key_value_pair* const member : members) {
            find_numbers(member->value(), numbers);
        }
    } else if (json::array* const array = value.if_array()) {
        for (json::value& element : *array) {
            find_numbers(element, numbers);
        }
    } else if (value.is_double() ? std::isfinite(value.get_double()) : value.is_number()) {
        numbers.push_back(&value);
    }
}

// Applies what follows the id in a binary frame.
inline void apply_steps(json::value& value, std::string_view bytes)
{
    std::vector<json::value*> numbers;
    find_numbers(value, numbers);
    for (std::uint64_t left = take_varint(bytes), at = 0; left > 0; --left, ++at) {
        at += take_varint(bytes);
        auto const zigzag = static_cast<std::int64_t>(take_varint(bytes));
        numbers.at(at)->as_int64() += zigzag % 2 == 0 ? zigzag / 2 : -(zigzag + 1) / 2;
    }
    if (!bytes.empty()) {
        apply_delta(value, parse(bytes));
    }
}

} // namespace detail

/// Client speaks for one user over a WebSocket to `/api/socket`. Report the socket's events to it,
/// and send what `take_frames` returns. It outlives its connections, and is not thread-safe.
class Client {
public:
    /// Gets the reply to a call, or else the error. It may use the client.
    using OnReply = std::function<void(json::value const& reply, std::optional<Error> const&)>;

    /// Follows a live view, also through later connections. The reference is valid until
    /// `unsubscribe`, and the view changes only while the client handles an event.
    View const& subscribe(Target target)
    {
        View& view = views_[++last_id_];
        view.id_ = last_id_;
        view.target_ = std::move(target);
        send_subscription(view);
        return view;
    }

    /// Ends a view and destroys it.
    void unsubscribe(View const& view)
    {
        std::int64_t const id = view.id_;
        if (view.is_subscribed_) {
            send({"unsubscribe", id});
        }
        views_.erase(id);
    }

    /// Calls a case once, now or when the socket opens. The call fails if the socket closes first.
    void call(Target const& target, OnReply on_reply = {})
    {
        json::array frame{"call",     ++last_id_,  target.type,
                          target.key, target.name, target.arguments};
        if (is_open_) {
            send(frame);
        }
        calls_[last_id_] = {std::move(frame), std::move(on_reply)};
    }

    /// Sends an input to the grain of a view. It is dropped while the view has no connection.
    void input(View const& view, std::string_view name, json::object const& arguments = {})
    {
        if (view.is_subscribed_) {
            send({"input", view.id_, name, arguments});
        }
    }

    /// Subscribes again to the views that a busy server has refused. Call it about once a second.
    void retry_views()
    {
        std::vector<std::int64_t> waiting;
        for (auto const& [id, view] : views_) {
            if (!view.is_subscribed_ && view.status != View::Status::failed) {
                waiting.push_back(id);
            }
        }
        for (std::int64_t const id : waiting) { // A connection must not use an id twice.
            auto entry = views_.extract(id);
            entry.key() = entry.mapped().id_ = ++last_id_;
            send_subscription(views_.insert(std::move(entry)).position->second);
        }
    }

    /// Returns the text messages that must be sent next, in their order.
    std::vector<std::string> take_frames() { return std::exchange(outgoing_, {}); }

    /// Returns why the server has ended the last connection, if it has said so. After the status
    /// 401, get a new token. After 412, the token names another user, who needs a new client.
    std::optional<Error> const& last_error() const { return last_error_; }

    /// Reports that the socket has opened. `token` is the bearer token, or empty for none.
    void on_open(std::string_view token)
    {
        is_open_ = true;
        last_error_.reset();
        received_ = {};
        send({"hello", token.empty() ? json::value() : json::value(token), caller_,
              json::object{{"steps", true}}});
        retry_views();
        for (auto const& [id, call] : calls_) {
            send(call.frame);
        }
    }

    /// Reports that the socket has closed, or has failed to open. Open another after a random
    /// pause. The server sends a message at least every 20 s, so close a socket that stays silent.
    void on_close()
    {
        // If the server has ended the connection, no call without a reply has run.
        Error const lost{0, "Unavailable", "the connection is lost", /*maybe_executed=*/is_open_};
        Error const error = last_error_ && is_open_ ? *last_error_ : lost;
        is_open_ = false;
        outgoing_.clear();
        for (auto& [id, view] : views_) {
            view.is_subscribed_ = false;
            if (view.status != View::Status::failed) {
                make_stale(view, error);
            }
        }
        for (auto const& [id, call] : std::exchange(calls_, {})) {
            if (call.on_reply) {
                call.on_reply({}, error);
            }
        }
    }

    /// Handles a text message. Throws `std::exception` if it is malformed; close the socket then.
    void on_text(std::string_view text)
    {
        json::value const frame = detail::parse(text);
        if (!frame.at(0).is_number()) {
            return on_notice(frame.at(0).as_string(), frame.get_array());
        }
        on_data(frame.at(0).as_int64(), text.size(), [&](View& view) {
            detail::apply_delta(view.value, frame.at(1));
            if (frame.get_array().size() > 2) {
                view.tag_ = std::string_view(frame.at(2).as_string());
                view.frames_ = 0;
            }
        });
    }

    /// Handles a binary message, and throws as `on_text` does.
    void on_binary(std::string_view bytes)
    {
        std::size_t const size = bytes.size();
        auto const id = static_cast<std::int64_t>(detail::take_varint(bytes));
        on_data(id, size, [&](View& view) { detail::apply_steps(view.value, bytes); });
    }

private:
    struct Call {
        json::array frame;
        OnReply on_reply;
    };
    // The data frames of the present connection.
    struct Received {
        std::int64_t frames = 0;
        std::size_t unacknowledged_bytes = 0;
    };

    void send(json::array const& frame) { outgoing_.push_back(json::serialize(frame)); }

    void send_subscription(View& view)
    {
        view.is_subscribed_ = is_open_;
        if (is_open_) {
            Target const& to = view.target_;
            json::array frame{"subscribe", view.id_, to.type, to.key, to.name, to.arguments};
            if (view.frames_ != 0) {
                frame.push_back(json::array{view.tag_, view.frames_});
            }
            send(frame);
        }
    }

    static void make_stale(View& view, std::optional<Error> reason)
    {
        view.status = view.status == View::Status::live ? View::Status::stale : view.status;
        view.error = std::move(reason);
    }

    template <class Apply> void on_data(std::int64_t id, std::size_t bytes, Apply apply)
    {
        received_.unacknowledged_bytes += bytes;
        if (++received_.frames % 8 == 0 || received_.unacknowledged_bytes >= 128 * 1024) {
            received_.unacknowledged_bytes = 0;
            send({"ack", received_.frames});
        }
        if (auto const found = views_.find(id); found != views_.end()) {
            View& view = found->second;
            try {
                apply(view);
            } catch (...) {
                view.frames_ = 0; // The next connection must not resume from a damaged value.
                throw;
            }
            ++view.frames_;
            view.status = View::Status::live;
            view.error.reset();
        }
    }

    static Error error_in(json::array const& frame)
    {
        json::object body = frame.at(3).as_object();
        return {frame.at(2).as_int64(), std::string(body["error"].as_string()),
                std::string(body["message"].as_string()), body["maybeExecuted"].as_bool(),
                body["fields"]};
    }

    void on_notice(std::string_view kind, json::array const& frame)
    {
        if (kind == "ready") {
            caller_ = frame.at(1);
        } else if (kind == "error" && frame.at(1).is_null()) {
            last_error_ = error_in(frame);
        } else if (kind == "reply" || kind == "error" || kind == "stale") {
            std::optional<Error> const error =
                frame.size() > 3 ? std::optional(error_in(frame)) : std::nullopt;
            std::int64_t const id = frame.at(1).as_int64();
            if (auto const call = calls_.extract(id); call && call.mapped().on_reply) {
                call.mapped().on_reply(error ? json::value() : frame.at(2), error);
            } else if (auto const found = views_.find(id); found != views_.end()) {
                View& view = found->second;
                make_stale(view, error);
                view.is_subscribed_ = kind == "stale";
                if (kind == "error" && error.value().status != 429 && error->status != 503) {
                    view.status = View::Status::failed;
                    view.value = nullptr;
                }
            }
        }
    }

    bool is_open_ = false;
    json::value caller_; // the digest that binds this client to its user, or null
    std::optional<Error> last_error_;
    std::int64_t last_id_ = 0;
    std::map<std::int64_t, View> views_;
    std::map<std::int64_t, Call> calls_; // without a reply
    Received received_;
    std::vector<std::string> outgoing_;
};

} // namespace janus_game
