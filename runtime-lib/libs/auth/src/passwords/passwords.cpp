// Hashes and verifies passwords with Argon2id, on threads of the blocking pool.

#include <sys/mman.h>

#include <argon2.h>
#include <fmt/format.h>

#include <janus/detail/wire/error_codec.hpp>
#include <janus/passwords.hpp>

#include "message/observation/request_trace.hpp"
#include "passwords/hash_queue.hpp"
#include "seams/blocking_pool.hpp"
#include "seams/real_world.hpp"
#include "task/shared_budget.hpp"
#include "task/until.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

namespace {

// malloc would keep a block of this size for each thread of the blocking pool that has ever hashed.
int map_hash_memory(std::uint8_t** memory, std::size_t bytes)
{
    void* const mapped =
        ::mmap(nullptr, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANON, -1, 0);
    *memory = mapped == MAP_FAILED ? nullptr : static_cast<std::uint8_t*>(mapped);
    return *memory ? ARGON2_OK : ARGON2_MEMORY_ALLOCATION_ERROR;
}

void unmap_hash_memory(std::uint8_t* memory, std::size_t bytes)
{
    ::munmap(memory, bytes);
}

// The library only reads its inputs, although their pointers are not const.
std::uint8_t* as_argon2_input(std::string_view bytes)
{
    return reinterpret_cast<std::uint8_t*>(const_cast<char*>(bytes.data()));
}

PasswordError bad_hash(std::string const& problem)
{
    return {PasswordError::BadHash{problem}};
}

// The parts of an Argon2id hash, its text, and its computation.
struct Argon2Hash {
    static constexpr std::int64_t min_memory_kib = 8; // for each lane
    // These limits keep a stored hash from taking all memory, or a thread for minutes.
    static constexpr std::int64_t max_memory_kib = 256 * 1024;
    static constexpr std::int64_t max_passes = 32;

    /// Reads `$argon2id$v=19$m=…,t=…,p=…$salt$tag`. Fails with `BadHash`.
    static Result<Argon2Hash, PasswordError> parse(String const& text)
    {
        constexpr std::int64_t max_text_bytes = 1024;
        constexpr std::int64_t min_tag_bytes = 16; // a shorter tag is probably cut off
        List<String> const parts =
            text.strip_prefix("$argon2id$v=19$").unwrap_or("").splitn(4, "$");
        if (parts.len() != 3 || text.len() > max_text_bytes) {
            return bad_hash(
                "it does not have the form $argon2id$v=19$PARAMETERS$SALT$TAG; pass the "
                "password first, and then the stored hash");
        }
        List<String> const parameters = parts[0].split(",");
        auto const parameter = [&](std::string_view name) -> std::int64_t {
            for (String const& one : parameters) {
                if (Option<String> const digits = one.strip_prefix(name)) {
                    return digits->parse_int().unwrap_or(0);
                }
            }
            return 0;
        };
        Argon2Hash const hash{{parameter("m="), parameter("t=")},
                              parameter("p="),
                              base64_decode(parts[1]).unwrap_or(Bytes()),
                              base64_decode(parts[2]).unwrap_or(Bytes())};
        if (parameters.len() != 3) {
            return bad_hash("its parameters must be m, t and p");
        }
        if (std::string const problem = hash.cost_problem(); !problem.empty()) {
            return bad_hash(problem);
        }
        if (hash.salt.len() < ARGON2_MIN_SALT_LENGTH || hash.tag.len() < min_tag_bytes) {
            return bad_hash("its salt or its tag is too short, or is not base64");
        }
        return hash;
    }

    String to_text() const
    {
        return fmt::format("$argon2id$v=19$m={},t={},p={}${}${}", cost.memory_kib, cost.passes,
                           lanes, base64_encode(salt).replace("=", "").view(),
                           base64_encode(tag).replace("=", "").view());
    }

    /// Returns which parameter is out of range, or an empty string.
    std::string cost_problem() const
    {
        if (cost.memory_kib < min_memory_kib || cost.memory_kib > max_memory_kib) {
            return fmt::format("the memory must be from {} to {} KiB", min_memory_kib,
                               max_memory_kib);
        }
        if (cost.passes < 1 || cost.passes > max_passes) {
            return fmt::format("the number of passes must be from 1 to {}", max_passes);
        }
        if (lanes < 1 || lanes > cost.memory_kib / min_memory_kib) {
            return "the number of lanes does not fit the memory";
        }
        return {};
    }

    /// Returns the password's tag, which is as long as `tag`, or null if memory has run out. It
    /// blocks the calling thread.
    Option<Bytes> tag_of(String const& password) const
    {
        Bytes computed(std::string(tag.view().size(), 0));
        argon2_context context{};
        context.out = &computed[0];
        context.outlen = static_cast<std::uint32_t>(computed.len());
        context.pwd = as_argon2_input(password.view());
        context.pwdlen = static_cast<std::uint32_t>(password.len());
        context.salt = as_argon2_input(salt.view());
        context.saltlen = static_cast<std::uint32_t>(salt.len());
        context.t_cost = static_cast<std::uint32_t>(cost.passes);
        context.m_cost = static_cast<std::uint32_t>(cost.memory_kib);
        context.lanes = static_cast<std::uint32_t>(lanes);
        context.threads = 1;
        context.version = ARGON2_VERSION_13;
        context.allocate_cbk = &map_hash_memory;
        context.free_cbk = &unmap_hash_memory;
        int const status = argon2id_ctx(&context);
        JANUS_ASSERT(status == ARGON2_OK || status == ARGON2_MEMORY_ALLOCATION_ERROR);
        return status == ARGON2_OK ? computed : Option<Bytes>();
    }

    PasswordCost cost;
    std::int64_t lanes = 1;
    Bytes salt;
    Bytes tag;
};

constexpr std::int64_t max_password_bytes = 4096; // limits the memory of the queue
constexpr std::size_t max_hash_threads = 4;
// RFC 9106 recommends these two sizes.
constexpr std::int64_t salt_bytes = 16;
constexpr std::size_t tag_bytes = 32;
// A simulation computes a hash whose salt begins with this mark at the lowest cost, because it runs
// a test with many seeds. Outside a simulation the mark means nothing, and such a hash never
// matches.
constexpr std::string_view simulated_salt = "simulated";
constexpr std::int64_t simulated_hash_ms = 30; // the simulated time that a hash takes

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

} // namespace janus::detail

namespace janus {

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
