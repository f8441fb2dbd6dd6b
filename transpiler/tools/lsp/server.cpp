#include "lsp/server.hpp"

#include "ide/editing/rename.hpp"
#include "lsp/connection.hpp"
#include "lsp/notifications.hpp"
#include "lsp/requests/requests.hpp"

#include <deque>
#include <fmt/format.h>

namespace janus::lsp {

namespace {

using namespace std::chrono_literals;

// A user who returns from a terminal after `git checkout` does not notice this delay.
constexpr auto disk_poll_interval = 500ms;

enum class MessageType { error = 1, warning = 2 };

std::string_view method_of(Json const& message)
{
    return member(message, "method").is_string() ? string_at(message, "method") : "";
}

/// Handles one message at a time, in order, on one thread. It reads ahead, so that it skips
/// cancelled requests and does not check a text that the editor has already replaced.
class Server {
public:
    int run()
    {
        while (true) {
            receive(0ms);
            if (!queue_.empty()) {
                Json const message = std::move(queue_.front());
                queue_.pop_front();
                if (method_of(message) == "exit") {
                    break;
                }
                handle(message);
            } else if (connection_.is_closed()) {
                break;
            } else if (session_ && publisher_.is_outdated()) {
                guarded([&] { publish(); });
            } else if (!receive(disk_poll_interval) && session_) {
                guarded([&] { poll_disk(); });
            }
        }
        return is_shut_down_ ? 0 : 1;
    }

private:
    /// Queues all messages that have arrived. Returns whether there was any input.
    bool receive(std::chrono::milliseconds timeout)
    {
        bool const has_input = connection_.read(timeout);
        for (bool has_more = has_input; has_more; has_more = connection_.read(0ms)) {
            while (std::optional<std::string> content = connection_.next_message()) {
                enqueue(parse_json(std::move(*content)));
            }
        }
        return has_input;
    }

    void enqueue(std::optional<Json> message)
    {
        if (!message) {
            send_error(nullptr, {ErrorCode::parse_error, "the message is not valid JSON"});
        } else if (method_of(*message) == "$/cancelRequest") {
            cancel(member(*message, "params.id"));
        } else {
            queue_.push_back(std::move(*message));
        }
    }

    void cancel(Json const& id)
    {
        auto const request = std::ranges::find_if(queue_, [&](Json const& message) {
            return !method_of(message).empty() && member(message, "id") == id;
        });
        if (!id.is_null() && request != queue_.end()) {
            queue_.erase(request);
            send_error(id, {ErrorCode::request_cancelled, "the request was cancelled"});
        }
    }

    /// Returns whether the editor has changed a text since the message that is being handled.
    bool has_newer_text()
    {
        receive(0ms);
        return std::ranges::any_of(queue_, [](Json const& message) {
            return method_of(message) == "textDocument/didChange";
        });
    }

    void handle(Json const& message)
    {
        std::string_view const method = method_of(message);
        Json const& id = member(message, "id");
        Json const& params = member(message, "params");
        if (method.empty()) {
            // The server sends no requests, so a response needs no attention.
            bool const is_response =
                message.is_object() &&
                (message.get_object().contains("result") || message.get_object().contains("error"));
            if (!is_response) {
                send_error(id, {ErrorCode::invalid_request, "the message has no method"});
            }
        } else if (!id.is_null()) {
            std::optional<RequestError> const error =
                attempt([&] { send(Object{{"id", id}, {"result", respond(method, params)}}); });
            if (error) {
                send_error(id, *error);
            }
        } else if (session_) {
            guarded([&] { apply_notification(method, params, *session_, publisher_); });
        }
    }

    Json respond(std::string_view method, Json const& params)
    {
        if (is_shut_down_ || (session_ && method == "initialize")) {
            throw RequestError(ErrorCode::invalid_request,
                               is_shut_down_ ? "the server has been shut down"
                                             : "the server is already initialized");
        }
        if (method == "initialize") {
            return describe_server(session_.emplace(params).client);
        }
        if (!session_) {
            throw RequestError(ErrorCode::server_not_initialized, "send 'initialize' first");
        }
        if (method == "shutdown") {
            is_shut_down_ = true;
            session_.reset();
            return nullptr;
        }
        if (Request const* const request = find_request(method)) {
            return respond(*request, params);
        }
        throw RequestError(ErrorCode::method_not_found,
                           fmt::format("the method '{}' is not supported", method));
    }

    Json respond(Request const& request, Json const& params)
    {
        if (request.needs != Request::Needs::open_texts) {
            poll_disk();
        }
        try {
            Json result = request.respond(*session_, params);
            // An editor might apply some of the outdated edits before it notices.
            if (request.needs == Request::Needs::unchanged_text && has_newer_text()) {
                throw RequestError(ErrorCode::content_modified,
                                   "the text has changed in the meantime; try again");
            }
            return result;
        } catch (UnknownDocument const&) {
            return nullptr;
        } catch (ide::RenameError const& error) {
            throw RequestError(ErrorCode::request_failed, error.what());
        }
    }

    void poll_disk()
    {
        if (session_->poll_disk()) {
            publisher_.mark_outdated();
        }
    }

    void publish()
    {
        publisher_.check(*session_);
        // Editors show whatever arrives, even if its version is an old one.
        if (has_newer_text()) {
            publisher_.mark_outdated();
            return;
        }
        for (Object const& change : publisher_.take_changes(*session_)) {
            notify("textDocument/publishDiagnostics", change);
        }
        for (std::string const& error : session_->programs.take_project_errors()) {
            tell("window/showMessage", MessageType::warning, error);
        }
    }

    /// Runs the action, and returns its error. After a bug in janusc, the next check starts afresh.
    template <class Action> std::optional<RequestError> attempt(Action const& action)
    {
        try {
            action();
            return std::nullopt;
        } catch (RequestError const& error) {
            return error;
        } catch (std::exception const& error) {
            if (session_) {
                session_->programs.reset();
            }
            return RequestError(
                ErrorCode::internal_error,
                fmt::format("internal error: {}; please report it with the source that caused it",
                            error.what()));
        }
    }

    /// Runs an action that has no response, and writes its error to the editor's log.
    template <class Action> void guarded(Action const& action)
    {
        if (std::optional<RequestError> const error = attempt(action)) {
            tell("window/logMessage", MessageType::error, error->what());
        }
    }

    void tell(char const* method, MessageType type, std::string const& text)
    {
        notify(method, {{"type", static_cast<int>(type)}, {"message", text}});
    }

    void notify(char const* method, Object const& params)
    {
        send({{"method", method}, {"params", params}});
    }

    void send_error(Json const& id, RequestError const& error)
    {
        Object const details{{"code", static_cast<int>(error.code)}, {"message", error.what()}};
        send({{"id", id}, {"error", details}});
    }

    void send(Object message)
    {
        message["jsonrpc"] = "2.0";
        connection_.send(json_text(std::move(message)));
    }

    Connection connection_;
    std::deque<Json> queue_;
    std::optional<Session> session_; // exists between `initialize` and `shutdown`
    Publisher publisher_;
    bool is_shut_down_ = false;
};

} // namespace

int serve()
{
    return Server{}.run();
}

} // namespace janus::lsp
