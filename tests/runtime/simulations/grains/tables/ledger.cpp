#include "ledger.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace table_workload {

std::string describe(Job const& job)
{
    constexpr std::array ways{"key", "post", "transaction", "keyed transaction",
                              "ask", "send", "hook"};
    return fmt::format("job {} ({} for {})", job.id, ways[std::size_t(job.way)],
                       fmt::join(job.shelves, ", "));
}

// -- Random choices

std::int64_t Ledger::below(std::int64_t limit)
{
    return static_cast<std::int64_t>(janus::detail::mixed(random_.next()) %
                                     static_cast<std::uint64_t>(limit));
}

void Ledger::draw(std::int64_t& number)
{
    constexpr std::array<std::int64_t, 8> edges{INT64_MIN, -65'537, -257,   -256,
                                                255,       256,     65'536, INT64_MAX};
    number = below(4) == 0 ? edges[std::size_t(below(std::ssize(edges)))] : below(17) - 8;
}

// The entries differ in size, so that pages end at their limit of bytes in varying places.
void Ledger::draw(janus::String& text)
{
    text = below(8) == 0 ? janus::String()
                         : janus::String(fmt::format("{:{}}", below(1'000), 1 << below(7)));
}

// Some strings are prefixes of others, and some have the bytes with which a key might end a string.
void Ledger::draw(Word& word)
{
    using namespace std::string_view_literals;
    constexpr std::array texts{""sv, "\0"sv, "a"sv, "a\0"sv, "a\0b"sv, "a\1"sv, "ab"sv, "é"sv};
    constexpr std::array<std::int64_t, 4> numbers{-300, -1, 0, 256};
    word = {janus::String(std::string(texts[std::size_t(below(std::ssize(texts)))])),
            numbers[std::size_t(below(std::ssize(numbers)))]};
}

Job& Ledger::add(Job job)
{
    job.id = std::ssize(jobs_);
    return jobs_.emplace_back(std::move(job));
}

Job& Ledger::draw_job(Way way, std::int64_t shelf, bool is_effect)
{
    Job job{.way = way, .shelves = {shelf}, .is_effect = is_effect, .only_changes = below(3) == 0};
    if (way == Way::transaction || way == Way::keyed_transaction) {
        std::int64_t const step = 1 + below(shelf_count - 1);
        for (std::int64_t guests = below(8) == 0 ? 0 : 1 + below(2); guests > 0; --guests) {
            job.shelves.push_back((job.shelves.back() + step) % shelf_count);
        }
    }
    job.ending = job.is_atomic() && chance(Feature::refusals, 3) ? Ending::refuses
                 : chance(Feature::panics, 20)                   ? Ending::panics
                                                                 : Ending::returns;
    return add(job);
}

// -- The history

std::int64_t Ledger::add_version(std::int64_t parent, Contents contents)
{
    versions_.push_back({std::move(contents), parent});
    return std::ssize(versions_) - 1;
}

void Ledger::note_erasure(std::int64_t erased)
{
    for (; erased != 0; erased = version(erased).parent) {
        version(erased).precedes_erasure = true;
    }
}

// A grain that is killed while it expires is erased without its hook.
void Ledger::on_stored(std::int64_t shelf, std::int64_t stored)
{
    std::int64_t const before = std::exchange(stored_[std::size_t(shelf)], stored);
    for (; stored != before && stored != 0; stored = version(stored).parent) {
        version(stored).was_stored = true;
    }
    if (stored != before && !version(before).precedes_erasure && !has_lost_commits &&
        !(plan.has(Feature::expiry) && plan.is_harsh())) {
        fail("a stored change is lost", fmt::format("version {} of shelf {}", before, shelf));
    }
}

void Ledger::on_replaced(std::int64_t shelf, std::int64_t stored)
{
    stored_[std::size_t(shelf)] = stored;
    version(stored).was_stored = true;
}

// No row shows the versions that an erasure in the same write has replaced.
void Ledger::on_reply(std::int64_t replied)
{
    if (!version(replied).was_stored && !version(replied).precedes_erasure) {
        fail("a reply has left without its commit", fmt::format("version {}", replied));
    }
}

void Ledger::trace(std::string_view line)
{
    if (is_verbose_) {
        fmt::print("{:7} ms  {}\n", now().millis(), line);
        std::fflush(stdout); // the process may be about to abort
    }
}

void Ledger::fail(std::string_view problem, std::string_view detail)
{
    if (violation.empty()) {
        violation = fmt::format("{}: {}", problem, detail);
        trace("VIOLATION: " + violation);
    }
}

} // namespace table_workload
