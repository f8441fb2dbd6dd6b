#include "type_family.hpp"

#include "text.hpp"

namespace janus::oracle {

namespace {

/// The trait is in one module, and these implementations for built-in types are in another.
constexpr char const* scalar_counters = R"(impl Counter for i64 {
    func bump(self, by: i64) do self = self % 1000 + by % 50 end
    func total(self) -> i64 do self % 1000 end
}
impl Counter for String {
    func bump(self, by: i64) do self += (by % 10).to_string() end
    func total(self) -> i64 do self.len end
})";

constexpr char const* record_counter = R"(impl Counter for @ {
    func bump(self, by: i64) do self.f0 = ((self.f0 % 50) as i64 + by % 7 + 57) as @ end
    func total(self) -> i64 do (self.f0 % 100) as i64 end
})";

TypePointer random_plain_type(TypeFamily const& family, Dice& dice, int depth)
{
    std::size_t const side = dice.roll(depth > 0 ? 18 : 9);
    if (side < 6) {
        return random_scalar_type(dice);
    }
    if (side < 9) {
        Types const& declared = side < 8 ? family.records : family.sums;
        return declared.empty() ? integer_type() : dice.pick(declared);
    }
    TypePointer const part = random_plain_type(family, dice, depth - 1);
    if (side < 11) {
        return option_of(part);
    }
    if (side < 13) {
        return map_of(dice.chance(50) ? string_type() : random_integer_type(dice), part);
    }
    return side == 13 ? tuple_of(part, random_scalar_type(dice)) : list_of(part);
}

TypePointer random_record(TypeFamily const& family, Dice& dice)
{
    std::string const name = "R" + std::to_string(family.records.size());
    Types fields{random_integer_type(dice)};
    for (std::size_t left = 1 + dice.roll(2); left > 0; --left) {
        fields.push_back(random_plain_type(family, dice, 1));
    }
    return make_type({.shape = Shape::record,
                      .name = name,
                      .parts = fields,
                      .declared_name = name,
                      .is_counter = true});
}

TypePointer random_sum(TypeFamily const& family, Dice& dice)
{
    std::string const name = "E" + std::to_string(family.sums.size());
    std::vector<SumCase> cases;
    for (std::size_t left = 2 + dice.roll(2); left > 0; --left) {
        SumCase made{.name = "C" + std::to_string(cases.size()), .positional = dice.chance(50)};
        for (std::size_t fields = dice.roll(3); fields > 0; --fields) {
            made.payload.push_back(random_plain_type(family, dice, 1));
        }
        cases.push_back(std::move(made));
    }
    return make_type({.shape = Shape::sum, .name = name, .cases = cases, .declared_name = name});
}

Types random_type_arguments(TypeFamily const& family, Dice& dice)
{
    Types const unusual{result_of(unit_type()),
                        result_of(integer_type()),
                        function_of({}, unit_type()),
                        function_of({integer_type()}, string_type()),
                        function_of({}, result_of(unit_type())),
                        dyn_type(),
                        option_of(integer_type()),
                        option_of(unit_type()),
                        cell_of(family.records[0]),
                        boolean_type(),
                        dice.pick(family.sums)};
    return {unit_type(),        random_scalar_type(dice),     family.records[0],
            dice.pick(unusual), dice.pick(family.composites), dice.pick(unusual)};
}

} // namespace

TypeFamily::TypeFamily(std::uint64_t number)
{
    Dice dice(~number);
    Texts declarations{"import shared", scalar_counters};
    for (int round = 0; round < 2; ++round) {
        records.push_back(random_record(*this, dice));
        sums.push_back(random_sum(*this, dice));
        declarations.push_back(declaration_of(records.back()));
        declarations.push_back(
            fill(record_counter, {records.back()->name, records.back()->parts[0]->name}));
        declarations.push_back(declaration_of(sums.back()));
    }
    module = join(declarations, "\n") + "\n";
    TypePointer const row = list_of(random_scalar_type(dice));
    composites = {row, list_of(row), list_of(records[0]), option_of(row),
                  map_of(dice.chance(50) ? string_type() : integer_type(),
                         dice.chance(50) ? row : records[0])};
    while (composites.size() < 8) {
        if (TypePointer const type = random_plain_type(*this, dice, 2); !type->parts.empty()) {
            composites.push_back(type);
        }
    }
    type_arguments = random_type_arguments(*this, dice);
}

TypePointer random_integer_type(Dice& dice)
{
    if (dice.chance(50)) {
        return integer_type();
    }
    return integer_type(dice.one_of({"i8", "i16", "i32", "i64", "u8", "u16", "u32", "u64"}));
}

TypePointer random_scalar_type(Dice& dice)
{
    std::size_t const side = dice.roll(10);
    return side < 6 ? random_integer_type(dice) : side < 7 ? boolean_type() : string_type();
}

} // namespace janus::oracle
