#include "sqlite/stored_types.hpp"

#include <algorithm>
#include <set>

#include "sqlite/row_tables.hpp"

namespace janus::detail {

namespace {

// Type names never contain a line break.
std::string lines_of(std::vector<std::string> const& names)
{
    std::string lines;
    for (std::string const& name : names) {
        lines += name + '\n';
    }
    return lines;
}

void add_lines(std::string const& lines, std::set<std::string>& names)
{
    std::size_t begin = 0;
    for (std::size_t end = 0; (end = lines.find('\n', begin)) != std::string::npos;) {
        names.insert(lines.substr(begin, end - begin));
        begin = end + 1;
    }
}

// Returns the grain types of the other programs that share this store. Each process records its
// program, the program's types, and the number of the program's first process. Another program
// counts only if it has started since this program's first process, because otherwise it may be
// this program under a former name.
std::set<std::string> types_of_others(SqliteConnection& connection, StoreFile const& file,
                                      StoreUser const& user)
{
    std::string const types = lines_of(user.types);
    SqliteStatement note(connection,
                         "UPDATE processes SET program = ?1, types = ?2, first = coalesce("
                         "(SELECT min(first) FROM processes WHERE program = ?1), number)"
                         " WHERE number = ?3");
    note.bind(1, std::string_view(user.program)).bind(2, std::string_view(types));
    note.bind(3, file.process_number()).run();
    file.forget_ended_processes(connection, user.program);
    SqliteStatement others(connection,
                           "SELECT DISTINCT types FROM processes WHERE program <> ?1 AND number >"
                           " (SELECT first FROM processes WHERE number = ?2)");
    others.bind(1, std::string_view(user.program)).bind(2, file.process_number());
    std::set<std::string> known;
    while (others.step()) {
        add_lines(others.bytes(0), known);
    }
    return known;
}

// Samples both ends of the key range, because old and new keys sort to different ends if the key's
// type has changed. A type counts as gone if all sampled rows are erased.
std::vector<std::string> some_keys(RowTables& tables, std::string const& type)
{
    std::vector<std::string> keys;
    for (char const* const query :
         {"SELECT key FROM (SELECT key, typeof(bytes) AS kind FROM grains WHERE type = ?"
          " ORDER BY key LIMIT 16) WHERE kind <> 'null' LIMIT 1",
          "SELECT key FROM (SELECT key, typeof(bytes) AS kind FROM grains WHERE type = ?"
          " ORDER BY key DESC LIMIT 16) WHERE kind <> 'null' LIMIT 1"}) {
        SqliteStatement& statement = tables.statement(type, query);
        if (statement.bind(1, std::string_view(type)).step()) {
            keys.push_back(statement.bytes(0));
        }
        statement.reset();
    }
    return keys;
}

} // namespace

std::vector<StoredType> types_in(std::string const& path, StoreFile const& file,
                                 StoreUser const& user)
{
    SqliteConnection connection(path);
    connection.wait_when_busy();
    // This record need not be durable. It shares a page with the counter of `RestoreWatch`, which
    // must not stay in the log.
    connection.run("PRAGMA synchronous=NORMAL; PRAGMA fullfsync=ON; PRAGMA wal_autocheckpoint=1");
    connection.run("BEGIN IMMEDIATE");
    std::set<std::string> const others = types_of_others(connection, file, user);
    connection.run("COMMIT");
    std::vector<StoredType> types;
    connection.run("BEGIN");
    RowTables tables(connection);
    tables.refresh();
    SqliteStatement& next =
        tables.union_of("SELECT type FROM grains WHERE type > ?1", "ORDER BY 1 LIMIT 1");
    std::string name;
    while (next.bind(1, std::string_view(name)).step()) {
        name = next.bytes(0);
        next.reset();
        std::vector<std::string> keys = some_keys(tables, name);
        if (!keys.empty()) {
            types.push_back({name, std::move(keys), others.contains(name)});
        }
    }
    return types;
}

} // namespace janus::detail
