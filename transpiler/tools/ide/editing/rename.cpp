#include "ide/editing/rename.hpp"

#include "ide/editing/former_names.hpp"
#include "ide/navigation/references.hpp"
#include "ide/tokens.hpp"
#include "semantics/environment/library.hpp"

#include <filesystem>
#include <fmt/format.h>
#include <map>
#include <set>

namespace janus::ide {

using namespace semantics;

namespace {

using Offset = std::pair<std::uint32_t, std::uint32_t>; // a file and an offset in it

std::string file_and_line(driver::Workspace& program, Span span)
{
    source::SourceFile const& file = program.sources()[span.file];
    return fmt::format("{}:{}", std::filesystem::path{file.path()}.filename().string(),
                       file.position(span.begin).line);
}

/// Returns why the target must keep its name, or an empty string.
std::string_view reason_to_keep(driver::Workspace& program, Reference const& reference)
{
    Target const& target = reference.target;
    auto const* const scope = target_as<ModuleScope>(target);
    if (scope && !scope->parent) {
        return "it is a module; rename its file instead";
    }
    std::vector<Location> const declarations = related_declarations(program, target);
    if (declarations.empty() || declarations.front().is_in_prelude) {
        return "the language defines it";
    }
    std::string const name = name_of(target);
    Location const& declaration = declarations.front();
    if (declaration.file->path().ends_with(".zig.jan")) {
        return "a Zig file declares it";
    }
    if (name == "self" || (!scope && declaration.file->text(declaration.span) != name)) {
        return "the compiler declares it";
    }
    auto const* const function = target_as<Function>(target);
    if (function && function->kind == FunctionKind::free && name == "main") {
        return "the program starts there";
    }
    auto const* const type = target_as<ExternType>(target);
    bool const is_cpp_case = target_as<Case>(target) && reference.owner &&
                             reference.owner->variants &&
                             !reference.owner->variants->cpp_name.empty();
    if ((function && function->c_abi) || (type && type->cpp_name == "::" + name) || is_cpp_case) {
        return "it is also the name in C++";
    }
    return {};
}

void check_new_name(std::string const& name)
{
    source::SourceFile const text{0, {}, {}, name};
    Tokens const tokens{text};
    if (tokens.text(0) == name && (syntax::is_keyword(tokens.kind(0)) || name == "self")) {
        throw RenameError(fmt::format("`{}` is a keyword; choose another name", name));
    }
    if (tokens.text(0) != name || !syntax::is_name(tokens.kind(0)) || name == "_" || name == "__") {
        throw RenameError(
            fmt::format("`{}` is not a valid name; use ASCII letters, digits and `_`, "
                        "and do not begin with a digit",
                        name));
    }
}

/// Returns the name of a `using` whose value has the method, or nothing.
std::optional<Span> find_using(driver::Workspace& program, Function const& method)
{
    std::vector<Location> const declarations = related_declarations(program, &method);
    auto const is_method = [&](Function const* other) {
        std::optional<Location> const name = declaration_of(program, other);
        return name && std::ranges::count(declarations, *name) != 0;
    };
    for (source::SourceFile const& file : program.sources()) {
        Tokens const tokens{file};
        for (std::uint32_t at = 0; at < tokens.size(); ++at) {
            if (tokens.kind(at) != TokenKind::keyword_using) {
                continue;
            }
            bool const is_shared = tokens.text(at + 1) == "shared" && tokens.is_word(at + 2);
            Span const name = tokens.span(at + (is_shared ? 2 : 1));
            Reference const* const named = reference_under({program, file.id(), name.begin});
            Local const* const local = named ? target_as<Local>(named->target) : nullptr;
            if (local && local->type &&
                std::ranges::any_of(methods_of(*program.environment(), local->type, method.name),
                                    is_method)) {
                return name;
            }
        }
    }
    return std::nullopt;
}

/// `using` finds its closing method by name, and accepts a type that has none. Renaming a method
/// could therefore add or remove a call without any error.
void check_closing_method(driver::Workspace& program, Target const& target,
                          std::string_view new_name)
{
    auto const* const method = target_as<Function>(target);
    auto const closes = [](std::string_view name) {
        return std::ranges::count(closing_methods, name) != 0;
    };
    if (!method || !(closes(method->name) || closes(new_name))) {
        return;
    }
    if (std::optional<Span> const place = find_using(program, *method)) {
        throw RenameError(fmt::format("the `using` at {} looks for a method named `{}`, so the new "
                                      "name could change what it calls",
                                      file_and_line(program, *place),
                                      closes(method->name) ? method->name : new_name));
    }
}

class Renaming {
public:
    Renaming(driver::Workspace& program, Reference const& reference, std::string new_name)
        : program_(program), target_(reference.target), new_name_(std::move(new_name)),
          old_name_(program.sources()[reference.span.file].text(reference.span)),
          references_(find_references(program, target_))
    {
        // A field of a query's row is declared by a state field, which is what must be renamed.
        for (Reference const& found : references_) {
            if (found.is_definition && target_as<Local>(found.target)) {
                target_ = found.target;
            }
        }
        for (Reference const& found : references_) {
            rename_reference(found);
        }
        for (source::SourceFile const& file : program.sources()) {
            if (file.text().find(old_name_) != old_name_.npos) {
                rename_other_words(file);
            }
        }
        for (Edit const& edit : keep_former_name(program, target_, new_name_)) {
            add_before(edit);
        }
    }

