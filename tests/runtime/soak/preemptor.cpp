#include "preemptor.hpp"

#include <cerrno>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <string>

#include <poll.h>
#include <unistd.h>

#include "sim/seeded_random.hpp"

namespace soak {

namespace {

// The runtime takes a worker over after one millisecond, and looks about once per millisecond.
constexpr int stall_milliseconds = 3;

extern "C" void janus_soak_stall(int)
{
    int const saved = errno;
    ::poll(nullptr, 0, stall_milliseconds);
    errno = saved;
}

bool is_running(std::filesystem::path const& thread)
{
    std::string status;
    std::getline(std::ifstream(thread / "stat"), status);
    return status.find(") R ") != std::string::npos;
}

} // namespace

Preemptor::Preemptor(std::uint64_t seed)
{
    struct sigaction action = {};
    action.sa_handler = &janus_soak_stall;
    action.sa_flags = SA_RESTART;
    ::sigaction(SIGUSR2, &action, nullptr);
    thread_ = std::thread([this, seed] { run(seed); });
}

Preemptor::~Preemptor()
{
    is_over_ = true;
    thread_.join();
}

void Preemptor::run(std::uint64_t seed) const
{
    janus::detail::SeededRandom random(seed);
    while (!is_over_) {
        // A thread that is stalled already is not running, so it always makes some progress.
        for (auto const& entry : std::filesystem::directory_iterator("/proc/self/task")) {
            pid_t const thread = std::stoi(entry.path().filename());
            if (thread != ::gettid() && random.next() % 2 == 0 && is_running(entry.path())) {
                ::tgkill(::getpid(), thread, SIGUSR2);
            }
        }
        ::poll(nullptr, 0, 1);
    }
}

} // namespace soak
