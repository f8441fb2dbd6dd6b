#include "program/declared_options.hpp"

#include <map>

#include <CLI/CLI.hpp>

#include "program/duration_option.hpp"
#include "program/number_option.hpp"

namespace janus::detail {

namespace {

// Adds an option whose values are separated by commas, or are an array in janus.toml.
CLI::Option* add_list(CLI::App& app, std::string const& name, List<String>& target,
                      std::string const& help)
{
    auto const assign = [&target](std::vector<std::string> const& values) {
        for (std::string const& value : values) {
            target.push(value);
        }
    };
    return app.add_option_function<std::vector<std::string>>(name, assign, help)
        ->delimiter(',')
        ->allow_extra_args(false);
}

CLI::Option* add_target(CLI::App& app, OptionSpec const& spec)
{
    if (auto const* const flag = std::get_if<bool*>(&spec.target)) {
        return app.add_flag(spec.name, **flag, spec.help);
    }
    if (auto const* const text = std::get_if<std::string*>(&spec.target)) {
        return app.add_option(spec.name, **text, spec.help);
    }
    if (auto const* const time = std::get_if<Duration*>(&spec.target)) {
        return add_duration(app, spec.name, **time, spec.help);
    }
    if (auto const* const list = std::get_if<List<String>*>(&spec.target)) {
        return add_list(app, spec.name, **list, spec.help);
    }
    if (auto const* const number = std::get_if<NumberTarget>(&spec.target)) {
        return add_number(app, spec.name, {number->min, number->max}, number->assign)
            ->description(spec.help);
    }
    return app.add_option_function<std::string>(spec.name, std::get<TextTarget>(spec.target),
                                                spec.help);
}

void add_declared_option(CLI::App& app, OptionSpec const& spec)
{
    CLI::Option& option = *add_target(app, spec)->group(spec.group);
    if (!spec.value_name.empty()) {
        option.type_name(spec.value_name);
    }
    if (spec.trims_spaces) {
        option.transform(
            [](std::string const& text) { return String(text).trim_ascii().to_std(); });
    }
    if (spec.problem_with != nullptr) {
        option.check(spec.problem_with);
    }
    if (!spec.choices.empty()) {
        option.check(CLI::IsMember(spec.choices).description(""));
    }
    if (!spec.default_text.empty()) {
        option.default_str(spec.default_text);
    }
    if (!spec.excludes.empty()) {
        option.excludes(app.get_option(spec.excludes));
    }
}

} // namespace

void add_options(CLI::App& app, std::vector<OptionSpec> const& specs)
{
    std::multimap<int, OptionSpec const*> by_position;
    for (OptionSpec const& spec : specs) {
        by_position.emplace(spec.position, &spec);
    }
    for (auto const& entry : by_position) {
        add_declared_option(app, *entry.second);
    }
}

} // namespace janus::detail