    std::vector<Edit> edits() const
    {
        std::vector<Edit> all;
        for (auto const& [offset, planned] : edits_) {
            all.push_back(planned.edit);
        }
        return all;
    }

    /// Applies the edits to `copy`, and throws unless the program still has the same meaning.
    void verify(driver::Workspace& copy) const
    {
        std::set<Offset> expected;
        for (source::SourceFile const& file : program_.sources()) {
            copy.set_text(file.path(), edited_text(file, expected));
        }
        copy.update();
        reject_new_errors(copy);
        std::set<Offset> found;
        if (!expected.empty() && copy.sources().size() == program_.sources().size()) {
            for (Reference const& name : copy.index(expected.begin()->first).references) {
                if (name.span.begin == expected.begin()->second && found != expected) {
                    found.clear();
                    for (Reference const& reference : find_references(copy, name.target)) {
                        found.emplace(reference.span.file, reference.span.begin);
                    }
                }
            }
        }
        std::vector<Offset> differing;
        std::ranges::set_symmetric_difference(expected, found, std::back_inserter(differing));
        if (!differing.empty()) {
            auto const [file, offset] = differing.front();
            throw RenameError(fmt::format("`{}` at {} would refer to another declaration; choose "
                                          "another name",
                                          new_name_, file_and_line(copy, {file, offset, offset})));
        }
    }

private:
    struct PlannedEdit {
        Edit edit;
        std::optional<std::size_t> reference; // where in the new text the reference begins
    };

    void rename_reference(Reference const& reference)
    {
        auto const& all = program_.index(reference.span.file).references;
        bool const is_shorthand = std::ranges::any_of(all, [&](Reference const& other) {
            return other.span == reference.span &&
                   !target_as<Field>(other.target) != !target_as<Field>(reference.target) &&
                   program_.definition(other.target) != program_.definition(reference.target);
        });
        PlannedEdit planned{{reference.span, new_name_}, 0};
        if (is_shorthand && target_as<Field>(reference.target)) {
            planned.edit.text += ": " + old_name_;
        } else if (is_shorthand) {
            planned.edit.text.insert(0, old_name_ + ": ");
            planned.reference = old_name_.size() + 2;
        }
        edits_.emplace(Offset{reference.span.file, reference.span.begin}, std::move(planned));
    }

    /// Adds an edit. If another begins where this one ends, the two become one.
    void add_before(Edit edit)
    {
        PlannedEdit planned{edit, std::nullopt};
        if (auto next = edits_.extract({edit.span.file, edit.span.end})) {
            planned.edit = {join(edit.span, next.mapped().edit.span),
                            edit.text + next.mapped().edit.text};
            if (next.mapped().reference) {
                planned.reference = edit.text.size() + *next.mapped().reference;
            }
        }
        // An annotation is inserted first, and then another is removed at the same place.
        if (auto earlier = edits_.extract({edit.span.file, edit.span.begin})) {
            planned.edit.text.insert(0, earlier.mapped().edit.text);
        }
        edits_.emplace(Offset{edit.span.file, edit.span.begin}, std::move(planned));
    }

