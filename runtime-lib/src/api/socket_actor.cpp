#include "api/socket_actor.hpp"

#include <list>

#include <fmt/format.h>

#include <janus/mailbox.hpp>
#include <janus/spawn.hpp>

#include "actor/condition_wait.hpp"
#include "api/feeds.hpp"
#include "message/countdown.hpp"

namespace janus::detail {

namespace {

constexpr Duration hello_timeout = seconds(10);
constexpr Duration ping_interval = seconds(20);
constexpr int pings_per_minute = 3;
constexpr std::size_t max_calls_in_flight = 256;
// Each refusal costs a frame, which a client that does not read would make the server keep.
constexpr int max_refusals_per_ping = 2'000;

/// Is thrown to close the socket.
struct SocketEnd {
    enum Code : std::int64_t { reconnect = 1'012, malformed = 4'400, unauthenticated = 4'401 };

    Code code;
    String reason;
};

class SocketActor {
public:
    SocketActor(NetSocket socket, HttpRequest request, ApiSettings settings)
        : socket_(std::move(socket)), request_(std::move(request)), settings_(std::move(settings))
    {}
    SocketActor(SocketActor const&) = delete;
    SocketActor& operator=(SocketActor const&) = delete;
    ~SocketActor();

    Behaviour run(Mailbox<NetEvent>& inbox);

private:
    struct PendingCall {
        PendingCall(std::int64_t call_id, ApiTarget const& target, Caller const& caller,
                    bool is_unchecked)
            : id(call_id), api_case(*target.api_case), may_be_invented(is_unchecked),
              asking(ActorRef<ApiCall>(address_of_target(target))
                         .ask(ApiCall{caller, target.message})),
              timeout(current_cell(), default_ask_timeout)
        {}

        bool has_ended() const { return asking.await_ready() || timeout.has_ended(); }

        std::int64_t const id;
        ApiCase const& api_case;
        bool const may_be_invented;
        Asking<ApiReply> asking;
        Countdown const timeout;
    };

    Task<> serve(Mailbox<NetEvent>& inbox);
    Task<> greet(frames::Hello hello);
    Task<> on_timer();
    Task<> begin_request(frames::Request request);
    void handle_control(ClientFrame const& frame);
    void send_reply(PendingCall& call);

