#include "semantics/exhaustiveness/exhaustiveness.hpp"

#include "semantics/exhaustiveness/pattern_constructors.hpp"

#include <algorithm>
#include <utility>

namespace janus::semantics {

namespace {

constexpr std::size_t max_shown_witnesses = 5;
/// Deciding is exponential in the worst case. Past this many steps a match counts as incomplete
/// and its arms as reachable; a thousand arms of literals need a few thousand.
constexpr int step_limit = 20'000;

using Row = std::vector<Pattern const*>;
/// An example of an unmatched value, as the text of one pattern for each column.
using Witness = std::vector<std::string>;

/// Returns the row with its first pattern replaced by the patterns in `first`.
Row replace_first(Row const& row, Row first)
{
    first.insert(first.end(), row.begin() + 1, row.end());
    return first;
}

/// Appends one row for every alternative of an `a | b` in the first column.
void expand(Row const& row, std::vector<Row>& rows)
{
    Pattern const* first = strip_bindings(row[0]);
    if (!first || first->kind != PatternKind::either) {
        rows.push_back(replace_first(row, {first}));
        return;
    }
    for (Pattern const* alternative : as<ManyPattern>(*first).elements) {
        expand(replace_first(row, {alternative}), rows);
    }
}

class WitnessSearch {
public:
    explicit WitnessSearch(TypeRef scrutinee) : scrutinee_(scrutinee) {}

    /// Returns at most `limit` values that match `wanted` and none of `rows`. An empty result means
    /// that `wanted` is not useful.
    std::vector<Witness> run(std::vector<Row> const& rows, Row const& wanted, std::size_t limit)
    {
        first_type_ = scrutinee_;
        return find(rows, wanted, limit);
    }

private:
    std::vector<Witness> find(std::vector<Row> const& rows, Row const& wanted, std::size_t limit);
    std::vector<Witness> find_for(Pattern const* first, std::vector<Row> const& rows,
                                  Row const& wanted, std::size_t limit);
    std::vector<Witness> find_under(Constructor const& constructor, TypeRef type,
                                    std::vector<Row> const& rows, Row const& wanted,
                                    std::size_t limit);

