#include <janus/error.hpp>
#include <janus/result.hpp>
#include <janus/values/exit_reason.hpp>

namespace janus {

bool AskError::maybe_executed() const
{
    switch (which(*this)) {
    case Case::Timeout:
    case Case::ActorCrashed:
    case Case::NoReply:
    case Case::Cancelled:
    case Case::NodeLost:
    case Case::Failed:
        return true;
    case Case::StorageFailed:
        return as<StorageFailed>(*this).maybe_committed;
    case Case::ActorDead:
    case Case::Restarting:
    case Case::Unhandled:
    case Case::MailboxFull:
    case Case::Deadlock:
    case Case::NoCapableNode:
    case Case::ActiveElsewhere:
        return false;
    }
    return true;
}

String AskError::name() const
{
    if (auto const* const failed = get_if<Failed>(&value)) {
        return failed->name;
    }
    return String(case_name(*this));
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

void panic_unwrap(String const& error_name, std::source_location where)
{
    throw Panic("P005", "unwrap of error '" + error_name.to_std() + "'", where);
}

void panic_no_error(std::source_location where)
{
    throw Panic("P005", "`error` of a success", where);
}

std::source_location place_in_program(std::source_location where, std::source_location here,
                                      std::string_view header)
{
    constexpr std::string_view this_file = __FILE__;
    constexpr std::string_view sources =
        this_file.substr(0, this_file.size() - std::string_view("values/error.cpp").size());
    std::string_view const file = where.file_name();
    // The headers lay elsewhere when the library was compiled.
    bool const ours = file.starts_with(sources) ||
                      file.find("/runtime-lib/include/janus/") != file.npos ||
                      file.starts_with(header.substr(0, header.rfind('/') + 1)) ||
                      file.find("/include/c++/") != std::string_view::npos;
    return ours ? here : where;
}

} // namespace detail

} // namespace janus
