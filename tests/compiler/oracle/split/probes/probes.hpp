//! Lets a random program observe destructors and evaluations, and kill its own process. There are
//! no locks, because `main` waits while the grain runs.
#pragma once

#include <janus/string.hpp>

#include <csignal>
#include <cstdint>
#include <cstdlib>
#include <map>
#include <memory>
#include <random>
#include <set>
#include <string>

namespace probe {

inline std::set<std::int64_t> live_numbers;
inline std::int64_t last_number = 0;
inline std::map<std::int64_t, std::int64_t> counts_by_site;

/// Keeps a number among the live ones until the last copy is destroyed.
struct Resource {
    std::shared_ptr<void> releaser;
};

/// Returns a resource with the next number.
inline Resource acquire()
{
    std::int64_t const number = ++last_number;
    live_numbers.insert(number);
    return {std::shared_ptr<void>(nullptr, [number](void*) { live_numbers.erase(number); })};
}

/// Returns the numbers of the resources that have not been destroyed.
inline janus::String live_resources()
{
    std::string text;
    for (std::int64_t const number : live_numbers) {
        text += (text.empty() ? "" : " ") + std::to_string(number);
    }
    return janus::String(text);
}

/// Counts one evaluation of the expression with the number `site`, and returns `value`.
inline std::int64_t counted(std::int64_t site, std::int64_t value)
{
    ++counts_by_site[site];
    return value;
}

/// Returns the count of each expression that has been evaluated.
inline janus::String evaluations()
{
    std::string text;
    for (auto const& [site, count] : counts_by_site) {
        text += " " + std::to_string(site) + ":" + std::to_string(count);
    }
    return janus::String(text);
}

/// Returns a positive random number.
inline std::int64_t foreign_token()
{
    std::random_device device;
    return std::uniform_int_distribution<std::int64_t>(1)(device);
}

/// Returns whether an earlier process of this program was killed.
inline bool is_restarted()
{
    return std::getenv("ORACLE_RESTARTED") != nullptr;
}

/// Ends the process as `kill -9` does.
inline void kill_process()
{
    std::raise(SIGKILL);
}

} // namespace probe
