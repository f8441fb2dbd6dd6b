// Turns return addresses into function names and source lines, with libbacktrace or else with
// `dladdr`. A background thread does that work for crash reports.
#include "actor/backtrace.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstdlib>
#include <deque>
#include <memory>
#include <string_view>
#include <system_error>
#include <utility>

#include <cxxabi.h>
#include <dlfcn.h>

#include <fmt/format.h>

#include <janus/detail/seams/lock.hpp>

#include "seams/lock.hpp"
#include "seams/threads.hpp"
#include "values/error_text.hpp"
#include "values/never_destroyed.hpp"

#if JANUS_HAS_LIBBACKTRACE
#include <backtrace.h>
#endif

namespace janus::detail {

namespace {

struct StackFrame {
    std::string function;
    std::string place;
};

// Demangles a symbol and strips types and compiler additions, leaving `shop::Till::on_Pay`.
std::string readable(char const* symbol)
{
    int status = 0;
    std::unique_ptr<char, void (*)(void*)> const demangled(
        abi::__cxa_demangle(symbol, nullptr, nullptr, &status), &std::free);
    std::string name = status == 0 ? demangled.get() : symbol;
    constexpr std::string_view unnamed = "(anonymous namespace)";
    for (std::size_t at = name.find(unnamed); at != std::string::npos; at = name.find(unnamed)) {
        name.replace(at, unnamed.size() + 2, ""); // with the `::` that follows
    }
    constexpr std::string_view deduced = "decltype(auto) ";
    // Keep the last word before the parameters, without its template arguments.
    std::string plain;
    int depth = 0;
    for (char const letter : name.substr(name.starts_with(deduced) ? deduced.size() : 0)) {
        depth += letter == '<' ? 1 : 0;
        if (depth == 0 && letter == '(') {
            break;
        }
        if (depth == 0 && letter == ' ' && !plain.ends_with("operator")) {
            plain.clear(); // the text so far was the return type of a template
        } else if (depth == 0) {
            plain += letter;
        }
        depth -= letter == '>' && depth > 0 ? 1 : 0;
    }
    return plain;
}

// Returns whether the function belongs to Janus, the standard library or thread start-up.
bool is_machinery(std::string const& function)
{
    constexpr std::array<std::string_view, 5> beginnings{"janus::", "std::", "_", "start_thread",
                                                         "clone"};
    return function.empty() || std::ranges::any_of(beginnings, [&](std::string_view beginning) {
               return function.starts_with(beginning);
           });
}

#if JANUS_HAS_LIBBACKTRACE

void ignore(void*, char const*, int) {}

backtrace_state* state()
{
    static backtrace_state* const made =
        ::backtrace_create_state(nullptr, /*threaded=*/1, &ignore, nullptr);
    return made;
}

void add_symbol(void* frames, std::uintptr_t, char const* symbol, std::uintptr_t, std::uintptr_t)
{
    if (symbol != nullptr) {
        static_cast<std::vector<StackFrame>*>(frames)->push_back({readable(symbol), {}});
    }
}

// Keeps only the file name, because compilers differ in how much of the path they record.
int add_frame(void* frames, std::uintptr_t, char const* file, int line, char const* function)
{
    if (file != nullptr) {
        // Inlined functions may be known without their namespace.
        bool const is_runtime =
            std::string_view(file).find("include/janus/") != std::string_view::npos;
        std::string const place = line > 0 ? place_text(file, line) : std::string();
        static_cast<std::vector<StackFrame>*>(frames)->push_back(
            {function == nullptr || is_runtime ? std::string() : readable(function),
             place.substr(place.rfind('/') + 1)});
    }
    return 0;
}

// Serialises lookups, because sanitizers cannot see how libbacktrace synchronises its tables.
// Crashes are rare, so the lock is cheap.
Lock one_at_a_time;

std::vector<StackFrame> frames_of(void* address)
{
    LockGuard const guard(one_at_a_time);
    std::vector<StackFrame> frames;
    std::vector<StackFrame> symbols;
    // Subtract 1 from the return address to get an address inside the call instruction.
    std::uintptr_t const call = reinterpret_cast<std::uintptr_t>(address) - 1;
    if (state() == nullptr) {
        return frames;
    }
    ::backtrace_pcinfo(state(), call, &add_frame, &ignore, &frames);
    ::backtrace_syminfo(state(), call, &add_symbol, &ignore, &symbols);
    if (frames.empty()) {
        return symbols;
    }
    // The last frame is the real function, and the others were inlined into it. Prefer its symbol,
    // which has the full name even if the debug information has only line tables.
    if (!symbols.empty()) {
        frames.back().function = symbols.front().function;
    }
    return frames;
}

#else

std::vector<StackFrame> frames_of(void* address)
{
    Dl_info info{};
    if (::dladdr(address, &info) == 0 || info.dli_sname == nullptr) {
        return {};
    }
    return {{readable(info.dli_sname), {}}};
}

#endif

} // namespace

std::string janus_places_text(std::vector<void*> const& addresses)
{
    constexpr std::size_t max_places = 5; // keeps the line readable
    std::vector<std::string> places;
    std::string text;
    for (void* const address : addresses) {
        for (StackFrame const& frame : frames_of(address)) {
            if (frame.place.find(".jan:") != std::string::npos && places.size() < max_places &&
                std::ranges::count(places, frame.place) == 0) {
                text += (places.empty() ? " at " : ", called from ") + frame.place;
                places.push_back(frame.place);
            }
        }
    }
    return text;
}

std::string backtrace_text(std::vector<void*> const& addresses)
{
    std::string text;
    std::string inner_place; // location in an inlined lambda, attributed to the enclosing function
    for (void* const address : addresses) {
        for (StackFrame const& frame : frames_of(address)) {
            if (is_machinery(frame.function)) {
                continue;
            }
            if (inner_place.empty()) {
                inner_place = frame.place;
            }
            if (frame.function != "operator") {
                text += fmt::format("\n    at {}{}", frame.function,
                                    inner_place.empty() ? "" : fmt::format(" ({})", inner_place));
                inner_place.clear();
            }
        }
    }
    return text;
}

// -- the backtrace thread

namespace {

class LazyBacktraces {
public:
    using Entry = std::function<void()>;

