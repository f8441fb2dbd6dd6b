#pragma once
// Pipeline: a connection to PostgreSQL on which statements are queued, and then run as one
// transaction in one round trip. Values travel in binary form. One thread uses it at a time.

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

    // SQLSTATE; the transaction was undone. Empty: the connection is lost, and nobody knows.
    std::string state;
};

class Pipeline {
public:
    class Array;

    // A bigint, or a text or bytea, or NULL.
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

    // To the first host of the URL that takes writes. All members throw PostgresError.
    explicit Pipeline(std::string const& url);

    // The id of the server's process, as it was said when the connection was made.
    std::uint64_t announced_backend() const;

    void prepare(char const* name, char const* sql);
    void queue(char const* sql, std::initializer_list<Value> values = {});
    void queue_prepared(char const* name, std::initializer_list<Value> values);
    // One result for each that was queued, once all are committed. A server that says nothing for
    // ten seconds counts as lost: no time-out of its own ends a commit that waits for a standby.
    std::vector<Rows> run();

private:
    void check(bool succeeded) const;
    void wait_for_result();

    std::unique_ptr<pg_conn, void (*)(pg_conn*)> connection_;
};

} // namespace janus::detail
