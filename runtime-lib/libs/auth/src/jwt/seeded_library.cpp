#include "jwt/seeded_library.hpp"

#include <algorithm>

#include <openssl/core_dispatch.h>
#include <openssl/core_names.h>
#include <openssl/provider.h>
#include <openssl/rand.h>

#include <janus/detail/scheduler/current.hpp>
#include <janus/encoding.hpp>

#include "message/runtime.hpp"

namespace janus::detail {

namespace {

constexpr char const* seeded_name = "janus-seeded";

template <class Function> OSSL_DISPATCH dispatch_entry(int id, Function* function)
{
    return {id, reinterpret_cast<void (*)()>(function)};
}

int generate_seeded(void*, unsigned char* output, std::size_t size, unsigned, int,
                    unsigned char const*, std::size_t)
{
    std::ranges::copy(crypto_random(static_cast<std::int64_t>(size)), output);
    return 1;
}

int describe_seeded(void*, OSSL_PARAM* parameters)
{
    OSSL_PARAM* const limit = OSSL_PARAM_locate(parameters, OSSL_RAND_PARAM_MAX_REQUEST);
    return limit == nullptr || OSSL_PARAM_set_size_t(limit, INT_MAX) == 1;
}

// The generator has no state, so most of the functions that OpenSSL requires have nothing to do.
OSSL_ALGORITHM const* seeded_algorithms(void*, int operation, int* must_not_cache)
{
    static char context = 0;
    static OSSL_DISPATCH const functions[] = {
        dispatch_entry(
            OSSL_FUNC_RAND_NEWCTX,
            +[](void*, void*, OSSL_DISPATCH const*) -> void* { return &context; }),
        dispatch_entry(
            OSSL_FUNC_RAND_FREECTX, +[](void*) {}),
        dispatch_entry(
            OSSL_FUNC_RAND_INSTANTIATE, +[](void*, unsigned, int, unsigned char const*, std::size_t,
                                            OSSL_PARAM const*) { return 1; }),
        dispatch_entry(
            OSSL_FUNC_RAND_UNINSTANTIATE, +[](void*) { return 1; }),
        dispatch_entry(
            OSSL_FUNC_RAND_ENABLE_LOCKING, +[](void*) { return 1; }),
        dispatch_entry(OSSL_FUNC_RAND_GENERATE, &generate_seeded),
        dispatch_entry(OSSL_FUNC_RAND_GET_CTX_PARAMS, &describe_seeded),
        {}};
    static OSSL_ALGORITHM const algorithms[] = {{seeded_name, "provider=janus", functions, nullptr},
                                                {}};
    *must_not_cache = 0;
    return operation == OSSL_OP_RAND ? algorithms : nullptr;
}

int start_seeded_provider(OSSL_CORE_HANDLE const*, OSSL_DISPATCH const*,
                          OSSL_DISPATCH const** offered, void**)
{
    static OSSL_DISPATCH const functions[] = {
        dispatch_entry(OSSL_FUNC_PROVIDER_QUERY_OPERATION, &seeded_algorithms), {}};
    *offered = functions;
    return 1;
}

OSSL_LIB_CTX* make_seeded_library()
{
    OSSL_LIB_CTX* const library = OSSL_LIB_CTX_new();
    if (!library || OSSL_PROVIDER_add_builtin(library, seeded_name, &start_seeded_provider) != 1 ||
        !OSSL_PROVIDER_load(library, seeded_name) || !OSSL_PROVIDER_load(library, "default") ||
        RAND_set_DRBG_type(library, seeded_name, nullptr, nullptr, nullptr) != 1) {
        panic("", "OpenSSL refuses the simulator's random numbers; check its configuration", {});
    }
    return library;
}

} // namespace

OSSL_LIB_CTX* library_for_signing()
{
    Cell const* const cell = current().cell;
    if (cell == nullptr || cell->runtime->executor() == nullptr) {
        return nullptr;
    }
    static OSSL_LIB_CTX* const library = make_seeded_library(); // lasts as long as the process
    return library;
}

} // namespace janus::detail
