//! The base protocol of LSP, in which each message has a header with its `Content-Length`.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

namespace janus::lsp {

/// The connection to the editor over standard input and output. A process has at most one.
class Connection {
public:
    /// Takes standard output for itself, and sends anything else that the process prints there to
    /// standard error, so that no stray output can corrupt the protocol.
    Connection();
    Connection(Connection const&) = delete;
    Connection& operator=(Connection const&) = delete;
    ~Connection();

    /// Reads the available input, and waits up to `timeout` if there is none. Returns whether it
    /// has read anything.
    bool read(std::chrono::milliseconds timeout);
    /// Returns the content of the next message that has been read completely. The content is empty
    /// if the header has no valid length.
    [[nodiscard]] std::optional<std::string> next_message();
    void send(std::string_view content);
    /// Returns whether the input has ended or the editor has stopped reading.
    [[nodiscard]] bool is_closed() const { return is_closed_; }

private:
    int output_;
    std::string input_; // bytes that have been read and not yet returned
    bool is_closed_ = false;
};

} // namespace janus::lsp
