#pragma once
// The commands of `janusc state`. Each prints its result and gives the exit code, or throws
// Problem.

#include "open_store.hpp"

namespace janus::tool {

struct Command {
    OpenStore& store;
    std::span<std::string const> words; // behind its name; at least as many as it needs
    bool as_json;
};

int list(Command const& command);
int get(Command const& command);
int set(Command const& command);
int remove(Command const& command);

int verify(Command const& command);
int dump(Command const& command);
int restore(Command const& command);

// An array of its parts; the bytes in hexadecimal if they are no key.
json::value json_of_key(Schema const& schema, std::string const& key);

} // namespace janus::tool
