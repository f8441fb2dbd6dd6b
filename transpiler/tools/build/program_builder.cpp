#include "build/program_builder.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <iomanip>
#include <map>
#include <span>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "build/inputs.hpp"
#include "build/output_file.hpp"
#include "build/precompiled_header.hpp"

namespace janus::driver {

namespace fs = std::filesystem;

// -- Symbols that two packages define

namespace {

bool is_toolchain_symbol(std::string const& name)
{
    constexpr std::array known{"main",          "_init",       "_fini",     "_etext",
                               "_edata",        "_end",        "__end__",   "__bss_start",
                               "__bss_start__", "__bss_end__", "_bss_end__"};
    return std::ranges::count(known, name) != 0;
}

std::vector<std::string> strong_symbols(std::string const& file)
{
    bool const is_shared = !file.ends_with(".a") && !file.ends_with(".o");
    ChildProcess nm{{"nm", is_shared ? "-DgP" : "-gP", file}, "."};
    nm.finish();
    std::vector<std::string> symbols;
    std::istringstream lines{nm.output()};
    for (std::string line; std::getline(lines, line);) {
        std::string name;
        std::string kind;
        std::istringstream{line} >> name >> kind;
        // These are the letters of nm for code, data, zero-initialised data and read-only data.
        if ((kind == "T" || kind == "D" || kind == "B" || kind == "R") &&
            !is_toolchain_symbol(name)) {
            symbols.push_back(name.substr(0, name.find('@'))); // without its version
        }
    }
    return symbols;
}

/// Describes the first symbol that two packages define. If one of the definitions is in a library,
/// the linker takes the first silently, so one package would call the code of the other.
/// cmake/JanusCheckSymbols.cmake applies the same rule. Runs `nm` only if several packages have
/// files.
std::optional<std::string> find_symbol_clash(std::vector<LinkedFile> const& files)
{
    if (std::ranges::all_of(
            files, [&](LinkedFile const& file) { return file.package == files.front().package; })) {
        return std::nullopt;
    }
    std::map<std::string, LinkedFile const*> definitions;
    for (LinkedFile const& file : files) {
        if (&*std::ranges::find(files, file.path, &LinkedFile::path) != &file) {
            continue; // Two packages may name the same file.
        }
        for (std::string const& symbol : strong_symbols(file.path)) {
            LinkedFile const& first = *definitions.try_emplace(symbol, &file).first->second;
            if (first.package != file.package) {
                return fmt::format("'{}' and '{}' of two packages both define `{}`; link one copy "
                                   "from a package that both depend on, or rename the symbol",
                                   first.name, file.name, symbol);
            }
        }
    }
    return std::nullopt;
}

// -- Errors of compilers and linkers

// These functions tell a mistake in the program from a full disk or a damaged cache. The tools must
// have run in the C locale.

/// Returns the text between the two marks, from each line that has both.
Words texts_between(std::string const& output, std::string_view before, std::string_view after)
{
    Words texts;
    std::istringstream lines{output};
    for (std::string line; std::getline(lines, line);) {
        std::size_t const begin = line.find(before);
        std::size_t const end = line.rfind(after);
        if (begin != line.npos && end != line.npos && begin + before.size() < end) {
            add_once(texts, line.substr(begin + before.size(), end - begin - before.size()));
        }
    }
    return texts;
}

/// Returns the first header that g++ or clang has not found, or the empty string.
std::string missing_header(std::string const& tool_output)
{
    Words const headers = joined(texts_between(tool_output, "fatal error: ", ": No such file"),
                                 texts_between(tool_output, "fatal error: '", "' file not found"));
    return headers.empty() ? "" : headers.front();
}

/// Returns whether a compiler has reported an error at a line of a file.
bool has_located_error(std::string const& tool_output)
{
    for (std::string const& place : texts_between(tool_output, ":", ": error: ")) {
        if (std::isdigit(static_cast<unsigned char>(place.back()))) {
            return true;
        }
    }
    return false;
}

/// Returns each symbol that GNU ld, gold, lld, mold or Apple's linker has not found, demangled.
Words undefined_symbols(std::string const& tool_output)
{
    Words symbols = texts_between(tool_output, "undefined symbol: ", "");
    for (char const* mark : {"undefined reference to `", "undefined reference to '",
                             "undefined reference to symbol '"}) {
        for (std::string const& symbol : texts_between(tool_output, mark, "'")) {
            symbols.push_back(symbol.substr(0, symbol.find('@'))); // without its version
        }
    }
    for (std::string const& symbol : texts_between(tool_output, "\"", "\", referenced from:")) {
        symbols.push_back(symbol.substr(symbol.starts_with('_') ? 1 : 0));
    }
    return symbols;
}

/// Returns whether a linker has found two definitions of a symbol.
bool has_duplicate_symbol(std::string const& tool_output)
{
    return tool_output.find("duplicate symbol") != std::string::npos ||
           tool_output.find("multiple definition of") != std::string::npos;
}

/// Returns whether the runtime or the precompiled code should have defined a symbol.
bool is_runtime_symbol(std::string const& symbol)
{
    return std::min(symbol.find("janus::"), symbol.find("std::")) < symbol.find('(');
}

/// Returns whether a symbol stands for a setting; see janus/values/abi_check.hpp.
bool is_abi_check(std::string const& symbol)
{
    return symbol.starts_with("janus::abi_check::");
}

std::string failure_message(std::string const& problem, std::string const& tool_output)
{
    if (tool_output.starts_with("cannot run '")) {
        return fmt::format(
            "janusc: error[C0003]: {}`janusc doctor` reports what this machine lacks\n",
            tool_output);
    }
    return fmt::format("janusc: error[C0003]: {}\n{}", problem, tool_output);
}

// -- Building

/// Returns whether a flag leaves the precompiled header valid. g++ refuses the header if it has
/// seen a macro's name, and clang would ignore the macro in the system headers that it holds.
bool suits_precompiled_header(std::string const& flag, bool is_clang)
{
    if (flag.starts_with("-D")) {
        return is_clang && !flag.starts_with("-D_") && !flag.starts_with("-DNDEBUG");
    }
    return flag == "-pthread" || flag.starts_with("-isystem") || flag.starts_with("-Wno-");
}

/// One attempt to build. Throws std::filesystem::filesystem_error if its folders are unusable.
class Build {
public:
    /// If `use_fast_path` is false, no precompiled or reduced header and no fast linker is used.
    Build(Toolchain const& toolchain, BuildCache const& cache, ProgramParts const& parts,
          bool use_fast_path)
        : toolchain_(toolchain), cache_(cache), parts_(parts), use_fast_path_(use_fast_path),
          work_(cache.work_folder())
    {
        if (use_fast_path) {
            header_ = find_precompiled_header(toolchain, cache, work_.path());
        }
    }

