#pragma once
// Decodes the runtime's own records and frames, which a newer Janus may have given more fields. The
// input may be untrusted. Any thread may call this function.

#include <janus/codec.hpp>

namespace janus::detail {

/// Decodes the result of `encode`, or returns nothing if it is malformed. Unlike `decode`, this
/// accepts unknown fields. A record with NewerFields keeps them, and any other skips them.
template <class T> Option<T> decode_record(std::string_view bytes)
{
    StateReader reader(bytes, Unknown::skip);
    Option<T> value;
    reader.read_field(1, value);
    Unit no_other_fields;
    reader.read_record(no_other_fields);
    return reader.failed() ? Option<T>() : std::move(value);
}

} // namespace janus::detail
