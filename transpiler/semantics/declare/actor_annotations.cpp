// Reads the annotations of actors and grains, and those of their fields, arms and functions.

#include "semantics/declare/actor_annotations.hpp"

#include "semantics/declare/annotations.hpp"
#include "semantics/declare/columns.hpp"
#include "semantics/declare/declarations.hpp"
#include "semantics/declare/name_annotations.hpp"
#include "semantics/program/report.hpp"

#include <array>

namespace janus::semantics {

// -- actors and grains

namespace {

/// Returns the word `persist` for both `.persist` and `.persist(3)`.
std::string_view first_word(ast::Expr const* value)
{
    auto const* call = ast::get_if<ast::Call>(value);
    return option_word(call ? call->callee : value);
}

Diagnostic removed_persist_policy(std::string_view word, Span span)
{
    auto problem = diagnostic(Code::S2001, span, "`@persist` has no policy `.{}`", word);
    if (word == "manual") {
        return problem.suggest("remove `@persist`, keep unsaved values in `@transient` fields, and "
                               "assign them to stored fields instead of calling `save()`");
    }
    problem.edits = {{span, ".interval(1.hours)"}};
    return problem.suggest("write `@persist(.interval(1.hours))`, which also commits when the "
                           "grain is deactivated");
}

/// Revisions, capacities and the other counts in annotations must fit 32 bits.
constexpr std::uint64_t max_annotation_count = 0xffff'ffff;

std::optional<std::int64_t> positive_number(Environment& environment, ast::Expr const* value,
                                            Span span, std::uint64_t max_value = INT64_MAX)
{
    auto const* number = ast::get_if<ast::IntLiteral>(value);
    if (number && !number->high && number->low > 0 && number->low <= max_value) {
        return static_cast<std::int64_t>(number->low);
    }
    environment.report(Code::S2001, value ? value->span : span,
                       number && (number->high || number->low > max_value)
                           ? fmt::format("this must be at most {}", max_value)
                           : "this must be an integer literal greater than zero");
    return std::nullopt;
}

/// Reads `@memory(Local.Exclusive)`. Reports an unknown tag, and then returns `MemoryTag::none`.
MemoryTag read_memory_tag(Environment& environment, ast::Annotation const& annotation)
{
    auto const* member = annotation.arguments.size() == 1
                             ? ast::get_if<ast::Member>(annotation.arguments[0].value)
                             : nullptr;
    auto const* base = member ? ast::get_if<ast::NameExpr>(member->base) : nullptr;
    MemoryTag const tag = base ? memory_tag(base->name.text, member->name.text) : MemoryTag::none;
    if (tag == MemoryTag::none) {
        environment.report(
            diagnostic(Code::S0003, annotation.span, "unknown memory tag")
                .suggest("write `Local.Exclusive`, `Session.Replicated` or `Volatile.Ephemeral`"));
    }
    return tag;
}

/// Reads the annotations on the declaration of one actor or grain into its options.
class AnnotationReader {
public:
    AnnotationReader(Environment& environment, Actor& actor)
        : environment_(environment), actor_(actor)
    {}

    void read(ast::Annotation const& annotation)
    {
        std::string_view const name = annotation.name.text;
        static std::vector<std::string_view> const grains{
            "lifecycle", "persist", "revision",    "evolve",   "name", "was",
            "placement", "retry",   "idempotency", "view",     "key",  "expose",
            "index",     "unique",  "ignores",     "droppable"};
        if (actor_.grain && declares_index(annotation)) {
            return; // `resolve_columns` reads it.
        }
        if (actor_.grain && name == "ignores") {
            return ignores(annotation);
        }
        if (std::ranges::find(grains, name) != grains.end()) {
            return of_grain(annotation);
        }
        if (name == "requires") {
            actor_.options.capabilities = read_capabilities(environment_, annotation);
            return;
        }
        if (name == "mailbox") {
            return mailbox(annotation);
        }
        if (name == "reductions") {
            actor_.options.reductions = read_reductions(environment_, annotation);
            return;
        }
        if (name == "memory") {
            actor_.options.memory = read_memory_tag(environment_, annotation);
            return;
        }
        if (name == "pledge") {
            return pledge(annotation);
        }
        std::vector<std::string_view> known{"requires", "mailbox", "reductions", "memory",
                                            "pledge"};
        known.insert(known.end(), grains.begin(), grains.end());
        std::erase_if(known, [](std::string_view word) { return word == "was" || word == "key"; });
        unknown_annotation(environment_, annotation, known);
    }

