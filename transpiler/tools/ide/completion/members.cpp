#include "ide/completion/members.hpp"

#include "ide/completion/names.hpp"
#include "semantics/environment/library.hpp"

#include <cctype>

namespace janus::ide {

using namespace semantics;

namespace {

std::string_view memory_tag_after(std::string_view word)
{
    return word == "Session"    ? "Replicated"
           : word == "Volatile" ? "Ephemeral"
           : word == "Local"    ? "Exclusive"
                                : "";
}

class MemberList {
public:
    MemberList(Cursor const& at, Tokens const& tokens, std::uint32_t dot)
        : at_(at), environment_(*at.program.environment()), tokens_(tokens), dot_(dot),
          site_(at.index().member_at(tokens.span(dot).end)),
          visible_(at.index().names_at(tokens.span(dot).begin))
    {}

    Candidates collect() &&
    {
        if (add_annotation_words() || add_for_qualifier()) {
            return std::move(found_);
        }
        if (site_) {
            add_for_site(*site_);
        }
        if (found_.empty()) {
            add_for_unchecked_code();
        }
        return std::move(found_);
    }

private:
    using After = Builtin::After;

    void add_for_site(MemberSite const& site)
    {
        if (site.kind == MemberSite::Kind::own_actor) {
            add_own_members(*site.actor);
        } else if (site.actor) {
            add_actor_functions(*site.actor);
        } else if (site.module) {
            add_module_members(*site.module);
        } else if (site.type && site.kind == MemberSite::Kind::value) {
            add_value_members(site.type);
            add_channel_result(site.type);
            remove_unusable_replies();
        } else if (site.type) {
            add_cases(site.type, found_);
            if (follows_name()) {
                add_static_members(site.type);
            }
        }
    }

    /// `channel.recv()` yields the plain value, unless a method of its result follows.
    void add_channel_result(TypeRef value)
    {
        Builtins const& known = environment_.builtins;
        CallSite const* const call = at_.index().call_at(tokens_.span(dot_ - 1).begin);
        Function const* const callee = call ? call->callee : nullptr;
        if (callee && call->span.end == tokens_.span(dot_).begin && callee->owner &&
            callee->owner->structure == known.channel && callee->result->kind == TypeKind::result) {
            add_value_members(
                environment_.result(value, environment_.types.variants(known.channel_error)));
        }
    }

    /// Handles a dot that the checker has not reached because of an error around it. The type is
    /// still known after the name of a variable or a type, and in a named argument.
    void add_for_unchecked_code()
    {
        if (tokens_.text(dot_ - 1) == "self" && visible_.region.actor) {
            add_own_members(*visible_.region.actor);
        } else if (tokens_.kind(dot_ - 1) == TokenKind::integer) {
            add_value_members(environment_.scalar(TypeKind::i64));
        } else if (follows_name() && !tokens_.is_dot(dot_ - 2)) {
            for (Candidate const& before : meanings_of(at_, tokens_, dot_ - 1)) {
                if (Local const* const local = before.as<Local>(); local && local->type) {
                    return add_value_members(local->type);
                }
                if (Variants const* const type = before.as<Variants>()) {
                    return add_declared_cases(*type);
                }
            }
        } else if (tokens_.kind(dot_ - 1) == TokenKind::colon) {
            for (Candidate const& callee : meanings_of(at_, tokens_, tokens_.enclosing(dot_) - 1)) {
                add_cases_of_parameter(callee.as<Function>(), tokens_.text(dot_ - 2));
            }
        }
    }

    void add_declared_cases(Variants const& type)
    {
        for (Case const& case_ : type.cases) {
            found_.push_back(candidate_for(&case_));
        }
    }

    void add_cases_of_parameter(Function const* function, std::string_view name)
    {
        for (std::size_t at = 0; function && at < function->parameters.size(); ++at) {
            if (Local const& parameter = *function->parameters[at]; parameter.name == name) {
                add_cases(parameter.type, found_);
            }
        }
    }

    /// Leaves only the methods that send an error if the receiver is a `Local::only_fails`.
    void remove_unusable_replies()
    {
        if (tokens_.text(dot_ - 1) == "reply" &&
            std::ranges::any_of(visible_.locals, &Local::only_fails)) {
            std::erase_if(found_,
                          [](auto const& one) { return one.name != "send" && one.name != "fail"; });
        }
    }

