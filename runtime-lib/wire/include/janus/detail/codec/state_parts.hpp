#pragma once
// StateParts is an archive that lists the top-level fields of a state with their types, so that a
// commit can look into each of them. Not thread-safe.

#include <cstdint>
#include <memory>

#include <janus/detail/codec/state_writer.hpp>

namespace janus::detail {

/// A value inside a state. It is valid until the state changes.
struct StatePart {
    void* value;
    WireType const* type;
};

/// The archive. A subclass implements `visit`, which receives each field.
class StateParts {
public:
    using is_saving = std::true_type;
    using is_loading = std::false_type;

    /// Says whose field is being shown, and with that how a change of the field is undone.
    enum class Owner : std::uint8_t {
        program,    ///< The changed parts of the field are restored in place.
        runtime,    ///< The runtime decodes the field again.
        bookkeeping ///< The field keeps its value.
    };
    Owner owner = Owner::program;

    template <class T> StateParts& operator&(boost::serialization::nvp<T> const& field)
    {
        show(field_tag(field.name()), field.const_value(), field.name());
        return *this;
    }
    template <class T> StateParts& operator&(StoredField<T> const& field)
    {
        show(field_tag(field.key), field.const_value(), field.name());
        return *this;
    }

    /// Visits the field `tag`.
    template <class T> void show(std::uint32_t tag, T const& value, char const* name = "")
    {
        if (static_cast<void const*>(std::addressof(value)) != constant_) {
            visit(tag, {const_cast<T*>(std::addressof(value)), &stored_type<T>()}, name);
        }
    }

    /// Leaves out a field that can no longer change, so that no commit has to encode it. The first
    /// time, that changes the set of parts, and so causes a snapshot which includes the field.
    void skip_constant(void const* field) { constant_ = field; }

    virtual void visit(std::uint32_t tag, StatePart part, char const* name) = 0;

protected:
    ~StateParts() = default;

private:
    void const* constant_ = nullptr;
};

} // namespace janus::detail
