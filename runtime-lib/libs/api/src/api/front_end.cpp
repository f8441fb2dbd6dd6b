#include "api/front_end.hpp"

#include <fmt/format.h>

#include <janus/encoding.hpp>
#include <janus/spawn.hpp>

#include "activation/grain_presence.hpp"
#include "api/part/exposed_message.hpp"
#include "http/handler_failure.hpp"
#include "task/completion.hpp"

namespace janus::detail {

namespace {

// Returns true for an error that is a verdict on the request: one of the program's own, or one with
// which the library refuses an input. Any other error of the library is a failure of the server.
// The types are known by name, because most of them belong to other components.
bool refuses_credentials(Error const& error)
{
    if (auto const* const ask_error = error.as<AskError>();
        ask_error != nullptr && !holds<AskError::Failed>(*ask_error)) {
        return holds<AskError::Unhandled>(*ask_error);
    }
    std::string_view const name = error.name().view();
    ErrorValue const& value = error.declared_value();
    if (!value.is_of_library()) {
        return name != "unavailable"; // with which the program reports an outage of its own
    }
    std::string const type = value.type_name();
    return type == "ParseError" || type == "ConvertError" || type == "DecodeError" ||
           type == "JsonError" || (type == "JwtError" && name != "BadSetup") ||
           (type == "PasswordError" && name == "TooLong");
}

ApiFailure failure_to_identify(Error const& error)
{
    ApiFailure failure{401, "Unauthenticated", "the request does not identify a caller"};
    std::string cause = fmt::format("`identify` has failed with {}", error.name().view());
    if (!refuses_credentials(error)) {
        failure = {503, "Unavailable", "the caller cannot be identified at present"};
        if (!error.text().is_empty() && error.text() != error.name()) {
            cause += ": " + error.text().to_std();
        }
    }
    failure.cause = cause;
    return failure;
}

} // namespace

FrontEnd& own_front_end()
{
    return current_runtime().get<FrontEnd>();
}

Duration front_end_time()
{
    return nanoseconds(current_runtime().elapsed_nanoseconds());
}

Task<Caller> identify_caller(HttpIdentify identify, HttpRequest request)
{
    Option<Result<Caller, Error>> found;
    try {
        auto identifying = identify(request);
        Result<Caller, Error> result = co_await identifying;
        found.emplace(std::move(result));
    } catch (...) {
        report_handler_exception(request.method, request.path);
        throw ApiFailure::internal(false);
    }
    if (found->is_error()) {
        throw failure_to_identify(found->error());
    }
    co_return *std::move(*found);
}

// The id itself stays on the server, because it may be a secret.
String digest_of(Caller const& caller)
{
    constexpr std::size_t digest_bytes = 18;
    Bytes const digest = crypto_sha256(Bytes(caller.id.view()));
    return base64_encode(Bytes(digest.view().substr(0, digest_bytes)), true);
}

Task<> check_unknown_grain(ApiTarget const& target, Caller const& caller)
{
    Runtime& runtime = current_runtime();
    GrainHost& host = host_of(runtime);
    GrainType const& type = target.type->grain();
    if (target.type->make_initial == nullptr || is_grain_in_memory(host, type, target.key)) {
        co_return;
    }
    if (auto message = ExposedMessage::load(runtime, type, target.message, target.is_view());
        message && message->authorize_initial(target.key, caller)) {
        co_return;
    }
    Completion<GrainPresence> const finding;
    find_presence(host, type, target.key, finding.callback());
    auto waiting = finding.wait(deadline_in(default_ask_timeout.millis()));
    bool const is_done = co_await waiting;
    GrainPresence const presence = is_done ? finding.result() : GrainPresence::unknown;
    if (presence == GrainPresence::absent) {
        throw ApiFailure::forbidden();
    }
    // A grain that is active on another node can be reached while the store is away.
    auto const is_known = [](NameRecord const* name) { return name != nullptr; };
    if (presence == GrainPresence::unknown && !host.inspect(type, target.key, is_known)) {
        throw ApiFailure::of_ask(AskError{AskError::StorageFailed{false}});
    }
}

Address address_of_target(ApiTarget const& target)
{
    return find_grain(current_runtime(), target.type->grain(), target.key);
}

} // namespace janus::detail
