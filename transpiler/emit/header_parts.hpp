//! A generated header as a list of parts, from which a quick build keeps only those that one source
//! file needs. The compiler sees nothing else of the header, so the object can be reused until one
//! of these parts changes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace janus::emit {

/// One declaration or definition. It is needed if needed code names it. A part without a name is
/// needed once all the generated types in its `subject` are, and thus always if there are none.
struct HeaderPart {
    /// No blank line separates the parts of one run.
    enum class Run : std::uint8_t { none, names, facts, prototypes, variables };

    std::string text;
    std::string name_space;   ///< The namespace of `name`, and of the names in the text.
    std::string name = {};    ///< Several parts may have the same name.
    std::string subject = {}; ///< C++ code, such as the head of a specialisation.
    bool is_enclosed = true;  ///< If false, the text is outside of every namespace.
    Run run = Run::none;
    bool is_type = false;      ///< The part defines the type `name`.
    bool is_interface = false; ///< The list of grains in `janus::http_api<…>` does not need it.
};

struct ModuleHeader {
    std::string module_path;
    std::vector<std::string> includes; ///< The paths of the modules whose headers it includes.
    std::string head;                  ///< The text before the first part.
    std::vector<HeaderPart> parts;
    std::string tail; ///< The text after the last part.
};

/// Returns the text of the header with the parts that `is_kept` selects. If `first_lines` is given,
/// it receives the line at which each of those parts begins.
std::string joined_parts(ModuleHeader const& header, std::vector<bool> const& is_kept,
                         std::vector<std::size_t>* first_lines = nullptr);

struct ReducedHeader {
    std::string module_path;
    std::string text;
};

/// Finds the parts that source files need. It is constant, so any thread may use it.
class HeaderReducer {
public:
    /// `headers` must outlive the reducer.
    explicit HeaderReducer(std::vector<ModuleHeader> const& headers);

    /// Returns the headers of the modules `includes` and all that those include, with only the
    /// parts that `source` needs. `name_space` is that of the source's module.
    [[nodiscard]] std::vector<ReducedHeader> reduce(std::string_view source,
                                                    std::string_view name_space,
                                                    std::vector<std::string> includes) const;

private:
    struct Name {
        std::string_view name_space;
        bool is_type = false;
    };
    struct Mention {
        std::size_t name = 0;   // an index into `names_`
        bool is_listed = false; // it is an argument of `janus::http_api`
    };
    struct Links {
        std::vector<std::size_t> conditions; // the names that must all be needed
        std::vector<Mention> mentions;
    };

    std::size_t add_name(HeaderPart const& part);
    [[nodiscard]] std::vector<Mention> mentions_in(std::string_view code,
                                                   std::string_view name_space) const;
    /// Returns the indices of the headers of `modules`, and of those that they include.
    [[nodiscard]] std::vector<std::size_t> reached_from(std::vector<std::string> modules) const;

    std::vector<ModuleHeader> const& headers_;
    std::vector<Name> names_;
    std::unordered_map<std::string_view, std::vector<std::size_t>> names_by_word_;
    std::unordered_map<std::string_view, std::size_t> headers_by_path_;
    std::vector<std::vector<Links>> links_; // for each part of each header
};

} // namespace janus::emit
