#include "semantics/program/text/dump.hpp"

#include <fmt/format.h>

#include "semantics/program/text/expression_dump.hpp"

namespace janus::semantics {

namespace {

class ProgramDump {
public:
    std::string take() { return std::move(out_); }
    void module(Module const& module);

private:
    void line(std::string const& text)
    {
        out_ += fmt::format("{}{}\n", dump_indentation(depth_), text);
    }
    void code(std::string const& head, Expr const* body)
    {
        line(fmt::format("{} {}", head, dump_expression(body, depth_)));
    }
    void option(std::string const& name, Expr const* value)
    {
        if (value) {
            line(fmt::format("{}: {}", name, dump_expression(value, depth_)));
        }
    }
    void declaration(Declaration const& declaration);
    void structure(Struct const& structure);
    void variants(Variants const& variants);
    void trait(Trait const& trait);
    void impl(Impl const& impl);
    void function(Function const& function);
    void actor(Actor const& actor);
    void grain_options(ActorOptions const& options);
    void receive(Actor const& actor);
    void supervisor(Supervisor const& supervisor);
    void child(ChildSpec const& child);
    void field(Field const& field);

    std::string out_;
    int depth_ = 0;
};

std::string generics_text(std::vector<TypeParameter> const& generics)
{
    std::string text;
    for (TypeParameter const& each : generics) {
        text += text.empty() ? "[" : ", ";
        text += each.name;
        bool first = true;
        if (!each.type) {
            continue;
        }
        for (TypeRef const bound : each.type->bounds) {
            text += first ? ": " : " + ";
            text += trait_name(bound);
            first = false;
        }
    }
    return text.empty() ? text : text + "]";
}

std::string field_text(Field const& field, int depth)
{
    std::string text = field.transient ? "transient " : "";
    text += field.boxed ? "boxed " : "";
    text += fmt::format("{}: {}", field.name, dump_type(field.type));
    return field.initial ? fmt::format("{} = {}", text, dump_expression(field.initial, depth))
                         : text;
}

std::string case_text(Case const& case_, int depth)
{
    std::string text{case_.name};
    if (case_.number) {
        text += " = " + std::to_string(*case_.number);
    }
    std::string fields;
    for (Field const& field : case_.fields) {
        fields += (fields.empty() ? "" : ", ") + field_text(field, depth);
    }
    if (!fields.empty()) {
        text += case_.tuple ? fmt::format("({})", fields) : " { " + fields + " }";
    }
    if (case_.reply_field >= 0) {
        text += " asks " + std::to_string(case_.reply_field);
    }
    return text;
}

std::string_view kind_name(VariantsKind kind)
{
    switch (kind) {
    case VariantsKind::enumeration:
        return "enum";
    case VariantsKind::flags:
        return "flags";
    case VariantsKind::union_:
        return "union";
    case VariantsKind::message:
        return "message";
    case VariantsKind::error:
        return "error";
    }
    return "variants";
}

std::string locals_text(std::vector<Local*> const& locals)
{
    std::string text;
    for (Local const* local : locals) {
        text += (text.empty() ? "" : ", ") + dump_local(*local);
    }
    return fmt::format("({})", text);
}

/// Returns the prefix for code that may suspend.
std::string waiting(bool suspends)
{
    return suspends ? "async " : "";
}

void ProgramDump::module(Module const& module)
{
    line("module " + module.path);
    ++depth_;
    for (Module const* import : imports_and_siblings(module)) {
        line("import " + import->path);
    }
    for (std::string_view include : module.cpp_includes) {
        line("use cpp " + std::string{include});
    }
    for (Declaration const& each : module.declarations) {
        declaration(each);
    }
    for (Test const& test : module.tests) {
        code(fmt::format("test \"{}\"", test.title), test.function->body);
    }
    if (module.main) {
        line("entry " + dump_function_name(*module.main));
    }
    --depth_;
}

void ProgramDump::declaration(Declaration const& declaration)
{
    switch (declaration.kind) {
    case Declaration::Kind::structure:
        structure(*declaration.structure);
        break;
    case Declaration::Kind::variants:
        variants(*declaration.variants);
        break;
    case Declaration::Kind::trait:
        trait(*declaration.trait);
        break;
    case Declaration::Kind::impl:
        impl(*declaration.impl);
        break;
    case Declaration::Kind::unique:
        line(fmt::format("type {} = unique {}", dump_type(declaration.unique),
                         dump_type(declaration.unique->arguments[0])));
        break;
    case Declaration::Kind::function:
        function(*declaration.function);
        break;
    case Declaration::Kind::global: {
        Global const& global = *declaration.global;
        std::string name{global.name};
        code(fmt::format("{}{}: {} =", global.mutable_ ? "var " : "let ", name,
                         dump_type(global.type)),
             global.initial);
        break;
    }
    case Declaration::Kind::actor:
        actor(*declaration.actor);
        break;
    case Declaration::Kind::supervisor:
        supervisor(*declaration.supervisor);
        break;
    }
}

void ProgramDump::field(Field const& field)
{
    line(field_text(field, depth_));
}

void ProgramDump::structure(Struct const& structure)
{
    line(fmt::format("struct {}{}", structure.name, generics_text(structure.generics)));
    ++depth_;
    for (Field const& each : structure.fields) {
        field(each);
    }
    for (Function const* method : structure.methods) {
        function(*method);
    }
    --depth_;
}

void ProgramDump::variants(Variants const& variants)
{
    line(fmt::format("{}{} {}{}", variants.recursive ? "recursive " : "", kind_name(variants.kind),
                     variants.name, generics_text(variants.generics)));
    ++depth_;
    for (Case const& case_ : variants.cases) {
        line(case_text(case_, depth_));
    }
    for (Function const* method : variants.methods) {
        function(*method);
    }
    --depth_;
}

void ProgramDump::trait(Trait const& trait)
{
    std::string text = fmt::format("trait {}{}", trait.name, generics_text(trait.generics));
    for (std::size_t i = 0; i < trait.supertraits.size(); ++i) {
        text += (i == 0 ? ": " : ", ") + trait_name(trait.supertraits[i]);
    }
    line(text);
    ++depth_;
    for (Function const* method : trait.methods) {
        function(*method);
    }
    --depth_;
}

void ProgramDump::impl(Impl const& impl)
{
    std::string trait = impl.trait ? trait_name(impl.as_trait) + " for " : "";
    line(fmt::format("impl{} {}{}", generics_text(impl.generics), trait, dump_type(impl.type)));
    ++depth_;
    for (Function const* method : impl.methods) {
        function(*method);
    }
    --depth_;
}

void ProgramDump::function(Function const& function)
{
    std::string head = fmt::format("{}{}func {}{}{} -> {}", waiting(function.suspends),
                                   function.is_static ? "static " : "",
                                   dump_function_name(function), generics_text(function.generics),
                                   dump_parameters(function, depth_), dump_type(function.result));
    if (!function.cpp_name.empty()) {
        head += " = " + function.cpp_name;
    }
    if (function.body) {
        code(head, function.body);
    } else {
        line(head);
    }
}

void ProgramDump::grain_options(ActorOptions const& options)
{
    line(fmt::format("stored as {} revision {}", options.stored_name, options.revision));
    if (options.idle_timeout_ms) {
        line("idle timeout " + std::to_string(*options.idle_timeout_ms));
    }
    if (options.expiry_ms) {
        line("expiry " + std::to_string(*options.expiry_ms));
    }
    for (std::string_view capability : options.capabilities) {
        line("requires ." + std::string{capability});
    }
}

void ProgramDump::actor(Actor const& actor)
{
    std::string message = actor.message ? " receives " + dump_type(actor.message) : "";
    line((actor.grain ? "grain " : "actor ") + std::string{actor.name} +
         locals_text(actor.parameters) + message);
    ++depth_;
    if (actor.grain) {
        grain_options(actor.options);
    }
    for (Field const& each : actor.state) {
        line((each.mutable_ ? "var " : "let ") + field_text(each, depth_));
    }
    for (Function const* each : actor.functions) {
        function(*each);
    }
    for (Hook const& hook : actor.hooks) {
        code(waiting(hook.suspends) + std::string{ast::to_string(hook.kind)} +
                 locals_text(hook.parameters),
             hook.body);
    }
    receive(actor);
    --depth_;
}

void ProgramDump::receive(Actor const& actor)
{
    for (Arm const& arm : actor.arms) {
        std::string head = fmt::format("{}| {}", waiting(arm.suspends), dump_pattern(arm.pattern));
        if (arm.guard) {
            head += " when " + dump_expression(arm.guard, depth_);
        }
        if (arm.acknowledgement) {
            head += " acknowledged by " + dump_local(*arm.acknowledgement);
        }
        code(head + " =>", arm.body);
    }
    if (actor.message_body) {
        std::string name = actor.message_local ? dump_local(*actor.message_local) : "_";
        code(fmt::format("{}receive {}", waiting(actor.message_suspends), name),
             actor.message_body);
    }
    if (actor.after_body) {
        code(fmt::format("{}after {} =>", waiting(actor.after_suspends),
                         dump_expression(actor.after_timeout, depth_)),
             actor.after_body);
    }
}

void ProgramDump::supervisor(Supervisor const& supervisor)
{
    line(fmt::format("supervisor {}{}", supervisor.name, locals_text(supervisor.parameters)));
    ++depth_;
    constexpr char const* strategies[] = {"one_for_one", "one_for_all", "rest_for_one"};
    constexpr char const* shutdowns[] = {"never", "any_significant", "all_significant"};
    line(std::string{"strategy: "} + strategies[static_cast<int>(supervisor.strategy)]);
    line(std::string{"auto_shutdown: "} + shutdowns[static_cast<int>(supervisor.auto_shutdown)]);
    option("max_restarts", supervisor.max_restarts);
    option("max_seconds", supervisor.max_seconds);
    if (supervisor.no_backoff) {
        line("backoff: none");
    }
    for (Expr const* part : supervisor.backoff) {
        option("backoff", part);
    }
    option("jitter", supervisor.backoff_jitter);
    option("reset_after", supervisor.backoff_reset_ms);
    for (ChildSpec const& each : supervisor.children) {
        child(each);
    }
    --depth_;
}

void ProgramDump::child(ChildSpec const& child)
{
    constexpr char const* restarts[] = {"permanent", "transient", "temporary"};
    Entity const* entity = child.actor ? static_cast<Entity const*>(child.actor) : child.supervisor;
    std::string text = fmt::format("child {}(", entity ? std::string{entity->name} : "os_process");
    for (std::size_t i = 0; i < child.arguments.size(); ++i) {
        text += (i == 0 ? "" : ", ") + dump_expression(child.arguments[i], depth_);
    }
    text += fmt::format(") id \"{}\" {}", child.id, restarts[static_cast<int>(child.restart)]);
    text += child.significant ? " significant" : "";
    text += child.pool ? " pool" : "";
    text += child.restart_on_pledge ? " restart_on_pledge" : "";
    if (child.shutdown == ChildSpec::Shutdown::brutal_kill) {
        text += " brutal_kill";
    }
    if (child.shutdown == ChildSpec::Shutdown::infinity) {
        text += " infinity";
    }
    line(text);
    ++depth_;
    if (!child.node.word.empty()) {
        line("node ." + std::string{child.node.word});
    }
    option("node", child.node.name);
    option("shutdown", child.shutdown_ms);
    option("start_timeout", child.start_timeout_ms);
    --depth_;
}

} // namespace

std::string dump(Program const& program)
{
    ProgramDump dump;
    for (Module const* module : program.modules) {
        if (module->to_emit) {
            dump.module(*module);
        }
    }
    return dump.take();
}

} // namespace janus::semantics
