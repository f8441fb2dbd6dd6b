#pragma once
// A row that an earlier Janus has written has no layout. LayoutInference derives one from the
// schemas that programs have left in the store. Each node has one in a slot, and any thread may use
// it.

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include <janus/detail/grain/grain_base.hpp>
#include <janus/store.hpp>

#include "seams/lock.hpp"

namespace janus::detail {

struct InferredLayout {
    StoreStatus status = StoreStatus::done;
    StoreFailure failure = {};
    std::string layout = {}; ///< Is empty if the store has no schema of the row's revision.
};

/// Returns whether the row, as the store has returned it, lacks a layout that `type` would check.
bool lacks_layout(GrainType const& type, StoreRow const& row);

class LayoutInference {
public:
    explicit LayoutInference(Clock& clock) : clock_(clock) {}

    /// Infers the layout of a row that `lacks_layout` and is stored under `type_name`. Calls `done`
    /// as the store would. Reads the schemas again only for a row that is newer than the last read.
    void infer(Store& store, GrainType const& type, std::string_view type_name, StoreRow const& row,
               std::function<void(InferredLayout)> done);
    /// Calls `done`, as the store would, with whether an earlier Janus has run a type of this name.
    /// The result is empty if the store has failed.
    void find_earlier_janus(Store& store, std::string_view type_name,
                            std::function<void(std::optional<bool>)> done);

private:
    class Catalogue;

    std::shared_ptr<Catalogue> ensure_catalogue(Store& store, std::string_view type_name,
                                                Timestamp written_at);

    Clock& clock_;
    Lock lock_;
    std::map<std::string, std::shared_ptr<Catalogue>> catalogues_; // by the name of the type
};

} // namespace janus::detail
