// The parts of writing JSON that do not depend on the C++ type of a value.

#include <janus/json.hpp>

#include "wire/wire_values.hpp"

namespace janus::detail {

namespace {

std::string name_of_enum_value(void const* value, WireType const& type)
{
    EnumNames const& names = *type.enumeration;
    auto const bits = static_cast<std::uint64_t>(load_bits(value, type.size));
    std::string text;
    for (EnumNames::Case const& known : names.cases) {
        if (!names.is_flags && known.bits == bits) {
            return std::string(json_name(*type.json, {}, known.name));
        }
        if (names.is_flags && known.bits != 0 && (bits & known.bits) == known.bits) {
            text += text.empty() ? "" : " | ";
            text += json_name(*type.json, {}, known.name);
        }
    }
    if (names.is_flags) {
        return text.empty() ? "none" : text;
    }
    write_signed(text, static_cast<i128>(load_bits(value, type.size, names.is_signed)));
    return text;
}

} // namespace

std::string_view json_name(JsonNames const& owner, std::string_view case_name,
                           std::string_view name)
{
    for (RenamedInJson const& renamed : owner.renamed) {
        std::size_t const dot = renamed.name.find('.');
        if (renamed.name.substr(0, dot == name.npos ? 0 : dot) == case_name &&
            renamed.name.substr(dot + 1) == name) {
            return renamed.json_name;
        }
    }
    return name;
}

void write_json_enum(std::string& out, void const* value, WireType const& type)
{
    if (!type.json->is_tagged) {
        return write_json_text(out, name_of_enum_value(value, type));
    }
    JsonParts parts(out, '{', '}');
    parts.key(type.json->tag);
    write_json_text(out, name_of_enum_value(value, type));
}

void JsonFields::open(Shape shape)
{
    shape_ = shape;
    count_ = 0;
    if (!names_.cases.empty()) {
        out_ += '{';
        if (names_.is_tagged) {
            write_json_text(out_, names_.tag);
            out_ += ':';
        }
        write_json_text(out_, json_name(names_, {}, names_.cases[case_index_]));
        out_ += names_.is_tagged ? "" : ":";
    }
    start_ = out_.size();
    if (shape != Shape::bare) {
        out_ += shape == Shape::array ? '[' : '{';
    }
}

bool JsonFields::begin_field(std::string_view name, bool is_absent)
{
    if (shape_ == Shape::unknown) {
        if (is_positional_field(name)) {
            shape_ = Shape::counting;
        } else {
            open(Shape::object);
        }
    }
    if (shape_ == Shape::object && is_absent) {
        return false;
    }
    bool const is_first = count_++ == 0;
    if (shape_ == Shape::counting) {
        return false;
    }
    if (!is_first) {
        out_ += ',';
    }
    if (shape_ == Shape::object) {
        if (!names_.renamed.empty()) {
            name = json_name(names_, names_.cases.empty() ? "" : names_.cases[case_index_], name);
        }
        write_json_text(out_, name);
        out_ += ':';
    }
    return true;
}

bool JsonFields::end_pass()
{
    bool const is_case = !names_.cases.empty();
    if (shape_ == Shape::counting) {
        open(count_ == 1 ? Shape::bare : Shape::array);
        return true;
    }
    if (shape_ == Shape::unknown) {
        if (is_case && !names_.is_tagged) {
            write_json_text(out_, json_name(names_, {}, names_.cases[case_index_]));
            return false;
        }
        open(Shape::object);
    }
    if (shape_ != Shape::bare) {
        out_ += shape_ == Shape::array ? ']' : '}';
    }
    if (is_case) {
        // The fields, or the case's only struct, form an object that then loses its braces.
        if (names_.is_tagged) {
            out_[start_] = ',';
            out_.resize(out_.size() == start_ + 2 ? start_ : out_.size() - 1);
        }
        out_ += '}';
    }
    return false;
}

} // namespace janus::detail