    void add(Entry entry, std::size_t max_waiting)
    {
        LockGuard const guard(lock_);
        if (waiting_.size() >= max_waiting) {
            return;
        }
        waiting_.push_back(std::move(entry));
        if (thread_ == nullptr) {
            try {
                thread_ = std::make_unique<WorkThread>([this] { return write_next(); });
            } catch (std::system_error const&) {
                waiting_.clear(); // a report is not worth ending a process that is out of threads
            }
        } else {
            thread_->notify();
        }
    }

    void finish()
    {
        std::unique_ptr<WorkThread> ending; // joins the thread after the lock is released
        LockGuard const guard(lock_);
        ending = std::move(thread_);
    }

private:
    bool write_next()
    {
        Entry entry;
        {
            LockGuard const guard(lock_);
            if (waiting_.empty()) {
                return false;
            }
            entry = std::move(waiting_.front());
            waiting_.pop_front();
        }
        entry();
        return true;
    }

    Lock lock_;
    std::deque<Entry> waiting_;
    std::unique_ptr<WorkThread> thread_; // started for the first backtrace
};

} // namespace

void write_backtrace_soon(Log& log, std::string heading, std::vector<void*> addresses)
{
    // In a storm of crashes, the first backtraces are enough to find the cause.
    constexpr std::size_t max_waiting = 100;
    auto write = [&log, first_line = std::move(heading), stack = std::move(addresses)] {
        std::string const functions = backtrace_text(stack);
        if (!functions.empty()) {
            log.write(LogLevel::error, first_line + functions);
        }
    };
    never_destroyed<LazyBacktraces>().add(std::move(write), max_waiting);
}

void run_on_backtrace_thread(std::function<void()> work)
{
    never_destroyed<LazyBacktraces>().add(std::move(work), SIZE_MAX);
}

void finish_backtraces()
{
    never_destroyed<LazyBacktraces>().finish();
}

} // namespace janus::detail
