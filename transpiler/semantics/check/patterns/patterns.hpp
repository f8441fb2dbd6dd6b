//! The checkers of patterns.
#pragma once

#include "semantics/check/body/part.hpp"

#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <vector>

namespace janus::semantics {

/// Checks the patterns of `match`, `let` and parameters. Patterns that name a case are in
/// `CasePatterns`.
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
    /// Tracks the names in an or-pattern `p | q`, whose alternatives must all bind the same names.
    struct Alternatives {
        std::vector<Local*> names; // bound by the first alternative
        std::vector<Local*> seen;  // bound so far by the current alternative
        Alternatives* around = nullptr;
        bool first = true;
    };

    Local* bind_name(std::string_view name, Span span, TypeRef type, bool mutable_,
                     Alternatives* among);
    Pattern* either_pattern(ast::ManyPattern const& syntax, TypeRef type, bool mutable_bindings);
    Pattern* part_of_pattern(ast::Pattern const* syntax, TypeRef type, bool mutable_bindings);
    Pattern* literal_pattern(ast::LiteralPattern const& syntax, TypeRef type);
    Pattern* tuple_pattern(ast::ManyPattern const& syntax, TypeRef type, bool mutable_bindings);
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

/// Checks the patterns that name a case or a struct, such as `Red`, `.Add { name }`, `Some(x)` and
/// `Point { x, y }`.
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

/// Checks patterns that are matched against `&mut place`. Each use of a name from such a pattern
/// becomes the place that the name stands for, such as `orders[id].<Open>.total`. The later passes
/// therefore see an ordinary access, and no reference exists that could dangle or bypass a commit.
class BorrowedPatterns : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// Checks `&mut place`, or a tuple with such elements, and appends the statements that evaluate
    /// its indexes to `before`. Returns null, and checks nothing, for any other expression.
    Expr* subject(ast::Expr const* written, std::vector<Stmt*>& before);
    /// Borrows the checked operand of `&mut`, or reports that it cannot be changed. Appends the
    /// statements that evaluate its indexes to `before`.
    Expr* borrow(Expr* place, std::vector<Stmt*>& before);
    /// Makes the names in the pattern stand for the borrowed parts of the subject, and removes them
    /// from the pattern. Names for other parts remain copies.
    void bind(Pattern*& pattern, Expr& subject);
    /// Returns a new node for the place that the name stands for, or null for any other local.
    Expr* place_of(Local const& name, Span span);
    /// Returns a new node for a place whose indexes have been evaluated.
    Expr* repeated(Expr const& place, Span span);
    /// Returns the place of an element of a collection.
    Expr* element(Expr& collection, Expr* index, TypeRef type);
    /// Reports a change of a name that is a copy although its subject is borrowed. Returns whether
    /// it has done so.
    bool refuse_copy(Local const& name, Span change);
    /// Returns a block that runs `before` and then `value`, or just `value` if `before` is empty.
    Expr* after(std::vector<Stmt*> const& before, Expr* value);

private:
    void evaluate_indexes(Expr& place, std::vector<Stmt*>& before);
    void refer(Pattern*& pattern, Expr& place);
    void refer(Local& name, Expr& place);
    void refer_to_field(Pattern*& pattern, Expr& whole, Field const& field, Case const* case_);
    void refer_to_elements(ListPattern& pattern, Expr& place);
    template <class T> T* copy_of(Expr const& original, Span span);

    std::unordered_map<Local const*, Expr const*> places_;
    std::unordered_set<Local const*> copies_;
};

} // namespace janus::semantics
