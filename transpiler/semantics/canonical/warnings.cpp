#include "semantics/canonical/old_uses.hpp"

#include "syntax/canonical/old_syntax.hpp"
#include "syntax/parser.hpp"

#include <fmt/format.h>

namespace janus::semantics {

static Diagnostic old_form_warning(syntax::OldUse const& use)
{
    syntax::OldForm const& form = *use.form;
    bool const is_method = form.kind == syntax::OldForm::Kind::method;
    Diagnostic problem{Code::W0060, use.span,
                       fmt::format("`{}` is an old form",
                                   form.old.substr(is_method ? form.old.find('.') + 1 : 0))};
    if (form.canonical.empty()) {
        return problem.suggest("remove it, because memory is managed automatically");
    }
    if (use.edits.empty()) {
        return problem.note("`janusc fix` leaves this use, because its meaning might change")
            .suggest(fmt::format("use `{}`", form.canonical));
    }
    return problem.suggest(
        fmt::format("write `{}`, or run `janusc {}`", form.canonical,
                    form.rewriting == syntax::Rewriting::same_tree ? "fmt" : "fix"));
}

std::vector<Diagnostic> old_form_warnings(source::SourceFile const& file, FileIndex const& index,
                                          Environment& environment)
{
    std::vector<Diagnostic> warnings;
    if (std::optional<syntax::ConcreteTree> const tree = syntax::parse_concrete(file)) {
        // Old syntax has no quick fix, because only another parse shows whether its edits are
        // right.
        for (syntax::OldUse const& use : find_old_syntax(*tree)) {
            warnings.push_back(old_form_warning(use));
        }
        for (syntax::OldUse const& use : find_old_names(*tree, index, environment)) {
            warnings.push_back(old_form_warning(use).fix(
                use.edits, fmt::format("write `{}`", use.form->canonical)));
        }
    }
    return warnings;
}

} // namespace janus::semantics
