#pragma once
// A PostgreSQL server of its own for one test. Where none is installed the test is skipped.

#include <catch2/catch.hpp>

#include <cstdlib>
#include <string>

#include <janus/store.hpp>

#include "temporary_folder.hpp"

class PostgresqlServer {
public:
    // With what `original` has now.
    explicit PostgresqlServer(PostgresqlServer const* original = nullptr)
    {
        if (original != nullptr) {
            original->tell("copy", host());
        }
        tell("start");
    }
    ~PostgresqlServer() { run("kill", ""); }

    std::string host() const { return folder_.file(""); }
    std::string url() const { return "postgresql:///postgres?user=janus&host=" + host(); }
    std::unique_ptr<janus::Store> open() const { return janus::open_store(url(), "test"); }
    // See tests/harness/postgresql.sh.
    void tell(std::string const& action, std::string const& argument = {}) const
    {
        REQUIRE(run(action, argument) == 0);
    }

private:
    int run(std::string const& action, std::string const& argument) const
    {
        return std::system(("bash '" JANUS_SOURCE_DIR "/tests/harness/postgresql.sh' " + action +
                            " '" + host() + "' \"" + argument + '"')
                               .c_str());
    }

    TemporaryFolder const folder_;
};