    /// Reports annotations that contradict each other. Call it after reading all of them.
    void check_combination()
    {
        if (actor_.options.expiry_ms && actor_.options.persist == Persist::never) {
            environment_.report(
                diagnostic(Code::S2001, expiry_span_,
                           "a grain with `@persist(.none)` cannot expire")
                    .suggest("remove `expiry` or `@persist`; expiry needs a state that the runtime "
                             "stores by itself"));
        }
    }

private:
    void of_grain(ast::Annotation const& annotation)
    {
        std::string_view const name = annotation.name.text;
        if (!actor_.grain) {
            environment_.report(
                diagnostic(Code::P0010, annotation.span, "`@{}` can only be used on a grain", name)
                    .suggest(fmt::format("declare `grain {}`", actor_.name)));
            return;
        }
        ast::Expr const* first =
            annotation.arguments.empty() ? nullptr : annotation.arguments[0].value;
        if (name == "lifecycle") {
            lifecycle(annotation);
        } else if (name == "persist") {
            persist(annotation);
        } else if (name == "revision") {
            if (auto const number =
                    positive_number(environment_, first, annotation.span, max_annotation_count)) {
                actor_.options.revision = static_cast<std::uint32_t>(*number);
            }
        } else if (name == "retry") {
            if (annotation.arguments.size() != 1 || annotation.arguments[0].name.text != "times") {
                return wrong(annotation, "write `@retry(times: 100)`");
            }
            actor_.options.max_post_attempts =
                positive_number(environment_, first, annotation.span, max_annotation_count);
        } else if (name == "droppable") {
            if (!annotation.arguments.empty()) {
                return wrong(annotation, "write `@droppable`");
            }
            actor_.options.is_droppable = true;
        } else if (name == "idempotency") {
            if (annotation.arguments.size() != 1 || annotation.arguments[0].name.text != "keep") {
                return wrong(annotation, "write `@idempotency(keep: 1.hours)`");
            }
            actor_.options.key_retention_ms = positive_time(first, annotation.span);
        } else if (name == "expose") {
            actor_.options.is_exposed = true; // `read_exposed_cases` reads the arguments.
        } else if (name == "view") {
            read_view_name(environment_, actor_, annotation);
        } else if (name == "evolve") {
            if (auto const at = choose(first, annotation.span, {"keep", "refuse"})) {
                actor_.options.refuses_unknown = *at == 1;
            }
        } else if (name == "key") {
            environment_.report(
                diagnostic(Code::S2001, annotation.span, "a key cannot be compared by its encoding")
                    .suggest(
                        "remove `@key`, and use a key whose equal values have one encoding, such "
                        "as an integer, a `String` or a sorted list"));
        } else if (name == "placement") {
            placement(annotation);
        } else if (!is_valid_stored_name(annotation_text(&annotation))) {
            wrong(annotation, "write `@name(\"module.Type\")`");
        } else if (name == "name") {
            actor_.options.stored_name = annotation_text(&annotation);
        } else {
            environment_.report(
                diagnostic(Code::S2001, annotation.span, "a grain type cannot have a former name")
                    .note("a grain type has one stored name, which may differ from its name in the "
                          "source")
                    .suggest(
                        fmt::format("write `@name(\"{}\")` if the states still have that name, and "
                                    "remove `@was` if it has already moved them",
                                    annotation_text(&annotation))));
        }
    }

    void placement(ast::Annotation const& annotation)
    {
        if (annotation.arguments.size() != 1 || actor_.options.is_movable ||
            actor_.options.is_pinned) {
            return wrong(annotation,
                         "write either `@placement(.movable)` or `@placement(.pinned)`");
        }
        auto const at =
            choose(annotation.arguments[0].value, annotation.span, {"movable", "pinned"});
        actor_.options.is_movable = at == 0U;
        actor_.options.is_pinned = at == 1U;
    }

    void ignores(ast::Annotation const& annotation)
    {
        ast::Annotation one = annotation;
        for (std::size_t at = 0; at == 0 || at < annotation.arguments.size(); ++at) {
            one.arguments = annotation.arguments.subspan(at, annotation.arguments.empty() ? 0 : 1);
            if (annotation_text(&one).empty()) {
                return wrong(annotation, "write `@ignores(\"old_field\", \"module.OldGrain\")`");
            }
            actor_.options.ignored_names.emplace_back(annotation_text(&one));
        }
    }

