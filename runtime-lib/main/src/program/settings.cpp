#include "program/settings.hpp"

#include <algorithm>
#include <cmath>
#include <optional>
#include <set>
#include <string_view>
#include <variant>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <janus/detail/scheduler/current.hpp>
#include <janus/program.hpp>
#include <janus/settings.hpp>
#include <janus/values/panic.hpp>
#include <janus/values/text.hpp>

#include "message/runtime.hpp"
#include "program/declared_options.hpp"
#include "program/number_option.hpp"
#include "program/option_sources.hpp"
#include "values/error_text.hpp"
#include "values/utf8.hpp"
#include "wire/wire_values.hpp"

namespace janus::detail {

// -- the fields of a struct of settings, and their scalars

// The value of a setting, or one element of it. An enum is the position of its case, as an integer.
using SettingScalar = std::variant<bool, i128, double, String, Duration>;
// An optional setting has at most one scalar, a list has any number, and others have exactly one.
using SettingScalars = std::vector<SettingScalar>;

struct SettingType {
    enum class Kind { boolean, integer, float32, float64, string, duration, enumeration };
    enum class Count { one, optional, list };

    Kind kind = Kind::string;
    Count count = Count::one;
    i128 min = 0; // the range of an integer, including both ends
    i128 max = 0;
    std::vector<std::string_view> cases = {};
};

using SettingKind = SettingType::Kind;
using SettingCount = SettingType::Count;

namespace {

SettingKind kind_of_setting(WireType const& type)
{
    switch (type.form) {
    case WireForm::boolean:
        return SettingKind::boolean;
    case WireForm::integer:
        return SettingKind::integer;
    case WireForm::floating:
        return type.size == sizeof(float) ? SettingKind::float32 : SettingKind::float64;
    case WireForm::duration:
        return SettingKind::duration;
    case WireForm::enumeration:
        return SettingKind::enumeration;
    default:
        return SettingKind::string;
    }
}

SettingType type_of_setting(WireType const& whole)
{
    WireType const& scalar = whole.element != nullptr ? *whole.element : whole;
    SettingType type{kind_of_setting(scalar), whole.form == WireForm::sequence ? SettingCount::list
                                              : whole.form == WireForm::option
                                                  ? SettingCount::optional
                                                  : SettingCount::one};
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

struct SettingField : DeclaredSetting {
    explicit SettingField(DeclaredSetting const& declared)
        : DeclaredSetting(declared), type(type_of_setting(*declared.value_type))
    {}

    SettingScalars get(void const* record) const
    {
        void const* const value = static_cast<char const*>(record) + offset;
        if (type.count == SettingCount::one) {
            return {load_setting(value, *value_type)};
        }
        SettingScalars scalars;
        visit_elements(value, *value_type, [&](void const* element) {
            scalars.push_back(load_setting(element, *value_type->element));
        });
        return scalars;
    }

    void set(void* record, SettingScalars const& scalars) const
    {
        void* const value = static_cast<char*>(record) + offset;
        if (type.count == SettingCount::one) {
            return store_setting(value, *value_type, scalars.at(0));
        }
        make_default(value, *value_type, no_part);
        for (SettingScalar const& scalar : scalars) {
            make_and_fill(value, *value_type, 0, [&](void* element) {
                store_setting(element, *value_type->element, scalar);
            });
        }
    }

    SettingType type;
};

struct SettingsStruct {
    void const* key = nullptr; // see `settings_key`
    std::shared_ptr<void> (*make_defaults)() = nullptr;
    std::vector<SettingField> fields;
};

// -- the structs that the program has declared before `main`

namespace {

std::vector<SettingsStruct>& declared_settings()
{
    static auto& all = *new std::vector<SettingsStruct>; // see values/never_destroyed.hpp
    return all;
}

std::vector<std::string_view> required_settings_of(void const* key)
{
    std::vector<std::string_view> names;
    for (SettingsStruct const& declared : declared_settings()) {
        for (SettingField const& field : declared.fields) {
            if (declared.key == key && field.is_required) {
                names.push_back(field.name);
            }
        }
    }
    return names;
}

} // namespace

void declare_settings(void const* key, std::shared_ptr<void> (*make_defaults)())
{
    declared_settings().push_back({key, make_defaults, {}});
}

void declare_setting(DeclaredSetting const& field)
{
    declared_settings().back().fields.emplace_back(field);
}

void const* find_settings(void const* key, std::source_location where)
{
    Cell const* const cell = current().cell;
    if (cell == nullptr) {
        panic("P004",
              "settings belong to a node, so only `main`, a test, an actor or a task can read "
              "them; a module-level variable or a default is computed before the node starts",
              where);
    }
    if (void const* const found = cell->runtime->settings.find(key)) {
        return found;
    }
    if (auto const required = required_settings_of(key); !required.empty()) {
        panic("P004",
              fmt::format("a required setting has no value (`{}`); pass it as an option, or write "
                          "`@settings(…)` before the test",
                          fmt::join(required, "` or `")),
              where);
    }
    return nullptr;
}

// -- values as text

namespace {

std::optional<i128> read_integer_setting(SettingType const& type, std::string const& text)
{
    bool const is_negative = text.starts_with('-');
    std::optional<std::uint64_t> const magnitude = read_decimal(text.substr(is_negative ? 1 : 0));
    if (!magnitude) {
        return std::nullopt;
    }
    i128 const number = is_negative ? -i128{*magnitude} : i128{*magnitude};
    return number >= type.min && number <= type.max ? std::optional(number) : std::nullopt;
}

std::optional<double> read_float_setting(SettingType const& type, std::string const& text)
{
    double const limit = type.kind == SettingKind::float32
                             ? double{std::numeric_limits<float>::max()}
                             : std::numeric_limits<double>::max();
    Option<double> const number = String(text).parse_float();
    return number.is_some() && std::abs(*number) <= limit ? std::optional(*number) : std::nullopt;
}

// The case of letters matters only if two names differ in nothing else.
std::optional<i128> read_enum_setting(SettingType const& type, std::string const& text)
{
    std::optional<i128> found;
    for (std::size_t at = 0; at < type.cases.size(); ++at) {
        if (type.cases[at] == text) {
            return i128{at};
        }
        if (String(type.cases[at]).to_ascii_uppercase() == String(text).to_ascii_uppercase()) {
            found = i128{at};
        }
    }
    return found;
}

template <class T> std::optional<SettingScalar> as_setting_scalar(std::optional<T> const& value)
{
    if (!value) {
        return std::nullopt;
    }
    return SettingScalar(std::in_place_type<T>, *value);
}

// Returns the value that `text` spells, or nothing if it is not a value of the type.
std::optional<SettingScalar> read_setting(SettingType const& type, std::string const& text)
{
    switch (type.kind) {
    case SettingKind::boolean:
        return as_setting_scalar(read_flag(text));
    case SettingKind::integer:
        return as_setting_scalar(read_integer_setting(type, text));
    case SettingKind::float32:
    case SettingKind::float64:
        return as_setting_scalar(read_float_setting(type, text));
    case SettingKind::duration:
        return as_setting_scalar(read_duration(text));
    case SettingKind::enumeration:
        return as_setting_scalar(read_enum_setting(type, text));
    case SettingKind::string:
        break;
    }
    return as_setting_scalar(is_utf8(text) ? std::optional(String(text)) : std::nullopt);
}

// Returns what `read_setting` accepts, as in "a whole number from 0 to 255".
std::string expected_setting(SettingType const& type)
{
    switch (type.kind) {
    case SettingKind::boolean:
        return "true or false";
    case SettingKind::integer:
        return fmt::format("a whole number from {} to {}", to_text(type.min).view(),
                           to_text(type.max).view());
    case SettingKind::float32:
        return "a number that fits into an f32, such as 0.5";
    case SettingKind::float64:
        return "a finite number, such as 0.5";
    case SettingKind::duration:
        return "a duration, such as 500ms or 30s";
    case SettingKind::enumeration:
        return fmt::format("one of {}", fmt::join(type.cases, ", "));
    case SettingKind::string:
        break;
    }
    return "a string in UTF-8";
}

// Returns the text that `read_setting` turns into the value.
std::string setting_text(SettingType const& type, SettingScalar const& scalar)
{
    switch (type.kind) {
    case SettingKind::boolean:
        return std::get<bool>(scalar) ? "true" : "false";
    case SettingKind::integer:
        return to_text(std::get<i128>(scalar)).to_std();
    case SettingKind::float32:
        return to_text(static_cast<float>(std::get<double>(scalar))).to_std();
    case SettingKind::float64:
        return to_text(std::get<double>(scalar)).to_std();
    case SettingKind::duration:
        return std::get<Duration>(scalar) == Duration() ? "0s"
                                                        : duration_text(std::get<Duration>(scalar));
    case SettingKind::enumeration:
        return std::string(type.cases.at(static_cast<std::size_t>(std::get<i128>(scalar))));
    case SettingKind::string:
        break;
    }
    return std::get<String>(scalar).to_std();
}

std::string scalar_toml(SettingType const& type, SettingScalar const& scalar)
{
    std::string const text = setting_text(type, scalar);
    bool const is_bare =
        type.kind == SettingKind::integer
            ? std::get<i128>(scalar) <= INT64_MAX // the limit of TOML
            : std::holds_alternative<bool>(scalar) || std::holds_alternative<double>(scalar);
    return is_bare ? text : toml_quoted(text);
}

// Returns the TOML value of a whole setting. A null is an empty string.
std::string setting_toml(SettingType const& type, SettingScalars const& scalars)
{
    std::vector<std::string> values;
    for (SettingScalar const& scalar : scalars) {
        values.push_back(scalar_toml(type, scalar));
    }
    if (type.count == SettingCount::list) {
        return fmt::format("[{}]", fmt::join(values, ", "));
    }
    return values.empty() ? toml_quoted("") : values.front();
}

// -- options

bool is_flag_setting(SettingType const& type)
{
    return type.kind == SettingKind::boolean && type.count == SettingCount::one;
}

// How a kind of setting appears in janus.toml and in --help.
struct SettingForm {
    ConfigType in_file;
    std::string in_help;
};

SettingForm form_of_setting(SettingType const& type)
{
    switch (type.kind) {
    case SettingKind::boolean:
        return {ConfigType::boolean, "BOOL"};
    case SettingKind::integer:
        return {ConfigType::integer, "INT"};
    case SettingKind::float32:
    case SettingKind::float64:
        return {ConfigType::number, "NUMBER"};
    case SettingKind::duration:
        return {ConfigType::duration, "TIME"};
    case SettingKind::enumeration:
        return {ConfigType::string, fmt::format("{}", fmt::join(type.cases, "|"))};
    case SettingKind::string:
        break;
    }
    return {ConfigType::string, "TEXT"};
}

std::string flag_of_setting(SettingField const& field)
{
    return "--" + String(field.name).replace("_", "-").to_std();
}

std::string default_in_help(SettingField const& field, void const* defaults)
{
    std::vector<std::string> values;
    for (SettingScalar const& scalar : field.get(defaults)) {
        values.push_back(setting_text(field.type, scalar));
    }
    return field.is_required || field.is_secret ? "" : fmt::format("{}", fmt::join(values, ","));
}

CLI::Option& add_setting(CLI::App& app, SettingField const& field, void const* defaults)
{
    std::string const flag = flag_of_setting(field);
    bool const is_reserved = field.name == "project" || field.name == "default_store";
    if (is_reserved || app.get_option_no_throw(flag) != nullptr) {
        throw ConfigError(
            fmt::format("the setting '{}' has the name of another option; rename it in the program",
                        field.name));
    }
    std::string const fallback = default_in_help(field, defaults);
    std::string remark = field.is_required ? " (required)" : "";
    CLI::Option* option = nullptr;
    if (is_flag_setting(field.type)) {
        option = app.add_flag(flag);
        remark += fallback == "true" ? fmt::format(" (on unless {}=false)", flag) : "";
    } else {
        option = app.add_option(flag)->default_str(fallback);
        option->type_name(form_of_setting(field.type).in_help);
    }
    if (field.type.count == SettingCount::list) {
        option->type_name(form_of_setting(field.type).in_help + ",...")->take_all();
    }
    std::string const help = std::string(field.help) + remark;
    return *option->description(String(help).trim_ascii().to_std())->group("Settings");
}

// Throws ConfigError with a message that does not name the source yet.
SettingScalars read_setting_values(SettingField const& field, std::vector<std::string> texts)
{
    if (field.type.count != SettingCount::list) {
        texts.erase(texts.begin(), texts.end() - 1); // a flag may be repeated
    }
    SettingScalars scalars;
    if (field.type.count == SettingCount::optional && texts.front().empty()) {
        return scalars;
    }
    for (std::string const& text : texts) {
        std::optional<SettingScalar> scalar = read_setting(field.type, text);
        if (!scalar) {
            bool const hides = field.is_secret || may_contain_password(text);
            throw ConfigError(fmt::format("{} is not {}",
                                          hides ? "the value" : fmt::format("'{}'", text),
                                          expected_setting(field.type)));
        }
        scalars.push_back(std::move(*scalar));
    }
    return scalars;
}

std::string missing_setting_message(SettingField const& field)
{
    return fmt::format("the setting '{}' is required, and must be {}; pass {}, set {}, or add it "
                       "to janus.toml",
                       field.name, expected_setting(field.type), flag_of_setting(field),
                       variable_of_key(field.name));
}

} // namespace

void SettingOptions::describe(CLI::App& app, OptionSources& sources)
{
    if (use_ == Use::part_of_program) {
        sources.ignore_unknown_keys();
    }
    for (SettingsStruct const& declared : declared_settings()) {
        std::shared_ptr<void> const record = first_value(declared.make_defaults);
        for (SettingField const& field : declared.fields) {
            CLI::Option const& option = add_setting(app, field, record.get());
            sources.add_key(option, {form_of_setting(field.type).in_file,
                                     field.type.count == SettingCount::list,
                                     field.type.count == SettingCount::optional});
            entries_.push_back({declared.key, record, &field, &option});
        }
    }
}

void SettingOptions::read(OptionSources& sources)
{
    for (Entry& entry : entries_) {
        SettingField const& field = *entry.field;
        std::optional<std::vector<std::string>> texts = sources.find_values(*entry.option);
        if (!texts) {
            continue;
        }
        try {
            field.set(entry.record.get(), read_setting_values(field, std::move(*texts)));
        } catch (ConfigError const& error) {
            std::string const flag = entry.option->get_name();
            throw ConfigError(sources.with_origin(flag, fmt::format("{}: {}", flag, error.what())));
        }
        entry.is_given = true;
        for (std::string const& text : entry.option->results()) {
            given_flags_.push_back(fmt::format("{}={}", entry.option->get_name(),
                                               field.is_secret ? secret_mask : text));
        }
    }
}

std::string SettingOptions::printed_lines(OptionSources const& sources) const
{
    std::string lines;
    for (Entry const& entry : entries_) {
        SettingField const& field = *entry.field;
        SettingScalars const scalars = field.get(entry.record.get());
        bool const is_null = field.type.count == SettingCount::optional && scalars.empty();
        std::string line = fmt::format("{} = {}", field.name, setting_toml(field.type, scalars));
        std::string source = sources.source_of(*entry.option);
        if (!entry.is_given && (field.is_required || is_null)) {
            line = fmt::format("# {} is not set", field.name);
            source = field.is_required ? "required" : source;
        } else if (field.is_secret && !is_null) {
            // The line is a comment, so that reading the output back does not set the mask.
            line = fmt::format("# {} = {}", field.name, secret_mask);
        }
        lines += config_line(line, source);
    }
    return lines;
}

SettingValues SettingOptions::values() const
{
    std::set<void const*> incomplete;
    for (Entry const& entry : entries_) {
        if (entry.field->is_required && !entry.is_given) {
            if (use_ == Use::whole_program) {
                throw ConfigError(missing_setting_message(*entry.field));
            }
            incomplete.insert(entry.key);
        }
    }
    SettingValues values;
    for (Entry const& entry : entries_) {
        if (!incomplete.contains(entry.key)) {
            values.set(entry.key, entry.record);
        }
    }
    return values;
}

} // namespace janus::detail
