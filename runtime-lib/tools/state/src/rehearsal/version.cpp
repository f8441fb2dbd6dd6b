#include "version.hpp"

#include <array>
#include <cstdlib>
#include <filesystem>

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "seams/process_start.hpp"

namespace janus::tool {

/// A process of one version that forks itself for each step, because loading a program takes longer
/// than most steps. It ends when its socket is closed.
class StepServer {
public:
    explicit StepServer(Version const& version)
    {
        std::array<int, 2> ends{};
        if (::socketpair(AF_UNIX, SOCK_STREAM, 0, ends.data()) != 0) {
            throw std::system_error(errno, std::generic_category(), "socketpair");
        }
        socket_ = ends[0];
        ::fcntl(socket_, F_SETFD, FD_CLOEXEC);
        std::vector<std::string> words{"--sim", "--rehearsal-step", std::to_string(ends[1])};
        words.insert(words.end(), version.arguments.begin(), version.arguments.end());
        std::filesystem::current_path(version.folder);
        ::setenv("LD_BIND_NOW", "1", 1); // Otherwise each step would look up its functions again.
        detail::ProcessPipe output;
        process_ = detail::start_process(version.program, words, {nullptr, output, output});
        output_ = output.release(0);
        ::close(ends[1]);
    }

    ~StepServer()
    {
        ::close(socket_);
        ::close(output_);
        ::waitpid(process_, nullptr, 0);
    }

    StepServer(StepServer const&) = delete;
    StepServer& operator=(StepServer const&) = delete;

    /// Returns the reply, or nothing if the server has ended. Appends its output to `printed`.
    std::optional<std::string> exchange(std::string_view request, std::string& printed)
    {
        // The server may fill the pipe before it reads the request, and a step before it replies.
        wait_for_socket(printed);
        if (!receive_frame(socket_) || !send_frame(socket_, request)) {
            return std::nullopt;
        }
        wait_for_socket(printed);
        return receive_frame(socket_);
    }

private:
    // Collects the output until the socket is readable.
    void wait_for_socket(std::string& printed)
    {
        std::array<pollfd, 2> watched{{{socket_, POLLIN, 0}, {output_, POLLIN, 0}}};
        std::array<char, 4'096> buffer{};
        while (watched[0].revents == 0) {
            ::poll(watched.data(), watched.size(), -1);
            ssize_t count = 0;
            while ((count = ::read(output_, buffer.data(), buffer.size())) > 0) {
                printed.append(buffer.data(), static_cast<std::size_t>(count));
            }
            if (count == 0) {
                watched[1].fd = -1;
            }
        }
    }

    int socket_ = -1;
    int output_ = -1; // does not block
    int process_ = 0;
};

StepResult Version::run(StepRequest const& request, Snapshot const& snapshot) const
{
    if (server == nullptr) {
        server = std::make_shared<StepServer>(*this);
    }
    std::string printed;
    auto const reply = server->exchange(encode_request(request, snapshot), printed);
    printed.erase(printed.find_last_not_of('\n') + 1);
    StepResult result;
    if (!reply || !decode_result(*reply, result)) {
        throw Problem(fmt::format("{} cannot be rehearsed: {}", title(),
                                  printed.empty() ? "its process has ended early" : printed));
    }
    if (!result.defects.empty() && result.defects[0].kind == DefectKind::ended_process) {
        Defect& defect = result.defects[0];
        defect.text = fmt::format("in {}, {}{}{}", title(), defect.text,
                                  printed.empty() ? "" : "\n", printed);
        throw StepEnded{defect};
    }
    return result;
}

// All instances of a generic grain share one schema.
Schema const* Version::schema_of(std::string_view type) const
{
    type = type.substr(0, type.find('['));
    auto const found = std::ranges::find(schemas, type, &Schema::name);
    return found == schemas.end() ? nullptr : &*found;
}

} // namespace janus::tool