    BuiltProgram run()
    {
        ContentHash all;
        for (Unit const& unit : parts_.units) {
            all.add(objects_.emplace_back(Object{&unit, key_of(unit)}).key);
        }
        CacheLock const lock{cache_.lock_file("program-" + all.text())};
        if (compile()) {
            link();
        }
        return std::move(built_);
    }

private:
    struct Object {
        Unit const* unit;
        std::string key;   // hash of the inputs that are known before compiling
        Inputs headers{};  // the files that are not generated
        Words generated{}; // the generated files that were read, also through hand-written ones
        fs::path folder{}; // contains the object file
    };

    [[nodiscard]] fs::path sources() const { return work_.path() / "generated"; }
    /// Returns the source folder for debug information. Only a debug build records the real folder,
    /// because gdb needs it to resolve the relative paths in the generated code.
    [[nodiscard]] std::string source_folder() const
    {
        return toolchain_.mode == BuildMode::debug ? fs::current_path().string() : ".";
    }

    [[nodiscard]] GeneratedFile const* find_generated(std::string const& name) const
    {
        auto const found = std::ranges::find(parts_.generated, name, &GeneratedFile::name);
        return found == parts_.generated.end() ? nullptr : &*found;
    }

    [[nodiscard]] bool uses_precompiled_header(Unit const& unit) const
    {
        auto const suits = [&](std::string const& flag) {
            return suits_precompiled_header(flag, toolchain_.is_clang);
        };
        return !header_.compile_flags.empty() && unit.is_generated() &&
               (!unit.search || std::ranges::all_of(unit.search->flags, suits));
    }

