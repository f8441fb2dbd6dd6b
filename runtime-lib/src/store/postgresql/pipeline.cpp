#include "store/postgresql/pipeline.hpp"

#include <array>
#include <optional>

#include <poll.h>

#include "store/postgresql/libpq.hpp"

namespace janus::detail {

namespace {

constexpr int binary = 1;

struct Parameters {
    explicit Parameters(std::initializer_list<Pipeline::Value> given)
        : count(static_cast<int>(given.size())), formats(given.size(), binary)
    {
        for (Pipeline::Value const& value : given) {
            values.push_back(value.bytes().data());
            lengths.push_back(static_cast<int>(value.bytes().size()));
        }
    }

    int count;
    std::vector<int> formats;
    std::vector<char const*> values;
    std::vector<int> lengths;
};

// The parameters before `dbname` are defaults that the URL can override.
PGconn* connect_to(std::string const& url)
{
    std::array<char const*, 5> const keys{"connect_timeout", "target_session_attrs",
                                          "fallback_application_name", "dbname", nullptr};
    std::array<char const*, 5> const values{"5", "read-write", "janus", url.c_str(), nullptr};
    return pq().connectdbParams(keys.data(), values.data(), 1);
}

void append_big_endian(std::string& bytes, std::uint64_t number, int bits)
{
    for (int shift = bits - 8; shift >= 0; shift -= 8) {
        bytes += static_cast<char>(number >> shift);
    }
}

} // namespace

Pipeline::Value::Value(std::uint64_t number)
{
    append_big_endian(encoded_, number, 64);
}

// The header of a binary array holds the number of dimensions, a flag for NULL elements, the
// element type, the length and the first index.
Pipeline::Value::Value(Array const& array)
{
    for (std::uint32_t const word : {1U, 1U, std::uint32_t{array.element_}, array.count_, 1U}) {
        append_big_endian(encoded_, word, 32);
    }
    encoded_ += array.elements_;
}

void Pipeline::Array::add(Value const& value)
{
    std::string_view const bytes = value.bytes();
    append_big_endian(elements_, bytes.data() == nullptr ? UINT32_MAX : bytes.size(), 32);
    elements_ += bytes;
    ++count_;
}

Pipeline::Rows::Rows(pg_result* result) : result_(result, pq().clear) {}

int Pipeline::Rows::count() const
{
    return pq().ntuples(result_.get());
}

bool Pipeline::Rows::is_null(int column, int row) const
{
    return pq().getisnull(result_.get(), row, column) != 0;
}

std::string_view Pipeline::Rows::bytes(int column, int row) const
{
    return {pq().getvalue(result_.get(), row, column),
            static_cast<std::size_t>(pq().getlength(result_.get(), row, column))};
}

std::uint64_t Pipeline::Rows::number(int column, int row) const
{
    std::uint64_t value = 0;
    for (char const byte : bytes(column, row)) {
        value = value << 8 | static_cast<unsigned char>(byte);
    }
    return value;
}

Pipeline::Pipeline(std::string const& url) : connection_(connect_to(url), pq().finish)
{
    PGconn* const made = connection_.get();
    check(pq().status(made) == CONNECTION_OK && pq().setnonblocking(made, 1) == 0 &&
          pq().enterPipelineMode(made) == 1);
    pq().setNoticeProcessor(made, [](void*, char const*) {}, nullptr);
}

void Pipeline::check(bool succeeded) const
{
    if (!succeeded) {
        throw PostgresError(pq().errorMessage(connection_.get()));
    }
}

std::uint64_t Pipeline::announced_backend() const
{
    return static_cast<std::uint32_t>(pq().backendPID(connection_.get()));
}

void Pipeline::prepare(char const* name, char const* sql)
{
    check(pq().sendPrepare(connection_.get(), name, sql, 0, nullptr) == 1);
}

void Pipeline::queue(char const* sql, std::initializer_list<Value> values)
{
    Parameters const all(values);
    check(pq().sendQueryParams(connection_.get(), sql, all.count, nullptr, all.values.data(),
                               all.lengths.data(), all.formats.data(), binary) == 1);
}

void Pipeline::queue_prepared(char const* name, std::initializer_list<Value> values)
{
    Parameters const all(values);
    check(pq().sendQueryPrepared(connection_.get(), name, all.count, all.values.data(),
                                 all.lengths.data(), all.formats.data(), binary) == 1);
}

// Sends and receives at the same time, because a server stops reading while its results are not
// read.
void Pipeline::wait_for_result()
{
    constexpr int timeout_ms = 10'000;
    PGconn* const connection = connection_.get();
    for (;;) {
        int const unsent = pq().flush(connection);
        // On a broken connection, libpq would report the end of a statement's results forever.
        check(unsent >= 0 && pq().status(connection) == CONNECTION_OK);
        if (pq().isBusy(connection) == 0) {
            return;
        }
        pollfd socket{pq().socket(connection),
                      static_cast<short>(unsent ? POLLIN | POLLOUT : POLLIN), 0};
        if (::poll(&socket, 1, timeout_ms) == 0) {
            throw PostgresError("the server has not responded for 10 seconds");
        }
        check(pq().consumeInput(connection) == 1);
    }
}

std::vector<Pipeline::Rows> Pipeline::run()
{
    check(pq().pipelineSync(connection_.get()) == 1);
    std::vector<Rows> results;
    std::optional<PostgresError> error;
    // One null ends the results of a statement. After two in a row, the result of the sync will
    // never arrive.
    for (int nulls = 0; nulls < 2;) {
        wait_for_result();
        PGresult* const result = pq().getResult(connection_.get());
        nulls = result == nullptr ? nulls + 1 : 0;
        if (result == nullptr) {
            continue;
        }
        Rows const rows(result);
        ExecStatusType const status = pq().resultStatus(result);
        if (status == PGRES_PIPELINE_SYNC) {
            return error ? throw *error : results;
        }
        if (status == PGRES_FATAL_ERROR && !error) {
            char const* const text = pq().resultErrorField(result, PG_DIAG_MESSAGE_PRIMARY);
            char const* const state = pq().resultErrorField(result, PG_DIAG_SQLSTATE);
            check(text != nullptr && state != nullptr);
            error.emplace(text, state);
        }
        results.push_back(rows);
    }
    throw PostgresError(error ? error->what() : "the connection is out of sync");
}

} // namespace janus::detail
