#include <catch2.hpp>

#include <janus/detail/seams/file_system.hpp>
#include <janus/detail/task/spawn_blocking.hpp>
#include <janus/files.hpp>
#include <janus/system.hpp>

#include "../../../actors/actor/virtual_world.hpp"
#include "seams/processes.hpp"

using janus::IoError;
using janus::detail::FileKind;
using janus::detail::MemoryFileSystem;

namespace {

janus::Task<std::string> write_and_read()
{
    auto writing = janus::write_file("a.txt", "one\ntwo");
    janus::Result<void, IoError> const written = co_await writing;
    auto opening = janus::open_file("a.txt", "r");
    janus::Result<janus::File, IoError> const file = co_await opening;
    auto reading = file->read_line();
    janus::Result<janus::Option<janus::String>, IoError> const line = co_await reading;
    auto rest_reading = file->read();
    janus::Result<janus::String, IoError> const rest = co_await rest_reading;
    auto missing_reading = janus::read_file("b.txt");
    janus::Result<janus::String, IoError> const missing = co_await missing_reading;
    co_return (written.is_ok() ? "written " : "") + line->unwrap().to_std() + " " + rest->to_std() +
        " " + janus::error_name(missing.error()).to_std();
}

janus::Task<std::string> thrown_while_blocking()
{
    auto work =
        janus::spawn_blocking([]() -> int { throw std::runtime_error("from a side thread"); });
    std::string text;
    try {
        int const value = co_await work;
        text = std::to_string(value);
    } catch (std::runtime_error const& error) {
        text = error.what();
    }
    co_return text;
}

} // namespace

TEST_CASE("files in memory have folders, sizes and errors", "[files]")
{
    MemoryFileSystem files;
    CHECK(files.kind("x") == FileKind::none);
    CHECK(files.write("no/where", "x", false).error() == IoError{IoError::NotFound{}});
    CHECK(files.create_directory("a/b").is_ok());
    CHECK(files.write("a/b/one", "1", false).is_ok());
    CHECK(files.write("a/b/one", "23", true).is_ok());
    CHECK(*files.read("a/./b/one") == "123");
    CHECK(*files.size("a/b/one") == 3);
    CHECK(*files.list("a/b") == janus::List<janus::String>{"one"});
    CHECK(files.remove("a/b").error() == IoError{IoError::NotEmpty{}});
    CHECK(files.rename("a/b", "a/c").is_ok());
    CHECK(*files.read("a/c/one") == "123");
    CHECK(files.kind("a/b") == FileKind::none);
    CHECK(files.read("a/c").error() == IoError{IoError::IsDirectory{}});
    CHECK(files.list("a/c/one").error() == IoError{IoError::NotADirectory{}});
    CHECK(files.remove("a/c/one").is_ok());
    CHECK(files.remove("a/c").is_ok());
}

TEST_CASE("renaming a file in memory replaces the target", "[files]")
{
    MemoryFileSystem files;
    for (char const* const temporary : {"a.tmp", "z.tmp"}) {
        CHECK(files.write("notes", "old", false).is_ok());
        CHECK(files.write(temporary, "new", false).is_ok());
        CHECK(files.rename(temporary, "notes").is_ok());
        CHECK(*files.read("notes") == "new");
    }
}

TEST_CASE("in virtual time files are read where they are awaited", "[files]")
{
    MemoryFileSystem files;
    virtual_world::World world{janus::Seams{.files = &files}};
    CHECK(world.run(write_and_read) == "written one two NotFound");
}

TEST_CASE("with threads files are read on the blocking pool", "[files]")
{
    MemoryFileSystem files;
    janus::Options options;
    options.store = "memory";
    janus::ActorSystem system(options, janus::Seams{.files = &files});
    CHECK(system.run(write_and_read) == "written one two NotFound");
}

TEST_CASE("an exception from a blocking function is rethrown in the actor", "[files]")
{
    janus::Options options;
    options.store = "memory";
    janus::ActorSystem system(options);
    CHECK(system.run(thrown_while_blocking) == "from a side thread");
}

TEST_CASE("a job of the blocking pool does not retain its exception", "[files]")
{
    auto const thrown = std::make_shared<int>();
    janus::detail::BlockingCall job([&thrown] { throw thrown; });
    job.run();
    CHECK_THROWS_AS(job.take(), std::shared_ptr<int>);
    CHECK(thrown.use_count() == 1);
}

TEST_CASE("errors of the operating system have names", "[files]")
{
    CHECK(IoError::from_errno(ENOENT) == IoError{IoError::NotFound{}});
    CHECK(IoError::from_errno(EACCES) == IoError{IoError::Denied{}});
    CHECK(janus::to_text(IoError::from_errno(EMFILE)) == "Other");
}

TEST_CASE("a name with a NUL is not taken for its beginning", "[files]")
{
    std::string const nul(1, '\0');
    MemoryFileSystem memory;
    for (janus::detail::FileSystem* const files :
         {&janus::detail::machine_files(), static_cast<janus::detail::FileSystem*>(&memory)}) {
        IoError const missing{IoError::NotFound{}};
        std::string const device = "/dev/null" + nul + ".png";
        CHECK(files->kind(device) == FileKind::none);
        CHECK(files->read(device).is_error());
        CHECK(files->size(device).is_error());
        CHECK(files->write(device, "x", false).is_error());
        CHECK(files->list("/" + nul).is_error());
        auto const created = files->create_directory("." + nul + "x");
        CHECK((created.is_error() && created.error() == missing));
    }
    CHECK(memory.write("a" + nul, "x", false).is_error());
    janus::detail::ProcessPipe output;
    CHECK_THROWS_AS(
        janus::detail::start_process("true", {"a" + nul + "b"},
                                     {.input = nullptr, .output = output, .errors = output}),
        std::system_error);
}
