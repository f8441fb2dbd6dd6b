#include "driver/building/program_builder.hpp"

#include "driver/building/content_hash.hpp"
#include "driver/building/depfile.hpp"
#include "driver/building/output_file.hpp"
#include "driver/building/precompiled_header.hpp"

#include <algorithm>
#include <cstdlib>
#include <fmt/format.h>
#include <sstream>

namespace janus::driver {

namespace {

namespace fs = std::filesystem;

/// Returns X from g++'s "fatal error: X: No such file or directory" or from clang's "fatal error:
/// 'X' file not found". Returns the empty string for other output.
std::string missing_header(std::string const& tool_output)
{
    constexpr std::string_view sign = "fatal error: ";
    std::size_t const begin = tool_output.find(sign);
    std::size_t const end = tool_output.find_first_of("\n", begin);
    std::string const line =
        begin == std::string::npos ? "" : tool_output.substr(begin, end - begin);
    bool const missing = line.find("No such file") != std::string::npos ||
                         line.find("file not found") != std::string::npos;
    return missing ? line.substr(sign.size(), line.find_first_of(": ", sign.size()) - sign.size())
                   : std::string{};
}

std::string failure_message(std::string const& tool, std::string const& what,
                            std::string const& tool_output)
{
    if (std::string const header = missing_header(tool_output); !header.empty()) {
        return fmt::format("janusc: error[C0003]: the C++ header {} of a `use cpp` was not found; "
                           "add its folder to CPLUS_INCLUDE_PATH\n",
                           header);
    }
    if (tool_output.starts_with("cannot run '")) {
        return fmt::format(
            "janusc: error[C0003]: {}`janusc doctor` reports what this machine lacks\n",
            tool_output);
    }
    return fmt::format("janusc: error[C0003]: '{}' failed while {}; either an `extern` does not "
                       "match its header, or this is a bug in janusc\n{}",
                       tool, what, tool_output);
}

/// One attempt to build. Throws std::filesystem::filesystem_error if its folders are unusable.
class Build {
public:
    /// If `use_fast_path` is false, neither a precompiled header nor a fast linker is used.
    Build(Toolchain const& toolchain, BuildCache const& cache,
          std::vector<GeneratedFile> const& files, Words const& include_folders, bool use_fast_path)
        : toolchain_(toolchain), cache_(cache), files_(files), use_fast_path_(use_fast_path),
          work_(cache.work_folder())
    {
        for (std::string const& folder : include_folders) {
            foreign_flags_.push_back("-I" + fs::absolute(folder).lexically_normal().string());
        }
        // These folders are passed with -I, because the compiler would otherwise treat them as
        // system folders and omit their headers from the dependency file.
        char const* const variable = std::getenv("CPLUS_INCLUDE_PATH");
        std::istringstream more{variable && has_foreign_headers() ? variable : ""};
        for (std::string folder; std::getline(more, folder, ':');) {
            foreign_flags_.push_back("-I" + (fs::current_path() / folder).string());
        }
        if (use_fast_path) {
            header_ = find_precompiled_header(toolchain, cache, work_.path());
        }
    }

    BuiltProgram run()
    {
        ContentHash all;
        for (GeneratedFile const& file : files_) {
            if (file.name.ends_with(".cpp")) {
                all.add(modules_.emplace_back(Module{&file, key_of(file)}).key);
            }
        }
        CacheLock const lock{cache_.lock_file("program-" + all.text())};
        if (compile()) {
            link();
        }
        return std::move(built_);
    }

private:
    struct Module {
        GeneratedFile const* source;
        std::string key; // hash of all inputs except the headers of `use cpp`
        Inputs headers{};
        fs::path folder{}; // contains the object file

        [[nodiscard]] std::string entry() const
        {
            return "module-" + hash_of(key + headers.text());
        }
    };

    [[nodiscard]] bool has_foreign_headers() const { return !foreign_flags_.empty(); }
    [[nodiscard]] fs::path sources() const { return work_.path() / "generated"; }
    /// Returns the source folder for debug information. Only a debug build records the real folder,
    /// because gdb needs it to resolve the relative paths in the generated code.
    [[nodiscard]] std::string source_folder() const
    {
        return toolchain_.mode == BuildMode::debug ? fs::current_path().string() : ".";
    }

    [[nodiscard]] std::string key_of(GeneratedFile const& source) const
    {
        ContentHash hash;
        hash.add(toolchain_.compile_identity)
            .add(source_folder())
            .add(header_.compile_flags.size());
        for (std::string const& flag : joined(toolchain_.warning_flags, foreign_flags_)) {
            hash.add(flag);
        }
        for (GeneratedFile const* file : included_files(source, files_)) {
            hash.add(file->name).add(file->text);
        }
        // Hand-written headers may include any generated one.
        for (GeneratedFile const& file : files_) {
            if (has_foreign_headers() && file.name.ends_with(".hpp")) {
                hash.add(file.text);
            }
        }
        return hash.text();
    }

    // The headers of a module are known only after compiling it. A separate cache entry therefore
    // lists them with their hashes, and the name of the object depends on that list and on the key.
    bool find_cached_object(Module& module) const
    {
        if (has_foreign_headers()) {
            std::istringstream cached{cache_.find_text("headers-" + module.key).value_or("")};
            module.headers = Inputs::read(cached);
            if (!cached || !module.headers.are_unchanged()) {
                return false;
            }
        }
        module.folder = cache_.find(module.entry()).value_or("");
        return !module.folder.empty();
    }

