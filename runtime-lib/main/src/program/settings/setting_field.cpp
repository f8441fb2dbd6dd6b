#include "program/settings/setting_field.hpp"

#include "wire/wire_values.hpp"

namespace janus::detail {

namespace {

SettingType::Kind kind_of_setting(WireType const& type)
{
    using Kind = SettingType::Kind;
    switch (type.form) {
    case WireForm::boolean:
        return Kind::boolean;
    case WireForm::integer:
        return Kind::integer;
    case WireForm::floating:
        return type.size == sizeof(float) ? Kind::float32 : Kind::float64;
    case WireForm::duration:
        return Kind::duration;
    case WireForm::enumeration:
        return Kind::enumeration;
    default:
        return Kind::string;
    }
}

SettingType type_of_setting(WireType const& whole)
{
    using Count = SettingType::Count;
    WireType const& scalar = whole.element != nullptr ? *whole.element : whole;
    SettingType type{kind_of_setting(scalar), whole.form == WireForm::sequence ? Count::list
                                              : whole.form == WireForm::option ? Count::optional
                                                                               : Count::one};
    if (scalar.form == WireForm::integer) {
        bool const is_signed = scalar.kind == WireKind::signed_number;
        type.max = (i128{1} << (8 * scalar.size - (is_signed ? 1 : 0))) - 1;
        type.min = is_signed ? -type.max - 1 : 0;
    } else if (scalar.form == WireForm::enumeration) {
        for (EnumNames::Case const& known : scalar.enumeration->cases) {
            type.cases.push_back(known.name);
        }
    }
    return type;
}

SettingScalar load_setting(void const* value, WireType const& type)
{
    switch (type.form) {
    case WireForm::boolean:
        return *static_cast<bool const*>(value);
    case WireForm::integer:
        return static_cast<i128>(load_bits(value, type.size, type.kind == WireKind::signed_number));
    case WireForm::floating:
        return type.size == sizeof(float) ? double{*static_cast<float const*>(value)}
                                          : *static_cast<double const*>(value);
    case WireForm::duration:
        return *static_cast<Duration const*>(value);
    case WireForm::enumeration: {
        auto const cases = type.enumeration->cases;
        std::size_t position = 0;
        while (position + 1 < cases.size() && cases[position].bits != load_bits(value, type.size)) {
            ++position;
        }
        return i128{position};
    }
    case WireForm::string:
        return *static_cast<String const*>(value);
    default:
        return String(*static_cast<std::string const*>(value));
    }
}

void store_setting(void* value, WireType const& type, SettingScalar const& scalar)
{
    switch (type.form) {
    case WireForm::boolean:
        *static_cast<bool*>(value) = std::get<bool>(scalar);
        break;
    case WireForm::integer:
        store_bits(value, type.size, static_cast<u128>(std::get<i128>(scalar)));
        break;
    case WireForm::floating:
        if (type.size == sizeof(float)) {
            *static_cast<float*>(value) = static_cast<float>(std::get<double>(scalar));
        } else {
            *static_cast<double*>(value) = std::get<double>(scalar);
        }
        break;
    case WireForm::duration:
        *static_cast<Duration*>(value) = std::get<Duration>(scalar);
        break;
    case WireForm::enumeration:
        store_bits(value, type.size,
                   type.enumeration->cases[static_cast<std::size_t>(std::get<i128>(scalar))].bits);
        break;
    case WireForm::string:
        *static_cast<String*>(value) = std::get<String>(scalar);
        break;
    default:
        *static_cast<std::string*>(value) = std::get<String>(scalar).view();
    }
}

} // namespace

SettingField::SettingField(DeclaredSetting const& declared)
    : DeclaredSetting(declared), type(type_of_setting(*declared.value_type))
{}

SettingScalars SettingField::get(void const* record) const
{
    void const* const value = static_cast<char const*>(record) + offset;
    if (type.count == SettingType::Count::one) {
        return {load_setting(value, *value_type)};
    }
    SettingScalars scalars;
    visit_elements(value, *value_type, [&](void const* element) {
        scalars.push_back(load_setting(element, *value_type->element));
    });
    return scalars;
}

void SettingField::set(void* record, SettingScalars const& scalars) const
{
    void* const value = static_cast<char*>(record) + offset;
    if (type.count == SettingType::Count::one) {
        return store_setting(value, *value_type, scalars.at(0));
    }
    make_default(value, *value_type, no_part);
    for (SettingScalar const& scalar : scalars) {
        make_and_fill(value, *value_type, 0,
                      [&](void* element) { store_setting(element, *value_type->element, scalar); });
    }
}

} // namespace janus::detail
