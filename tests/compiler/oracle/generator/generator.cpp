#include "generator.hpp"

#include "writer.hpp"

namespace janus::oracle {

namespace {

Features random_features(Dice& dice)
{
    return {.generics = dice.chance(40),
            .dyn = dice.chance(35),
            .errors = dice.chance(40),
            .closures = dice.chance(40),
            .local_references = dice.chance(30),
            .globals = dice.chance(15),
            .waiting = dice.chance(12),
            .scalar_counters = dice.chance(20)};
}

TypePointer container_of(Writer& writer, TypePointer const& content)
{
    switch (writer.dice.roll(8)) {
    case 0:
        return option_of(content);
    case 1:
        return maybe_of(content);
    case 2:
    case 3:
    case 4:
        return cell_of(content);
    default:
        return list_of(content);
    }
}

/// Declares the struct `Own_SEED`, to which the program adds methods as it needs them.
TypePointer declare_own_struct(Writer& writer)
{
    bool const generic = writer.type_argument && writer.dice.chance(60);
    TypePointer const collection = writer.dice.pick(writer.family.composites);
    std::string const name = "Own" + writer.suffix;
    TypePointer const declared =
        make_type({.shape = Shape::record,
                   .name = generic ? name + "[T]" : name,
                   .parts = {integer_type(), generic ? list_of(parameter_type(false)) : collection},
                   .declared_name = name,
                   .is_counter = true});
    writer.declarations.push_back(declaration_of(declared));
    writer.declarations.push_back(
        fill("impl@ Counter for @ @",
             {generic ? "[T]" : "", declared->name,
              braces({"func bump(self, by: i64) do self.f0 = self.f0 % 100 + by % 9 end",
                      "func total(self) -> i64 do self.f0 % 100 end"})}));
    return generic ? instantiate(declared, writer.type_argument) : declared;
}

void choose_types(Writer& writer)
{
    Types& types = writer.favourite_types;
    if (writer.features.generics) {
        writer.type_argument = writer.dice.pick(writer.family.type_arguments);
        types.push_back(container_of(writer, writer.type_argument));
    }
    if (writer.dice.chance(35)) {
        types.push_back(declare_own_struct(writer));
    }
    if (writer.features.dyn) {
        types.push_back(writer.dice.pick(Types{dyn_type(), list_of(dyn_type())}));
        types.push_back(writer.dice.pick(
            Types{list_of(writer.family.records[0]), writer.dice.pick(writer.family.records)}));
    }
    while (types.size() < 2) {
        types.push_back(writer.dice.pick(writer.family.composites));
    }
}

void declare_global(Writer& writer)
{
    TypePointer const type = writer.dice.pick(writer.family.composites);
    std::string const initial = construction(writer, type, 0);
    std::string const name = "global" + writer.suffix;
    writer.context.scope.push_back({name, type, Access::writing, {name}, true});
    writer.declarations.push_back(fill("var @: @ := @", {name, type->name, initial}));
}

Texts entry_point_body(Writer& writer)
{
    choose_types(writer);
    if (writer.features.globals) {
        declare_global(writer);
    }
    Texts body;
    for (TypePointer const& type : writer.favourite_types) {
        body.push_back(variable_declaration(writer, type, Access::writing, 0));
    }
    // Most programs are small, because a fault rarely needs more than a few statements.
    bool const large = writer.dice.chance(10);
    writer.functions_left = large ? 4 : 2;
    writer.context.may_wait = writer.features.waiting;
    for (std::size_t left = large ? 5 : 2 + writer.dice.roll(2); left > 0; --left) {
        writer.expressions_left = large ? 24 : 12;
        body.push_back(statements(writer, 1, 3)[0]);
    }
    body.push_back(observe_scope(writer, 0));
    if (writer.dice.chance(40)) {
        body.insert(body.begin(), call_with_moves(writer));
    }
    return body;
}

Texts grain_program_body(Writer& writer)
{
    writer.features.generics = false;
    writer.favourite_types = {writer.dice.pick(writer.family.composites)};
    return {drive_new_grain(writer)};
}

} // namespace

std::string Writer::declare(std::string const& prefix, TypePointer type, Access access)
{
    std::string const name = fresh(prefix);
    context.scope.push_back({name, std::move(type), access, {name}});
    return name;
}

TypePointer Writer::any_type()
{
    if (context.type_parameter && dice.chance(50)) {
        return dice.chance(70) ? context.type_parameter : list_of(context.type_parameter);
    }
    if (dice.chance(35)) {
        return random_scalar_type(dice);
    }
    if (dice.chance(12)) {
        return dice.pick(dice.chance(60) ? family.sums : family.composites);
    }
    if (features.errors && dice.chance(15)) {
        return result_of(dice.chance(60) ? unit_type() : integer_type());
    }
    TypePointer type = dice.pick(favourite_types);
    while (!type->parts.empty() && type->shape != Shape::function && dice.chance(35)) {
        type = dice.pick(type->parts);
    }
    return type;
}

bool Writer::is_counter(TypePointer const& type) const
{
    bool const scalar = type->shape == Shape::integer || type->shape == Shape::string;
    return type->is_counter && (features.scalar_counters || !scalar);
}

std::vector<GeneratedModule> random_program(std::uint64_t seed, TypeFamily const& family)
{
    std::string const number = std::to_string(seed);
    Writer writer{Dice(seed), family, "_" + number};
    writer.features = random_features(writer.dice);
    bool const has_grain = seed >= first_grain_seed;
    Texts const body = has_grain ? grain_program_body(writer) : entry_point_body(writer);
    std::string const entry_point =
        fill("pub func run_@() @\n\nfunc main() do run_@() end", {number, block(body), number});
    std::string const imports =
        join({has_grain ? "import grain_driver" : "", "import shared", "import types"}, "\n");
    std::string const declarations = join(writer.declarations, "\n\n");
    std::string const name = "p" + number;
    if (declarations.empty() || writer.dice.chance(70)) {
        return {{name, join({imports, declarations, entry_point}, "\n\n") + "\n"}};
    }
    return {{name, fill("@\nimport @_lib\n\n@\n", {imports, name, entry_point})},
            {name + "_lib", fill("@\n\n@\n", {imports, declarations})}};
}

} // namespace janus::oracle