    void lifecycle(ast::Annotation const& annotation)
    {
        for (ast::Argument const& argument : annotation.arguments) {
            if (argument.name.text == "activation") {
                choose(argument.value, annotation.span, {"on_first_message"});
                continue;
            }
            if (argument.name.text == "expiry") {
                expiry(argument.value, annotation.span);
                continue;
            }
            auto const* call = ast::get_if<ast::Call>(argument.value);
            bool const known = argument.name.text == "deactivation" && call &&
                               call->arguments.size() == 1 && first_word(call) == "idle_timeout";
            if (!known) {
                return wrong(annotation,
                             "write `@lifecycle(deactivation: .idle_timeout(30.seconds))` or "
                             "`@lifecycle(expiry: 30.days)`");
            }
            actor_.options.idle_timeout_ms =
                positive_time(call->arguments[0].value, annotation.span);
        }
    }

    void expiry(ast::Expr const* value, Span span)
    {
        // The scan for expired rows runs once a second.
        constexpr std::int64_t min_expiry_ms = 1000;
        expiry_span_ = span;
        actor_.options.expiry_ms = positive_time(value, span);
        if (actor_.options.expiry_ms && *actor_.options.expiry_ms < min_expiry_ms) {
            environment_.report(Code::S2001, value->span, "the expiry must be at least 1 second");
        }
    }

    void mailbox(ast::Annotation const& annotation)
    {
        constexpr char const* form =
            "write `@mailbox(capacity: 100, bytes: 65536, policy: .reject)`";
        MailboxOptions& made = actor_.options.mailbox;
        if (annotation.arguments.empty()) {
            return wrong(annotation, form);
        }
        for (ast::Argument const& argument : annotation.arguments) {
            if (argument.name.text == "capacity") {
                made.capacity = positive_number(environment_, argument.value, annotation.span,
                                                max_annotation_count);
            } else if (argument.name.text == "bytes") {
                made.bytes = positive_number(environment_, argument.value, annotation.span);
            } else if (argument.name.text == "policy") {
                if (auto const at =
                        choose(argument.value, annotation.span,
                               {"suspend", "reject", "drop_new", "drop_oldest", "unbounded"})) {
                    made.policy = static_cast<MailboxPolicy>(*at);
                }
            } else {
                return wrong(annotation, form);
            }
        }
    }

    void persist(ast::Annotation const& annotation)
    {
        if (annotation.arguments.size() != 1) {
            return wrong(annotation, "write `@persist(.turn)`");
        }
        ast::Expr const* value = annotation.arguments[0].value;
        if (std::string_view const word = first_word(value);
            word == "manual" || word == "deactivate") {
            environment_.report(removed_persist_policy(word, value->span));
            return;
        }
        auto const at = choose(value, annotation.span, {"turn", "interval", "none"});
        if (!at) {
            return;
        }
        actor_.options.persist = static_cast<Persist>(*at);
        actor_.options.names_persist = true;
        auto const* call = ast::get_if<ast::Call>(value);
        bool const timed = actor_.options.persist == Persist::interval;
        if (timed != (call && call->arguments.size() == 1)) {
            return wrong(annotation, timed ? "write `@persist(.interval(1.seconds))`"
                                           : "only `.interval` takes a duration");
        }
        if (timed) {
            actor_.options.persist_interval_ms =
                positive_time(call->arguments[0].value, annotation.span);
        }
    }

    void pledge(ast::Annotation const& annotation)
    {
        static std::vector<std::string_view> const words{
            "no_fs_read",     "no_fs_write", "no_fs_exec",  "no_net_connect", "no_net_listen",
            "no_actor_spawn", "no_sys_env",  "no_sys_args", "no_fs",          "no_net"};
        // Each word from this index on stands for a group of pledges.
        constexpr std::size_t single = 8;
        constexpr std::string_view negation = "no_";
        if (annotation.arguments.empty()) {
            return wrong(annotation, "write `@pledge(.no_net, .no_fs_write)`");
        }
        for (ast::Argument const& argument : annotation.arguments) {
            auto const at = choose(argument.value, annotation.span, words);
            if (!at) {
                return;
            }
            std::string_view const ability = words[*at].substr(negation.size());
            for (std::size_t other = 0; other < single; ++other) {
                std::string_view const one = words[other].substr(negation.size());
                bool const part = *at >= single && one.starts_with(std::string(ability) + "_");
                if (other == *at || part) {
                    actor_.options.pledges.push_back(one);
                }
            }
        }
    }

