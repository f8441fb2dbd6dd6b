#include "interpreter.hpp"

#include "machine.hpp"

#include <utility>

namespace janus::oracle {

namespace {

/// Keeps the interpreter fast, and the output of a program short.
constexpr std::size_t max_work = 200'000;

std::string_view name_of(ast::Type const& type)
{
    return ast::as<ast::NamedType>(type).path.back().text;
}

void declare_methods(Machine& machine, ast::Impl const& impl)
{
    std::string_view const type = name_of(*impl.type);
    if (impl.trait && machine.declarations.contains(name_of(*impl.trait))) {
        auto const& trait = ast::as<ast::Trait>(*machine.declarations.at(name_of(*impl.trait)));
        for (ast::Function const* method : trait.methods) {
            machine.methods[{type, method->name.text}] = method;
        }
    }
    for (ast::Function const* method : impl.methods) {
        machine.methods[{type, method->name.text}] = method;
    }
}

void load(Machine& machine, std::vector<ast::Module const*> const& modules)
{
    std::vector<ast::Impl const*> impls;
    std::vector<ast::Stmt const*> globals;
    for (ast::Module const* module : modules) {
        for (ast::Item const& item : module->items) {
            auto const* const declared = ast::get_if<ast::DeclStmt>(item.statement);
            if (!declared) {
                if (item.statement) {
                    globals.push_back(item.statement);
                }
            } else if (auto const* const impl = ast::get_if<ast::Impl>(declared->declaration)) {
                impls.push_back(impl);
            } else {
                machine.declarations[declared->declaration->name.text] = declared->declaration;
            }
        }
    }
    for (ast::Impl const* impl : impls) {
        declare_methods(machine, *impl);
    }
    for (ast::Stmt const* global : globals) {
        execute(machine, *global, machine.globals);
    }
}

void run_process(World& world, std::vector<ast::Module const*> const& modules)
try {
    Machine machine(world);
    load(machine, modules);
    if (!machine.declarations.contains("main")) {
        throw Unsupported{"a program without `main`"};
    }
    call_function(machine, ast::as<ast::Function>(*machine.declarations["main"]), {});
} catch (ProcessKilled const&) {
    if (std::exchange(world.is_restarted, true)) {
        throw Unsupported{"a second kill of the process"};
    }
    run_process(world, modules);
}

} // namespace

void Machine::spend(std::size_t amount)
{
    work += amount;
    if (work > max_work) {
        throw Incomparable{"it does too much work"};
    }
}

Outcome interpret(std::vector<ast::Module const*> const& modules)
{
    World world;
    try {
        run_process(world, modules);
        return {Outcome::Ending::returned, "", world.output};
    } catch (Panic const& panic) {
        return {Outcome::Ending::panicked, panic.code, world.output};
    } catch (Incomparable const& incomparable) {
        return {Outcome::Ending::incomparable, incomparable.reason, world.output};
    }
}

} // namespace janus::oracle
