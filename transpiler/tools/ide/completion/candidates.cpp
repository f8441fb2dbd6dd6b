#include "ide/completion/candidates.hpp"

#include <cctype>

#include "ide/navigation/outline.hpp"
#include "semantics/environment/environment.hpp"
#include "semantics/environment/library.hpp"

namespace janus::ide {

using namespace semantics;

// -- Built-in functions and annotations

/// A function or a constant that the checker implements itself, such as `ask` or `println`. The
/// prelude does not declare it, because no Janus signature could express it.
struct Builtin {
    /// What precedes the name.
    enum class After : std::uint8_t {
        nothing,
        any_value,
        number,
        integer_type,
        enum_type,
        array,
        flags,
        error,
        actor_ref,
        grain_ref,
        reply,
        nursery,
        supervisor_ref,
        self,
        self_of_grain,
        grain_name,
        indexed_grain_name, ///< The name is a prefix, which the name of an index follows.
        supervisor_name,
        void_type,
        cluster,
        log,
    };

    After after{};
    std::string_view name;
    std::string_view signature; ///< What follows the name. No parameter contains a comma.
    std::string_view documentation;
    bool waits = false;
};

namespace {

using After = Builtin::After;

constexpr Builtin all_builtins[] = {
    {After::nothing, "print", "(values…)", "Writes its arguments to standard output."},
    {After::nothing, "println", "(values…)", "Writes its arguments and a line break."},
    {After::nothing, "eprint", "(values…)", "Writes its arguments to standard error."},
    {After::nothing, "eprintln", "(values…)",
     "Writes its arguments and a line break to standard error."},
    {After::nothing, "assert", "(condition: bool, message: String = \"\")",
     "Panics if the condition is false."},
    {After::nothing, "min", "(a: T, b: T) -> T", "Returns the smaller value."},
    {After::nothing, "max", "(a: T, b: T) -> T", "Returns the larger value."},
    {After::nothing, "abs", "(number: T) -> T", "Returns the absolute value."},
    {After::nothing, "Some", "(value: T) -> ?T", "Makes an option that has a value."},
    {After::nothing, "Ok", "(value: T) -> T ! E", "Makes a successful result."},
    {After::nothing, "Err", "(error: E) -> T ! E", "Makes a failed result."},
    {After::nothing, "whereis", "(name: String) -> ?ActorRef[M]",
     "Returns the actor that is registered under this name."},
    {After::any_value, "to_string", "() -> String", "Returns the text that `print` would write."},
    {After::number, "abs", "() -> Self", "Returns the absolute value."},
    {After::number, "min", "(other: Self) -> Self", "Returns the smaller number."},
    {After::number, "max", "(other: Self) -> Self", "Returns the larger number."},
    {After::integer_type, "MIN", ": Self", "The smallest value of the type."},
    {After::integer_type, "MAX", ": Self", "The largest value of the type."},
    {After::enum_type, "variants", "() -> [Self]",
     "Returns all variants, in the order of their declaration."},
    {After::array, "len", ": i64", "The number of elements."},
    {After::flags, "has", "(flags: Self) -> bool", "Returns whether all these flags are set."},
    {After::error, "name", "() -> String", "Returns the name of the error's case."},
    {After::actor_ref, "send", "(message: M)",
     "Puts a message into the mailbox. In a loop, it waits while the mailbox is full."},
    {After::actor_ref, "try_send", "(message: M) -> bool",
     "Sends a message, or returns `false` if the mailbox is full or the actor has ended."},
    {After::actor_ref, "ask",
     "(message: M, timeout: i64 = 5000, key: ?String = null) -> T ! AskError",
     "Sends a request and returns the reply. A grain handles it at most once for each `key`.",
     /*waits=*/true},
    {After::actor_ref, "send_after", "(delay: Duration, message: M) -> Timer",
     "Sends a message later."},
    {After::actor_ref, "deactivate", "()", "Deactivates a grain."},
    {After::grain_ref, "post", "(message: M)",
     "Stores a durable message with the current turn of the calling grain."},
    {After::grain_ref, "enlist", "(message: M)",
     "Adds the grain to the transaction of this `@atomic` arm. All turns commit, or none."},
    {After::reply, "fail", "(error: Error)", "Replies with an error."},
    {After::reply, "ok", "()", "Replies to a request that expects no value."},
    {After::nursery, "spawn", "(function: F, arguments…) -> Task[T]",
     "Starts a task in the nursery."},
    {After::supervisor_ref, "child", "(id: String) -> ActorRef[M]",
     "Returns the reference of a child."},
    {After::supervisor_ref, "start_child", "(id: String, arguments…) -> ActorRef[M]",
     "Adds a member to a pool, and returns its reference.", /*waits=*/true},
    {After::self, "stop", "(reason: ExitReason = .normal)", "Stops this actor."},
    {After::self_of_grain, "remind",
     "(name: String, after: Duration, at: Timestamp, every: Duration, cron: String, zone: String)",
     "Sets a durable reminder for `on_reminder`. Name one of `after`, `at` and `cron`."},
    {After::self_of_grain, "forget", "(name: String)", "Cancels a reminder."},
    {After::self_of_grain, "viewers", "() -> HashMap[String, Caller]",
     "Returns the callers that follow a live view of this grain, by id."},
    {After::grain_name, "all",
     "(prefix: String = \"\", after: ?K = null, limit: ?i64) -> [K] ! AskError",
     "Returns the stored keys: one page, or all with `limit: null`.", /*waits=*/true},
    {After::indexed_grain_name, "by_",
     "(value: T, from: T, to: T, descending: bool = false, limit: i64 | null, after: ?Row = null)"
     " -> ![Row]",
     "Returns the rows of the grains whose indexed field has this value, or is in this range. "
     "In a compound index that is the last field, and values for the others come first.",
     /*waits=*/true},
    {After::indexed_grain_name, "count_by_", "(value: T, from: T, to: T) -> !i64",
     "Counts the rows that the query of the same name finds, by reading all of them.",
     /*waits=*/true},
    {After::supervisor_name, "start", "(arguments…)", "Starts the supervisor and its children.",
     /*waits=*/true},
    {After::void_type, "ok", "()", "Returns the value of a `void` that has succeeded."},
    {After::cluster, "idle", "()", "Returns when every message has been handled.", /*waits=*/true},
    {After::cluster, "run", "()", "Returns when the program receives SIGINT or SIGTERM.",
     /*waits=*/true},
    {After::log, "debug", "(message: String, fields…)", "Logs a line at the level `debug`."},
    {After::log, "info", "(message: String, fields…)", "Logs a line at the level `info`."},
    {After::log, "warn", "(message: String, fields…)", "Logs a line at the level `warn`."},
    {After::log, "error", "(message: String, fields…)", "Logs a line at the level `error`."},
};

constexpr AnnotationWords all_annotations[] = {
    {"atomic"},
    {"blocking"},
    {"borrowed"},
    {"column"},
    {"consumed"},
    {"droppable"},
    {"evolve", "keep refuse"},
    {"expose"},
    {"free"},
    {"idempotency"},
    {"ignores"},
    {"independent"},
    {"index"},
    {"invalidates"},
    {"json"},
    {"kept"},
    {"length"},
    {"length_of"},
    {"lifecycle", "idle_timeout on_first_message"},
    {"mailbox", "suspend reject drop_new drop_oldest unbounded"},
    {"memory"},
    {"name"},
    {"opaque"},
    {"persist", "turn interval none"},
    {"placement", "movable pinned"},
    {"pledge"},
    {"reductions"},
    {"reentrant"},
    {"requires"},
    {"resume"},
    {"retry"},
    {"revision"},
    {"serializable"},
    {"simulable"},
    {"tag"},
    {"transient"},
    {"unique"},
    {"view"},
    {"waits"},
    {"was"},
};

} // namespace

std::span<AnnotationWords const> annotations()
{
    return all_annotations;
}

// -- Candidates

namespace {

/// Removes the text up to the next separator and returns it.
std::string_view take_part(std::string_view& text, std::string_view separator)
{
    std::string_view const part = text.substr(0, text.find(separator));
    text.remove_prefix(std::min(part.size() + separator.size(), text.size()));
    return part;
}

Signature builtin_signature(std::string const& name, std::string_view text)
{
    if (!text.starts_with('(')) {
        return {name + std::string(text), {}, {}};
    }
    std::size_t const closer = text.find(')');
    Signature made{"func " + name + "(", {}, std::string(text.substr(closer))};
    for (std::string_view rest = text.substr(1, closer - 1); !rest.empty();) {
        made.parameters.emplace_back(take_part(rest, ", "));
    }
    return made;
}

/// Adds the built-in functions that may follow `after`.
void add_builtins(After after, Candidates& candidates)
{
    for (Builtin const& builtin : all_builtins) {
        if (builtin.after == after) {
            Kind const called = after == After::nothing ? Kind::function : Kind::method;
            candidates.push_back({std::string(builtin.name),
                                  builtin.signature.starts_with('(') ? called : Kind::constant,
                                  &builtin});
        }
    }
}

/// Adds a candidate for a symbol under this name, or one for each overload.
void add_symbol(std::string_view name, Symbol const& symbol, Candidates& candidates)
{
    if (symbol.kind == SymbolKind::functions) {
        for (Function const* const overload : *symbol.functions) {
            candidates.emplace_back(candidate_for(overload)).name = name;
        }
    } else if (symbol) {
        candidates.emplace_back(candidate_for(target_of(symbol))).name = name;
    }
}

} // namespace

Signature Candidate::signature(driver::Workspace& program) const
{
    if (auto const* const target = std::get_if<Target>(&meaning)) {
        return signature_of(program, *target, owner);
    }
    auto const* const builtin = std::get_if<Builtin const*>(&meaning);
    return builtin ? builtin_signature(name, (*builtin)->signature) : Signature{};
}

std::string Candidate::documentation(driver::Workspace& program) const
{
    if (auto const* const target = std::get_if<Target>(&meaning)) {
        return documentation_of(program, *target);
    }
    auto const* const builtin = std::get_if<Builtin const*>(&meaning);
    return builtin ? std::string((*builtin)->documentation) : "";
}

bool Candidate::is_called() const
{
    if (auto const* const builtin = std::get_if<Builtin const*>(&meaning)) {
        return (*builtin)->signature.starts_with('(');
    }
    return kind == Kind::function || kind == Kind::method;
}

bool Candidate::waits() const
{
    if (auto const* const builtin = std::get_if<Builtin const*>(&meaning)) {
        return (*builtin)->waits;
    }
    Function const* const function = as<Local>() ? as<Local>()->function : as<Function>();
    return function && ((function->suspends && !function->only_yields && !function->only_reads) ||
                        function->blocking);
}

Candidate candidate_for(Target const& target, TypeRef owner)
{
    auto const* const function = target_as<Function>(target);
    bool const is_property = function && function->property;
    return {name_of(target), is_property ? Kind::field : kind_of(target, owner), target, owner};
}

void add_words(std::string_view words, Kind kind, Candidates& candidates)
{
    while (!words.empty()) {
        candidates.push_back({std::string(take_part(words, " ")), kind});
    }
}

// -- Unqualified names

namespace {

// The language accepts more words than these, for code from older compilers.
constexpr std::string_view keywords =
    "actor after and as async await break catch child const continue defer do else end enum "
    "errdefer error extern fail false flags for func grain if impl implements import in let loop "
    "match message namespace not null nursery or pub receive return select spawn struct supervisor "
    "test trait true type unless use using var when where while with";
constexpr std::string_view keywords_in_actors =
    "self on_start on_stop on_crash on_down on_activate on_deactivate on_reminder on_returned "
    "on_authorize on_join on_leave on_tick on_run migrate";
constexpr std::string_view scalar_types =
    "bool char f32 f64 i8 i16 i32 i64 i128 u8 u16 u32 u64 u128 void never Error";

void add_actor_names(Actor const& actor, Environment const& environment, Candidates& candidates)
{
    for (Function const* const function : actor.functions) {
        candidates.push_back(candidate_for(function));
    }
    if (actor.grain) {
        for (auto const& [name, overloads] : environment.prelude.functions) {
            if (name.starts_with("grain.")) {
                candidates.push_back(candidate_for(overloads.front()));
            }
        }
    }
}

/// Returns the scopes whose names are visible in `scope`, in the order in which they are searched.
std::vector<ModuleScope const*> visible_scopes(ModuleScope const& scope)
{
    std::vector<ModuleScope const*> scopes{&scope};
    while (scopes.back()->parent) {
        scopes.push_back(scopes.back()->parent);
    }
    ModuleScope const& file = *scopes.back();
    scopes.insert(scopes.end(), file.open_imports.begin(), file.open_imports.end());
    if (file.siblings) {
        std::ranges::remove_copy(file.siblings->scopes, std::back_inserter(scopes), &file);
    }
    if (file.prelude) {
        scopes.push_back(file.prelude);
    }
    return scopes;
}

/// Adds the names that `from` declares and that `user` may see, if they match the query.
void add_declared_names(ModuleScope const& from, ModuleScope const& user, std::string_view query,
                        Candidates& candidates)
{
    bool const is_own = from.module == user.module;
    auto const add = [&](std::string_view name) {
        // The prelude declares `math.sqrt` under that whole name.
        if (!matches_query(name, query) || name.find('.') != name.npos) {
            return;
        }
        Symbol const symbol = from.find_own(name);
        bool const is_import = symbol.kind == SymbolKind::module && !symbol.module->parent;
        // A library module repeats every type of the prelude.
        bool const is_repeated = !from.library.empty() && symbol.is_type();
        if (is_own || ((symbol.visible || !from.uses_visibility) && !is_import && !is_repeated)) {
            add_symbol(name, symbol, candidates);
        }
    };
    for (auto const& [name, symbol] : from.names) {
        add(name);
    }
    for (auto const& [name, overloads] : from.functions) {
        add(name);
    }
}

} // namespace

Candidates names_in_scope(Cursor const& at, std::string_view query)
{
    Candidates candidates;
    VisibleNames const visible = at.index().names_at(at.offset);
    for (Local const* const local : visible.locals) {
        candidates.push_back(candidate_for(local));
    }
    if (Actor const* const actor = visible.region.actor) {
        add_actor_names(*actor, *at.program.environment(), candidates);
        add_words(keywords_in_actors, Kind::keyword, candidates);
    }
    if (Function const* const function = visible.region.function) {
        for (TypeParameter const& parameter : function->generics) {
            if (parameter.type && !parameter.type->flag) {
                candidates.push_back(candidate_for(parameter.type));
            }
        }
    }
    if (ModuleScope const* const own = visible.region.names) {
        if (!own->find("Table")) {
            candidates.push_back(candidate_for(at.program.environment()->builtins.table));
        }
        for (ModuleScope const* const scope : visible_scopes(*own)) {
            add_declared_names(*scope, *own, query, candidates);
            for (auto const& [name, symbol] : scope->selected) {
                if (scope->module == own->module) {
                    add_symbol(name, symbol, candidates);
                }
            }
        }
    }
    add_builtins(After::nothing, candidates);
    add_words(keywords, Kind::keyword, candidates);
    add_words(scalar_types, Kind::type, candidates);
    add_words("cluster", Kind::module, candidates);
    for (std::string_view const path : library_paths()) {
        add_words(library_of(path), Kind::module, candidates);
    }
    return candidates;
}

// -- Members

namespace {

std::string_view memory_tag_after(std::string_view word)
{
    return word == "Session"    ? "Replicated"
           : word == "Volatile" ? "Ephemeral"
           : word == "Local"    ? "Exclusive"
                                : "";
}

/// Collects the members and the cases that may follow a dot.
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

    /// Keeps only `send` and `fail` if the receiver is a `reply` that can only carry an error.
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
        if (actor.grain) {
            add_builtins(After::grain_name, found_);
        }
        for (GrainIndex const& index : actor.indexes) {
            std::size_t const first = found_.size();
            add_builtins(After::indexed_grain_name, found_);
            for (Candidate& query : std::span(found_).subspan(first)) {
                query.name += index.name;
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

    /// Adds the free functions that can be called as methods, because their first parameter has
    /// this type or bounds that the type satisfies. Functions that take any type are left out,
    /// because they would follow every dot.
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
        return candidate.name != tokens.text(word) ||
               std::holds_alternative<std::monostate>(candidate.meaning);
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