    TypeRef scrutinee_;
    // The type of the outermost column, until that column is split. It is kept so that the column
    // is split even if all its patterns are `_`.
    TypeRef first_type_ = nullptr;
    int steps_ = 0;
};

void add(std::vector<Witness>& found, std::vector<Witness> more, std::size_t limit)
{
    for (Witness& witness : more) {
        if (found.size() >= limit) {
            return;
        }
        if (std::find(found.begin(), found.end(), witness) == found.end()) {
            found.push_back(std::move(witness));
        }
    }
}

std::vector<Witness> WitnessSearch::find(std::vector<Row> const& rows, Row const& wanted,
                                         std::size_t limit)
{
    if (wanted.empty()) {
        return rows.empty() ? std::vector<Witness>{Witness{}} : std::vector<Witness>{};
    }
    if (++steps_ > step_limit) {
        return {Witness(wanted.size(), "_")};
    }
    std::vector<Row> expanded;
    for (Row const& row : rows) {
        expand(row, expanded);
    }
    std::vector<Row> alternatives;
    expand(wanted, alternatives);
    std::vector<Witness> found;
    for (Row const& alternative : alternatives) {
        add(found, find_for(alternative[0], expanded, alternative, limit), limit);
    }
    return found;
}

/// Continues `find` once the first column has no alternatives left.
std::vector<Witness> WitnessSearch::find_for(Pattern const* first, std::vector<Row> const& rows,
                                             Row const& wanted, std::size_t limit)
{
    std::vector<Pattern const*> column;
    if (first) {
        column.push_back(first);
    }
    for (Row const& row : rows) {
        if (row[0]) {
            column.push_back(row[0]);
        }
    }
    TypeRef type = std::exchange(first_type_, nullptr);
    if (!type && !column.empty()) {
        type = column[0]->type;
    }
    std::vector<Constructor> constructors;
    if (type) {
        constructors = split(type, column);
    } else {
        constructors = {{.kind = Constructor::Kind::other}};
    }

    std::vector<Witness> found;
    for (Constructor const& constructor : constructors) {
        if (found.size() >= limit) {
            break;
        }
        if (!first || covers(*first, constructor)) {
            add(found, find_under(constructor, type, rows, wanted, limit), limit);
        }
    }
    return found;
}

/// Continues `find` for the values whose first column was built by `constructor`.
std::vector<Witness> WitnessSearch::find_under(Constructor const& constructor, TypeRef type,
                                               std::vector<Row> const& rows, Row const& wanted,
                                               std::size_t limit)
{
    auto specialise = [&](Row const& row) {
        return replace_first(row, row[0] ? parts(*row[0], constructor)
                                         : Row(constructor.arity, nullptr));
    };
    std::vector<Row> remaining;
    for (Row const& row : rows) {
        if (!row[0] || covers(*row[0], constructor)) {
            remaining.push_back(specialise(row));
        }
    }
    std::vector<Witness> found = find(remaining, specialise(wanted), limit);
    for (Witness& witness : found) {
        auto end = witness.begin() + static_cast<std::ptrdiff_t>(constructor.arity);
        std::string text = pattern_text(type, constructor, {witness.begin(), end});
        witness.erase(witness.begin(), end);
        witness.insert(witness.begin(), std::move(text));
    }
    return found;
}

/// Returns the case if the pattern matches every value of one case, and null otherwise.
Case const* whole_case(Pattern const* pattern)
{
    if (!pattern || pattern->kind != PatternKind::case_) {
        return nullptr;
    }
    auto const& made = as<CasePattern>(*pattern);
    bool const whole = std::all_of(made.elements.begin(), made.elements.end(),
                                   [](Pattern const* element) { return !strip_bindings(element); });
    return whole ? made.case_ : nullptr;
}

/// A fast path for simple matches. Returns true if the pattern matches a whole case that no earlier
/// arm mentions, so that the arm is certainly reachable.
bool clearly_reached(std::vector<Row> const& before, Pattern const* pattern)
{
    Pattern const* const wanted = strip_bindings(pattern);
    Case const* const case_ = whole_case(wanted);
    if (!case_) {
        return !wanted && before.empty();
    }
    return std::all_of(before.begin(), before.end(), [&](Row const& row) {
        Pattern const* other = strip_bindings(row[0]);
        return other && other->kind == PatternKind::case_ && as<CasePattern>(*other).case_ != case_;
    });
}

/// A fast path for simple matches. Returns true if one row matches everything, or if every case has
/// a row that matches all its values.
bool clearly_complete(TypeRef scrutinee, std::vector<Row> const& rows)
{
    std::vector<Case const*> cases;
    for (Row const& row : rows) {
        Pattern const* pattern = strip_bindings(row[0]);
        if (!pattern) {
            return true;
        }
        if (Case const* case_ = whole_case(pattern);
            case_ && std::find(cases.begin(), cases.end(), case_) == cases.end()) {
            cases.push_back(case_);
        }
    }
    TypeRef const type = matched_type(scrutinee);
    return type->kind == TypeKind::variants && type->variants->kind != VariantsKind::flags &&
           cases.size() == type->variants->cases.size();
}

} // namespace

bool has_pattern_error(Pattern const& pattern)
{
    if (pattern.type->kind == TypeKind::error) {
        return true;
    }
    if (pattern.kind == PatternKind::binding) {
        Pattern const* const inner = as<BindingPattern>(pattern).inner;
        return inner && has_pattern_error(*inner);
    }
    bool const holds = pattern.kind == PatternKind::either || pattern.kind == PatternKind::tuple ||
                       pattern.kind == PatternKind::some || pattern.kind == PatternKind::ok ||
                       pattern.kind == PatternKind::error;
    if (!holds) {
        return false;
    }
    auto const& parts = as<ManyPattern>(pattern).elements;
    return std::any_of(parts.begin(), parts.end(),
                       [](Pattern const* part) { return has_pattern_error(*part); });
}

Coverage check_coverage(TypeRef scrutinee, std::vector<ArmPattern> const& arms)
{
    Coverage coverage;
    std::vector<Row> certain;
    WitnessSearch reachability{scrutinee};
    for (std::size_t i = 0; i < arms.size(); ++i) {
        Row row{arms[i].pattern};
        if (!clearly_reached(certain, row[0]) && reachability.run(certain, row, 1).empty()) {
            coverage.unreachable.push_back(i);
        }
        if (!arms[i].has_guard && !is_opaque(*arms[i].pattern)) {
            certain.push_back(std::move(row));
        }
    }
    if (clearly_complete(scrutinee, certain)) {
        return coverage;
    }
    auto missing = WitnessSearch{scrutinee}.run(certain, {nullptr}, max_shown_witnesses + 1);
    for (Witness const& witness : missing) {
        coverage.missing.push_back(witness[0]);
    }
    if (coverage.missing.size() > max_shown_witnesses) {
        coverage.missing.back() = "…";
    }
    return coverage;
}

} // namespace janus::semantics
