#include "passwords/argon2_hash.hpp"

#include <sys/mman.h>

#include <argon2.h>
#include <fmt/format.h>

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

} // namespace

Result<Argon2Hash, PasswordError> Argon2Hash::parse(String const& text)
{
    constexpr std::int64_t max_text_bytes = 1024;
    constexpr std::int64_t min_tag_bytes = 16; // a shorter tag is probably cut off
    List<String> const parts = text.strip_prefix("$argon2id$v=19$").unwrap_or("").splitn(4, "$");
    if (parts.len() != 3 || text.len() > max_text_bytes) {
        return bad_hash("it does not have the form $argon2id$v=19$PARAMETERS$SALT$TAG; pass the "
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

String Argon2Hash::to_text() const
{
    return fmt::format("$argon2id$v=19$m={},t={},p={}${}${}", cost.memory_kib, cost.passes, lanes,
                       base64_encode(salt).replace("=", "").view(),
                       base64_encode(tag).replace("=", "").view());
}

std::string Argon2Hash::cost_problem() const
{
    if (cost.memory_kib < min_memory_kib || cost.memory_kib > max_memory_kib) {
        return fmt::format("the memory must be from {} to {} KiB", min_memory_kib, max_memory_kib);
    }
    if (cost.passes < 1 || cost.passes > max_passes) {
        return fmt::format("the number of passes must be from 1 to {}", max_passes);
    }
    if (lanes < 1 || lanes > cost.memory_kib / min_memory_kib) {
        return "the number of lanes does not fit the memory";
    }
    return {};
}

Option<Bytes> Argon2Hash::tag_of(String const& password) const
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

} // namespace janus::detail
