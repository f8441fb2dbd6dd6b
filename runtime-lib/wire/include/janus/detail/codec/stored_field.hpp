#pragma once
// Wrappers for the fields that `serialize` passes to an archive: a field that is stored under
// another key, a secret field, and a field without an encoding. An archive that does not know the
// first two sees an ordinary name-value pair.

#include <string_view>

#include <boost/core/nvp.hpp>

namespace janus {

/// A name-value pair with the key under which the codecs encode it.
template <class T> struct StoredField : boost::serialization::nvp<T> {
    StoredField(char const* name, T& value, std::string_view key_)
        : boost::serialization::nvp<T>(name, value), key(key_)
    {}

    std::string_view key;
};

/// Makes a pair that is encoded under `key` instead of `name`. The key is a former name of the
/// field, or an explicit tag such as "#7".
template <class T> StoredField<T> stored_field(char const* name, T& value, std::string_view key)
{
    return StoredField<T>(name, value, key);
}

template <class T> struct SecretField : StoredField<T> {
    using StoredField<T>::StoredField;
};

/// Makes a name-value pair for `serialize` whose value is masked in all text that is derived from
/// the record, like that of a `@secret` field. It is encoded like any other field, under `key` if
/// that is given.
template <class T>
SecretField<T> secret_field(char const* name, T& value, std::string_view key = {})
{
    return SecretField<T>(name, value, key.empty() ? name : key);
}

/// Wraps a field that has no encoding, such as a function. An archive skips it, unless the archive
/// overloads `operator&` for it because it must know that such a field exists.
template <class T> class LocalField {
public:
    explicit LocalField(T& value) : value_(value) {}
    T& value() const { return value_; }

private:
    T& value_;
};

/// Makes a `LocalField` for `serialize`.
template <class T> LocalField<T> local_field(T& value)
{
    return LocalField<T>(value);
}

template <class Archive, class T>
    requires(!requires(Archive& archive, LocalField<T> const& field) { archive.operator&(field); })
Archive& operator&(Archive& archive, LocalField<T> const&)
{
    return archive;
}

} // namespace janus