    /// Handles the words that depend on the name without being references to it.
    void rename_other_words(source::SourceFile const& file)
    {
        Tokens const tokens{file};
        FileIndex const& index = program_.index(file.id());
        auto const* const local = target_as<Local>(target_);
        Actor const* const grain = actor_with_state(program_.environment()->program, local);
        bool const may_hide_uses = program_.diagnostics().error_count(file.id()) != 0 &&
                                   (!local || grain || references_.front().span.file == file.id());
        for (std::uint32_t at = 0; at < tokens.size(); ++at) {
            std::string_view const text = tokens.text(at);
            if (text.find(old_name_) == text.npos) {
                continue;
            }
            if (grain && text == "by_" + old_name_ && tokens.is_dot(at - 1) &&
                tokens.text(at - 2) == grain->name) {
                add_before({tokens.span(at), "by_" + new_name_});
            } else if (kind_of(target_) == Kind::actor && text == '"' + old_name_ + '"' &&
                       tokens.is_dot(at - 3) && tokens.text(at - 2).ends_with("child")) {
                add_before({tokens.span(at), '"' + new_name_ + '"'}); // the default id of a child
            } else if (target_as<Actor>(target_) && text == old_name_ + "Row") {
                add_before({tokens.span(at), new_name_ + "Row"});
            } else if (may_hide_uses && text == old_name_ &&
                       !index.reference_at(tokens.span(at).begin)) {
                throw RenameError(fmt::format("an error hides what `{}` at {} refers to; fix the "
                                              "errors in that file first",
                                              text, file_and_line(program_, tokens.span(at))));
            }
        }
    }

    /// Returns the new text of a file, and adds the offsets that its references have there.
    std::string edited_text(source::SourceFile const& file, std::set<Offset>& references) const
    {
        std::string text;
        std::uint32_t copied = 0;
        for (auto entry = edits_.lower_bound({file.id(), 0});
             entry != edits_.end() && entry->first.first == file.id(); ++entry) {
            auto const& [edit, reference] = entry->second;
            text += file.text({file.id(), copied, edit.span.begin});
            if (reference) {
                references.emplace(file.id(), static_cast<std::uint32_t>(text.size() + *reference));
            }
            text += edit.text;
            copied = edit.span.end;
        }
        return text += file.text().substr(copied);
    }

    void reject_new_errors(driver::Workspace& copy) const
    {
        std::multiset<std::pair<std::uint32_t, Code>> known;
        for (Diagnostic const& problem : program_.diagnostics().sorted()) {
            known.emplace(problem.span.file, problem.code);
        }
        for (Diagnostic const& problem : copy.diagnostics().sorted()) {
            bool const is_serious =
                problem.severity == diagnostics::Severity::error || problem.code == Code::W0010;
            if (is_serious && !known.extract({problem.span.file, problem.code})) {
                throw RenameError(fmt::format("the name `{}` would cause an error at {}: {}",
                                              new_name_, file_and_line(copy, problem.span),
                                              problem.message));
            }
        }
    }

    driver::Workspace& program_;
    Target target_;
    std::string new_name_;
    std::string old_name_;
    std::vector<Reference> references_;
    std::map<Offset, PlannedEdit> edits_;
};

} // namespace

Span renamable_name(Cursor const& at)
{
    Reference const* const reference = reference_under(at);
    if (!reference) {
        throw RenameError("the cursor is not on a name that the program declares");
    }
    if (std::string_view const reason = reason_to_keep(at.program, *reference); !reason.empty()) {
        throw RenameError(fmt::format("`{}` cannot be renamed, because {}",
                                      at.source().text(reference->span), reason));
    }
    return reference->span;
}

std::vector<Edit> rename(Cursor const& at, std::string const& new_name, driver::Workspace& copy)
{
    Span const name = renamable_name(at);
    check_new_name(new_name);
    if (at.source().text(name) == new_name) {
        return {};
    }
    check_closing_method(at.program, reference_under(at)->target, new_name);
    Renaming const renaming{at.program, *reference_under(at), new_name};
    renaming.verify(copy);
    return renaming.edits();
}

} // namespace janus::ide
