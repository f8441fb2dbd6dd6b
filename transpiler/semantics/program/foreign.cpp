// Classifies the types and the parameters of foreign functions.

#include "semantics/program/foreign.hpp"

#include "semantics/program/program.hpp"
#include "semantics/program/value_parts.hpp"

#include <cctype>

namespace janus::semantics {

static bool is_c_scalar(TypeRef type)
{
    return type->kind < TypeKind::void_ || type->kind == TypeKind::error ||
           (type->variants && type->variants->payload_free);
}

/// Returns whether the generated type has the layout that its declaration would have in C.
static bool has_c_layout(TypeRef type, int depth = 0)
{
    constexpr int max_depth = 8; // This ends the search in a struct that contains itself.
    if (type->kind == TypeKind::array) {
        return has_c_layout(type->arguments[0], depth);
    }
    if (type->kind != TypeKind::structure) {
        return is_c_scalar(type);
    }
    if (is_anonymous_struct(type)) {
        return std::ranges::all_of(type->arguments,
                                   [&](TypeRef field) { return has_c_layout(field, depth); });
    }
    return !type->structure->builtin && depth < max_depth &&
           std::ranges::all_of(
               type->structure->fields,
               [&](Field const& field) {
                   return field.type && has_c_layout(field.type, depth + 1);
               });
}

bool is_c_identifier(std::string_view text)
{
    return !text.empty() && std::ranges::all_of(text, [](char letter) {
        return std::isalnum(static_cast<unsigned char>(letter)) != 0 || letter == '_';
    });
}

CShape c_shape_of(TypeRef type)
{
    TypeRef const content = without_option(type);
    if (content->kind == TypeKind::extern_type) {
        return content->extern_type->is_handle() ? CShape::handle : CShape::none;
    }
    if (is_library_type(content, {"String", "Bytes"})) {
        return content->structure->name == "String" ? CShape::text : CShape::bytes;
    }
    if (content->kind == TypeKind::array || is_library_type(content, {"List"})) {
        return has_c_layout(content->arguments[0]) ? CShape::numbers : CShape::none;
    }
    if (is_c_scalar(type) || content->kind == TypeKind::error) {
        return CShape::scalar;
    }
    return has_c_layout(type) ? CShape::record : CShape::none;
}

bool is_c_output(Function const& function, std::size_t parameter)
{
    return borrows(function, parameter) &&
           function.parameters[parameter]->type->kind == TypeKind::option;
}

CMarks::Use c_use_of(Function const& function, std::size_t parameter)
{
    ExternType const* const type =
        without_option(function.parameters[parameter]->type)->extern_type;
    bool const frees = type && type->marks.free == function.cpp_name;
    return frees ? CMarks::Use::consumed : function.foreign->parameters[parameter].use;
}

std::optional<std::size_t> find_parameter(Function const& function, std::string_view name)
{
    auto const found = std::ranges::find(function.parameters, name, &Local::name);
    if (found == function.parameters.end()) {
        return std::nullopt;
    }
    return static_cast<std::size_t>(found - function.parameters.begin());
}

Function const* find_length_function(Function const& function, std::string_view name)
{
    auto const is_same = [](Local const* a, Local const* b) {
        return a->type == b->type && !a->reference && !b->reference;
    };
    for (Declaration const& declared : function.module->declarations) {
        Function const* const other = declared.function;
        if (other && other->name == name && other->foreign && is_integer(other->result) &&
            (other->c_abi || is_undeclared_c_function(*other)) &&
            std::ranges::mismatch(other->parameters, function.parameters, is_same).in1 ==
                other->parameters.end()) {
            return other;
        }
    }
    return nullptr;
}

bool is_undeclared_c_function(Function const& function)
{
    if (!function.foreign) {
        return false;
    }
    auto const is_c_handle = [](TypeRef type) {
        ExternType const* const named = type ? without_option(type)->extern_type : nullptr;
        return named && named->is_handle();
    };
    auto const is_marked = [](CMarks const& marks) { return !marks.written.empty(); };
    return (function.c_abi && function.module->cpp_includes.empty()) ||
           is_c_handle(function.result) || is_marked(function.foreign->result) ||
           std::ranges::any_of(function.parameters, is_c_handle, &Local::type) ||
           std::ranges::any_of(function.foreign->parameters, is_marked);
}

bool is_zig_function(Function const& function)
{
    return function.foreign && function.module->graft;
}

} // namespace janus::semantics
