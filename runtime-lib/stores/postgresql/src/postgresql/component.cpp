// Registers the component `postgresql`, and its store engine for `postgresql://` and `postgres://`.
#include "node/component.hpp"
#include "postgresql/connection/pipeline.hpp"
#include "postgresql/inspection.hpp"
#include "postgresql/postgresql_store.hpp"
#include "postgresql/postgresql_views.hpp"
#include "store/store_engine.hpp"

namespace janus::detail {

JANUS_COMPONENT(postgresql)
{
    add_component({.name = "postgresql"});
    add_store_engine({.name = "postgresql",
                      .schemes = {"postgresql", "postgres"},
                      .kind = StoreKind::remote,
                      .usage = "postgresql://USER@HOST:PORT/DATABASE",
                      .open = open_postgresql_store,
                      .without_passwords = url_without_passwords,
                      .dialect = postgresql_dialect,
                      .export_rows = export_postgresql_rows,
                      .open_for_reading = open_postgresql_for_reading,
                      .find_damage = find_postgresql_damage,
                      .open_for_restore = open_postgresql_for_restore,
                      .export_in_order = export_postgresql_in_order});
}

} // namespace janus::detail
