#include <map>

#include <janus/detail/grain/column_writer.hpp>

#include "activation/incarnation.hpp"
#include "activation/part_kind.hpp"
#include "message/runtime.hpp"
#include "node/component.hpp"
#include "queries/backfill.hpp"
#include "queries/column_fields.hpp"
#include "store/view/columns.hpp"
#include "wire/wire_values.hpp"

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
    void start_simulated_work(GrainHost& host) const override { start_backfills(host); }
};

} // namespace

// The code of every grain type with exposed fields calls ColumnWriter, which makes the linker add
// this file to exactly the programs that need the part.
JANUS_COMPONENT(queries)
{
    static constexpr ColumnsKind kind{};
    add_part_kind(kind);
}

ColumnWriter::ColumnWriter(ColumnValues& values, void const* key, WireType const& key_type)
    : values_(values)
{
    visit_fields(key, key_type, [&](WireField const& part) { append(part.value, part.type); });
}

void ColumnWriter::append(void const* field, WireType const& type)
{
    values_.push_back(to_column(field, type));
}

} // namespace janus::detail
