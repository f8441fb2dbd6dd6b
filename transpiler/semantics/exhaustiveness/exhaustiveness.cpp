// Implements the usefulness algorithm, and writes the values that no arm matches as patterns.

#include "semantics/exhaustiveness/exhaustiveness.hpp"

#include <bit>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <optional>
#include <set>
#include <utility>

namespace janus::semantics {

TypeRef matched_type(TypeRef type)
{
    while (type && (type->kind == TypeKind::reference || type->kind == TypeKind::unique)) {
        type = type->arguments[0];
    }
    return type;
}

namespace {

// -- literals
// Integers and characters are compared as intervals, and strings, bytes and floats as keys.

/// An integer of any type, biased so that signed values also sort correctly as unsigned numbers.
__extension__ typedef unsigned __int128 SortableInteger;

struct Interval {
    SortableInteger low;
    SortableInteger high;
    bool empty;
};

SortableInteger bit(int position)
{
    return SortableInteger{1} << position;
}

SortableInteger sortable(TypeRef type, SortableInteger bits)
{
    return is_signed_integer(type) ? bits ^ bit(127) : bits;
}

/// A literal without conversions, and whether it is negated.
struct Literal {
    Expr const* value;
    bool negative = false;
};

Literal literal_of(Expr const* value)
{
    Literal literal{value};
    while (true) {
        if (literal.value->kind == ExprKind::convert) {
            literal.value = as<Convert>(*literal.value).operand;
        } else if (literal.value->kind == ExprKind::unary &&
                   as<Unary>(*literal.value).op == UnaryOp::negate) {
            literal.value = as<Unary>(*literal.value).operand;
            literal.negative = !literal.negative;
        } else {
            return literal;
        }
    }
}

bool is_ordinal(TypeRef type)
{
    return is_integer(type) || type->kind == TypeKind::character;
}

SortableInteger min_ordinal(TypeRef type)
{
    if (!is_signed_integer(type)) {
        return 0;
    }
    return bit(127) - bit(integer_bits(type) - 1);
}

SortableInteger max_ordinal(TypeRef type)
{
    if (type->kind == TypeKind::character) {
        return 0x10FFFF;
    }
    if (is_signed_integer(type)) {
        return bit(127) + (bit(integer_bits(type) - 1) - 1);
    }
    return integer_bits(type) == 128 ? ~SortableInteger{0} : bit(integer_bits(type)) - 1;
}

/// Returns the value of an integer, character or boolean literal, and nothing for other values.
std::optional<SortableInteger> ordinal(TypeRef type, Expr const* value)
{
    Literal literal = literal_of(value);
    if (literal.value->kind != ExprKind::integer && literal.value->kind != ExprKind::boolean) {
        return std::nullopt;
    }
    auto const& integer = as<Integer>(*literal.value);
    SortableInteger bits = (SortableInteger{integer.high} << 64) | integer.low;
    return sortable(type, literal.negative ? -bits : bits);
}

/// Returns a key that is equal for equal string, bytes or float literals, and nothing otherwise.
std::optional<std::string> text_key(Expr const* value)
{
    Literal literal = literal_of(value);
    switch (literal.value->kind) {
    case ExprKind::string:
    case ExprKind::bytes:
        return std::string{as<Text>(*literal.value).value};
    case ExprKind::floating: {
        double number = as<Floating>(*literal.value).value;
        if (number == 0) { // minus zero is the same value
            number = 0;
        }
        return std::to_string(std::bit_cast<std::uint64_t>(literal.negative ? -number : number));
    }
    default:
        return std::nullopt;
    }
}

/// Returns the integers that a literal or range pattern covers, or nothing if they are unknown.
std::optional<Interval> interval_of(TypeRef type, Pattern const& pattern)
{
    if (pattern.kind != PatternKind::literal && pattern.kind != PatternKind::not_literal &&
        pattern.kind != PatternKind::range) {
        return std::nullopt;
    }
    auto const& literal = as<LiteralPattern>(pattern);
    auto low = ordinal(type, literal.value);
    if (!low) {
        return std::nullopt;
    }
    if (pattern.kind != PatternKind::range) {
        return Interval{*low, *low, /*empty=*/false};
    }
    auto high = literal.high ? ordinal(type, literal.high) : std::nullopt;
    if (!high) {
        return std::nullopt;
    }
    if (literal.exclusive ? *high <= *low : *high < *low) {
        return Interval{*low, *low, /*empty=*/true};
    }
    return Interval{*low, literal.exclusive ? *high - 1 : *high, /*empty=*/false};
}

bool is_null(Expr const* value)
{
    return literal_of(value).value->kind == ExprKind::none;
}

/// Returns whether the pattern is a bit pattern, or a literal or range that the check cannot model.
bool is_opaque_leaf(Pattern const& pattern)
{
    if (pattern.kind == PatternKind::case_) { // A handler's error is a part of `AskError.Failed`.
        return as<CasePattern>(pattern).error && pattern.type->kind == TypeKind::variants;
    }
    if (pattern.kind == PatternKind::bits) {
        return true;
    }
    if (pattern.kind != PatternKind::literal && pattern.kind != PatternKind::not_literal &&
        pattern.kind != PatternKind::range) {
        return false;
    }
    auto const& literal = as<LiteralPattern>(pattern);
    TypeRef type = matched_type(pattern.type);
    if (is_ordinal(type)) {
        return !interval_of(type, pattern);
    }
    if (pattern.kind == PatternKind::range) {
        return true;
    }
    return !is_null(literal.value) && !text_key(literal.value) &&
           !(type->kind == TypeKind::boolean && ordinal(type, literal.value));
}

// -- constructors
// Splits a type into the constructors that the patterns of one column distinguish: the cases of an
// enum, the intervals between the integers mentioned, or the lengths of a list.

/// A set of values that all patterns of a column treat alike.
struct Constructor {
    enum class Kind : std::uint8_t {
        whole, // the only constructor of a tuple or a struct
        truth, // a boolean; `low` is 0 or 1
        case_,
        none,
        some,
        ok,
        error,
        interval, // low to high, both included
        text,     // string, bytes, float
        length,   // lists of `arity` elements, or of at least that many if `open`
        other,    // everything the column does not mention
    };
    Kind kind{};
    std::size_t arity = 0;
    Case const* case_ = nullptr;
    Variants const* variants = nullptr; // the type that declares `case_`
    SortableInteger low = 0;
    SortableInteger high = 0;
    std::string key{};
    bool open = false;
};

using Kind = Constructor::Kind;
using Column = std::vector<Pattern const*>;

std::vector<Constructor> split_ordinals(TypeRef type, Column const& column)
{
    SortableInteger last = max_ordinal(type);
    std::set<SortableInteger> starts{min_ordinal(type)};
    for (Pattern const* pattern : column) {
        auto interval = interval_of(type, *pattern);
        if (!interval || interval->empty) {
            continue;
        }
        starts.insert(interval->low);
        if (interval->high < last) {
            starts.insert(interval->high + 1);
        }
    }
    std::vector<Constructor> constructors;
    for (auto start = starts.begin(); start != starts.end(); ++start) {
        auto next = std::next(start);
        constructors.push_back({.kind = Kind::interval,
                                .low = *start,
                                .high = next == starts.end() ? last : *next - 1});
    }
    return constructors;
}

std::vector<Constructor> split_texts(Column const& column)
{
    std::vector<Constructor> constructors;
    std::set<std::string> seen;
    for (Pattern const* pattern : column) {
        if (pattern->kind != PatternKind::literal && pattern->kind != PatternKind::not_literal) {
            continue;
        }
        auto key = text_key(as<LiteralPattern>(*pattern).value);
        if (key && seen.insert(*key).second) {
            constructors.push_back({.kind = Kind::text, .key = *key});
        }
    }
    constructors.push_back({.kind = Kind::other});
    return constructors;
}

/// Splits lists by length. One open constructor represents all lengths that no pattern
/// distinguishes.
std::vector<Constructor> split_lengths(TypeRef type, Column const& column)
{
    if (type->kind == TypeKind::array) {
        return {{.kind = Kind::length, .arity = static_cast<std::size_t>(type->number)}};
    }
    std::size_t enough = 0;
    for (Pattern const* pattern : column) {
        if (pattern->kind != PatternKind::list) {
            continue;
        }
        auto const& list = as<ListPattern>(*pattern);
        std::size_t const named = list.front.size() + list.back.size();
        enough = std::max(enough, list.has_rest ? named : named + 1);
    }
    std::vector<Constructor> constructors;
    for (std::size_t length = 0; length <= enough; ++length) {
        constructors.push_back({.kind = Kind::length, .arity = length, .open = length == enough});
    }
    return constructors;
}

void add_cases(TypeRef type, std::vector<Constructor>& constructors)
{
    for (Case const& case_ : type->variants->cases) {
        constructors.push_back({.kind = Kind::case_,
                                .arity = case_.fields.size(),
                                .case_ = &case_,
                                .variants = type->variants});
    }
    if (type->variants->kind == VariantsKind::flags) { // any combination is a value
        constructors.push_back({.kind = Kind::other});
    }
}

/// Splits the open type `Error` into the cases that the column mentions, and all other errors.
std::vector<Constructor> split_open_errors(Column const& column)
{
    std::vector<Constructor> constructors;
    std::set<Case const*> seen;
    for (Pattern const* pattern : column) {
        if (pattern->kind != PatternKind::case_) {
            continue;
        }
        auto const& made = as<CasePattern>(*pattern);
        if (seen.insert(made.case_).second) {
            constructors.push_back({.kind = Kind::case_,
                                    .arity = made.case_->fields.size(),
                                    .case_ = made.case_,
                                    .variants = made.error ? made.error->variants : nullptr});
        }
    }
    constructors.push_back({.kind = Kind::other});
    return constructors;
}

/// Splits a struct according to its patterns: by length for a list, by literal for a string, and
/// otherwise not at all.
std::vector<Constructor> split_by_patterns(TypeRef type, Column const& column)
{
    for (Pattern const* pattern : column) {
        if (pattern->kind == PatternKind::list) {
            return split_lengths(type, column);
        }
        if (pattern->kind == PatternKind::structure && type->kind == TypeKind::structure) {
            return {{.kind = Kind::whole, .arity = type->structure->fields.size()}};
        }
    }
    return split_texts(column);
}

NodeList<Pattern* const> elements_of(Pattern const& pattern)
{
    switch (pattern.kind) {
    case PatternKind::case_:
        return as<CasePattern>(pattern).elements;
    case PatternKind::structure:
        return as<StructPattern>(pattern).elements;
    case PatternKind::tuple:
    case PatternKind::some:
    case PatternKind::ok:
    case PatternKind::error:
    case PatternKind::either:
        return as<ManyPattern>(pattern).elements;
    default:
        return {};
    }
}

bool literal_covers(Pattern const& pattern, Constructor const& constructor)
{
    Expr const* value = as<LiteralPattern>(pattern).value;
    TypeRef type = matched_type(pattern.type);
    switch (constructor.kind) {
    case Kind::truth:
        return ordinal(type, value) == constructor.low;
    case Kind::none:
        return is_null(value);
    case Kind::text:
        return text_key(value) == constructor.key;
    case Kind::interval: {
        auto interval = interval_of(type, pattern);
        return interval && !interval->empty && interval->low <= constructor.low &&
               constructor.high <= interval->high;
    }
    default:
        return false;
    }
}

bool list_covers(ListPattern const& list, Constructor const& constructor)
{
    if (constructor.kind != Kind::length) {
        return false;
    }
    std::size_t named = list.front.size() + list.back.size();
    return list.has_rest ? constructor.arity >= named
                         : constructor.arity == named && !constructor.open;
}

/// Returns the pattern inside any bindings. Returns null for a wildcard and for an opaque leaf.
Pattern const* strip_bindings(Pattern const* pattern)
{
    while (pattern && pattern->kind == PatternKind::binding) {
        pattern = as<BindingPattern>(*pattern).inner;
    }
    if (!pattern || pattern->kind == PatternKind::wildcard || is_opaque_leaf(*pattern)) {
        return nullptr;
    }
    return pattern;
}

/// Returns whether the pattern depends on a value that is unknown at compile time or not modelled.
/// Such a pattern may match any value, but is not certain to match one.
bool is_opaque(Pattern const& pattern)
{
    if (is_opaque_leaf(pattern)) {
        return true;
    }
    auto opaque = [](Pattern const* element) { return element && is_opaque(*element); };
    if (pattern.kind == PatternKind::binding) {
        return opaque(as<BindingPattern>(pattern).inner);
    }
    if (pattern.kind == PatternKind::list) {
        auto const& list = as<ListPattern>(pattern);
        return std::ranges::any_of(list.front, opaque) || std::ranges::any_of(list.back, opaque);
    }
    auto elements = elements_of(pattern);
    return std::ranges::any_of(elements, opaque);
}

/// Returns all constructors of a type, split finely enough for the patterns of the column. The
/// patterns must be results of `strip_bindings`.
std::vector<Constructor> split(TypeRef type, Column const& column)
{
    type = matched_type(type);
    std::vector<Constructor> constructors;
    switch (type->kind) {
    case TypeKind::boolean:
        return {{.kind = Kind::truth, .low = 1}, {.kind = Kind::truth, .low = 0}};
    case TypeKind::option:
        return {{.kind = Kind::some, .arity = 1}, {.kind = Kind::none}};
    case TypeKind::result:
        return {{.kind = Kind::ok, .arity = 1}, {.kind = Kind::error, .arity = 1}};
    case TypeKind::tuple:
        return {{.kind = Kind::whole, .arity = type->arguments.size()}};
    case TypeKind::open_error:
        return split_open_errors(column);
    case TypeKind::variants:
        add_cases(type, constructors);
        return constructors;
    case TypeKind::one_of:
        for (TypeRef protocol : type->arguments) {
            add_cases(protocol, constructors);
        }
        return constructors;
    default:
        return is_ordinal(type) ? split_ordinals(type, column) : split_by_patterns(type, column);
    }
}

/// Returns whether the pattern matches values of the constructor.
bool covers(Pattern const& pattern, Constructor const& constructor)
{
    switch (pattern.kind) {
    case PatternKind::literal:
    case PatternKind::range:
        return literal_covers(pattern, constructor);
    case PatternKind::not_literal:
        return !literal_covers(pattern, constructor);
    case PatternKind::tuple:
    case PatternKind::structure:
        return constructor.kind == Kind::whole;
    case PatternKind::case_:
        return constructor.kind == Kind::case_ &&
               as<CasePattern>(pattern).case_ == constructor.case_;
    case PatternKind::some:
        return constructor.kind == Kind::some;
    case PatternKind::none:
        return constructor.kind == Kind::none;
    case PatternKind::ok:
        return constructor.kind == Kind::ok;
    case PatternKind::error:
        return constructor.kind == Kind::error;
    case PatternKind::list:
        return list_covers(as<ListPattern>(pattern), constructor);
    default:
        return true;
    }
}

/// Returns the subpatterns for the parts of the constructor. A null element matches everything.
std::vector<Pattern const*> parts(Pattern const& pattern, Constructor const& constructor)
{
    std::vector<Pattern const*> found(constructor.arity, nullptr);
    if (pattern.kind == PatternKind::list) {
        auto const& list = as<ListPattern>(pattern);
        std::copy(list.front.begin(), list.front.end(), found.begin());
        std::copy_backward(list.back.begin(), list.back.end(), found.end());
        return found;
    }
    auto elements = elements_of(pattern);
    std::copy_n(elements.begin(), std::min(elements.size(), found.size()), found.begin());
    return found;
}

// -- patterns as text

bool all_wildcards(std::vector<std::string> const& parts)
{
    return std::ranges::all_of(parts, [](auto const& part) { return part == "_"; });
}

std::string joined(std::vector<std::string> const& parts)
{
    return fmt::format("{}", fmt::join(parts, ", "));
}

/// Formats fields as `{ x: 0, .. }`, leaving out those that are wildcards.
template <class Fields> std::string record(Fields const& fields, std::vector<std::string> parts)
{
    std::vector<std::string> shown;
    for (std::size_t i = 0; i < parts.size(); ++i) {
        if (parts[i] != "_") {
            shown.push_back(fmt::format("{}: {}", fields[i].name, parts[i]));
        }
    }
    if (shown.size() < parts.size()) {
        shown.push_back("..");
    }
    return "{ " + joined(shown) + " }";
}

std::string case_text(Constructor const& constructor, std::vector<std::string> const& parts)
{
    Case const& case_ = *constructor.case_;
    std::string text = constructor.variants ? std::string{constructor.variants->name} : "Error";
    text += "." + std::string{case_.name};
    if (all_wildcards(parts)) { // The name alone matches any payload.
        return text;
    }
    return case_.tuple ? fmt::format("{}({})", text, joined(parts))
                       : fmt::format("{} {}", text, record(case_.fields, parts));
}

std::string decimal(SortableInteger magnitude)
{
    std::string digits;
    do {
        digits.insert(digits.begin(), static_cast<char>('0' + static_cast<int>(magnitude % 10)));
        magnitude /= 10;
    } while (magnitude != 0);
    return digits;
}

std::string number_text(TypeRef type, SortableInteger value)
{
    SortableInteger zero = is_signed_integer(type) ? SortableInteger{1} << 127 : 0;
    return value < zero ? "-" + decimal(zero - value) : decimal(value - zero);
}

/// Formats an interval. One that reaches a limit of its type is shown as `_`, because the
/// programmer will want to cover it with a wildcard.
std::string interval_text(TypeRef type, Constructor const& interval)
{
    if (interval.low == min_ordinal(type) || interval.high == max_ordinal(type)) {
        return "_";
    }
    if (type->kind == TypeKind::character) {
        bool plain = interval.low == interval.high && interval.low > ' ' && interval.low < 0x7F;
        return plain ? fmt::format("'{}'", static_cast<char>(interval.low)) : "_";
    }
    std::string low = number_text(type, interval.low);
    return interval.low == interval.high
               ? low
               : fmt::format("{}..{}", low, number_text(type, interval.high));
}

/// Formats the constructor as a pattern, given the texts of its parts.
std::string pattern_text(TypeRef type, Constructor const& constructor,
                         std::vector<std::string> const& parts)
{
    type = matched_type(type);
    switch (constructor.kind) {
    case Kind::whole:
        if (type->kind == TypeKind::tuple) {
            return fmt::format("({})", joined(parts));
        }
        return all_wildcards(parts) ? "_"
                                    : fmt::format("{} {}", type->structure->name,
                                                  record(type->structure->fields, parts));
    case Kind::truth:
        return constructor.low != 0 ? "true" : "false";
    case Kind::case_:
        return case_text(constructor, parts);
    case Kind::none:
        return "null";
    case Kind::some:
        return fmt::format("Some({})", joined(parts));
    case Kind::ok:
        return fmt::format("Ok({})", joined(parts));
    case Kind::error:
        return fmt::format("Err({})", joined(parts));
    case Kind::interval:
        return interval_text(type, constructor);
    case Kind::length: {
        auto elements = parts;
        if (constructor.open) {
            elements.emplace_back("..");
        }
        return fmt::format("[{}]", joined(elements));
    }
    case Kind::text:
    case Kind::other:
        break;
    }
    return "_";
}

// -- usefulness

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

void add(std::vector<Witness>& found, std::vector<Witness> more, std::size_t limit)
{
    for (Witness& witness : more) {
        if (found.size() >= limit) {
            return;
        }
        if (std::ranges::find(found, witness) == found.end()) {
            found.push_back(std::move(witness));
        }
    }
}

/// Searches for witnesses, which are example values that no row of patterns matches.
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
    std::vector<Witness> find(std::vector<Row> const& rows, Row const& wanted, std::size_t limit)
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
    std::vector<Witness> find_for(Pattern const* first, std::vector<Row> const& rows,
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
            constructors = {{.kind = Kind::other}};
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
    std::vector<Witness> find_under(Constructor const& constructor, TypeRef type,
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

    TypeRef scrutinee_;
    // The type of the outermost column, until that column is split. It is kept so that the column
    // is split even if all its patterns are `_`.
    TypeRef first_type_ = nullptr;
    int steps_ = 0;
};

/// Returns the case if the pattern matches every value of one case, and null otherwise.
Case const* whole_case(Pattern const* pattern)
{
    if (!pattern || pattern->kind != PatternKind::case_) {
        return nullptr;
    }
    auto const& made = as<CasePattern>(*pattern);
    bool const whole = std::ranges::all_of(
        made.elements, [](Pattern const* element) { return !strip_bindings(element); });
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
    return std::ranges::all_of(before, [&](Row const& row) {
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
            case_ && std::ranges::find(cases, case_) == cases.end()) {
            cases.push_back(case_);
        }
    }
    TypeRef const type = matched_type(scrutinee);
    return type->kind == TypeKind::variants && type->variants->kind != VariantsKind::flags &&
           cases.size() == type->variants->cases.size();
}

} // namespace

// -- coverage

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
    return std::ranges::any_of(parts, [](Pattern const* part) { return has_pattern_error(*part); });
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

// -- missing patterns

/// Returns whether a last arm for the whole case would be reached.
static bool lacks_case(TypeRef scrutinee, std::vector<ArmPattern> arms, Case const& case_)
{
    std::erase_if(arms, [&](ArmPattern const& arm) {
        return arm.pattern->kind == PatternKind::case_ &&
               as<CasePattern>(*arm.pattern).case_ != &case_;
    });
    std::vector<Pattern*> ignored(case_.fields.size(), nullptr);
    CasePattern whole;
    whole.kind = PatternKind::case_;
    whole.type = scrutinee;
    whole.case_ = &case_;
    whole.elements = ignored;
    arms.push_back({&whole, /*has_guard=*/false});
    return std::ranges::count(check_coverage(scrutinee, arms).unreachable, arms.size() - 1) == 0;
}

std::string whole_case_pattern(Case const& case_)
{
    std::vector<std::string> names;
    for (Field const& field : case_.fields) {
        bool const is_reply = std::ssize(names) == case_.reply_field;
        names.push_back(!case_.tuple               ? std::string(field.name)
                        : is_reply                 ? "reply"
                        : case_.fields.size() == 1 ? "value"
                                                   : fmt::format("value{}", names.size() + 1));
    }
    return names.empty() ? std::string(case_.name)
           : case_.tuple ? fmt::format("{}({})", case_.name, fmt::join(names, ", "))
                         : fmt::format("{} {{ {} }}", case_.name, fmt::join(names, ", "));
}

std::vector<std::string> missing_patterns(TypeRef scrutinee, std::vector<ArmPattern> const& arms)
{
    // A longer list of arms is of no use, and each case costs a pass over all arms.
    constexpr std::size_t max_cases = 200;
    std::vector<std::string> patterns;
    if (scrutinee->variants && !is_flags(scrutinee) &&
        scrutinee->variants->cases.size() <= max_cases) {
        for (Case const& case_ : scrutinee->variants->cases) {
            if (lacks_case(scrutinee, arms, case_)) {
                patterns.push_back(whole_case_pattern(case_));
            }
        }
        return patterns;
    }
    for (std::string const& witness : check_coverage(scrutinee, arms).missing) {
        if (patterns.emplace_back(witness == "…" ? "_" : witness) == "_") {
            break;
        }
    }
    return patterns;
}

} // namespace janus::semantics
