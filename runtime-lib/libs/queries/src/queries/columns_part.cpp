#include "queries/columns_part.hpp"

#include <map>

#include "activation/incarnation.hpp"
#include "message/runtime.hpp"
#include "queries/backfill.hpp"
#include "store/view/columns.hpp"

namespace janus::detail {

namespace {

class ColumnEncoders {
public:
    ColumnEncoder const& ensure(GrainView const& view)
    {
        LockGuard const guard(lock_);
        return encoders_.try_emplace(&view, view).first->second;
    }

private:
    Lock lock_;
    std::map<GrainView const*, ColumnEncoder> encoders_;
};

class ColumnsPart final : public GrainPart {
public:
    static constexpr int rank = 60;

    explicit ColumnsPart(GrainActivation& grain)
        : grain_(grain),
          encoder_(grain.runtime().get<ColumnEncoders>().ensure(grain.type().exposed->view))
    {}

    void add_to_commit(Commit& commit) override
    {
        if (commit.row && !commit.row->erase) {
            GrainView const& view = grain_.type().exposed->view;
            ColumnValues values;
            values.reserve(view.columns.size());
            grain_.incarnation().state().object->expose(values);
            commit.row->columns = encoder_.encode(std::move(values));
        }
    }

private:
    GrainActivation& grain_;
    ColumnEncoder const& encoder_;
};

class ColumnsKind final : public PartKind {
public:
    GrainPart& ensure(GrainActivation& grain) const override
    {
        return grain.parts.ensure<ColumnsPart>(grain);
    }
    bool belongs_to(GrainType const& type) const override { return type.exposed != nullptr; }
    void attach(Runtime& runtime) const override { runtime.slots.emplace<ColumnEncoders>(); }
    void start_background_work(GrainHost& host) const override { start_backfills(host); }
};

} // namespace

PartKind const& columns_kind()
{
    static constexpr ColumnsKind kind{};
    return kind;
}

} // namespace janus::detail