    void wrong(ast::Annotation const& annotation, std::string help)
    {
        environment_.report(diagnostic(Code::S2001, annotation.span, "invalid arguments for `@{}`",
                                       annotation.name.text)
                                .suggest(std::move(help)));
    }

    /// Returns the milliseconds of `30000` or `30.seconds`. Reports an error unless they are
    /// positive.
    std::optional<std::int64_t> positive_time(ast::Expr const* value, Span span)
    {
        std::optional<std::int64_t> const time = literal_milliseconds(value);
        if (report_time_without_unit(environment_, value)) {
            return std::nullopt;
        }
        if (time.value_or(0) == 0) {
            environment_.report(
                Code::S2001, value ? value->span : span,
                "this must be a literal duration greater than zero, such as `30.seconds`");
            return std::nullopt;
        }
        return time;
    }

    /// Returns the index of the value's word in `words`. Reports an error if it is not among them.
    std::optional<std::size_t> choose(ast::Expr const* value, Span span,
                                      std::vector<std::string_view> const& words)
    {
        std::string_view const word = first_word(value);
        auto const found = std::ranges::find(words, word);
        if (found != words.end()) {
            return static_cast<std::size_t>(found - words.begin());
        }
        auto problem = diagnostic(Code::S2001, value ? value->span : span, "this must be {}",
                                  option_choices(words, "."));
        if (std::string const near{nearest_name(word, words)}; !near.empty()) {
            problem.suggest(fmt::format("did you mean `.{}`?", near));
            if (value && value->kind != ast::ExprKind::call) {
                problem.edits = {{value->span, "." + near}};
            }
        }
        environment_.report(std::move(problem));
        return std::nullopt;
    }

