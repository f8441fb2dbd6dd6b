// Keeps the structs of settings that a program has declared, converts their fields from and to
// text, and makes an option of each field.

#include "program/settings.hpp"

#include <cmath>
#include <optional>
#include <set>
#include <string_view>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <janus/detail/scheduler/current.hpp>
#include <janus/program.hpp>
#include <janus/settings.hpp>
#include <janus/values/panic.hpp>
#include <janus/values/text/text.hpp>

#include "message/runtime.hpp"
#include "program/declared_options.hpp"
#include "program/number_option.hpp"
#include "program/option_sources.hpp"
#include "values/error_text.hpp"
#include "values/utf8.hpp"
#include "wire/wire_values.hpp"

namespace janus::detail {

// A setting has exactly one scalar value, unless it is optional or a list.
struct SettingField : DeclaredSetting {
    bool is_list() const { return value_type->form == WireForm::sequence; }
    bool is_optional() const { return value_type->form == WireForm::option; }
    WireType const& scalar_type() const
    {
        return value_type->element != nullptr ? *value_type->element : *value_type;
    }
};

struct SettingsStruct {
    SettingsKey key = nullptr;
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

std::vector<std::string_view> required_settings_of(SettingsKey key)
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

void declare_settings(SettingsKey key, std::shared_ptr<void> (*make_defaults)())
{
    declared_settings().push_back({key, make_defaults, {}});
}

void declare_setting(DeclaredSetting const& field)
{
    declared_settings().back().fields.push_back({field});
}

void const* find_settings(SettingsKey key, std::source_location where)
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

// Returns the lowest and the highest value of an integer type.
std::pair<i128, i128> range_of_setting(WireType const& type)
{
    bool const is_signed = type.kind == WireKind::signed_number;
    i128 const max = (i128{1} << (8 * type.size - (is_signed ? 1 : 0))) - 1;
    return {is_signed ? -max - 1 : 0, max};
}

i128 load_integer_setting(void const* value, WireType const& type)
{
    return static_cast<i128>(load_bits(value, type.size, type.kind == WireKind::signed_number));
}

bool read_integer_setting(void* value, WireType const& type, std::string const& text)
{
    bool const is_negative = text.starts_with('-');
    std::optional<std::uint64_t> const magnitude = read_decimal(text.substr(is_negative ? 1 : 0));
    if (!magnitude) {
        return false;
    }
    i128 const number = is_negative ? -i128{*magnitude} : i128{*magnitude};
    if (auto const [min, max] = range_of_setting(type); number < min || number > max) {
        return false;
    }
    store_bits(value, type.size, static_cast<u128>(number));
    return true;
}

template <class Float> bool read_float_setting(void* value, std::string const& text)
{
    Option<double> const number = String(text).parse_float();
    bool const fits = number.is_some() && std::abs(*number) <= std::numeric_limits<Float>::max();
    if (fits) {
        *static_cast<Float*>(value) = static_cast<Float>(*number);
    }
    return fits;
}

// The case of letters matters only if two names differ in nothing else.
bool read_enum_setting(void* value, WireType const& type, std::string const& text)
{
    bool is_known = false;
    for (EnumNames::Case const& known : type.enumeration->cases) {
        if (String(known.name).to_ascii_uppercase() == String(text).to_ascii_uppercase()) {
            store_bits(value, type.size, known.bits);
            is_known = true;
        }
        if (known.name == text) {
            break;
        }
    }
    return is_known;
}

template <class T> bool store_setting(void* value, std::optional<T> const& parsed)
{
    if (parsed) {
        *static_cast<T*>(value) = *parsed;
    }
    return parsed.has_value();
}

// Stores the scalar that `text` spells. Returns false if the text is not a value of the type.
bool read_setting(void* value, WireType const& type, std::string const& text)
{
    switch (type.form) {
    case WireForm::boolean:
        return store_setting(value, read_flag(text));
    case WireForm::integer:
        return read_integer_setting(value, type, text);
    case WireForm::floating:
        return type.size == sizeof(float) ? read_float_setting<float>(value, text)
                                          : read_float_setting<double>(value, text);
    case WireForm::duration:
        return store_setting(value, read_duration(text));
    case WireForm::enumeration:
        return read_enum_setting(value, type, text);
    case WireForm::string:
        return is_utf8(text) && store_setting<String>(value, String(text));
    default:
        return is_utf8(text) && store_setting<std::string>(value, text);
    }
}

// Returns the text that `read_setting` turns into the scalar.
std::string setting_text(void const* value, WireType const& type)
{
    switch (type.form) {
    case WireForm::boolean:
        return *static_cast<bool const*>(value) ? "true" : "false";
    case WireForm::integer:
        return to_text(load_integer_setting(value, type)).to_std();
    case WireForm::floating:
        return type.size == sizeof(float) ? to_text(*static_cast<float const*>(value)).to_std()
                                          : to_text(*static_cast<double const*>(value)).to_std();
    case WireForm::duration: {
        Duration const time = *static_cast<Duration const*>(value);
        return time == Duration() ? "0s" : duration_text(time);
    }
    case WireForm::enumeration: {
        auto const cases = type.enumeration->cases;
        std::size_t position = 0;
        while (position + 1 < cases.size() && cases[position].bits != load_bits(value, type.size)) {
            ++position;
        }
        return std::string(cases[position].name);
    }
    case WireForm::string:
        return static_cast<String const*>(value)->to_std();
    default:
        return *static_cast<std::string const*>(value);
    }
}

std::string setting_toml(void const* value, WireType const& type)
{
    std::string const text = setting_text(value, type);
    bool const is_bare = type.form == WireForm::integer
                             ? load_integer_setting(value, type) <= INT64_MAX // the limit of TOML
                             : type.form == WireForm::boolean || type.form == WireForm::floating;
    return is_bare ? text : toml_quoted(text);
}

// Returns each scalar of a field of `record`, as `spell` writes it.
std::vector<std::string> spell_setting(SettingField const& field, void const* record,
                                       std::string (*spell)(void const*, WireType const&))
{
    void const* const value = static_cast<char const*>(record) + field.offset;
    if (!field.is_list() && !field.is_optional()) {
        return {spell(value, field.scalar_type())};
    }
    std::vector<std::string> texts;
    visit_elements(value, *field.value_type, [&](void const* element) {
        texts.push_back(spell(element, field.scalar_type()));
    });
    return texts;
}

// -- options

// How the scalars of a setting appear in janus.toml, in --help and in an error message.
struct SettingForm {
    ConfigType in_file;
    std::string in_help;
    std::string expected;
};

SettingForm form_of_setting(SettingField const& field)
{
    WireType const& type = field.scalar_type();
    switch (type.form) {
    case WireForm::boolean:
        return {ConfigType::boolean, "BOOL", "true or false"};
    case WireForm::integer: {
        auto const [min, max] = range_of_setting(type);
        return {
            ConfigType::integer, "INT",
            fmt::format("a whole number from {} to {}", to_text(min).view(), to_text(max).view())};
    }
    case WireForm::floating:
        return {ConfigType::number, "NUMBER",
                type.size == sizeof(float) ? "a number that fits into an f32, such as 0.5"
                                           : "a finite number, such as 0.5"};
    case WireForm::duration:
        return {ConfigType::duration, "TIME", "a duration with a unit, such as 500ms or 30s"};
    case WireForm::enumeration: {
        std::vector<std::string_view> names;
        for (EnumNames::Case const& known : type.enumeration->cases) {
            names.push_back(known.name);
        }
        return {ConfigType::string, fmt::format("{}", fmt::join(names, "|")),
                fmt::format("one of {}", fmt::join(names, ", "))};
    }
    default:
        return {ConfigType::string, "TEXT", "a string in UTF-8"};
    }
}

std::string flag_of_setting(SettingField const& field)
{
    return "--" + String(field.name).replace("_", "-").to_std();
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
    std::vector<std::string> const values = spell_setting(field, defaults, &setting_text);
    std::string const fallback =
        field.is_required || field.is_secret ? "" : fmt::format("{}", fmt::join(values, ","));
    std::string remark = field.is_required ? " (required)" : "";
    CLI::Option* option = nullptr;
    if (field.value_type->form == WireForm::boolean) {
        option = app.add_flag(flag);
        remark += fallback == "true" ? fmt::format(" (on unless {}=false)", flag) : "";
    } else {
        option = app.add_option(flag)->default_str(fallback);
        option->type_name(form_of_setting(field).in_help);
    }
    if (field.is_list()) {
        option->type_name(form_of_setting(field).in_help + ",...")->take_all();
    }
    std::string const help = std::string(field.help) + remark;
    return *option->description(String(help).trim_ascii().to_std())->group("Settings");
}

// Sets a field of `record`. Throws ConfigError with a message that does not name the source yet.
void assign_setting(SettingField const& field, void* record, std::vector<std::string> texts)
{
    if (!field.is_list()) {
        texts.erase(texts.begin(), texts.end() - 1); // a flag may be repeated
    }
    void* const value = static_cast<char*>(record) + field.offset;
    bool const has_elements = field.is_list() || field.is_optional();
    if (has_elements) {
        make_default(value, *field.value_type, no_part);
    }
    if (field.is_optional() && texts.front().empty()) {
        return;
    }
    for (std::string const& text : texts) {
        bool is_valid = false;
        auto const read = [&](void* scalar) {
            is_valid = read_setting(scalar, field.scalar_type(), text);
        };
        if (has_elements) {
            make_and_fill(value, *field.value_type, 0, read);
        } else {
            read(value);
        }
        if (!is_valid) {
            bool const hides = field.is_secret || may_contain_password(text);
            throw ConfigError(fmt::format("{} is not {}",
                                          hides ? "the value" : fmt::format("'{}'", text),
                                          form_of_setting(field).expected));
        }
    }
}

std::string missing_setting_message(SettingField const& field)
{
    return fmt::format("the setting '{}' is required, and must be {}; pass {}, set {}, or add it "
                       "to janus.toml",
                       field.name, form_of_setting(field).expected, flag_of_setting(field),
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
            sources.add_key(option,
                            {form_of_setting(field).in_file, field.is_list(), field.is_optional()});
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
            assign_setting(field, entry.record.get(), std::move(*texts));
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
        std::vector<std::string> const values =
            spell_setting(field, entry.record.get(), &setting_toml);
        bool const is_null = field.is_optional() && values.empty();
        std::string line =
            field.is_list()
                ? fmt::format("{} = [{}]", field.name, fmt::join(values, ", "))
                : fmt::format("{} = {}", field.name, is_null ? toml_quoted("") : values.front());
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
    std::set<SettingsKey> incomplete;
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
