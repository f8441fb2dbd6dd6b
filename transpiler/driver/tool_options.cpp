#include "driver/tool_options.hpp"

#include "driver/store_arguments.hpp"

#include <fmt/format.h>
#include <utility>

namespace janus::driver {

namespace {

// Operands are collected as extras, because CLI11 would split an option value such as [1,2].
void collect_operands(CLI::App& command, CommandLine& line)
{
    command.allow_extras();
    command.parse_complete_callback([&line, &command] {
        bool is_literal = false;
        for (std::string const& word : command.remaining()) {
            if (!is_literal && word.starts_with("--") && word != "--") {
                throw CLI::ExtrasError({word});
            }
            if (word != "--" || std::exchange(is_literal, true)) {
                line.operands.push_back(word);
            }
        }
    });
}

CLI::App& add_tool(CLI::App& app, std::string const& name, std::string const& help,
                   std::vector<std::string> const& actions, CommandLine& line, std::string& format)
{
    CLI::App& command = *app.add_subcommand(name, help);
    command.add_option("ACTION", line.action)
        ->required()
        ->check(CLI::IsMember(actions))
        ->type_name("");
    command.add_flag_callback(
        "--json", [&format] { format = "json"; }, "Print a line of JSON for each result");
    collect_operands(command, line);
    return command;
}

void add_store(CLI::App& command, CommandLine& line)
{
    command.callback([&line] { line.command = Command::state; });
    command.add_option("--store", line.store, "A file or postgresql://... (default: as for run)")
        ->check(&store_problem)
        ->type_name("WHERE");
}

void add_state(CLI::App& app, CommandLine& line, std::string& format)
{
    CLI::App& command = add_tool(
        app, "state", "Inspect or change the stored state of grains",
        {"ls", "get", "set", "rm", "outbox", "dead", "quarantine", "verify", "dump", "restore"},
        line, format);
    add_store(command, line);
    command.add_flag("--reveal", line.reveals, "Show the values of @secret fields");
    auto const add_paging = [&](std::string const& name, char const* type, char const* help) {
        auto const pass_on = [&line, name](std::string const& value) {
            line.paging.push_back(name + '=' + value);
        };
        return command.add_option_function<std::string>(name, pass_on, help)->type_name(type);
    };
    CLI::Option* const table = add_paging("--table", "NAME", "For get: show only this table");
    add_paging("--after", "KEY", "Show its entries after this key, which is JSON")->needs(table);
    add_paging("--limit", "N", "Show this many entries of a table (default: 20)")
        ->check(CLI::Range(1, 10'000).description(""));
    command.footer(
        "  ls [TYPE]                   lists the grain types, or the keys of one type\n"
        "  get TYPE KEY...             prints the state of a grain\n"
        "  set TYPE KEY... FIELD JSON  changes one field, unless a program uses the grain\n"
        "  rm TYPE KEY...              erases a state, unless a program uses the grain\n"
        "  outbox ls [TYPE]            lists the posts that wait for their receivers\n"
        "  outbox return TYPE KEY... NUMBER     returns a post to its sender\n"
        "  outbox drop TYPE KEY... NUMBER       deletes a post\n"
        "  dead ls [TYPE]              lists the returned posts that no hook has taken\n"
        "  dead retry|drop TYPE KEY... NUMBER   posts such a dead letter again, or deletes it\n"
        "  quarantine ls               lists the work that has kept ending processes\n"
        "  quarantine release|drop ID  lets such work run again, or gives it up\n"
        "  verify                      checks all states, columns and entries\n"
        "  dump > FILE                 writes a backup, even while programs run\n"
        "  restore FILE                writes the states that are missing or damaged\n"
        "  restore FILE TYPE KEY...    replaces the state of one grain\n\n"
        "Exit codes: 0 success, 1 some states are damaged, 2 the command failed.");
}

void add_cluster(CLI::App& app, CommandLine& line, std::string& format)
{
    CLI::App& command =
        add_tool(app, "cluster", "Inspect a cluster, migrate grains and drain nodes",
                 {"status", "nodes", "grains", "where", "events", "doctor", "migrate", "move",
                  "drain", "evict", "reset", "pause-rebalancing", "resume-rebalancing"},
                 line, format);
    add_store(command, line);
    command.footer(
        "  status, nodes, grains [TYPE]  show the state at the last heartbeats\n"
        "  where TYPE KEY...             show the node that hosts a grain\n"
        "  events                        list the nodes that joined, left and died\n"
        "  doctor                        find silent nodes, bad links and unsafe standbys\n"
        "  migrate TYPE KEY... NODE      migrate a grain to NODE (alias: move)\n"
        "  drain NODE                    migrate a node's grains away, then stop it\n"
        "  evict NODE                    declare a node dead that you know is gone\n"
        "  reset                         declare all nodes dead, after a restore\n"
        "  pause-rebalancing             stop migrating grains to even out the load\n"
        "  resume-rebalancing            start rebalancing again\n\n"
        "Exit codes: 0 success, 1 doctor found a problem, 2 the command failed.");
}

void add_cert(CLI::App& app, CommandLine& line)
{
    CLI::App& command = *app.add_subcommand(
        "cert", "Create a test certificate authority and a certificate for --tls");
    for (char const* const name : {"CLUSTER", "FOLDER"}) {
        command
            .add_option_function<std::string>(
                name, [&line](auto const& word) { line.operands.push_back(word); })
            ->required()
            ->type_name("");
    }
    CLI::Option const* const client =
        command.add_flag("--client")
            ->description("Create client.pem, which can call grains but cannot act as a node");
    command.callback([&line, client] {
        line.command = Command::state;
        line.action = client->count() != 0 ? "client-cert" : "cert";
    });
}

// The options are passed on as they are, because the tool reads them like any Janus program.
void add_call(CLI::App& app, CommandLine& line)
{
    CLI::App& command =
        *app.add_subcommand("call", "Send one message to a grain and print the reply");
    auto const pass_on = [&](std::string const& name, char const* type, char const* help) {
        command
            .add_option_function<std::string>(
                name,
                [&line, name](std::string const& value) {
                    line.call_options.push_back(name + '=' + value);
                },
                help)
            ->type_name(type);
    };
    pass_on("--connect", "ADDRESSES", "The HOST:PORT of one or more nodes, separated by commas");
    pass_on("--tls", "FOLDER", "Holds ca.pem, client.pem and client.key");
    pass_on("--cluster", "NAME", "Refuse the nodes of any other cluster");
    pass_on("--config", "FILE", "Read this file instead of ./janus.toml");
    command.add_flag_callback(
        "--insecure", [&line] { line.call_options.emplace_back("--insecure"); },
        "Allow a connection to another machine without TLS");
    command.add_flag("--reveal", line.reveals, "Show the values of @secret fields in the reply");
    command.add_option("--timeout", line.call_timeout, "How long to wait for the reply")
        ->type_name("TIME")
        ->capture_default_str();
    collect_operands(command, line);
    command.callback([&line] {
        line.command = Command::state;
        line.action = "call";
    });
    command.footer(
        "  janusc call TYPE KEY... CASE [JSON]\n"
        "  janusc call Account ann Deposit '{\"amount\": 5}'\n\n"
        "Options also come from JANUS_CONNECT, JANUS_TLS and janus.toml, as for a program.\n"
        "Exit codes: 0 success, 1 the handler failed, 2 invalid usage or JSON, 3 unknown\n"
        "type, case or field, 4 no node can be used, 5 the ask failed for another reason.");
}

void add_new(CLI::App& app, CommandLine& line)
{
    CLI::App& command = *app.add_subcommand("new", "Create a project with a durable HTTP service");
    command.callback([&line] { line.command = Command::new_project; });
    command
        .add_option_function<std::string>(
            "NAME", [&line](std::string const& folder) { line.operands.push_back(folder); },
            "The project's folder; existing files are never overwritten")
        ->required()
        ->type_name("");
    auto const add_kind = [&](std::string const& kind, std::string const& help) {
        return command.add_flag_callback(
            "--" + kind, [&line, kind] { line.project_kind = kind; }, help);
    };
    CLI::Option* const web = add_kind("web", "Create a service with a page that updates live");
    add_kind("cmake", "Create a CMake project that mixes C++ and Janus")->excludes(web);
}

void add_api(CLI::App& app, CommandLine& line)
{
    CLI::App& command = *app.add_subcommand("api", "Print a client for the exposed grains");
    command.callback([&line] { line.command = Command::api; });
    command
        .add_option("FORM", line.action,
                    "typescript or javascript: a client without dependencies; openapi: OpenAPI 3.1")
        ->required()
        ->check(CLI::IsMember({"typescript", "javascript", "openapi"}))
        ->type_name("");
    LoadOptions& load = line.options.load;
    command.add_option("FILE", load.files, "The sources of one program (default: from janus.toml)")
        ->type_name("");
    command.add_option("--module-root", load.module_root, "As for compile")->type_name("DIR");
    command.add_option("-I", load.include_folders, "As for compile")
        ->allow_extra_args(false)
        ->type_name("DIR");
}

void add_doc(CLI::App& app, CommandLine& line)
{
    CLI::App& command = *app.add_subcommand("doc", "Turn the /// comments into web pages");
    command.callback([&line] { line.command = Command::doc; });
    LoadOptions& load = line.options.load;
    command
        .add_option("FILE", load.files,
                    "The sources of one program, or folders with them (default: from janus.toml)")
        ->type_name("");
    command.add_option("-o,--out-dir", line.out_folder, "The folder for the pages (default: doc)")
        ->type_name("DIR");
    command.add_flag("--private", line.includes_private,
                     "Also show the declarations that other modules cannot see");
    command.add_option("--module-root", load.module_root, "As for compile")->type_name("DIR");
    command.add_option("-I", load.include_folders, "As for compile")
        ->allow_extra_args(false)
        ->type_name("DIR");
}

/// Adds `dap`, and the option with which the debug adapter builds a program.
void add_debug_adapter(CLI::App& app, CommandLine& line)
{
    app.add_subcommand("dap", "Serve an editor as a debug adapter; needs gdb 14 or later")
        ->callback([&line] { line.command = Command::dap; })
        ->footer("The editor starts this command, and talks to it on the standard streams.\n"
                 "JANUS_GDB names the gdb to use.");
    for (char const* const name : {"run", "test"}) {
        app.get_subcommand(name)
            ->add_flag("--no-run", line.only_builds, "Only build the program, and print its path")
            ->group("Program")
            ->excludes("--watch");
    }
}

void add_rehearsal_options(CLI::App& test, CommandLine& line)
{
    CLI::Option* const upgrade =
        test.add_option_function<std::string>(
                "--upgrade-from", [&line](std::string const& text) { line.upgrade_from = text; },
                "Rehearse the upgrade from this git revision or folder, and the rollback; with "
                "--store, also on a copy of that store")
            ->group("Rehearsal")
            ->type_name("REF");
    for (char const* const other :
         {"--watch", "--gdb", "--no-run", "--faults", "--inject", "--events"}) {
        upgrade->excludes(other);
    }
    auto const accept = [&line](std::vector<std::string> const& places) {
        for (std::string const& place : places) {
            line.test_arguments.insert(line.test_arguments.end(), {"--accept", place});
        }
    };
    test.add_option_function<std::vector<std::string>>(
            "--accept", accept, "Accept the findings at a place of the report, or `no-rollback`")
        ->allow_extra_args(false)
        ->needs(upgrade)
        ->group("Rehearsal")
        ->type_name("PLACE");
}

/// Adds `--components`, whose names extend `choice`.
void add_components_option(CLI::App& command, CommandLine& line, ComponentChoice const& choice,
                           std::string const& help)
{
    auto const take = [&line, choice](std::vector<std::string> const& names) {
        line.options.chosen = choice;
        for (std::string const& name : names) {
            if (!add_component(line.options.chosen->components, name)) {
                throw CLI::ValidationError("--components",
                                           unknown_component(fmt::format("'{}'", name)));
            }
        }
    };
    command.add_option_function<std::vector<std::string>>("--components", take, help)
        ->delimiter(',')
        ->allow_extra_args(false)
        ->group("Program")
        ->type_name("NAMES");
}

void add_doctor(CLI::App& app, CommandLine& line)
{
    app.add_subcommand("doctor", "Report what this machine lacks to build programs")
        ->callback([&line] { line.command = Command::doctor; })
        ->footer("Exit codes: 0 programs can be built, 1 something required is missing.");
}

void add_package_options(CLI::App& app, CommandLine& line, std::string& format)
{
    CLI::App& fetch =
        *app.add_subcommand("fetch", "Fetch the packages, so that builds work offline");
    fetch.callback([&line] { line.command = Command::fetch; });
    fetch.add_option("FOLDER", line.project_folder, "The project (default: the working folder)")
        ->type_name("");
    fetch.add_flag_callback(
        "--json", [&format] { format = "json"; },
        "Print the packages with their modules and native code");
    CLI::App& compile = *app.get_subcommand("compile");
    compile
        .add_option("--project", line.project_folder,
                    "Use the packages of this folder's janus.toml")
        ->group("Files")
        ->type_name("DIR");
    compile
        .add_option("--if-imported-by", line.importers,
                    "Write empty files unless one of these files needs the module")
        ->allow_extra_args(false)
        ->group("Files")
        ->type_name("FILE");
    compile
        .add_option("--link-symbol", line.link_symbol,
                    "Define this symbol, by which a linker can be told to keep the module")
        ->group("Files")
        ->type_name("NAME");
}

void add_verify(CLI::App& app, CommandLine& line)
{
    CLI::App& command =
        *app.add_subcommand("verify", "Check modules that are compiled apart and then linked");
    command.callback([&line] { line.command = Command::verify; });
    command.add_option("NAME", line.executable, "The name of the program, for diagnostics")
        ->required()
        ->type_name("");
    command
        .add_option("FILE", line.operands,
                    "For each library, its sources and options of compile, separated by `;`")
        ->type_name("");
}

void add_lsp(CLI::App& app, CommandLine& line)
{
    std::string const stdio = "Use standard input and output, which is the default";
    app.add_subcommand("lsp", "Run the language server for an editor")
        ->callback([&line] { line.command = Command::lsp; })
        ->add_flag("--stdio", stdio);
}

void add_schema(CLI::App& app, CommandLine& line, std::string& format)
{
    CLI::App& command =
        add_tool(app, "schema", "Show what grains store, or what a new version would lose",
                 {"show", "diff", "sql"}, line, format);
    command.callback([&line] { line.command = Command::schema; });
    command.add_option("--module-root", line.options.load.module_root, "As for compile")
        ->type_name("DIR");
    command.add_option("-I", line.options.load.include_folders, "As for compile")
        ->allow_extra_args(false)
        ->type_name("DIR");
    command
        .add_option("--store", line.store,
                    "For diff: count the workflows in this store that a change would strand")
        ->check(&store_problem)
        ->type_name("WHERE");
    command
        .add_option_function<std::string>(
            "--accept", [&line](std::string const& place) { line.accepted.push_back(place); },
            "For diff: accept `no-rollback`, or what needs review at a place or everywhere")
        ->expected(0, 1)
        ->trigger_on_parse()
        ->type_name("[PLACE]");
    command.footer(
        "  show FILE...        prints the schemas of a program as JSON\n"
        "  diff OLD NEW        compares two Janus files, projects or such JSON files\n"
        "  sql ENGINE FILE...  prints the statements that create the indexes and\n"
        "                      SQL views of a program; ENGINE is sqlite or postgresql\n\n"
        "FILE and NEW default to the project of janus.toml.\n"
        "Exit codes: 0 success, 1 data would be lost, a client broken or a change\n"
        "needs review, 2 the command failed.");
}

void add_explain(CLI::App& app, CommandLine& line)
{
    CLI::App* const command = app.add_subcommand("explain", "Explain a diagnostic code");
    command->callback([&line] { line.command = Command::explain; });
    command->add_option("CODE", line.code, "A diagnostic code, such as S5001")
        ->required()
        ->type_name("");
}

} // namespace

void add_tools(CLI::App& app, CommandLine& line, std::string& format)
{
    add_components_option(*app.get_subcommand("build"), line,
                          {minimal_components(), "--components"},
                          "The components to link, such as sqlite,net; `runtime` means all");
    app.get_subcommand("build")
        ->add_flag("--sim", line.simulates, "Also link the simulator, for the program's --sim")
        ->group("Program");
    add_components_option(
        *app.get_subcommand("compile"), line,
        {{}, "the COMPONENTS of janus_add_sources() or find_package(), or to --components"},
        "Report any use of the runtime beyond these components");
    add_verify(app, line);
    add_explain(app, line);
    add_lsp(app, line);
    add_new(app, line);
    add_package_options(app, line, format);
    add_doc(app, line);
    add_debug_adapter(app, line);
    add_rehearsal_options(*app.get_subcommand("test"), line);
    add_doctor(app, line);
    add_state(app, line, format);
    add_schema(app, line, format);
    add_api(app, line);
    add_cluster(app, line, format);
    add_cert(app, line);
    add_call(app, line);
}

} // namespace janus::driver
