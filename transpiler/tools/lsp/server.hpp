//! `janusc lsp`, which implements version 3.17 of the Language Server Protocol. Start reading at
//! `Server::run` in server.cpp.
#pragma once

namespace janus::lsp {

/// Serves an editor on standard input and output until it sends `exit` or closes the input. Returns
/// the exit code, which is 0 only if the editor has asked for a shutdown before.
[[nodiscard]] int serve();

} // namespace janus::lsp
