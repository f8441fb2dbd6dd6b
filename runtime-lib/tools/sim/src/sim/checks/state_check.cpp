#include "sim/checks/state_check.hpp"

#include <algorithm>
#include <functional>
#include <set>
#include <vector>

#include <fmt/format.h>

#include "activation/incarnation.hpp"
#include "codec/change_log.hpp"
#include "codec/encoded_fields.hpp"
#include "commit/commit_queue.hpp"
#include "commit/grain_session.hpp"
#include "commit/grain_state.hpp"
#include "delivery/stored_posts.hpp"

namespace janus::detail {

namespace {

// Comparing a growing state at every commit would take quadratic time. An activation therefore has
// a budget, which is large enough that an ordinary test never exhausts it.
constexpr std::int64_t initial_check_budget_bytes = 4 << 20;
constexpr std::int64_t check_budget_bytes_per_commit = 256;

// The check must not change the grain, so it uses a copy of the unknown fields.
std::string encode_own_fields(GrainState const& state)
{
    UnknownFieldKeeper unknown = state.unknown;
    StateWriter writer;
    state.object->encode(writer);
    bool const is_refused = unknown.follow(writer.bytes()).has_value();
    return is_refused ? writer.take() : with_unknown_fields(writer.bytes(), unknown.fields());
}

// The posts precede the grain's own fields, and all other hidden fields follow them.
bool has_own_fields(std::string_view row, std::string_view fields)
{
    FieldCursor cursor(row);
    std::optional<EncodedPart> const first = cursor.next();
    return (first && first->tag == StoredPosts::tag ? cursor.rest() : row).starts_with(fields);
}

std::vector<std::string_view> sorted_elements_of(EncodedPart const& field)
{
    std::vector<std::string_view> elements;
    for (EncodedPart const& element : encoded_elements(field.content.value_or(""))) {
        elements.push_back(element.bytes);
    }
    std::ranges::sort(elements);
    return elements;
}

// Returns whether `test(tag, part)` is true for a field or an element of the value.
bool has_part(StatePart whole, std::function<bool(std::uint32_t, StatePart)> test)
{
    struct Search final : PartVisitor {
        void field(std::string_view name, void* value, WireType const& type) override
        {
            is_found = is_found || test(field_tag(name), {value, &type});
        }
        bool element(void* value, WireType const& type) override
        {
            field("", value, type);
            return true;
        }

        std::function<bool(std::uint32_t, StatePart)> test;
        bool is_found = false;
    } search;
    search.test = std::move(test);
    if (whole.type->show != nullptr && whole.type->variety != WireVariety::archived) {
        whole.type->show(whole.value, search);
    }
    return search.is_found;
}

bool holds_sorted_collection(std::uint32_t, StatePart part)
{
    return part.type->is_ordered || has_part(part, holds_sorted_collection);
}

// Finds the first of the fields that it is shown in which two encoded states differ.
class StateDifference final : public StateParts {
public:
    enum class Archives : std::uint8_t { compared, ignored };

    StateDifference(std::string_view left, std::string_view right,
                    Archives archives = Archives::compared)
        : left_(left), right_(right), archives_(archives)
    {}

    std::string field; // empty if the states are equal

private:
    void visit(std::uint32_t tag, StatePart part, char const* name) override
    {
        if (field.empty() && differs(left_, right_, tag, part)) {
            field = name;
        }
    }

    bool differs(std::string_view left_record, std::string_view right_record, std::uint32_t tag,
                 StatePart part) const
    {
        EncodedPart const left = find_encoded_field(left_record, tag);
        EncodedPart const right = find_encoded_field(right_record, tag);
        if (left.bytes == right.bytes) {
            return false;
        }
        if (part.type->form == WireForm::record && part.type->is_aggregate) {
            return has_part(part, [&](std::uint32_t inner, StatePart value) {
                return differs(left.content.value_or(""), right.content.value_or(""), inner, value);
            });
        }
        if (archives_ == Archives::ignored && may_hold_archive(left.bytes)) {
            return false;
        }
        // Changes append their elements, and a sorted collection orders them when it is loaded.
        if (has_part(part, holds_sorted_collection)) {
            return std::multiset(left.bytes.begin(), left.bytes.end()) !=
                   std::multiset(right.bytes.begin(), right.bytes.end());
        }
        return !part.type->is_ordered || sorted_elements_of(left) != sorted_elements_of(right);
    }

