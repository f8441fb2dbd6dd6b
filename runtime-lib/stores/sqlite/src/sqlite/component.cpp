// Registers the component `sqlite`, and its store engine, which also takes plain paths.
#include "node/component.hpp"
#include "sqlite/inspection.hpp"
#include "sqlite/sqlite_store.hpp"
#include "sqlite/sqlite_views.hpp"
#include "store/store_engine.hpp"

namespace janus::detail {

JANUS_COMPONENT(sqlite)
{
    add_component({.name = "sqlite"});
    add_store_engine({.name = "sqlite",
                      .schemes = {"sqlite"},
                      .takes_paths = true,
                      .kind = StoreKind::file,
                      .usage = "./NAME for a file",
                      .open = open_sqlite_store,
                      .dialect = sqlite_dialect,
                      .export_rows = export_sqlite_rows,
                      .open_for_reading = open_sqlite_for_reading,
                      .find_damage = find_sqlite_damage,
                      .open_for_restore = open_sqlite_for_restore,
                      .export_in_order = export_sqlite_in_order});
}

} // namespace janus::detail
