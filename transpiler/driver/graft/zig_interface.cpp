#include "driver/graft/zig_interface.hpp"

#include "syntax/lexer/token.hpp"

#include <algorithm>
#include <cctype>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <set>
#include <sstream>

namespace janus::driver {

namespace {

/// A line of the description: its kind, a name, and the fields of that kind.
using ZigRecord = std::vector<std::string>;

/// Encloses the Zig name of a struct, an enum or a union within a Janus type.
constexpr char zig_type_mark = '\x01';

std::vector<std::string> split_description(std::string const& text, char separator)
{
    std::vector<std::string> parts;
    std::istringstream stream{text};
    for (std::string part; std::getline(stream, part, separator);) {
        parts.push_back(part);
    }
    return parts;
}

std::optional<ZigRecord> zig_record_in(std::string const& line)
{
    constexpr std::string_view sign = "@janus\t";
    std::size_t const at = line.find(sign);
    if (at == line.npos || at != line.find_first_not_of(' ')) {
        return std::nullopt;
    }
    return split_description(line.substr(at + sign.size()), '\t');
}

bool is_zig_name_letter(char letter)
{
    return std::isalnum(static_cast<unsigned char>(letter)) != 0 || letter == '_';
}

class InterfaceWriter {
public:
    InterfaceWriter(std::string const& description, std::string const& module_path)
        : errors_(zig_errors_in(description)), symbol_prefix_("zig." + module_path)
    {
        symbol_prefix_.resize(symbol_prefix_.rfind('.') + 1);
        for (char& letter : symbol_prefix_) {
            letter = is_zig_name_letter(letter) ? letter : '.';
        }
        for (std::string const& line : split_description(description, '\n')) {
            if (auto const record = zig_record_in(line)) {
                add(*record);
            }
        }
    }

    ZigInterface run() &&
    {
        for (std::string const& name : names_) {
            ZigRecord const& record = declarations_[name];
            if (!record.empty() && record[0] == "alias" && record[2].starts_with(zig_type_mark)) {
                type_names_.emplace(record[2].substr(1, record[2].size() - 2), janus_name(name));
            }
        }
        for (std::string const& name : names_) {
            write_declaration(name, declarations_[name]);
        }
        // The list grows meanwhile. Its order, unlike Zig's names of anonymous types, is stable.
        for (std::size_t at = 0; at < used_types_.size(); ++at) {
            write_type(types_.at(used_types_[at]));
        }
        return std::move(made_);
    }

private:
    void add(ZigRecord const& record)
    {
        if (record.at(0) == "names") {
            names_.assign(record.begin() + 1, record.end());
            taken_.insert(names_.begin(), names_.end());
        } else if (record[0] != "struct" && record[0] != "enum") {
            declarations_[record.at(1)] = record;
        } else if (types_.emplace(record.at(1), record).first->second != record) {
            throw ZigError{fmt::format("two Zig types have the name `{}`", record[1]),
                           "declare a struct of your own in place of one of them"};
        }
    }

    static bool is_reserved(std::string const& name)
    {
        static std::set<std::string_view> const taken{"main", "String", "Bytes"};
        return syntax::is_keyword(syntax::word_kind(name)) || taken.contains(name);
    }

    std::string janus_name(std::string name) const
    {
        for (bool clashes = is_reserved(name); clashes; clashes = taken_.contains(name)) {
            name += '_';
        }
        return name;
    }

    /// Names a type that has no public name: "text.Pair(i32)" becomes "Pair", and the anonymous
    /// "text.divide__struct_41" becomes "Divide".
    std::string invent_name(std::string name)
    {
        name = name.substr(0, name.find('('));
        name = name.substr(name.rfind('.') + 1);
        name = name.substr(0, name.find("__"));
        std::erase_if(name, [](char letter) { return !is_zig_name_letter(letter); });
        if (name.empty() || std::isalpha(static_cast<unsigned char>(name[0])) == 0) {
            name.insert(0, "Type");
        }
        name[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(name[0])));
        std::string chosen = name;
        for (int number = 2; is_reserved(chosen) || !taken_.insert(chosen).second; ++number) {
            chosen = fmt::format("{}{}", name, number);
        }
        return chosen;
    }

