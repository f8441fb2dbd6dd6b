//! Writes a description as OpenAPI 3.1, and as the JSON Schemas that `janusc schema diff` compares.
#pragma once

#include "api/description.hpp"

namespace janus::api {

/// Returns the OpenAPI document as indented JSON.
std::string openapi_text(Description const& description);

/// Returns the member `api` of the grain's schema, which has this form:
///
///   {name, prefix, retries: bool, key: [schema…],
///    cases: {name: {view: bool, arguments: schema, reply: schema}…}, schemas: {name: schema…}}
///
/// A `$ref` ends with a key of `schemas`, and the `title` of an alternative names its case.
std::string exposure_text(Description const& description, Grain const& grain);

} // namespace janus::api