    std::string_view const left_;
    std::string_view const right_;
    Archives const archives_;
};

} // namespace

StateCheck::RowCopy& StateCheck::row_copy(GrainContext const& grain)
{
    LockGuard const guard(lock_);
    return rows_[{&grain.runtime(), &grain.type(), grain.key()}];
}

void StateCheck::on_restore(GrainContext const& grain, GrainState& state, StoreRow const& row)
{
    if (grain.type().persist == Persist::never) {
        return;
    }
    std::string const fields = encode_own_fields(state);
    // A row that needs defaults or a schema migration stands for the fields that it has yielded.
    row_copy(grain) = {.bytes = has_own_fields(row.bytes, fields) ? row.bytes : fields,
                       .write_id = row.write_id,
                       .budget_bytes = initial_check_budget_bytes};
    lock_.lock();
    auto const former = acknowledged_.extract({&grain.type(), grain.key()});
    lock_.unlock();
    if (former && former.mapped().write_id == row.write_id && former.mapped().fields != fields) {
        StateDifference difference(former.mapped().fields, fields,
                                   StateDifference::Archives::ignored);
        state.object->show(difference);
        report(grain, difference.field, "its next activation has not loaded");
    }
}

void StateCheck::on_erase(GrainContext const& grain, std::string_view initial)
{
    RowCopy& row = row_copy(grain);
    row.bytes = initial;
    row.source = RowCopy::Source::erased;
    LockGuard const guard(lock_);
    acknowledged_.erase({&grain.type(), grain.key()});
}

void StateCheck::on_commit(GrainContext const& grain, GrainState& state, Commit const& commit,
                           Occasion occasion)
{
    GrainActivation const& activation = activation_of(grain.cell());
    if (grain.type().has_session && occasion.has_effects && activation.is_in_use() &&
        !activation.incarnation().committer().is_atomic()) {
        compare_session(grain, state);
    }
    bool const is_last = grain.phase() == Phase::stopping;
    if (grain.type().persist == Persist::never ||
        !(commit.row || occasion.has_effects || is_last)) {
        return;
    }
    RowCopy& row = row_copy(grain);
    if (auto const& write = commit.row) {
        row.write_id = write->write_id;
        if (write->appends) {
            row.bytes += write->bytes.str();
        } else if (!write->erase) {
            row.bytes = write->bytes.str();
        }
        // An activation ignores the fields in a row that exists only for its posts.
        if (!write->erase && write->revision != no_fields_revision) {
            row.source = RowCopy::Source::written;
        }
    }
    row.budget_bytes += check_budget_bytes_per_commit;
    if (occasion.saves_fields && (row.budget_bytes > 0 || is_last) &&
        !activation.incarnation().committer().expiry().is_due()) {
        row.budget_bytes -= std::ssize(row.bytes);
        compare_with_row(grain, state, row, occasion.has_effects && activation.is_in_use());
    }
}

void StateCheck::compare_with_row(GrainContext const& grain, GrainState& state, RowCopy& row,
                                  bool has_effects)
{
    std::string fields = encode_own_fields(state);
    std::string stored = row.bytes;
    fold_changes(stored);
    if (!has_own_fields(stored, fields)) {
        StateDifference difference(fields, stored);
        state.object->show(difference);
        report(grain, difference.field, "it has not stored");
    }
    // An erased grain starts with new initial values, and so may one that has shown nothing.
    if (row.source == RowCopy::Source::written ||
        (row.source == RowCopy::Source::restored && has_effects)) {
        LockGuard const guard(lock_);
        acknowledged_[{&grain.type(), grain.key()}] = {row.write_id, std::move(fields)};
    }
}

// SessionCheck follows a session from its write to the next activation.
void StateCheck::compare_session(GrainContext const& grain, GrainState& state)
{
    GrainSession& session = *activation_of(grain.cell()).parts.find<GrainSession>();
    std::string const fields = session.encoded();
    if (fields != session.written()) {
        StateDifference difference(fields, session.written());
        state.object->show_session(difference);
        report(grain, difference.field, "it has not replicated");
    }
}

void StateCheck::on_inexact_undo(GrainContext const& grain)
{
    report(fmt::format("{} has kept a change of a turn that was undone", grain.text()));
}

void StateCheck::on_end(GrainContext const& grain)
{
    LockGuard const guard(lock_);
    rows_.erase({&grain.runtime(), &grain.type(), grain.key()});
}

void StateCheck::report(GrainContext const& grain, std::string_view field, std::string_view problem)
{
    if (field.empty()) {
        return;
    }
    report(
        fmt::format("{} has acknowledged a value of `{}` that {}", grain.text(), field, problem));
}

void StateCheck::report(std::string text)
{
    LockGuard const guard(lock_);
    if (report_) {
        std::exchange(report_, nullptr)(std::move(text));
    }
}

} // namespace janus::detail
