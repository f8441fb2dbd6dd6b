#include <janus/error.hpp>
#include <janus/result.hpp>
#include <janus/values/exit_reason.hpp>

#include <fmt/format.h>

#include "values/error_text.hpp"

namespace janus {

namespace {

// Returns null for a case that has no such field.
template <class E> auto* maybe_executed_field(E& error)
{
    std::conditional_t<std::is_const_v<E>, bool const, bool>* field = nullptr;
    detail::visit_case(error, [&](auto& payload) {
        if constexpr (requires { payload.maybe_executed; }) {
            field = &payload.maybe_executed.value;
        }
    });
    return field;
}

// Returns whether a file belongs to any part of the runtime library, however its folders nest.
constexpr bool is_runtime_file(std::string_view file)
{
    std::size_t const root = file.find("runtime-lib/");
    return root != file.npos &&
           (file.find("/src/", root) != file.npos || file.find("/include/", root) != file.npos);
}
static_assert(is_runtime_file(__FILE__), "errors would be reported at places in the runtime");

} // namespace

bool AskError::is_refusal() const
{
    auto const* const storage = get_if<StorageFailed>(&value);
    return storage != nullptr ? !storage->maybe_committed : maybe_executed_field(*this) != nullptr;
}

bool AskError::maybe_executed() const
{
    return !is_refusal() || *maybe_executed_field(*this);
}

void AskError::set_maybe_executed()
{
    if (bool* const field = maybe_executed_field(*this)) {
        *field = true;
    }
}

String AskError::name() const
{
    if (auto const* const failed = get_if<Failed>(&value)) {
        return failed->name;
    }
    return String(case_name(*this));
}

detail::ErrorValue const& Error::declared_value() const
{
    static detail::ErrorValue const unknown;
    AskError const* const ask_error = value_.as<AskError>();
    if (ask_error == nullptr) {
        return value_;
    }
    auto const* const failed = get_if<AskError::Failed>(&ask_error->value);
    return failed != nullptr ? failed->error : unknown;
}

String ExitReason::to_text() const
{
    if (auto const* const failed = get_if<error>(&value)) {
        return "error(" + failed->item0 + ")";
    }
    if (auto const* const panicked = get_if<panic>(&value)) {
        return "panic(" + panicked->item0 + ")";
    }
    return String(case_name(*this));
}

namespace detail {

std::string error_details(Error const& error)
{
    // The text of an AskError is built lazily, because such errors are converted very often.
    AskError const* const ask_error = error.as<AskError>();
    String text = error.text();
    if (ask_error != nullptr) {
        auto const* const failed = get_if<AskError::Failed>(&ask_error->value);
        text = failed != nullptr ? failed->error.text() : describe_error(*ask_error);
    }
    return text == error.name() ? std::string() : text.to_std();
}

std::string error_with_details(Error const& error)
{
    std::string_view const name = error.name().view();
    std::string const details = error_details(error);
    if (details.empty()) {
        return std::string(name);
    }
    bool const has_name = details.starts_with(fmt::format("{} {{", name)) ||
                          details.starts_with(fmt::format("{}(", name)) ||
                          details.starts_with(fmt::format("{}: ", name));
    return has_name ? details : fmt::format("{}: {}", name, details);
}

void panic_unwrap(Error const& error, std::source_location where)
{
    throw Panic("P005", fmt::format("unwrap of error '{}'", error_with_details(error)), where);
}

void panic_expect(std::string_view message, Error const& error, std::source_location where)
{
    throw Panic("P005", fmt::format("{}: {}", message, error_with_details(error)), where);
}

void panic_no_error(std::source_location where)
{
    throw Panic("P005", "`error` of a success", where);
}

std::source_location place_in_program(std::source_location where, std::source_location here,
                                      std::string_view header)
{
    std::string_view const file = where.file_name();
    // A program includes the installed headers, which are all in the folder of `header`.
    bool const ours = is_runtime_file(file) ||
                      file.starts_with(header.substr(0, header.rfind('/') + 1)) ||
                      file.find("/include/c++/") != std::string_view::npos;
    return ours ? here : where;
}

} // namespace detail

} // namespace janus