    /// Returns the headers that the compiler reads instead of the whole ones. There are none if the
    /// unit has hand-written headers, because those may use any generated declaration.
    [[nodiscard]] std::span<GeneratedFile const> reduced_headers(Unit const& unit) const
    {
        GeneratedFile const* const source = find_generated(unit.source);
        return use_fast_path_ && source && !unit.search ? source->reduced_headers
                                                        : std::span<GeneratedFile const>();
    }

    [[nodiscard]] std::string header_folder(Unit const& unit) const
    {
        return reduced_headers(unit).empty() ? "." : unit.source + ".headers";
    }

    [[nodiscard]] Words flags_for(Unit const& unit) const
    {
        Words flags = toolchain_.compile_flags;
        if (unit.source.ends_with(".c")) {
            std::erase_if(flags, [](std::string const& flag) {
                return flag.starts_with("-std=") || flag == "-ffold-simple-inlines";
            });
            // Older compilers would guess the function's type, and so cut a returned pointer.
            flags = joined(flags, {"-x", "c", "-Werror=implicit-function-declaration"});
        } else {
            flags = joined(flags, toolchain_.warning_flags);
        }
        return unit.search ? joined(flags, unit.search->arguments()) : flags;
    }

    [[nodiscard]] std::string key_of(Unit const& unit) const
    {
        ContentHash hash;
        hash.add(toolchain_.compile_identity).add(source_folder()).add(unit.source);
        hash.add(std::uint64_t{uses_precompiled_header(unit)});
        for (std::string const& flag : flags_for(unit)) {
            hash.add(flag);
        }
        auto const add = [&](GeneratedFile const& file) { hash.add(file.name).add(file.text); };
        GeneratedFile const* const source = find_generated(unit.source);
        if (auto const reduced = reduced_headers(unit); !reduced.empty()) {
            add(*source);
            std::ranges::for_each(reduced, add);
        } else if (source) {
            for (GeneratedFile const* file : included_files(*source, parts_.generated)) {
                add(*file);
            }
        }
        return hash.text();
    }

    [[nodiscard]] std::string entry_of(Object const& object) const
    {
        ContentHash hash;
        hash.add(object.key).add(object.headers.text());
        for (std::string const& name : object.generated) {
            GeneratedFile const* const file = find_generated(name);
            hash.add(name).add(file ? file->text : "");
        }
        return "module-" + hash.text();
    }

    // What a hand-written file includes is known only after compiling it. A separate cache entry
    // therefore lists those files, and the name of the object depends on them and on the key.
    bool find_cached_object(Object& object) const
    {
        if (object.unit->search) {
            std::istringstream cached{cache_.find_text("includes-" + object.key).value_or("")};
            object.headers = Inputs::read(cached);
            if (!cached || !object.headers.are_unchanged()) {
                return false;
            }
            for (std::string name; cached >> std::quoted(name);) {
                object.generated.push_back(name);
            }
        }
        object.folder = cache_.find(entry_of(object)).value_or("");
        return !object.folder.empty();
    }

