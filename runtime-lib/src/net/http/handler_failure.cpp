#include "http/handler_failure.hpp"

#include <fmt/format.h>

#include "actor/failure.hpp"
#include "http/message_writer.hpp"
#include "net/network.hpp"

namespace janus::detail {

HttpResponse respond_to_error(String const& method, String const& path, EscapedError const& failure)
{
    std::string_view const name = failure.error().name().view();
    // Clients and proxies repeat a request after status 503.
    auto const* const ask_error = failure.error().as<AskError>();
    bool const may_repeat = ask_error == nullptr || !ask_error->maybe_executed();
    // Under overload every request can fail in the same way, so these log lines are rate-limited.
    if (name != "Overloaded" || !may_repeat) { // Admission control logs its own refusals.
        current_cell().runtime->warn(
            fmt::format("http: the handler of {} {} failed: {}", method.view(), path.view(),
                        describe_failure(std::make_exception_ptr(failure)).text));
    }
    // Admission forgets a refusal after one second.
    return may_repeat && (name == "Overloaded" || name == "MailboxFull")
               ? error_response(503, "the server is overloaded").with_header("retry-after", "1")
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

} // namespace janus::detail
