#include "observe/process_output.hpp"

#include <cstdio>
#include <string_view>

#include <fmt/format.h>

#include "seams/lock.hpp"

namespace janus {

namespace {

// Writes through stdio, and locks each call so that concurrent calls do not interleave.
class ProcessOutput final : public Output {
public:
    void standard(std::string_view text) override
    {
        detail::LockGuard const guard(lock_);
        (void)std::fwrite(text.data(), 1, text.size(), stdout);
        if (text.find('\n') != std::string_view::npos) {
            (void)std::fflush(stdout);
        }
    }
    // Flushes standard output first, so that a reader of both streams sees them in order.
    void error(std::string_view text) override
    {
        detail::LockGuard const guard(lock_);
        (void)std::fflush(stdout);
        (void)std::fwrite(text.data(), 1, text.size(), stderr);
        (void)std::fflush(stderr);
    }
    void flush() override
    {
        detail::LockGuard const guard(lock_);
        (void)std::fflush(stdout);
    }

private:
    detail::Lock lock_;
};

} // namespace

Output& detail::process_output()
{
    static Output* const made = new ProcessOutput;
    return *made;
}

namespace detail {

void print_standard(std::string_view text)
{
    output().standard(text);
}

void print_error(std::string_view text)
{
    output().error(text);
}

} // namespace detail

void print_float(double value)
{
    detail::print_standard(fmt::format("{:f}\n", value));
}

void print_bool(bool value)
{
    detail::print_standard(value ? "true" : "false");
}

} // namespace janus
