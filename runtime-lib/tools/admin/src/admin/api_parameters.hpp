#pragma once
// ApiParameters reads the parameters of a request from its query or its form. Its methods throw
// ApiError or schema::Problem for a parameter that is missing or invalid.

#include <string>
#include <vector>

#include <janus/http.hpp>
#include <janus/store.hpp>

namespace janus::detail {

class GrainHost;
struct GrainType;

class ApiParameters {
public:
    explicit ApiParameters(HttpRequest const& request) : request_(request) {}

    bool has(char const* name) const { return !values(name).empty(); }
    std::string text(char const* name) const;
    std::int64_t number(char const* name) const;
    /// Returns the grain type that `type` names.
    GrainType const& grain_type(GrainHost const& host) const;
    /// Returns the grain that `type` names together with either `id`, or one `key` for each part of
    /// the key. The program has the type of the result, and can read its key.
    StoreKey grain(GrainHost const& host) const;

private:
    std::vector<std::string> values(char const* name) const;

    HttpRequest const& request_;
};

} // namespace janus::detail
