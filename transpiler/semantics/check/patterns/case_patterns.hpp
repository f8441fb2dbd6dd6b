//! Checks the patterns that name a case or a struct, such as `Red`, `.Add { name }`, `Some(x)` and
//! `Point { x, y }`.
#pragma once

#include "semantics/check/body/part.hpp"

#include <string_view>
#include <vector>

namespace janus::semantics {

class CasePatterns : public BodyPart {
public:
    using BodyPart::BodyPart;

    Pattern* path_pattern(ast::PathPattern const& syntax, TypeRef type, bool mutable_bindings);
    Pattern* struct_pattern(ast::List<ast::FieldPattern> fields, TypeRef type, Span span,
                            bool mutable_bindings);

private:
    struct FieldOwner;
    bool check_names_type(ast::Path path, TypeRef type, std::string_view what);
    void report_no_case(ast::PathPattern const& syntax, TypeRef type);
    bool names_held_error(ast::PathPattern const& syntax, TypeRef scrutinee);
    Pattern* error_pattern(ast::PathPattern const& syntax, TypeRef type, bool mutable_bindings);
    Pattern* case_or_failure(ast::PathPattern const& syntax, TypeRef type, Case const& case_,
                             bool mutable_bindings);
    Pattern* protocol_pattern(ast::PathPattern const& syntax, TypeRef type, bool mutable_bindings);
    Pattern* wrapper_pattern(ast::PathPattern const& syntax, TypeRef type, std::string_view name,
                             bool mutable_bindings);
    void bind_names(ast::List<ast::FieldPattern> fields, bool mutable_bindings);
    NodeList<Pattern*> field_patterns(ast::List<ast::FieldPattern> written, FieldOwner const& owner,
                                      std::vector<Pattern*> elements, bool mutable_bindings);
    Pattern* case_pattern(ast::PathPattern const& syntax, TypeRef type, Case const& case_,
                          bool mutable_bindings);
};

/// Returns whether the pattern is `Ok(v)` or `Err(e)`.
bool is_result_pattern(ast::Pattern const* pattern);
/// Returns whether the pattern, or one of its alternatives, is `Some(v)`, `None` or `null`.
bool is_option_pattern(ast::Pattern const* pattern);

} // namespace janus::semantics
