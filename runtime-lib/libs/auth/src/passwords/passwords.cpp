#include <janus/passwords.hpp>

#include <janus/detail/wire/error_codec.hpp>

#include "message/observation/request_trace.hpp"
#include "passwords/argon2_hash.hpp"
#include "passwords/hash_queue.hpp"
#include "seams/real_world.hpp"
#include "seams/threads.hpp"
#include "task/shared_budget.hpp"
#include "task/until.hpp"

namespace janus {

namespace detail {

namespace {

constexpr std::int64_t max_password_bytes = 4096; // limits the memory of the queue
constexpr std::size_t max_hash_threads = 4;
// RFC 9106 recommends these two sizes.
constexpr std::int64_t salt_bytes = 16;
constexpr std::size_t tag_bytes = 32;
// A simulation computes a hash whose salt begins with this mark at the lowest cost, because it runs
// a test with many seeds. Outside a simulation the mark means nothing, and such a hash never
// matches.
constexpr std::string_view simulated_salt = "simulated";
constexpr std::int64_t simulated_hash_ms = 30;

bool is_simulated()
{
    return current_cell().runtime->executor() != nullptr;
}

Argon2Hash new_hash(PasswordCost cost)
{
    Argon2Hash const hash{cost, 1,
                          Bytes(is_simulated() ? simulated_salt : "") + crypto_random(salt_bytes),
                          Bytes(std::string(tag_bytes, 0))};
    if (std::string const problem = hash.cost_problem(); !problem.empty()) {
        panic("", "cannot hash a password: " + problem, {});
    }
    return hash;
}

// Like the blocking pool, the queue belongs to the process and is never destroyed.
HashQueue& hash_queue()
{
    static HashQueue* const queue = new HashQueue(
        std::clamp<std::size_t>(current_cell().runtime->worker_count() / 2, 1, max_hash_threads),
        &run_on_blocking_pool, [] { return RealClock().boot_nanoseconds(); });
    return *queue;
}

// Yields the password's tag, or null under overload.
Task<Option<Bytes>> compute_tag(Argon2Hash hash, String password)
{
    if (is_simulated()) {
        if (hash.salt.view().starts_with(simulated_salt)) {
            hash.cost = {Argon2Hash::min_memory_kib * hash.lanes, 1};
        }
        auto working = until([] { return false; }, deadline_in(simulated_hash_ms), WaitsFor::io);
        co_await working;
        co_return hash.tag_of(password);
    }
    Span span = begin_wait_span(SpanKind::internal);
    span.set_name("hash password");
    Completion<Option<Bytes>> const computed;
    auto const done = computed.callback();
    auto const job = std::make_shared<HashQueue::Job>([hash, password, done] {
        try {
            done(hash.tag_of(password));
        } catch (std::exception const&) { // Memory has run out.
            done(none);
        }
    });
    if (!hash_queue().try_add(job, ServedClients::client_of(current_cell()),
                              [done] { done(none); })) {
        done(none);
    }
    auto waiting = computed.wait(no_deadline, WaitsFor::io);
    co_await waiting;
    end_wait_span(span, computed.result() ? "" : "Overloaded");
    if (!computed.result()) {
        Runtime& runtime = *current_cell().runtime;
        runtime.metrics.refused_asks.increment("passwords");
        runtime.warn("passwords: too many hashes are waiting, so one was refused");
    }
    co_return computed.result();
}

} // namespace

} // namespace detail

constinit ErrorCodec const type_info<PasswordError>::codec = error_codec<PasswordError>();
template Error detail::declared_error(PasswordError const&);

String PasswordError::message() const
{
    switch (which(*this)) {
    case Case::Overloaded:
        return "too many passwords are being hashed; try again later";
    case Case::TooLong:
        return "the password has more than " + std::to_string(detail::max_password_bytes) +
               " bytes";
    case Case::BadHash:
        break;
    }
    return String("the stored hash is not usable: ") + as<BadHash>(*this).problem;
}

Task<Result<String, PasswordError>> hash_password(String password, PasswordCost cost)
{
    if (password.len() > detail::max_password_bytes) {
        co_return PasswordError{PasswordError::TooLong{}};
    }
    detail::Argon2Hash hash = detail::new_hash(cost);
    auto computing = detail::compute_tag(hash, password);
    Option<Bytes> const tag = co_await computing;
    if (!tag) {
        co_return PasswordError{PasswordError::Overloaded{}};
    }
    hash.tag = *tag;
    co_return hash.to_text();
}

Task<Result<bool, PasswordError>> verify_password(String password, Option<String> hash,
                                                  PasswordCost cost)
{
    auto const stored = detail::Argon2Hash::parse(hash ? *hash : detail::new_hash(cost).to_text());
    if (stored.is_error()) {
        co_return stored.error();
    }
    if (password.len() > detail::max_password_bytes) {
        co_return false;
    }
    auto computing = detail::compute_tag(*stored, password);
    Option<Bytes> const tag = co_await computing;
    if (!tag) {
        co_return PasswordError{PasswordError::Overloaded{}};
    }
    co_return crypto_equal(*tag, stored->tag) && hash.is_some();
}

bool password_needs_rehash(String const& hash, PasswordCost cost)
{
    auto const stored = detail::Argon2Hash::parse(hash);
    return stored.is_error() || stored->cost.memory_kib < cost.memory_kib ||
           stored->cost.memory_kib * stored->cost.passes < i128{cost.memory_kib} * cost.passes;
}

} // namespace janus
