#include "http/handler_failure.hpp"

#include <fmt/format.h>

#include "actor/failure.hpp"
#include "http/message_writer.hpp"
#include "http/multipart.hpp"
#include "net/network.hpp"

namespace janus::detail {

namespace {

// The errors of other components are known only by name. Returns an empty string for an error of
// the program, whose name says nothing about the service.
std::string_view name_in_library(Error const& error)
{
    auto const* const ask_error = error.as<AskError>();
    bool const is_of_library = (ask_error != nullptr && !holds<AskError::Failed>(*ask_error)) ||
                               error.declared_value().is_of_library();
    return is_of_library ? error.name().view() : std::string_view();
}

// Returns whether the error means that a part of the service is away for the moment.
bool is_outage(Error const& error)
{
    auto const* const ask_error = error.as<AskError>();
    if (auto const* const storage =
            ask_error != nullptr ? get_if<AskError::StorageFailed>(&ask_error->value) : nullptr) {
        return !storage->is_permanent.value;
    }
    std::string_view const name = name_in_library(error);
    return name == "NodeLost" || name == "Restarting" || name == "Unavailable" ||
           name == "NotReady";
}

// The error describes only the handler's last call, and nothing records what it has done before.
HttpResponse service_unavailable(std::string_view cause)
{
    return error_response(503, fmt::format("{}; the request may have had an effect", cause));
}

// Returns the response for an ask with a key that was refused because of what the client has sent.
// These errors have a name but no declaration; see `ask_with_key`.
Option<HttpResponse> response_to_refused_key(Error const& error)
{
    if (error.as<AskError>() == nullptr || !error.declared_value().is_empty()) {
        return none;
    }
    if (error.name() == "KeyReused") {
        return error_response(422, "the idempotency key was used for another request");
    }
    if (error.name() == "KeyTooLong") {
        return error_response(400, "the idempotency key is too long");
    }
    return none;
}

} // namespace

HttpResponse respond_to_error(String const& method, String const& path, EscapedError const& failure)
{
    std::string_view const name = name_in_library(failure.error());
    auto const* const ask_error = failure.error().as<AskError>();
    bool const is_refusal = ask_error == nullptr || !ask_error->maybe_executed();
    // Under overload every request can fail in the same way, so these log lines are rate-limited.
    if (name != "Overloaded" || !is_refusal) { // Admission control logs its own refusals.
        current_cell().runtime->warn(
            fmt::format("http: the handler of {} {} failed: {}", method.view(), path.view(),
                        describe_failure(std::make_exception_ptr(failure)).text));
    }
    if (is_refusal && (name == "Overloaded" || name == "MailboxFull")) {
        // Admission forgets a refusal after one second.
        return service_unavailable("the server is overloaded").with_header("retry-after", "1");
    }
    if (Option<HttpResponse> const refusal = response_to_refused_key(failure.error())) {
        return *refusal;
    }
    return is_outage(failure.error()) ? service_unavailable("a part of the service is unavailable")
                                      : http_response(500);
}

void report_handler_exception(String const& method, String const& path)
{
    if (must_cancel(current_cell())) {
        throw Cancelled();
    }
    report_failure(fmt::format("http: the handler of {} {}", method.view(), path.view()),
                   std::current_exception());
}

HttpResponse respond_to_exception(String const& method, String const& path)
{
    try {
        throw;
    } catch (TooManyFormFields const& refusal) {
        return error_response(413, refusal.text());
    } catch (...) {
        report_handler_exception(method, path);
        return http_response(500);
    }
}

} // namespace janus::detail