    /// Replaces the marked Zig names in `text` with their names in Janus.
    std::string with_names(std::string const& text)
    {
        std::vector<std::string> parts = split_description(text, zig_type_mark);
        for (std::size_t at = 1; at < parts.size(); at += 2) {
            if (std::ranges::count(used_types_, parts[at]) == 0) {
                used_types_.push_back(parts[at]);
            }
            if (!type_names_.contains(parts[at])) {
                type_names_[parts[at]] = invent_name(parts[at]);
            }
            parts[at] = type_names_[parts[at]];
        }
        return fmt::format("{}", fmt::join(parts, ""));
    }

    void write_declaration(std::string const& zig_name, ZigRecord const& record)
    {
        std::string const name = janus_name(zig_name);
        std::string const symbol = symbol_prefix_ + zig_name;
        if (record.empty() || record[0] == "refused") {
            made_.facts.refusals[name] =
                record.empty() ? "it does not compile; Zig reports for this file:\n    " + errors_
                               : record.at(2);
            made_.text += fmt::format(
                "/// Janus cannot use this declaration.\npub extern func {}() = \"{}\"\n", name,
                symbol);
        } else if (record[0] == "function") {
            std::string const signature = with_names(record.at(3));
            // An unrelated change of the file can change the order of an error set.
            if (std::set<std::string> const errors{record.begin() + 4, record.end()};
                !errors.empty()) {
                made_.text += fmt::format("/// Fails with {}.\n", fmt::join(errors, ", "));
            }
            made_.text += fmt::format("{}pub extern func {}{} = \"{}\"\n", record[2], name,
                                      signature, symbol);
            made_.entries.push_back({zig_name, symbol});
        } else if (std::string const type = with_names(record.at(2)); type != name) {
            made_.text += fmt::format("pub type {} = {}\n", name, type);
        }
    }

    void write_type(ZigRecord const& record)
    {
        made_.text += fmt::format("\npub {} {} {{\n", record[0], type_names_.at(record[1]));
        for (std::size_t at = 2; at < record.size(); ++at) {
            std::string member = with_names(record[at]);
            auto const end = std::ranges::find_if_not(member, is_zig_name_letter);
            if (record[0] == "enum" &&
                syntax::is_keyword(syntax::word_kind(std::string{member.begin(), end}))) {
                member.insert(end, '_');
            }
            made_.text += fmt::format("    {},\n", member);
        }
        made_.text += "}\n";
    }

    std::string errors_;
    std::string symbol_prefix_;
    std::vector<std::string> names_; // of the public declarations, in their order
    std::set<std::string> taken_;
    std::map<std::string, ZigRecord> declarations_; // empty for one that does not compile
    std::map<std::string, ZigRecord> types_;        // by their names in Zig
    std::map<std::string, std::string> type_names_; // from Zig to Janus
    std::vector<std::string> used_types_;
    ZigInterface made_;
};

} // namespace

ZigInterface read_zig_interface(std::string const& description, std::string const& module_path)
{
    return InterfaceWriter{description, module_path}.run();
}

std::string zig_errors_in(std::string const& output)
{
    constexpr std::size_t max_lines = 40;
    std::vector<std::string> shown;
    bool is_shown = true;
    for (std::string const& line : split_description(output, '\n')) {
        if (line.find("error: ") != line.npos) {
            is_shown = !line.ends_with("error: "); // A description begins on the next line.
        } else if (line.starts_with("janus_graft.zig:") || line.starts_with("referenced by:")) {
            is_shown = false;
        }
        if (is_shown && shown.size() < max_lines) {
            shown.push_back(line);
        }
    }
    return fmt::format("{}", fmt::join(shown, "\n    "));
}

} // namespace janus::driver
