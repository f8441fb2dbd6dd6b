//! The command-line options that affect how a program is checked.
#pragma once

#include <string>
#include <string_view>

namespace janus::semantics {

enum class Profile { core, service, cluster, sovereign, compute, script };

struct AnalyzeOptions {
    std::string profile;           // --profile; if empty, the module's directive or `cluster`
    bool wrap = false;             // --wrap
    bool strict = false;           // --strict
    bool strict_receive = false;   // --strict-receive
    bool separate_modules = false; // other runs of janusc translate the imported modules
    bool tests = false;            // check the `test` blocks of the files on the command line
    bool tests_of_imports = false; // with `tests`, also check those of the imported modules
    bool index = false;            // record what an editor needs; see index/file_index.hpp
    /// Returns true if a literal names no time zone. If this is null, every name is accepted.
    bool (*is_unknown_time_zone)(std::string_view name) = nullptr;
};

} // namespace janus::semantics