    Environment& environment_;
    Actor& actor_;
    Span expiry_span_;
};

} // namespace

void read_actor_annotations(Environment& environment, Actor& actor,
                            ast::List<ast::Annotation> annotations)
{
    AnnotationReader reader{environment, actor};
    for (ast::Annotation const& annotation : annotations) {
        reader.read(annotation);
    }
    reader.check_combination();
}

// -- capabilities

constexpr std::array<std::string_view, 29> software_capabilities{
    "fs_read",      "fs_write",         "fs_exec",        "fs_metadata",     "net_connect",
    "net_listen",   "net_raw",          "alloc",          "alloc_scratch",   "alloc_persist",
    "log_write",    "trace_span",       "time_monotonic", "time_wall",       "sleep",
    "thread_spawn", "actor_spawn",      "crypto_rng",     "crypto_sign",     "crypto_verify",
    "sys_env",      "sys_args",         "sys_hostname",   "raw_pointer",     "raw_ffi",
    "reflect_ast",  "reflect_comptime", "test_mock",      "test_time_freeze"};

/// Returns whether the capability is granted by a context. Any other capability describes a node,
/// and restricts where a grain may be placed.
static bool is_software_capability(std::string_view name)
{
    return std::ranges::count(software_capabilities, name) != 0;
}

std::vector<std::string_view> node_capabilities(Actor const& actor)
{
    std::vector<std::string_view> names = actor.options.capabilities;
    std::erase_if(names, is_software_capability);
    return names;
}

void warn_of_misspelt_capability(Environment& environment, std::string_view name, Span span)
{
    for (std::string_view const known : software_capabilities) {
        if (edit_distance(name, known) == 1) {
            environment.report(
                diagnostic(Code::W0011, span, "`.{}` is not a known capability", name)
                    .suggest(fmt::format("did you mean `.{}`?", known))
                    .fix({{span, fmt::format(".{}", known)}}));
        }
    }
}

std::vector<std::string_view> read_capabilities(Environment& environment,
                                                ast::Annotation const& annotation)
{
    std::vector<std::string_view> names;
    bool understood = !annotation.arguments.empty();
    for (ast::Argument const& argument : annotation.arguments) {
        bool const is_list = argument.value && argument.value->kind == ast::ExprKind::array &&
                             (!argument.name || argument.name.text == "cap");
        understood = understood && is_list;
        if (!is_list) {
            continue;
        }
        for (ast::Expr const* element : static_cast<ast::Many const*>(argument.value)->elements) {
            std::string_view const name = first_word(element);
            understood = understood && !name.empty();
            names.push_back(name);
            warn_of_misspelt_capability(environment, name, element->span);
        }
    }
    if (!understood) {
        environment.report(
            diagnostic(Code::S2001, annotation.span, "invalid arguments for `@requires`")
                .suggest("write `@requires(cap: [.storage_nvme])`"));
    }
    return names;
}

// -- fields, arms and functions

void unknown_annotation(Environment& environment, ast::Annotation const& annotation,
                        std::vector<std::string_view> const& known)
{
    std::string const name{annotation.name.text};
    auto problem =
        diagnostic(Code::P0010, annotation.span, "`@{}` is not a valid annotation here", name);
    if (name == "secret") {
        problem.suggest("write it before a field, or before a variable or a parameter of an actor");
    } else if (name == "atomic" || name.starts_with("transaction") ||
               name.starts_with("Transaction")) {
        problem.suggest("write `@atomic` before an arm of a grain's `receive`, and `enlist` the "
                        "other grains there");
        if (std::ranges::count(known, "atomic") != 0) {
            problem.edits = {{annotation.span, "@atomic"}};
        }
    } else if (std::string const near{nearest_name(name, known)}; !near.empty()) {
        problem.suggest(fmt::format("did you mean `@{}`?", near));
        problem.edits = {{annotation.name.span, near}};
    }
    environment.report(std::move(problem));
}

std::optional<std::int64_t> read_reductions(Environment& environment,
                                            ast::Annotation const& annotation)
{
    bool const one =
        annotation.arguments.size() == 1 &&
        (!annotation.arguments[0].name || annotation.arguments[0].name.text == "limit");
    if (one) {
        return positive_number(environment, annotation.arguments[0].value, annotation.span,
                               max_annotation_count);
    }
    environment.report(
        diagnostic(Code::S2001, annotation.span, "invalid arguments for `@reductions`")
            .suggest("write `@reductions(limit: 500)`"));
    return std::nullopt;
}

TypeRef read_resumed_error(Environment& environment, ModuleScope& scope,
                           ast::Annotation const& annotation)
{
    bool const one = annotation.arguments.size() == 1 && !annotation.arguments[0].name;
    ast::Argument const argument = one ? annotation.arguments[0] : ast::Argument{};
    TypeContext const context{&scope, {}, nullptr};
    TypeReader reader{environment, context};
    TypeRef const type = argument.type    ? reader.read(argument.type)
                         : argument.value ? reader.from_expression(argument.value)
                                          : nullptr;
    if (type && (type->kind == TypeKind::error || is_error_type(type))) {
        return type->kind == TypeKind::error ? nullptr : type;
    }
    environment.report(diagnostic(Code::S2001, annotation.span, "`@resume` needs an error type")
                           .suggest("write `@resume(ParseError)`"));
    return nullptr;
}

FieldAnnotations read_field_annotations(Environment& environment,
                                        ast::List<ast::Annotation> annotations, MemoryTag written)
{
    FieldAnnotations made{.tag = written};
    for (ast::Annotation const& annotation : annotations) {
        std::string_view const name = annotation.name.text;
        MemoryTag const before = made.tag;
        if (name == "transient") {
            made.tag = MemoryTag::volatile_ephemeral;
        } else if (name == "persist") {
            made.persists = true;
        } else if (name == "memory") {
            made.tag = read_memory_tag(environment, annotation);
        } else {
            if (name != "was" && name != "tag" && name != "secret" && !exposes_field(annotation)) {
                unknown_annotation(environment, annotation,
                                   {"transient", "persist", "memory", "was", "tag", "index",
                                    "unique", "column", "secret"});
            }
            continue;
        }
        if (made.tag != MemoryTag::none &&
            (made.persists || (before != MemoryTag::none && before != made.tag))) {
            environment.report(
                diagnostic(Code::P0010, annotation.span,
                           "`@{}` contradicts another tag or annotation of this field", name)
                    .suggest("keep only one of `@persist`, `@transient` and a memory tag; a "
                             "tagged field is never stored"));
        }
    }
    return made;
}

} // namespace janus::semantics
