#include "actor/failure.hpp"

#include <new>

#include <fmt/format.h>

#include <janus/values/panic.hpp>

#include "actor/activation.hpp"
#include "actor/pledge.hpp"
#include "message/dead_letter.hpp"
#include "message/node_directory.hpp"
#include "values/error_text.hpp"

namespace janus::detail {

namespace {

std::string place_in_program(std::source_location where)
{
    return is_in_program(where) ? place_text(where) : "";
}

FailureText describe_panic(Panic const& panic)
{
    std::string text = "panic";
    if (!panic.code().empty()) {
        text += ' ' + panic.code();
    }
    text += fmt::format(": {}{}", panic.text(), at_place(panic.where()));
    return FailureText{
        ExitReason{ExitReason::panic{String(panic.code().empty() ? panic.text() : panic.code())}},
        Error(String("panic"), String(panic.text())),
        std::move(text),
        false,
        false,
        std::vector<void*>(panic.addresses(), panic.addresses() + panic.address_count()),
        LogLevel::error,
        place_in_program(panic.where())};
}

std::string refusal_text(Error const& refusal)
{
    auto const* const error = refusal.as<AskError>();
    auto const* const elsewhere =
        error == nullptr ? nullptr : get_if<AskError::ActiveElsewhere>(&error->value);
    if (elsewhere != nullptr) {
        return fmt::format("it is active in process {}", elsewhere->process);
    }
    return error_with_details(refusal);
}

std::string_view error_name_of(ExitReason const& reason)
{
    auto const* const error = get_if<ExitReason::error>(&reason.value);
    return error != nullptr ? error->item0.view() : std::string_view();
}

} // namespace

bool is_uncounted_exit(ExitReason const& reason)
{
    return reason == node_lost() || reason == message_lost() ||
           error_name_of(reason) == repeated_turn_failed;
}

bool is_unavailability(ExitReason const& reason)
{
    return error_name_of(reason) == "NoCapableNode" || error_name_of(reason) == "ActiveElsewhere";
}

ExitReason as_own_failure(ExitReason const& reason)
{
    if (!is_uncounted_exit(reason) && !is_unavailability(reason)) {
        return reason;
    }
    return ExitReason{ExitReason::error{String(fmt::format("uncaught {}", error_name_of(reason)))}};
}

FailureText describe_failure(std::exception_ptr const& failure)
{
    try {
        std::rethrow_exception(failure);
    } catch (PropagatedExit const& alike) {
        FailureText described{alike.reason, Error(alike.reason.to_text()), {}};
        described.reported = true;
        return described;
    } catch (PledgeBroken const& broken) {
        FailureText described = describe_panic(broken);
        described.reason = ExitReason{ExitReason::pledge{}};
        described.error = Error(String("pledge"), String(broken.text()));
        described.text = "pledge broken: " + broken.text();
        return described;
    } catch (Panic const& panic) {
        return describe_panic(panic);
    } catch (ActivationRefused const& refused) {
        String const& name = refused.error().name();
        return FailureText{ExitReason{ExitReason::error{name}}, refused.error(),
                           refusal_text(refused.error()), true};
    } catch (ReportedError const& error) {
        String const& name = error.error().name();
        FailureText described{ExitReason{ExitReason::error{name}}, error.error(),
                              "error " + name.to_std()};
        described.level = LogLevel::debug;
        return described;
    } catch (EscapedError const& escaped) {
        String const& name = escaped.error().name();
        std::string const text = "error " + error_with_details(escaped.error());
        FailureText described{ExitReason{ExitReason::error{name}}, escaped.error(),
                              text + at_place(escaped.where())};
        described.place = place_in_program(escaped.where());
        return described;
    } catch (std::bad_alloc const&) {
        return FailureText{ExitReason{ExitReason::panic{String("P006")}},
                           Error(String("panic"), String("out of memory")),
                           "panic P006: out of memory"};
    } catch (...) {
        std::string const text = text_of_foreign_exception();
        return FailureText{ExitReason{ExitReason::error{String("cpp_exception")}},
                           Error(String("cpp_exception"), String(text)), "C++ exception " + text};
    }
}

} // namespace janus::detail
