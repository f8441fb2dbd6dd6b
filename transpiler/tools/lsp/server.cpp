#include "lsp/server.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <cerrno>
#include <charconv>
#include <chrono>
#include <csignal>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include <poll.h>
#include <unistd.h>

#include <fmt/format.h>

#include "ide/editing/rename.hpp"
#include "lsp/requests.hpp"
#include "lsp/session.hpp"

namespace janus::lsp {

// -- The base protocol

namespace {

// This is several times the largest source file, and a larger length is more likely a damaged one.
constexpr std::size_t max_content_bytes = std::size_t{256} << 20;

/// Returns the length that a header announces, or 0. The field is searched anywhere in the header,
/// so that the next message is found again after a length that was too small.
std::size_t content_length(std::string header)
{
    constexpr std::string_view field = "content-length:";
    std::ranges::transform(header, header.begin(),
                           [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
    std::size_t const found = header.rfind(field);
    if (found == header.npos) {
        return 0;
    }
    std::size_t const digits =
        std::min(header.find_first_not_of(' ', found + field.size()), header.size());
    std::size_t length = 0;
    std::from_chars(header.data() + digits, header.data() + header.size(), length);
    return length <= max_content_bytes ? length : 0;
}

bool wait_until_ready(int descriptor, short event, int milliseconds)
{
    pollfd wanted{descriptor, event, 0};
    return ::poll(&wanted, 1, milliseconds) > 0;
}

/// The connection to the editor over standard input and output, on which each message has a header
/// with its `Content-Length`. A process has at most one.
class Connection {
public:
    /// Takes standard output for itself, and sends anything else that the process prints there to
    /// standard error, so that no stray output can corrupt the protocol.
    Connection() : output_(::dup(STDOUT_FILENO))
    {
        ::dup2(STDERR_FILENO, STDOUT_FILENO);
        std::signal(SIGPIPE, SIG_IGN);
    }

    Connection(Connection const&) = delete;
    Connection& operator=(Connection const&) = delete;

    ~Connection() { ::close(output_); }

    /// Reads the available input, and waits up to `timeout` if there is none. Returns whether it
    /// has read anything.
    bool read(std::chrono::milliseconds timeout)
    {
        if (is_closed_ ||
            !wait_until_ready(STDIN_FILENO, POLLIN, static_cast<int>(timeout.count()))) {
            return false;
        }
        std::array<char, 64 * 1024> bytes;
        ssize_t const count = ::read(STDIN_FILENO, bytes.data(), bytes.size());
        if (count <= 0) {
            is_closed_ = count == 0 || (errno != EINTR && errno != EAGAIN);
            return false;
        }
        input_.append(bytes.data(), static_cast<std::size_t>(count));
        return true;
    }

    /// Returns the content of the next message that has been read completely. The content is empty
    /// if the header has no valid length.
    [[nodiscard]] std::optional<std::string> next_message()
    {
        constexpr std::string_view separator = "\r\n\r\n";
        std::size_t const header_size = input_.find(separator);
        if (header_size == input_.npos) {
            return std::nullopt;
        }
        std::size_t const begin = header_size + separator.size();
        std::size_t const length = content_length(input_.substr(0, header_size));
        if (input_.size() < begin + length) {
            return std::nullopt;
        }
        std::string content = input_.substr(begin, length);
        input_.erase(0, begin + length);
        return content;
    }

    void send(std::string_view content)
    {
        std::string const message =
            fmt::format("Content-Length: {}\r\n\r\n{}", content.size(), content);
        for (std::string_view rest = message; !rest.empty();) {
            ssize_t const count = ::write(output_, rest.data(), rest.size());
            if (count >= 0) {
                rest.remove_prefix(static_cast<std::size_t>(count));
            } else if (errno == EAGAIN) {
                wait_until_ready(output_, POLLOUT, -1);
            } else if (errno != EINTR) {
                is_closed_ = true;
                return;
            }
        }
    }

    /// Returns whether the input has ended or the editor has stopped reading.
    [[nodiscard]] bool is_closed() const { return is_closed_; }

private:
    int output_;
    std::string input_; // bytes that have been read and not yet returned
    bool is_closed_ = false;
};

// -- Publishing diagnostics

/// Decides which diagnostics the editor must be sent. They are only ever pushed, because an editor
/// that can also pull them would show each one twice.
class Publisher {
public:
    /// Notes that diagnostics may have changed.
    void mark_outdated() { is_outdated_ = true; }
    /// Notes that a document has been opened or edited. Its diagnostics are sent even if they have
    /// not changed, because the editor may have dropped or moved the old ones.
    void mark_edited(Document const& document)
    {
        edited_.insert(real_path(document.path));
        is_outdated_ = true;
    }

    [[nodiscard]] bool is_outdated() const { return is_outdated_; }

    /// Checks the programs of the open documents, and frees all other programs.
    void check(Session& session)
    {
        is_outdated_ = false;
        // A file that belongs to several programs gets the diagnostics of only one of them.
        std::map<std::string, CheckedProgram*> owners;
        std::vector<CheckedProgram*> programs;
        for (auto const& [real, document] : session.documents.all()) {
            if (!is_prelude_file(real)) {
                CheckedProgram* const program = owners[real] =
                    &session.programs.of_file(document.path);
                if (std::ranges::count(programs, program) == 0) {
                    programs.push_back(program);
                }
            }
        }
        session.programs.keep_only(programs);
        current_.clear();
        for (CheckedProgram* const program : programs) {
            source::SourceSet const& sources = program->workspace().sources();
            for (diagnostics::Diagnostic problem : program->workspace().diagnostics().sorted()) {
                if (problem.span.file >= sources.size()) {
                    problem.span = {}; // The place is in the prelude, which the user cannot change.
                }
                std::string const& real = program->real_path_of(problem.span.file);
                if (owners.emplace(real, program).first->second == program) {
                    current_[real].push_back(diagnostic_json(session, sources, problem));
                }
            }
        }
    }

    /// Returns the parameters of a `publishDiagnostics` for each file whose diagnostics at the last
    /// `check` differ from those that the editor has.
    [[nodiscard]] std::vector<Object> take_changes(Session const& session)
    {
        // The edited files come first, because the user is waiting for them.
        std::vector<std::string> files{edited_.begin(), edited_.end()};
        for (auto const& [real, published] : published_) {
            current_.try_emplace(real);
        }
        for (auto const& [real, list] : current_) {
            auto const before = published_.find(real);
            if (!edited_.contains(real) &&
                (before == published_.end() ? !list.empty() : before->second.diagnostics != list)) {
                files.push_back(real);
            }
        }
        edited_.clear();
        std::vector<Object> changes;
        for (std::string const& real : files) {
            Array const& list = current_[real];
            Document const* const document = session.documents.find_path(real);
            auto const before = published_.extract(real);
            std::string const uri =
                before && !document ? before.mapped().uri : session.documents.uri_of(real);
            if (before && before.mapped().uri != uri) {
                changes.push_back(Object{{"uri", before.mapped().uri}, {"diagnostics", Array()}});
            }
            changes.push_back(Object{{"uri", uri}, {"diagnostics", list}});
            if (document) {
                changes.back()["version"] = document->version;
            }
            if (!list.empty()) {
                published_.emplace(real, Published{uri, list});
            }
        }
        return changes;
    }

private:
    struct Published {
        std::string uri;
        Array diagnostics;
    };

    bool is_outdated_ = false;
    // These containers use real paths.
    std::set<std::string> edited_;
    std::map<std::string, Array> current_;
    std::map<std::string, Published> published_; // only files that have diagnostics
};

// -- Notifications

std::int64_t version_in(Json const& params)
{
    std::int64_t const* const version = member(params, "textDocument.version").if_int64();
    return version ? *version : 0;
}

/// The server asks for whole texts, but also understands changes to ranges.
std::string changed_text(std::string text, Array const& changes, Encoding encoding)
{
    for (Json const& change : changes) {
        if (Json const& range = member(change, "range"); range.is_null()) {
            text = string_at(change, "text");
        } else {
            source::Span const span = Positions{{0, {}, {}, text}, encoding}.span(range);
            text.replace(span.begin, span.size(), string_at(change, "text"));
        }
    }
    return text;
}

void open_document(Json const& params, Session& session, Publisher& publisher)
{
    Document& document = session.documents.open(
        string_at(params, "textDocument.uri"), std::string(string_at(params, "textDocument.text")));
    document.version = version_in(params);
    session.programs.mark_changed(document.path);
    session.programs.search_again();
    session.poll_disk();
    publisher.mark_edited(document);
}

void change_document(Json const& params, Session& session, Publisher& publisher)
{
    Document* const document = session.documents.find(string_at(params, "textDocument.uri"));
    if (!document) {
        return;
    }
    std::string text =
        changed_text(document->text, array_at(params, "contentChanges"), session.client.encoding);
    if (import_lines(text) != import_lines(document->text)) {
        session.programs.search_again();
    }
    document->text = std::move(text);
    document->version = version_in(params);
    session.programs.mark_changed(document->path);
    publisher.mark_edited(*document);
}

void close_document(Json const& params, Session& session, Publisher& publisher)
{
    if (Document const* const document =
            session.documents.find(string_at(params, "textDocument.uri"))) {
        session.programs.mark_changed(document->path);
        session.programs.search_again();
        session.documents.close(*document);
        publisher.mark_outdated();
    }
}

void change_folders(Json const& params, Session& session, Publisher& publisher)
{
    for (Json const& folder : array_at(params, "event.removed")) {
        session.documents.remove_folder(string_at(folder, "uri"));
    }
    for (Json const& folder : array_at(params, "event.added")) {
        session.documents.add_folder(string_at(folder, "uri"));
    }
    session.programs.search_again();
    publisher.mark_outdated();
}

/// Applies a notification, and ignores one that is unknown or concerns an unknown document. Throws
/// RequestError if its parameters are invalid, and then changes no document.
void apply_notification(std::string_view method, Json const& params, Session& session,
                        Publisher& publisher)
{
    if (method == "textDocument/didOpen") {
        open_document(params, session, publisher);
    } else if (method == "textDocument/didChange") {
        change_document(params, session, publisher);
    } else if (method == "textDocument/didClose") {
        close_document(params, session, publisher);
    } else if (method == "workspace/didChangeWorkspaceFolders") {
        change_folders(params, session, publisher);
    } else if (method == "textDocument/didSave" || method == "workspace/didChangeWatchedFiles") {
        // After "save as", some editors name the wrong file, so only the disk is believed.
        if (session.poll_disk()) {
            publisher.mark_outdated();
        }
    }
}

// -- The server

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
            send_text("window/showMessage", MessageType::warning, error);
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
            send_text("window/logMessage", MessageType::error, error->what());
        }
    }

    void send_text(char const* method, MessageType type, std::string const& text)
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