    /// Adds the files that the compiler has read to those that `scan_includes` has found.
    void read_rule(Object& object)
    {
        auto const begun = fs::last_write_time(sources());
        object.generated.clear();
        for (fs::path const file : prerequisites(read_whole(object.folder / "rule").value_or(""))) {
            if (file.is_relative()) {
                object.generated.push_back(file.lexically_normal());
            } else if (file.extension() != ".pch" && file.extension() != ".gch") {
                object.headers.add_status(file);
                // If the file was saved while the compiler ran, either version may have been read.
                std::error_code error;
                auto const saved = fs::last_write_time(file, error);
                if (saved > begun && saved <= fs::file_time_type::clock::now()) {
                    is_reusable_ = false;
                    built_.headers.add(file, std::nullopt);
                }
            }
        }
        is_reusable_ = is_reusable_ && object.headers.are_unchanged();
    }

    void store(Object& object) const
    {
        if (object.unit->search) {
            std::ostringstream text;
            text << object.headers.text();
            for (std::string const& name : object.generated) {
                text << std::quoted(name) << '\n';
            }
            cache_.store_text("includes-" + object.key, text.str());
            fs::remove(object.folder / "rule");
        }
        object.folder = cache_.store(entry_of(object), object.folder);
    }

    /// `headers` is the folder of the generated headers, relative to `sources()`.
    [[nodiscard]] Job compiler_job(Unit const& unit, std::string const& headers,
                                   Words const& options) const
    {
        Words const command{toolchain_.compiler, "-pipe", "-I" + headers,
                            fmt::format("-fdebug-prefix-map={}={}",
                                        fs::canonical(sources()).string(), source_folder())};
        fs::path name = unit.source;
        return {"compiling " +
                    (unit.is_generated() ? name.replace_extension() : name.filename()).string(),
                joined(joined(command, flags_for(unit)), joined(options, {unit.source}))};
    }

    [[nodiscard]] Job begin_compiling(Object& object) const
    {
        Unit const& unit = *object.unit;
        fs::create_directory(object.folder = work_.path() / object.key);
        Words options = uses_precompiled_header(unit) ? header_.compile_flags : Words{};
        if (unit.search) {
            object.headers = scan_includes(*unit.search);
            options = joined(options, {"-MD", "-MF", object.folder / "rule"});
        }
        std::string const headers = header_folder(unit);
        if (headers != ".") {
            options.push_back(fmt::format("-ffile-prefix-map={}=.", headers));
        }
        return compiler_job(unit, headers,
                            joined(options, {"-c", "-o", object.folder / "module.o"}));
    }

    bool write(std::span<GeneratedFile const> files, fs::path const& folder)
    {
        return std::ranges::all_of(files, [&](GeneratedFile const& file) {
            auto const problem = replace_file(folder / file.name, file.text);
            if (problem) {
                built_.messages = fmt::format("janusc: error: {}\n", *problem);
            }
            return !problem;
        });
    }

    bool compile()
    {
        if (!write(parts_.generated, sources())) {
            return false;
        }
        std::vector<Object*> missing;
        std::vector<Job> jobs;
        for (Object& object : objects_) {
            if (!find_cached_object(object)) {
                if (!write(reduced_headers(*object.unit),
                           sources() / header_folder(*object.unit))) {
                    return false;
                }
                missing.push_back(&object);
                jobs.push_back(begin_compiling(object));
            }
        }
        std::string const tool_output = run_jobs(jobs, sources());
        Unit const* failed = nullptr;
        for (std::size_t i = 0; i < missing.size(); ++i) {
            read_rule(*missing[i]);
            if (!jobs[i].succeeded) {
                failed = missing[i]->unit;
            } else if (is_reusable_) {
                store(*missing[i]);
            }
        }
        for (Object const& object : objects_) {
            built_.headers.add(object.headers);
        }
        if (failed) {
            explain_compiler_failure(*failed, tool_output);
        }
        return !failed;
    }