    bool follows_name() const
    {
        TokenKind const before = tokens_.kind(dot_ - 1);
        return (syntax::is_name(before) || before == TokenKind::square_close) &&
               tokens_.span(dot_ - 1).end == tokens_.span(dot_).begin;
    }

    /// Handles a dot in the arguments of an annotation, as in `@persist(.turn)`.
    bool add_annotation_words()
    {
        std::uint32_t opener = tokens_.enclosing(dot_);
        if (tokens_.kind(opener) == TokenKind::square_open) {
            opener = tokens_.enclosing(opener);
        }
        std::uint32_t const name = opener - 1;
        if (tokens_.kind(name - 1) != TokenKind::at || tokens_.is_word(dot_ - 1) ||
            tokens_.kind(dot_ - 1) == TokenKind::integer) {
            return false;
        }
        for (AnnotationWords const& annotation : annotations()) {
            if (annotation.name == tokens_.text(name)) {
                add_words(annotation.words, Kind::case_, found_);
            }
        }
        if (tokens_.text(name) == "expose") {
            add_messages_of_next_grain();
        }
        return true;
    }

    void add_messages_of_next_grain()
    {
        for (std::uint32_t at = dot_; at < tokens_.size(); ++at) {
            if (Actor const* const grain = actor_declared_at(at_, tokens_, at)) {
                for (TypeRef const protocol : grain->protocols) {
                    add_cases(protocol, found_);
                }
                return;
            }
        }
    }

    /// Handles a dot after a name that is neither a value nor a type, such as an actor or a module.
    /// Such a dot may also be part of a type, where the checker sees no member access.
    bool add_for_qualifier()
    {
        std::string_view const word = tokens_.text(dot_ - 1);
        bool const is_local = std::ranges::count(visible_.locals, word, &Local::name) != 0;
        if (!follows_name() || is_local || !visible_.region.names) {
            return false;
        }
        Symbol const symbol = qualifier_symbol(dot_ - 1);
        if (symbol.kind == SymbolKind::actor) {
            add_actor_functions(*symbol.actor);
        } else if (symbol.kind == SymbolKind::supervisor) {
            add_builtins(After::supervisor_name, found_);
        } else if (symbol.kind == SymbolKind::module) {
            add_module_members(*symbol.module);
        } else if (symbol || tokens_.is_dot(dot_ - 2)) {
            return false;
        } else if (word == "cluster") {
            add_library(word);
        } else if (word == "Error") {
            add_open_errors();
        } else if (std::string_view const tag = memory_tag_after(word); !tag.empty()) {
            add_words(tag, Kind::type, found_);
        } else {
            add_library(library_of(word));
        }
        return !found_.empty();
    }

    /// Returns the symbol of the path that ends with this token, such as `bank.Account`.
    Symbol qualifier_symbol(std::uint32_t last) const
    {
        if (!tokens_.is_dot(last - 1)) {
            return visible_.region.names->find(tokens_.text(last));
        }
        Symbol const outer = tokens_.is_word(last - 2) ? qualifier_symbol(last - 2) : Symbol{};
        bool const is_value = site_ && site_->kind == MemberSite::Kind::value && site_->type;
        return outer.module && !is_value ? outer.module->find_own(tokens_.text(last)) : Symbol{};
    }

    /// An open error needs no declaration, so the names that the file already uses are offered.
    void add_open_errors()
    {
        for (std::uint32_t at = 0; at < tokens_.size(); ++at) {
            if (at != dot_ && tokens_.is_dot(at) && tokens_.text(at - 1) == "Error" &&
                tokens_.is_word(at + 1)) {
                add_words(tokens_.text(at + 1), Kind::case_, found_);
            }
        }
    }

    void add_module_members(ModuleScope const& module)
    {
        if (!module.library.empty()) {
            add_library(module.library);
        } else if (visible_.region.names) {
            add_declared_names(module, *visible_.region.names, {}, found_);
        }
    }

    void add_library(std::string_view library)
    {
        if (library.empty()) {
            return;
        }
        add_prelude_functions(library);
        if (library == "cluster" || library == "log") {
            add_builtins(library == "log" ? After::log : After::cluster, found_);
        }
        if (library != "net" && library != "http" && library != "cluster" && library != "jwt" &&
            library != "regex" && library != "sql") {
            return;
        }
        // Programs write `http.Request` for the prelude's `HttpRequest`.
        std::string prefix{library};
        prefix[0] = static_cast<char>(std::toupper(prefix[0]));
        for (auto const& [name, symbol] : environment_.prelude.names) {
            if (name.starts_with(prefix) && name != prefix && symbol.is_type()) {
                add_symbol(name.substr(prefix.size()), symbol, found_);
            }
        }
    }

