#include "parts/queries/row_columns.hpp"

#include <atomic>

#include <fmt/format.h>

#include "activation/rows/state_restoring.hpp"
#include "actor/failure.hpp"
#include "message/runtime.hpp"
#include "store/store_call.hpp"
#include "store/view/columns.hpp"

namespace janus::detail {

namespace {

// Returns the values that the row has, the parts of the key if `object` has them, and else nulls.
ColumnValues known_values_of(GrainView const& view, DetachedGrain const* object,
                             StoreColumns const& stored)
{
    ColumnValues values;
    if (object != nullptr) {
        object->expose(values);
    }
    auto const known = decode_columns(view, stored);
    values.resize(view.columns.size());
    for (std::size_t i = 0; i < values.size(); ++i) {
        if (view.columns[i].role != ColumnRole::key) {
            values[i] = known[i].value_or(ColumnValue());
        }
    }
    return values;
}

} // namespace

Task<ViewResult> call_view(Store& store, ViewRequest request)
{
    return call_store<ViewResult>([&store, request = std::move(request)](auto done) {
        store.features().views->use_view(request, std::move(done));
    });
}

Task<std::vector<LoadResult>> read_rows(GrainHost& host, GrainType const& type,
                                        std::vector<std::string> keys)
{
    struct Reads {
        std::vector<LoadResult> results;
        std::atomic<std::size_t> pending;
    };
    if (keys.empty()) {
        co_return std::vector<LoadResult>();
    }
    auto reading = call_store<std::vector<LoadResult>>([&](auto done) {
        auto const reads = std::make_shared<Reads>();
        reads->results.resize(keys.size());
        reads->pending = keys.size();
        for (std::size_t i = 0; i < keys.size(); ++i) {
            host.store().read({std::string(type.name), keys[i]},
                              [reads, i, done](LoadResult found) {
                                  reads->results[i] = std::move(found);
                                  if (--reads->pending == 0) {
                                      done(std::move(reads->results));
                                  }
                              });
        }
    });
    std::vector<LoadResult> results = co_await reading;
    co_return results;
}

StoreColumns compute_columns(GrainHost& host, GrainType const& type, std::string const& key,
                             StoreRow row)
{
    GrainView const& view = type.exposed->view;
    if (!row.has_fields()) {
        return {std::string(hidden_row)};
    }
    std::unique_ptr<DetachedGrain> object;
    try {
        object = type.exposed->make_detached(key);
        if (object == nullptr) {
            throw EscapedError(Error("StorageFailed", "its key has another type"));
        }
        restore_detached(type, row, *object);
    } catch (...) {
        host.outage().report_permanent(
            fmt::format("The backfill of {}{}", type.name, type.key_text(key)),
            {fmt::format("queries leave out a grain whose columns cannot be computed: {}.",
                         describe_failure(std::current_exception()).text)});
        merge_columns(row.columns,
                      encode_columns(view, known_values_of(view, object.get(), row.columns),
                                     failed_mark_value));
        return std::move(row.columns);
    }
    ColumnValues values;
    object->expose(values);
    StoreColumns columns = encode_columns(view, std::move(values));
    merge_columns(columns, row.columns);
    return columns;
}

} // namespace janus::detail