    NetSocket const socket_;
    HttpRequest request_;
    ApiSettings const settings_;
    std::shared_ptr<ClientLink> link_; // null until the client is identified
    CallerLimits::Permit permit_;
    std::list<PendingCall> calls_;
    std::optional<Countdown> timer_;
    int pings_ = 0;
    int stalled_pings_ = 0;
    int refusals_ = 0; // since the last ping
};

SocketActor::~SocketActor()
{
    if (link_ != nullptr) {
        for (auto const& [id, subscription] : link_->remove_all()) {
            subscription.feed->post({subscription.viewer, FeedCommand::Leave{true}});
        }
    }
}

Behaviour SocketActor::run(Mailbox<NetEvent>& inbox)
{
    try {
        auto serving = serve(inbox);
        co_await serving;
    } catch (SocketEnd const& end) {
        socket_.close(end.code, end.reason);
    } catch (ApiFailure const& failure) {
        bool const is_first_refusal = failure.status == 401 && link_ == nullptr;
        socket_.close(failure.status == 400 ? SocketEnd::malformed
                      : is_first_refusal    ? SocketEnd::unauthenticated
                                            : SocketEnd::reconnect,
                      failure.message);
    }
}

Task<> SocketActor::serve(Mailbox<NetEvent>& inbox)
{
    Cell& cell = inbox.cell();
    timer_.emplace(cell, hello_timeout);
    for (;;) {
        ConditionWait next(cell, message_wait, [this, &cell] {
            return has_message(cell) || timer_->has_ended() ||
                   std::ranges::any_of(calls_, &PendingCall::has_ended);
        });
        co_await next;
        calls_.remove_if(
            [this](PendingCall& call) { return call.has_ended() && (send_reply(call), true); });
        if (timer_->has_ended()) {
            auto ticking = on_timer();
            co_await ticking;
        }
        if (!has_message(cell)) {
            continue;
        }
        auto receiving = inbox.receive();
        NetEvent const event = co_await receiving;
        if (holds<NetEvent::Closed>(event)) {
            co_return;
        }
        if (!holds<NetEvent::Text>(event)) {
            throw SocketEnd{SocketEnd::malformed, "a frame must be text"};
        }
        ClientFrame frame = decode_client_frame(as<NetEvent::Text>(event).text);
        if (std::holds_alternative<frames::Hello>(frame) != (link_ == nullptr)) {
            throw SocketEnd{SocketEnd::malformed, "only the first frame must be hello"};
        }
        if (auto* const hello = std::get_if<frames::Hello>(&frame)) {
            auto greeting = greet(std::move(*hello));
            co_await greeting;
        } else if (auto* const request = std::get_if<frames::Request>(&frame)) {
            auto beginning = begin_request(std::move(*request));
            co_await beginning;
        } else {
            handle_control(frame);
        }
    }
}

Task<> SocketActor::greet(frames::Hello hello)
{
    constexpr std::size_t max_token_bytes = 16 * 1024;
    if (hello.token && hello.token->view().size() > max_token_bytes) {
        throw SocketEnd{SocketEnd::malformed, "the token has more than 16 KiB"};
    }
    if (hello.token) {
        request_.headers.set("authorization", String("Bearer ") + *hello.token);
    }
    auto identifying = identify_caller(settings_.identify, request_);
    Caller caller = co_await identifying;
    CallerLimits& limits = *own_front_end().limits;
    limits.admit_request(caller.id, settings_.options, front_end_time());
    permit_ = limits.acquire(caller.id, CallerLimits::Resource::connection, settings_.options);
    link_ = std::make_shared<ClientLink>(socket_, std::move(caller));
    socket_.send(String(R"(["ready"])"));
    timer_.emplace(current_cell(), ping_interval);
}

// A caller whose roles have changed reconnects, so that each view is authorised with the new ones.
Task<> SocketActor::on_timer()
{
    if (link_ == nullptr) {
        throw SocketEnd{SocketEnd::reconnect, "hello has not arrived in time"};
    }
    timer_.emplace(current_cell(), ping_interval);
    refusals_ = 0;
    stalled_pings_ = link_->check_for_stall() ? stalled_pings_ + 1 : 0;
    if (stalled_pings_ == pings_per_minute) {
        throw SocketEnd{SocketEnd::reconnect, "the client has acknowledged nothing for a minute"};
    }
    socket_.send(String(R"(["ping"])"));
    if (++pings_ % pings_per_minute == 0) {
        auto identifying = identify_caller(settings_.identify, request_);
        Caller const caller = co_await identifying;
        if (caller != link_->caller) {
            throw SocketEnd{SocketEnd::reconnect, "the caller has changed"};
        }
    }
}

Task<> SocketActor::begin_request(frames::Request request)
{
    if (link_->find(request.id)) {
        throw SocketEnd{SocketEnd::malformed, "the id is in use"};
    }
    FrontEnd& front_end = own_front_end();
    Caller const& caller = link_->caller;
    try {
        front_end.limits->admit_request(caller.id, settings_.options, front_end_time());
        ApiTarget target = decode_target(settings_.types, request);
        CallerLimits::Permit permit;
        if (request.is_view) {
            permit = front_end.limits->acquire(caller.id, CallerLimits::Resource::subscription,
                                               settings_.options);
        } else if (calls_.size() >= max_calls_in_flight) {
            throw ApiFailure::too_many("a connection may have 256 calls in flight");
        }
        auto checking = check_unknown_grain(target, caller);
        bool const may_be_invented = co_await checking;
        if (request.is_view) {
            front_end.feeds->join(std::move(target),
                                  {link_, request.id, request.resumes, may_be_invented},
                                  std::move(permit), settings_.options.view_memory);
        } else {
            calls_.emplace_back(request.id, target, caller, may_be_invented);
        }
    } catch (ApiFailure const& failure) {
        link_->send_error(request.id, failure);
        if (++refusals_ > max_refusals_per_ping) {
            throw SocketEnd{SocketEnd::reconnect, "too many requests were refused"};
        }
    }
}

void SocketActor::handle_control(ClientFrame const& frame)
{
    if (auto const* const ack = std::get_if<frames::Ack>(&frame)) {
        if (!link_->acknowledge(ack->total)) {
            throw SocketEnd{SocketEnd::malformed, "the acknowledgement is impossible"};
        }
    } else if (auto const* const refresh = std::get_if<frames::Refresh>(&frame)) {
        if (auto const found = link_->find(refresh->id)) {
            found->feed->post({found->viewer, FeedCommand::Refresh{refresh->number}});
        }
    } else if (auto const removed = link_->remove(std::get<frames::Unsubscribe>(frame).id)) {
        removed->feed->post({removed->viewer, FeedCommand::Leave{false}});
    }
}

void SocketActor::send_reply(PendingCall& call)
try {
    if (!call.asking.await_ready()) {
        throw ApiFailure::of_ask(AskError{AskError::Timeout{}});
    }
    Result<ApiReply> const reply = call.asking.await_resume();
    if (reply.is_error()) {
        throw ApiFailure::of_ask(reply.error());
    }
    if (call.may_be_invented && reply->outcome == ApiOutcome::denied) {
        own_front_end().limits->note_invented_key(link_->caller.id, front_end_time());
    }
    std::string const value = json_of(value_in(*reply, call.api_case), call.api_case);
    socket_.send(String(fmt::format(R"(["reply",{},{}])", call.id, value)));
} catch (ApiFailure const& failure) {
    link_->send_error(call.id, failure);
}

} // namespace

} // namespace janus::detail

template <> struct janus::actor_traits<janus::detail::SocketActor> {
    using message = NetEvent;
    static constexpr std::string_view name = "api socket";
};

namespace janus::detail {

namespace {

Task<Result<ActorRef<NetEvent>, Error>> accept_api_socket(NetSocket socket, HttpRequest request,
                                                          ApiSettings settings)
{
    co_return spawn<SocketActor>(std::move(socket), std::move(request), std::move(settings));
}

} // namespace

HttpResponse open_api_socket(HttpRequest const& request, ApiSettings const& settings)
{
    // The send queue holds a whole window and a few frames that were let through at the same time.
    constexpr auto limit = static_cast<std::int64_t>(max_api_bytes);
    HttpRequest handshake = request;
    handshake.body = {};
    return http_websocket(
        request,
        [handshake, settings](NetSocket socket) {
            return accept_api_socket(std::move(socket), handshake, settings);
        },
        {.origins = {"*"}, .outbox = 4 * limit, .max_message = limit + limit / 16});
}

} // namespace janus::detail
