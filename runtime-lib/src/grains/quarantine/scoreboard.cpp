#include "quarantine/scoreboard.hpp"

#include <cstdlib>
#include <utility>

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

namespace janus::detail {

namespace {

struct ScoreboardSlot {
    std::uint64_t subject = 0;
    std::int64_t number = 0;

    static off_t offset(std::uint64_t slot)
    {
        return static_cast<off_t>((slot - 1) * sizeof(ScoreboardSlot));
    }
};

std::string path_of_scoreboard(std::uint64_t process)
{
    char const* const folder = std::getenv("TMPDIR");
    return fmt::format("{}/janus-scoreboard-{:016x}",
                       folder != nullptr && *folder != '\0' ? folder : "/tmp", process);
}

} // namespace

// The file stays, because the ledger may still refer to it.
Scoreboard::~Scoreboard()
{
    if (descriptor_ >= 0) {
        ::close(descriptor_);
    }
}

std::uint64_t Scoreboard::acquire_slot()
{
    if (slot_count_ == 0) {
        descriptor_ = ::open(path_of_scoreboard(process_).c_str(),
                             O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, S_IRUSR | S_IWUSR);
    }
    if (free_slots_.empty()) {
        set_idle(++slot_count_);
        return slot_count_;
    }
    std::uint64_t const slot = free_slots_.back();
    free_slots_.pop_back();
    return slot;
}

void Scoreboard::release_slot(std::uint64_t slot)
{
    free_slots_.push_back(slot);
    if (free_slots_.size() < slot_count_) {
        return;
    }
    free_slots_.clear();
    slot_count_ = 0;
    if (descriptor_ >= 0) {
        ::close(std::exchange(descriptor_, -1));
        remove_scoreboard(process_);
    }
}

void Scoreboard::set_running(std::uint64_t slot, std::uint64_t subject, std::int64_t number) const
{
    ScoreboardSlot const content{subject, number};
    if (descriptor_ >= 0 && ::pwrite(descriptor_, &content, sizeof content,
                                     ScoreboardSlot::offset(slot)) != sizeof content) {
        remove_scoreboard(process_);
    }
}

// Another user of the machine must not be able to keep a crash loop going.
bool may_have_been_running(LedgerEntry const& entry, std::int64_t number)
{
    int const file = ::open(path_of_scoreboard(entry.process).c_str(),
                            O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
    if (file < 0) {
        return true;
    }
    struct stat status = {};
    ScoreboardSlot found;
    bool const is_known =
        ::fstat(file, &status) == 0 && status.st_uid == ::geteuid() &&
        ::pread(file, &found, sizeof found, ScoreboardSlot::offset(entry.slot)) == sizeof found;
    ::close(file);
    return !is_known || (found.subject == entry.subject && found.number == number);
}

void remove_scoreboard(std::uint64_t process)
{
    ::unlink(path_of_scoreboard(process).c_str());
}

} // namespace janus::detail