    /// Adds the functions that the prelude declares as `qualifier.name`.
    void add_prelude_functions(std::string_view qualifier)
    {
        for (auto const& [name, overloads] : environment_.prelude.functions) {
            if (name.starts_with(qualifier) && name.substr(qualifier.size()).starts_with('.')) {
                for (Function const* const function : overloads) {
                    found_.push_back(candidate_for(function));
                }
            }
        }
    }

    void add_actor_functions(Actor const& actor)
    {
        add_builtins(actor.grain ? After::grain_name : After::actor_name, found_);
        for (ExposedField const& column : actor.columns) {
            if (column.is_indexed) {
                add_builtins(After::indexed_grain_name, found_);
                found_.back().name += column.name;
            }
        }
        if (actor.grain && actor.parameters.empty() && actor.message) {
            add_value_members(environment_.grain_ref(actor.message));
        }
    }

    void add_own_members(Actor const& actor)
    {
        for (auto const* const locals : {&actor.state_locals, &actor.parameters}) {
            for (Local const* const local : *locals) {
                found_.push_back(candidate_for(local));
            }
        }
        for (Function const* const function : actor.functions) {
            found_.push_back(candidate_for(function));
        }
        add_builtins(After::self, found_);
        if (actor.grain) {
            add_builtins(After::self_of_grain, found_);
        }
        if (actor.message) {
            add_value_members(environment_.actor_ref(actor.message));
        }
    }

    bool is_in(Module const* module) const
    {
        return visible_.region.names && visible_.region.names->module == module;
    }

    std::vector<Function*> visible_methods(TypeRef type)
    {
        std::vector<Function*> methods = methods_of(environment_, type, {});
        std::erase_if(methods,
                      [&](Function const* one) { return one->is_private && !is_in(one->module); });
        return methods;
    }

    void add_static_members(TypeRef type)
    {
        for (Function const* const method : visible_methods(type)) {
            if (method->is_static) {
                found_.push_back(candidate_for(method, type));
            }
        }
        if (type->variants && type->variants->payload_free) {
            add_builtins(After::enum_type, found_);
        }
        if (is_integer(type) || type->kind == TypeKind::void_) {
            add_builtins(is_integer(type) ? After::integer_type : After::void_type, found_);
        } else if (is_float(type) || type->structure == environment_.builtins.duration) {
            add_prelude_functions(to_string(type));
        }
    }

    void add_value_members(TypeRef type)
    {
        if (type->kind == TypeKind::error) {
            return;
        }
        if (type->kind == TypeKind::reference) {
            return add_value_members(type->arguments[0]);
        }
        if (type->structure) {
            for (Field const& field : type->structure->fields) {
                if (!field.is_private || is_in(type->structure->module)) {
                    found_.push_back(candidate_for(&field, type));
                }
            }
        }
        for (std::size_t at = 0; type->kind == TypeKind::tuple && at < type->arguments.size();
             ++at) {
            found_.push_back({std::to_string(at), Kind::field, Target{type->arguments[at]}});
        }
        add_undeclared_methods(type);
        for (Function const* const method : visible_methods(type)) {
            if (!method->is_static) {
                found_.emplace_back(candidate_for(method, type)).takes_receiver = true;
            }
        }
        if (type->structure == environment_.builtins.grain_ref) {
            return add_value_members(environment_.actor_ref(type->arguments[0]));
        }
        add_functions_taking(type);
        add_builtins(After::any_value, found_);
    }

    void add_undeclared_methods(TypeRef type)
    {
        Builtins const& known = environment_.builtins;
        // `Account(key)` has the type `ActorRef`, but becomes a `GrainRef` where one is needed.
        bool const may_post = type->structure == known.actor_ref && visible_.region.actor &&
                              visible_.region.actor->grain;
        for (auto const& [applies, after] : {
                 std::pair{type->structure == known.actor_ref, After::actor_ref},
                 {type->structure == known.grain_ref || may_post, After::grain_ref},
                 {type->structure == known.reply, After::reply},
                 {type->structure == known.nursery, After::nursery},
                 {type->kind == TypeKind::supervisor_ref, After::supervisor_ref},
                 {type->kind == TypeKind::array, After::array},
                 {is_numeric(type), After::number},
                 {is_flags(type), After::flags},
                 {is_error_type(type), After::error},
             }) {
            if (applies) {
                add_builtins(after, found_);
            }
        }
        if (type->kind == TypeKind::supervisor_ref) {
            add_prelude_functions("Supervisor");
        } else if (type->variants && !type->variants->module) {
            add_prelude_functions(type->variants->name);
        } else if (is_integer(type)) {
            std::size_t const first = found_.size();
            add_prelude_functions("Duration");
            for (Candidate& unit : std::span{found_}.subspan(first)) {
                unit.kind = Kind::field; // `5.seconds` needs no parentheses.
            }
        }
    }