    void explain_compiler_failure(Unit const& unit, std::string const& tool_output)
    {
        std::string const header = missing_header(tool_output);
        std::string problem =
            fmt::format("'{}' failed while compiling {}", toolchain_.compiler,
                        unit.is_generated() ? "the generated code; either an `extern` does not "
                                              "match its header, or this is a bug in janusc"
                                            : unit.source);
        if (unit.search && !header.empty() && !header.starts_with('/') && !find_generated(header)) {
            problem = fmt::format("the header '{}' was not found; in janus.toml, add its folder to "
                                  "`include` or its library to `pkg_config`",
                                  header);
            built_.has_mistake = true;
        } else if (uses_precompiled_header(unit) || !reduced_headers(unit).empty()) {
            // One file shows whether the precompiled header or a reduced one is to blame.
            Job plain = compiler_job(unit, ".", {"-fsyntax-only"});
            built_.has_mistake = has_located_error(run_jobs({&plain, 1}, sources()));
        } else {
            built_.has_mistake = has_located_error(tool_output);
        }
        built_.messages = failure_message(problem, tool_output);
    }

    [[nodiscard]] std::string program_entry() const
    {
        ContentHash hash;
        hash.add(toolchain_.identity).add(parts_.libraries.text());
        for (Object const& object : objects_) {
            hash.add(entry_of(object));
        }
        for (fs::path const& file : parts_.objects) {
            hash.add(read_whole(file).value_or(""));
        }
        for (std::string const& flag : parts_.link_flags) {
            hash.add(flag);
        }
        return "program-" + hash.text();
    }

    [[nodiscard]] std::vector<LinkedFile> compiled_package_files() const
    {
        std::vector<LinkedFile> files = parts_.package_files;
        for (LinkedFile& file : files) {
            for (Object const& object : objects_) {
                if (object.unit->source == file.name) {
                    file.path = object.folder / "module.o";
                }
            }
        }
        return files;
    }

    void link()
    {
        std::string const entry = program_entry();
        if (is_reusable_) {
            built_.entry = entry;
            if ((built_.executable = cached_program(cache_, entry))) {
                return;
            }
        }
        if (auto const clash = find_symbol_clash(compiled_package_files())) {
            built_.has_mistake = true;
            built_.messages = failure_message(*clash, "");
            return;
        }
        fs::path const folder = work_.path() / entry;
        fs::create_directory(folder);
        Words const fast = use_fast_path_ ? toolchain_.fast_link_flags : Words{};
        std::string tool_output = run_linker(folder, fast);
        // A fast linker does not support every flag and library.
        if (!tool_output.empty() && !built_.has_mistake && !fast.empty()) {
            tool_output = run_linker(folder, {});
        }
        if (tool_output.empty()) {
            built_.executable =
                Executable::open((is_reusable_ ? cache_.store(entry, folder) : folder) / "program");
        }
        if (!built_.executable) {
            explain_linker_failure(tool_output);
        }
    }

    std::string run_linker(fs::path const& folder, Words const& choice_of_linker)
    {
        Job job{"linking", joined({toolchain_.linker, "-o", "program"}, choice_of_linker)};
        for (Object const& object : objects_) {
            job.command.push_back(object.folder / "module.o");
        }
        job.command.insert(job.command.end(), parts_.objects.begin(), parts_.objects.end());
        job.command = joined(joined(job.command, parts_.link_flags), header_.link_flags);
        std::string tool_output = run_jobs({&job, 1}, folder);
        built_.undefined_symbols = undefined_symbols(tool_output);
        built_.has_mistake = has_duplicate_symbol(tool_output) ||
                             std::ranges::any_of(built_.undefined_symbols, is_abi_check) ||
                             !std::ranges::all_of(built_.undefined_symbols, is_runtime_symbol);
        return tool_output;
    }