    void read_headers(Module& module)
    {
        module.headers = {};
        for (fs::path const header :
             prerequisites(read_whole(module.folder / "rule").value_or(""))) {
            if (header.is_relative() || header.extension() == ".pch") {
                continue; // a generated or precompiled header
            }
            module.headers.add(header, read_whole(header));
            // If the header was saved while the compiler ran, it is unknown which version was read.
            std::error_code error;
            auto const saved = fs::last_write_time(header, error);
            if (saved > fs::last_write_time(sources()) &&
                saved <= fs::file_time_type::clock::now()) {
                is_reusable_ = false;
                built_.headers.add(header, std::nullopt);
            }
        }
    }

    void store(Module& module) const
    {
        if (has_foreign_headers()) {
            cache_.store_text("headers-" + module.key, module.headers.text());
        }
        module.folder = cache_.store(module.entry(), module.folder);
    }

    [[nodiscard]] Job compile_job(Module const& module) const
    {
        Words command{toolchain_.compiler, "-pipe", "-I.",
                      fmt::format("-fdebug-prefix-map={}={}", fs::canonical(sources()).string(),
                                  source_folder())};
        for (Words const* flags : {&toolchain_.compile_flags, &toolchain_.warning_flags,
                                   &header_.compile_flags, &foreign_flags_}) {
            command = joined(command, *flags);
        }
        if (has_foreign_headers()) {
            command = joined(joined({"env", "-u", "CPLUS_INCLUDE_PATH"}, command),
                             {"-MMD", "-MF", module.folder / "rule"});
        }
        fs::path const source = module.source->name;
        return {"compiling " + fs::path{source}.replace_extension().string(),
                joined(command, {"-c", source, "-o", module.folder / "module.o"})};
    }

    bool compile()
    {
        for (GeneratedFile const& file : files_) {
            if (auto const problem = replace_file(sources() / file.name, file.text)) {
                built_.messages = fmt::format("janusc: error: {}\n", *problem);
                return false;
            }
        }
        std::vector<Module*> missing;
        std::vector<Job> jobs;
        for (Module& module : modules_) {
            if (find_cached_object(module)) {
                continue;
            }
            fs::create_directory(module.folder = work_.path() / module.key);
            missing.push_back(&module);
            jobs.push_back(compile_job(module));
        }
        std::string const tool_output = run_jobs(jobs, sources());
        for (std::size_t i = 0; i < missing.size(); ++i) {
            read_headers(*missing[i]);
            if (jobs[i].succeeded && is_reusable_) {
                store(*missing[i]);
            }
        }
        for (Module const& module : modules_) {
            built_.headers.add(module.headers);
        }
        if (!tool_output.empty()) {
            built_.messages =
                failure_message(toolchain_.compiler, "compiling the generated code", tool_output);
        }
        return tool_output.empty();
    }

    void link()
    {
        ContentHash hash;
        Job job{"linking", {toolchain_.linker, "-o", "program"}};
        for (Module const& module : modules_) {
            hash.add(module.entry());
            job.command.push_back(module.folder / "module.o");
        }
        std::string const entry = "program-" + hash.add(toolchain_.identity).text();
        built_.entry = is_reusable_ ? entry : "";
        if ((built_.executable = cached_program(cache_, entry))) {
            return;
        }
        job.command = joined(job.command, header_.link_flags);
        if (use_fast_path_) {
            job.command = joined(job.command, toolchain_.fast_link_flags);
        }
        fs::path const folder = work_.path() / entry;
        fs::create_directory(folder);
        std::string const tool_output = run_jobs({&job, 1}, folder);
        if (tool_output.empty()) {
            built_.executable =
                Executable::open((is_reusable_ ? cache_.store(entry, folder) : folder) / "program");
        }
        if (!built_.executable) {
            built_.messages = failure_message(toolchain_.linker, "linking", tool_output);
        }
    }

    Toolchain const& toolchain_;
    BuildCache const& cache_;
    std::vector<GeneratedFile> const& files_;
    bool const use_fast_path_;
    TemporaryFolder const work_;
    Words foreign_flags_;
    PrecompiledHeader header_{{}, toolchain_.link_flags()};
    std::vector<Module> modules_;
    bool is_reusable_ = true;
    BuiltProgram built_;
};

/// Builds in `cache`, or in a temporary cache if `cache` is null.
BuiltProgram attempt(Toolchain const& toolchain, BuildCache const* cache,
                     std::vector<GeneratedFile> const& files, Words const& include_folders,
                     bool use_fast_path)
{
    try {
        if (cache) {
            return Build{toolchain, *cache, files, include_folders, use_fast_path}.run();
        }
        TemporaryFolder const folder{fs::temp_directory_path()};
        BuildCache const own{folder.path(), 0};
        static_cast<void>(own.prepare()); // the build notices if it failed
        BuiltProgram built = Build{toolchain, own, files, include_folders, use_fast_path}.run();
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
// therefore retried without the cache and the fast path, and only a second failure is reported.
BuiltProgram build_program(Toolchain const& toolchain, BuildCache const& cache,
                           std::vector<GeneratedFile> const& files, Words const& include_folders)
{
    std::optional<std::string> problem = cache.prepare();
    BuiltProgram built =
        attempt(toolchain, problem ? nullptr : &cache, files, include_folders, true);
    if (!built.executable) {
        built = attempt(toolchain, nullptr, files, include_folders, false);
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
