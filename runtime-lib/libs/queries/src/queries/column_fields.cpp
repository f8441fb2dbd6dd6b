// Converts between fields and column values through their WireTypes, and implements the grain part
// that writes the columns of the exposed fields with each commit.
#include "queries/column_fields.hpp"

#include <algorithm>
#include <limits>
#include <map>

#include <janus/detail/grain/column_writer.hpp>

#include "activation/incarnation.hpp"
#include "activation/part_kind.hpp"
#include "message/runtime.hpp"
#include "node/component.hpp"
#include "queries/backfill.hpp"
#include "queries/fill_progress.hpp"
#include "queries/query_admission.hpp"
#include "store/view/columns.hpp"
#include "wire/wire_values.hpp"

namespace janus::detail {

namespace {

// -- the conversions

bool is_u64(WireType const& type)
{
    return type.size == 8 && type.kind == WireKind::unsigned_number;
}

ColumnValue integer_column(void const* field, WireType const& type)
{
    u128 const bits = load_bits(field, type.size, type.kind == WireKind::signed_number);
    return type.size > 8  ? ColumnValue()
           : is_u64(type) ? ColumnValue(static_cast<std::uint64_t>(bits))
                          : ColumnValue(static_cast<std::int64_t>(bits));
}

void assign_float(void* field, WireType const& type, double number)
{
    if (type.size == sizeof(float)) {
        *static_cast<float*>(field) = static_cast<float>(number);
    } else {
        *static_cast<double*>(field) = number;
    }
}

bool read_enum_column(std::string const& key, void* field, WireType const& type)
{
    auto const cases = type.enumeration->cases;
    auto const found = std::ranges::find(cases, key, &EnumNames::Case::key);
    if (found != cases.end()) {
        store_bits(field, type.size, found->bits);
    }
    return found != cases.end();
}

} // namespace

ColumnValue to_column(void const* field, WireType const& type)
{
    switch (type.form) {
    case WireForm::boolean:
        return *static_cast<bool const*>(field);
    case WireForm::integer:
        return integer_column(field, type);
    case WireForm::floating:
        return type.size == sizeof(float) ? double{*static_cast<float const*>(field)}
                                          : *static_cast<double const*>(field);
    case WireForm::string:
        return static_cast<String const*>(field)->to_std();
    case WireForm::timestamp:
        return static_cast<Timestamp const*>(field)->micros();
    case WireForm::enumeration:
        for (EnumNames::Case const& known : type.enumeration->cases) {
            if (known.bits == load_bits(field, type.size)) {
                return std::string(known.key);
            }
        }
        return {};
    case WireForm::option:
        if (void const* const content = first_part(field, type)) {
            return to_column(content, *type.element);
        }
        return {};
    default:
        return {};
    }
}

bool from_column(ColumnValue const& value, void* field, WireType const& type)
{
    if (std::holds_alternative<std::monostate>(value)) {
        if (type.form == WireForm::floating) {
            assign_float(field, type, std::numeric_limits<double>::quiet_NaN());
        } else if (type.form == WireForm::option) {
            make_default(field, type, no_part);
        }
        return type.form == WireForm::floating || type.form == WireForm::option;
    }
    bool fits = true;
    switch (type.form) {
    case WireForm::boolean:
        *static_cast<bool*>(field) = std::get<bool>(value);
        return true;
    case WireForm::integer:
        store_bits(field, type.size,
                   is_u64(type) ? std::get<std::uint64_t>(value)
                                : static_cast<std::uint64_t>(std::get<std::int64_t>(value)));
        return integer_column(field, type) == value;
    case WireForm::floating:
        assign_float(field, type, std::get<double>(value));
        return true;
    case WireForm::string:
        *static_cast<String*>(field) = String(std::get<std::string>(value));
        return true;
    case WireForm::timestamp:
        *static_cast<Timestamp*>(field) =
            Timestamp::from_microseconds(std::get<std::int64_t>(value));
        return true;
    case WireForm::enumeration:
        return read_enum_column(std::get<std::string>(value), field, type);
    case WireForm::option:
        make_and_fill(field, type, 0,
                      [&](void* content) { fits = from_column(value, content, *type.element); });
        return fits;
    default:
        return false;
    }
}

// -- the part that adds the columns to a commit

namespace {

// One encoder for each grain type, which all its grains on the node share. It is thread-safe.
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
    static constexpr int rank = part_rank::columns;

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
    void attach(Runtime& runtime) const override
    {
        runtime.slots.emplace<ColumnEncoders>();
        runtime.slots.emplace<QueryAdmission>();
        runtime.slots.emplace<FillProgress>();
    }
    void add_problems(Runtime& runtime, std::vector<HealthProblem>& found) const override
    {
        runtime.get<FillProgress>().add_problems(found);
    }
    void start_background_work(GrainHost& host) const override { start_backfills(host); }
    void start_simulated_work(GrainHost& host) const override { start_backfills(host); }
};

} // namespace

// The code of every grain type with exposed fields calls ColumnWriter, which makes the linker add
// this file to the programs that need the part.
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
