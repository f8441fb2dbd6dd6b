#pragma once
// ColumnWriter turns the fields of a grain into the values of its columns.

#include <janus/detail/store/column_value.hpp>
#include <janus/detail/wire/wire_type.hpp>

namespace janus::detail {

// A ColumnWriter is the argument of a grain's `janus_columns`, which calls it with the exposed
// fields.
class ColumnWriter {
public:
    // Appends the parts of `key`, which is a tuple, to `values`. `values` must outlive the writer.
    ColumnWriter(ColumnValues& values, void const* key, WireType const& key_type);

    // Appends one value for each field, in the order of the arguments.
    template <class... Fields> void operator()(Fields const&... fields)
    {
        (append(&fields, wire_type<Fields>), ...);
    }

private:
    void append(void const* field, WireType const& type);

    ColumnValues& values_;
};

} // namespace janus::detail
