#include "api/conversion/value_pairs.hpp"

#include <cstring>

namespace janus::detail {

namespace {

template <class T> bool are_equal(void const* a, void const* b)
{
    return *static_cast<T const*>(a) == *static_cast<T const*>(b);
}

} // namespace

ValuePairs::Layout const* ValuePairs::layout_of(void const* value, WireType const& type)
{
    if (!type.has_fixed_fields) {
        return nullptr;
    }
    std::size_t const case_index = type.form == WireForm::sum ? type.count(value) : 0;
    for (Layout const& known : layouts_) {
        if (known.type == &type && known.case_index == case_index) {
            return known.is_usable ? &known : nullptr;
        }
    }
    Layout& made = layouts_.emplace_front(Layout{&type, case_index});
    constexpr std::size_t usual_fields = 8;
    made.members.reserve(usual_fields);
    visit_fields(value, type, [&](WireField const& field) {
        std::size_t const offset =
            reinterpret_cast<std::uintptr_t>(field.value) - reinterpret_cast<std::uintptr_t>(value);
        made.is_usable = made.is_usable && offset < type.size;
        // The names of a tuple's parts do not outlive the visit.
        bool const is_named = type.variety != WireVariety::tuple;
        made.members.push_back({is_named ? field.name : "", offset, &field.type});
    });
    return made.is_usable ? &made : nullptr;
}

bool ValuePairs::are_identical_elements(void const* a, void const* b, WireType const& type)
{
    if (type.count(a) != type.count(b)) {
        return false;
    }
    if (type.count(a) == 0 || share_elements(a, b, type)) {
        return true;
    }
    std::vector<void const*> const others = elements_of(b, type);
    std::size_t position = 0;
    bool is_same = true;
    visit_elements(a, type, [&](void const* element) {
        return is_same = are_identical(element, others[position++], *type.element);
    });
    return is_same;
}

bool ValuePairs::are_identical(void const* a, void const* b, WireType const& type)
{
    switch (type.form) {
    case WireForm::string:
        return are_equal<String>(a, b);
    case WireForm::bytes:
        return are_equal<Bytes>(a, b);
    case WireForm::boolean:
    case WireForm::integer:
    case WireForm::enumeration:
    case WireForm::floating:
    case WireForm::duration:
    case WireForm::timestamp:
        // With a constant size, the comparison is inlined.
        return type.size == 8 ? std::memcmp(a, b, 8) == 0 : std::memcmp(a, b, type.size) == 0;
    case WireForm::option:
    case WireForm::wrapper: {
        void const* const left = first_part(a, type);
        void const* const right = first_part(b, type);
        return left == right || (left && right && are_identical(left, right, *type.element));
    }
    case WireForm::sequence:
    case WireForm::array:
        return are_identical_elements(a, b, type);
    case WireForm::sum:
    case WireForm::record:
        return (type.form == WireForm::record || type.count(a) == type.count(b)) &&
               all_fields(
                   a, b, type,
                   [this](std::string_view, void const* left, void const* right,
                          WireType const& field) { // The commonest fields need no further call.
                       if (field.form == WireForm::integer && field.size == 8) {
                           return std::memcmp(left, right, 8) == 0;
                       }
                       return field.form == WireForm::string ? are_equal<String>(left, right)
                                                             : are_identical(left, right, field);
                   });
    case WireForm::none:
    case WireForm::actor:
    case WireForm::reply:
    case WireForm::pid:
        break;
    }
    return true; // JSON cannot show such a value.
}

std::vector<void const*> elements_of(void const* collection, WireType const& type)
{
    std::vector<void const*> elements(type.count(collection));
    visit_elements(collection, type,
                   [next = elements.data()](void const* element) mutable { *next++ = element; });
    return elements;
}

bool share_elements(void const* a, void const* b, WireType const& type)
{
    std::size_t const count = type.count(a);
    return count != 0 && count == type.count(b) && first_part(a, type) == first_part(b, type);
}

} // namespace janus::detail
