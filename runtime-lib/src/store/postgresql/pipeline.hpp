#pragma once
// Pipeline is a connection to PostgreSQL in libpq's pipeline mode. Statements are queued, and then
// run as one transaction in one round trip. Values are sent in binary form. Not thread-safe.

#include <cstdint>
#include <initializer_list>
#include <memory>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

struct pg_conn;
struct pg_result;

namespace janus::detail {

struct PostgresError : std::runtime_error {
    explicit PostgresError(std::string const& text, std::string code = {})
        : std::runtime_error(text), state(std::move(code))
    {}

    // The SQLSTATE of a transaction that was rolled back. It is empty if the connection was lost,
    // in which case the outcome is unknown.
    std::string state;
};

class Pipeline {
public:
    class Array;

    // A parameter of type bigint, text or bytea, or an array of those, or NULL.
    class Value {
    public:
        Value(std::uint64_t number);
        Value(std::string const& bytes) : bytes_(bytes) {}
        Value(std::nullptr_t) {}
        Value(Array const& array);
        std::string_view bytes() const { return encoded_.empty() ? bytes_ : encoded_; }

    private:
        std::string encoded_;
        std::string_view bytes_;
    };

    class Array {
    public:
        enum Element : std::uint32_t { bytea = 17, bigint = 20, text = 25 }; // as in pg_type
        explicit Array(Element element = bigint) : element_(element) {}
        void add(Value const& value);

    private:
        friend Value;
        Element element_;
        std::uint32_t count_ = 0;
        std::string elements_;
    };

    class Rows {
    public:
        explicit Rows(pg_result* result);
        int count() const;
        bool is_null(int column, int row = 0) const;
        std::string_view bytes(int column, int row = 0) const;
        std::uint64_t number(int column, int row = 0) const;

    private:
        std::shared_ptr<pg_result> result_;
    };

    // Connects to the first host of the URL that accepts writes. All methods throw PostgresError.
    explicit Pipeline(std::string const& url);

    // Returns the backend's process id as the server announced it when the connection was made.
    std::uint64_t announced_backend() const;

    void prepare(char const* name, char const* sql);
    void queue(char const* sql, std::initializer_list<Value> values = {});
    void queue_prepared(char const* name, std::initializer_list<Value> values);
    // Commits the queued statements, and returns one result for each. A server that is silent for
    // ten seconds counts as lost, because no server-side timeout ends a commit that waits for a
    // standby.
    std::vector<Rows> run();

private:
    void check(bool succeeded) const;
    void wait_for_result();

    std::unique_ptr<pg_conn, void (*)(pg_conn*)> connection_;
};

} // namespace janus::detail
