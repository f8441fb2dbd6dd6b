#include "parts/queries/columns_part.hpp"

#include "activation/incarnation.hpp"
#include "store/view/columns.hpp"

namespace janus::detail {

namespace {

class ColumnsPart final : public GrainPart {
public:
    static constexpr int rank = 60;

    explicit ColumnsPart(GrainActivation& grain) : grain_(grain) {}

    void add_to_commit(Commit& commit) override
    {
        if (commit.row && !commit.row->erase) {
            GrainView const& view = grain_.type().exposed->view;
            ColumnValues values;
            values.reserve(view.columns.size());
            grain_.incarnation().state().object->expose(values);
            commit.row->columns = encode_columns(view, std::move(values));
        }
    }

private:
    GrainActivation& grain_;
};

class ColumnsKind final : public PartKind {
public:
    GrainPart& ensure(GrainActivation& grain) const override
    {
        return grain.parts.ensure<ColumnsPart>(grain);
    }
    bool belongs_to(GrainType const& type) const override { return type.exposed != nullptr; }
};

} // namespace

PartKind const& columns_kind()
{
    static constexpr ColumnsKind kind{};
    return kind;
}

} // namespace janus::detail
