#pragma once
// Reports whether a page that was generated for one version of a program works with another. It
// reads the member `api` of the schemas, which transpiler/api/openapi.hpp specifies.
//
// A change is an error if the server would refuse or ignore what such a page sends, or if the page
// would miss or misread what it gets. Whatever clients can newly reach is a note.

#include <vector>

#include "schema_diff.hpp"

namespace janus::tool {

// Takes two arrays of schemas, and appends the differences to `found`.
void compare_apis(json::array const& older, json::array const& newer,
                  std::vector<Difference>& found);

} // namespace janus::tool
