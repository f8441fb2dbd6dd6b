#pragma once
// Converts values to and from the binary format that the store and the network use. It is safe to
// decode untrusted bytes. Any thread may call these functions.

#include <string>
#include <string_view>

#include <janus/detail/codec/state_reader.hpp>
#include <janus/detail/codec/state_writer.hpp>
#include <janus/option.hpp>

namespace janus {

/// Returns the encoding of `value`, or `none` if the value nests deeper than 64 levels.
template <class T> Option<std::string> encode(T const& value)
{
    StateWriter writer;
    writer.write_field(1, value);
    return writer.failed() ? Option<std::string>() : Option<std::string>(writer.take());
}

/// Decodes the result of `encode`. Returns `none` if `bytes` is not a valid encoding of a `T`, or
/// if it contains a field that `T` does not have.
template <class T> Option<T> decode(std::string_view bytes, Unknown policy = Unknown::skip)
{
    StateReader reader(bytes, policy);
    T value = reader.make<T>();
    bool const found = reader.read_single(value);
    return found ? Option<T>(std::move(value)) : Option<T>();
}

namespace detail {

/// Encodes the key of a grain. These bytes identify the grain's row and must never change, so enums
/// keep their numbers here. `janusc schema diff` rejects a change of these numbers.
template <class Key> Option<std::string> encode_key(Key const& key)
{
    StateWriter writer(Enums::by_number);
    writer.write_field(1, key);
    return writer.failed() ? Option<std::string>() : Option<std::string>(writer.take());
}

} // namespace detail

} // namespace janus
