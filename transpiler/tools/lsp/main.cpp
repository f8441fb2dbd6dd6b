//! The program janus-lsp, with which `janusc lsp` replaces itself.

#include "lsp/server.hpp"

#include <exception>
#include <iostream>

int main()
try {
    return janus::lsp::serve();
} catch (std::exception const& error) {
    std::cerr << "janusc: error[C0002]: internal error: " << error.what()
              << "; please report it with the source that caused it" << std::endl;
    return 2;
}