    /// Adds the free functions that can be called as methods. Those that take any type are left
    /// out, because they would follow every dot.
    void add_functions_taking(TypeRef type)
    {
        if (!visible_.region.names) {
            return;
        }
        auto const is_satisfied = [&](TypeRef bound) {
            return satisfies(environment_, type, bound->trait);
        };
        auto const add = [&](Function const* function) {
            TypeRef const first =
                function->parameters.empty() ? nullptr : function->parameters.front()->type;
            if (first && (first->kind == TypeKind::parameter && !first->bounds.empty()
                              ? std::ranges::all_of(first->bounds, is_satisfied)
                              : first->kind == type->kind && types_overlap(first, type))) {
                found_.emplace_back(candidate_for(function)).takes_receiver = true;
            }
        };
        for (ModuleScope const* const scope : visible_scopes(*visible_.region.names)) {
            bool const shows_all =
                !scope->uses_visibility || scope->module == visible_.region.names->module;
            for (auto const& [name, overloads] : scope->functions) {
                if (name.find('.') == name.npos && (shows_all || overloads.front()->visible)) {
                    std::ranges::for_each(overloads, add);
                }
            }
        }
    }

    Cursor const& at_;
    Environment& environment_;
    Tokens const& tokens_;
    std::uint32_t dot_;
    MemberSite const* site_; // null if the checker has not seen this dot
    VisibleNames visible_;
    Candidates found_;
};

} // namespace

Candidates members_after(Cursor const& at, Tokens const& tokens, std::uint32_t dot)
{
    return at.program.environment() ? MemberList{at, tokens, dot}.collect() : Candidates{};
}

void add_cases(TypeRef type, Candidates& candidates)
{
    if (type->variants) {
        for (Case const& case_ : type->variants->cases) {
            candidates.push_back(candidate_for(&case_, type));
        }
    } else if (type->kind == TypeKind::option || type->kind == TypeKind::result ||
               type->kind == TypeKind::one_of) {
        for (TypeRef const part : type->arguments) {
            add_cases(part, candidates);
        }
    }
}

Actor const* actor_declared_at(Cursor const& at, Tokens const& tokens, std::uint32_t keyword)
{
    if (tokens.kind(keyword) != TokenKind::word_actor &&
        tokens.kind(keyword) != TokenKind::word_grain) {
        return nullptr;
    }
    Reference const* const name = at.index().reference_at(tokens.span(keyword + 1).begin);
    return name && name->is_definition ? target_as<Actor>(name->target) : nullptr;
}

Candidates meanings_of(Cursor const& at, Tokens const& tokens, std::uint32_t word)
{
    if (!tokens.is_word(word)) {
        return {};
    }
    Span const span = tokens.span(word);
    Candidates found = tokens.is_dot(word - 1)
                           ? members_after(at, tokens, word - 1)
                           : names_in_scope({at.program, at.file, span.begin}, tokens.text(word));
    std::erase_if(found, [&](Candidate const& candidate) {
        return candidate.name != tokens.text(word) || candidate.meaning.index() == 0;
    });
    Reference const* const reference = at.index().reference_at(span.begin);
    if (!reference || reference->span != span) {
        return found;
    }
    // The checker knows which of the candidates is meant.
    auto const chosen = std::ranges::find_if(found, [&](Candidate const& candidate) {
        auto const* const target = std::get_if<Target>(&candidate.meaning);
        return target && *target == reference->target;
    });
    if (chosen == found.end()) {
        Candidate only = candidate_for(reference->target, reference->owner);
        auto const* const function = only.as<Function>();
        only.takes_receiver = function && tokens.is_dot(word - 1) &&
                              !function->parameters.empty() && function->parameters.front()->self;
        return {only};
    }
    std::rotate(found.begin(), chosen, chosen + 1);
    return found;
}

} // namespace janus::ide
