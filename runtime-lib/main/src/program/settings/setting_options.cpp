#include "program/settings/setting_options.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <janus/program.hpp>
#include <janus/values/text.hpp>

#include "program/option_sources.hpp"
#include "program/settings/declared_settings.hpp"
#include "program/settings/setting_text.hpp"
#include "values/error_text.hpp"

namespace janus::detail {

namespace {

using SettingCount = SettingType::Count;

bool is_flag_setting(SettingType const& type)
{
    return type.kind == SettingType::Kind::boolean && type.count == SettingCount::one;
}

// How a kind of setting appears in janus.toml and in --help.
struct SettingForm {
    ConfigType in_file;
    std::string in_help;
};

SettingForm form_of_setting(SettingType const& type)
{
    switch (type.kind) {
    case SettingType::Kind::boolean:
        return {ConfigType::boolean, "BOOL"};
    case SettingType::Kind::integer:
        return {ConfigType::integer, "INT"};
    case SettingType::Kind::float32:
    case SettingType::Kind::float64:
        return {ConfigType::number, "NUMBER"};
    case SettingType::Kind::duration:
        return {ConfigType::duration, "TIME"};
    case SettingType::Kind::enumeration:
        return {ConfigType::string, fmt::format("{}", fmt::join(type.cases, "|"))};
    case SettingType::Kind::string:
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
