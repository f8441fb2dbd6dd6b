//! Checks the patterns of `match`, `let` and parameters. Patterns that name a case are in
//! case_patterns.hpp.
#pragma once

#include "semantics/check/body/part.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace janus::semantics {

class Patterns : public BodyPart {
public:
    using BodyPart::BodyPart;

    Pattern* wildcard(Span span, TypeRef type);
    Pattern* report_mismatch(Span span, std::string text);
    Pattern* bind(ast::Name name, TypeRef type, Span span, bool mutable_);
    Pattern* pattern(ast::Pattern const* syntax, TypeRef type, bool mutable_bindings = false);
    /// Checks the pattern of a `let`, a `for` or a parameter, in which a name always declares a
    /// variable, even if a constant has the same name.
    Pattern* declaration(ast::Pattern const* syntax, TypeRef type, bool mutable_bindings = false);
    /// Returns a pattern that compares with the constant that the path names, or null if the path
    /// is not a constant.
    Pattern* constant(ast::PathPattern const& syntax, TypeRef type);
    /// Binds a name that is neither a case nor a constant.
    Pattern* variable(ast::PathPattern const& syntax, TypeRef type, bool mutable_binding);
    bool irrefutable(Pattern const& pattern) const;

private:
    Local* bind_name(std::string_view name, Span span, TypeRef type, bool mutable_,
                     Alternatives* among);
    Pattern* either_pattern(ast::ManyPattern const& syntax, TypeRef type, bool mutable_bindings);
    Pattern* part_of_pattern(ast::Pattern const* syntax, TypeRef type, bool mutable_bindings);
    Pattern* literal_pattern(ast::LiteralPattern const& syntax, TypeRef type);
    Pattern* many_pattern(ast::ManyPattern const& syntax, TypeRef type, bool mutable_bindings);
    Pattern* list_pattern(ast::ManyPattern const& syntax, TypeRef type, bool mutable_bindings);
    Expr* bits_constant(ast::Name name);
    Pattern* bits_pattern(ast::BitsPattern const& syntax, TypeRef type, bool mutable_bindings);
    Local* outer_local(std::string_view name) const;
    bool is_constant(std::string_view name) const;
    ast::Expr* constant_expression(ast::Path path);
    Pattern* compared_with(Expr* constant, TypeRef type);

    Alternatives* alternatives_ = nullptr;
    bool reading_pattern_ = false;
    bool declares_ = false;     // the pattern being read belongs to a declaration
    std::vector<Local*> bound_; // the locals that the current pattern has bound
};

} // namespace janus::semantics
