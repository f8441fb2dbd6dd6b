#pragma once
// `stored_field(name, value, key)` makes a name-value pair for `serialize` that is stored under
// `key` instead of `name`. The key is a former name of the field, or an explicit tag such as "#7".
// All archives except those of the codec see an ordinary name-value pair.

#include <string_view>

#include <boost/core/nvp.hpp>

namespace janus {

template <class T> struct StoredField : boost::serialization::nvp<T> {
    StoredField(char const* name, T& value, std::string_view key_)
        : boost::serialization::nvp<T>(name, value), key(key_)
    {}

    std::string_view key;
};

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

// Wraps a field that has no encoding, such as a function. An archive skips it, unless the archive
// overloads `operator&` for it because it must know that such a field exists.
template <class T> class LocalField {
public:
    explicit LocalField(T& value) : value_(value) {}
    T& value() const { return value_; }

private:
    T& value_;
};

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