    void explain_linker_failure(std::string tool_output)
    {
        std::string problem = fmt::format("'{}' failed while linking", toolchain_.linker);
        auto const is_named = [&](std::string const& flag) {
            std::string const last = flag.substr(flag.rfind(',') + 1);
            return !last.empty() && tool_output.find(last) != std::string::npos;
        };
        auto const abi_check = std::ranges::find_if(built_.undefined_symbols, is_abi_check);
        if (abi_check != built_.undefined_symbols.end()) {
            problem = fmt::format("the program and Janus have different settings for the standard "
                                  "library (`{}`); change `defines` in janus.toml or "
                                  "JANUS_CXXFLAGS, or build Janus with the same setting",
                                  *abi_check);
        } else if (!built_.undefined_symbols.empty()) {
            problem = fmt::format("nothing defines `{}`; in janus.toml, add the library to `link` "
                                  "or `pkg_config`, or the C or C++ file to `sources`",
                                  fmt::join(built_.undefined_symbols, "`, `"));
        } else if (has_duplicate_symbol(tool_output)) {
            problem = "a symbol is defined twice; rename one definition, or make it `static` or "
                      "`inline`";
        } else if (tool_output.find(cache_.folder().string()) == std::string::npos) {
            built_.has_mistake = std::ranges::any_of(parts_.link_flags, is_named);
        }
        for (Object const& object : objects_) {
            std::string const file = object.folder / "module.o";
            for (std::size_t at; (at = tool_output.find(file)) != file.npos;) {
                tool_output.replace(at, file.size(), object.unit->source);
            }
        }
        built_.messages = failure_message(problem, tool_output);
    }

    Toolchain const& toolchain_;
    BuildCache const& cache_;
    ProgramParts const& parts_;
    bool const use_fast_path_;
    TemporaryFolder const work_;
    PrecompiledHeader header_{{}, toolchain_.link_flags()};
    std::vector<Object> objects_;
    bool is_reusable_ = true;
    BuiltProgram built_;
};

/// Builds in `cache`, or in a temporary cache if `cache` is null.
BuiltProgram attempt(Toolchain const& toolchain, BuildCache const* cache, ProgramParts const& parts,
                     bool use_fast_path)
{
    try {
        if (cache) {
            return Build{toolchain, *cache, parts, use_fast_path}.run();
        }
        TemporaryFolder const folder{fs::temp_directory_path()};
        BuildCache const own{folder.path(), /*limit=*/0};
        static_cast<void>(own.prepare()); // a failure shows up in the build below
        BuiltProgram built = Build{toolchain, own, parts, use_fast_path}.run();
        built.entry.clear();
        return built;
    } catch (fs::filesystem_error const& error) {
        BuiltProgram failed;
        failed.messages = fmt::format("janusc: error: cannot build in '{}': {}; set "
                                      "JANUS_CACHE_DIR or TMPDIR to another folder\n",
                                      error.path1().string(), error.code().message());
        return failed;
    }
}

} // namespace

std::optional<Executable> cached_program(BuildCache const& cache, std::string const& entry)
{
    auto const folder = cache.find(entry);
    return folder ? Executable::open(*folder / "program") : std::nullopt;
}

// Compilers report missing files and full disks in too many ways to recognise. A failed build is
// therefore retried without the cache and the fast path, unless the program itself has a mistake.
BuiltProgram build_program(Toolchain const& toolchain, BuildCache const& cache,
                           ProgramParts const& parts)
{
    std::optional<std::string> problem = cache.prepare();
    BuiltProgram built =
        attempt(toolchain, problem ? nullptr : &cache, parts, /*use_fast_path=*/true);
    if (built.has_mistake) {
        return built;
    }
    if (!built.executable) {
        built = attempt(toolchain, nullptr, parts, /*use_fast_path=*/false);
        if (!built.executable) {
            return built;
        }
        discard_precompiled_header(toolchain, cache);
        problem = problem.value_or("it is full or out of date, or it was removed");
    }
    if (problem) {
        built.messages = fmt::format("janusc: warning: built without the cache '{}' ({}); "
                                     "set JANUS_CACHE_DIR to another folder\n",
                                     cache.folder().string(), *problem);
    }
    return built;
}

} // namespace janus::driver
