#include "semantics/program/sendable.hpp"

#include "program_builder.hpp"

#include <catch2.hpp>

using namespace janus::program_names;
using janus::semantics::why_not_sendable;
using janus::semantics::why_not_storable;

namespace {

struct Sending : ProgramBuilder {
    TypeRef builtin(std::string_view name, std::vector<TypeRef> arguments = {})
    {
        Struct& made = program.structs.emplace_back();
        made.name = name;
        made.builtin = true;
        return program.types.structure(&made, std::move(arguments));
    }
    Field field(std::string_view name, TypeRef type)
    {
        Field made;
        made.name = name;
        made.type = type;
        made.span = next_span();
        return made;
    }
    TypeRef structure(std::string_view name, TypeRef only_field)
    {
        Struct& made = program.structs.emplace_back();
        made.name = name;
        made.fields.push_back(field("inner", only_field));
        return program.types.structure(&made);
    }
    TypeRef one(TypeKind kind, TypeRef inner) { return program.types.composite(kind, {inner}); }
};

} // namespace

TEST_CASE_METHOD(Sending, "self-contained values can be sent")
{
    TypeRef list = builtin("List", {builtin("String")});
    CHECK_FALSE(why_not_sendable(i64()));
    CHECK_FALSE(why_not_sendable(list));
    CHECK_FALSE(why_not_sendable(one(TypeKind::option, structure("Job", list))));
    CHECK_FALSE(why_not_sendable(builtin("Reply", {i64()})));
    CHECK_FALSE(why_not_sendable(builtin("Channel", {i64()})));
    CHECK_FALSE(why_not_sendable(program.types.parameter("T", 1, {})));
}

TEST_CASE_METHOD(Sending, "references, slices and C++ types cannot be sent, functions can")
{
    Trait trait;
    trait.name = "Show";
    ExternType index;
    index.name = "Index";
    CHECK_FALSE(why_not_sendable(function_type()));
    CHECK(why_not_storable(function_type()));
    CHECK(why_not_sendable(one(TypeKind::reference, i64())));
    CHECK(why_not_sendable(one(TypeKind::slice, i64())));
    CHECK(why_not_sendable(program.types.dyn(&trait)));
    CHECK(why_not_sendable(program.types.extern_type(&index)) ==
          "`Index` is a C++ type that is not declared `@serializable`");
    CHECK(why_not_sendable(builtin("List", {one(TypeKind::slice, i64())})));
    CHECK(why_not_sendable(structure("Job", one(TypeKind::slice, i64()))) ==
          "field `inner` of `Job`: `[]i64` is a slice of elements that it does not own");
}

TEST_CASE_METHOD(Sending, "a type that contains itself is looked at once")
{
    Variants& tree = program.variants.emplace_back();
    tree.name = "Tree";
    TypeRef type = program.types.variants(&tree);
    Case& node = tree.cases.emplace_back();
    node.name = "Node";
    node.fields.push_back(field("left", type));
    CHECK_FALSE(why_not_sendable(type));
    node.fields.push_back(field("part", one(TypeKind::slice, i64())));
    CHECK(why_not_sendable(type) ==
          "field `part` of `Tree.Node`: `[]i64` is a slice of elements that it does not own");
}

TEST_CASE_METHOD(Sending, "replies, channels and actors can be sent but not stored")
{
    for (auto name : {"Reply", "Channel", "ActorRef"}) {
        TypeRef type = builtin(name, {i64()});
        CHECK_FALSE(why_not_sendable(type));
        CHECK(why_not_storable(type));
        CHECK(why_not_storable(one(TypeKind::option, type)));
    }
    CHECK_FALSE(why_not_storable(builtin("List", {i64()})));
}
