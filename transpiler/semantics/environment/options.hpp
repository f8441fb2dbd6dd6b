//! How a program is checked: the language's profile and the switches of the command line.
#pragma once

#include <string>

namespace janus::semantics {

enum class Profile { core, service, cluster, sovereign, compute, script };

struct AnalyzeOptions {
    std::string profile;         // --profile; empty: the source's directive, else cluster
    bool wrap = false;           // --wrap
    bool strict = false;         // --strict
    bool strict_receive = false; // --strict-receive
    bool lenient = false;        // --lenient
    bool implicit_interpolation = false;
    bool separate_modules = false; // other runs of janusc translate the imported modules
    bool tests = false;            // keep the `test` blocks of the files named
};

} // namespace janus::semantics
