#pragma once
// The views of an SQLite store: their dialect of SQL, and the requests that use them.

#include <functional>
#include <memory>
#include <string>

#include "store/view/view_sql.hpp"
#include "store/view/view_threads.hpp"

namespace janus::detail {

/// Returns the dialect, which is never destroyed, because a store may still be open at exit.
SqlDialect const& sqlite_dialect();

/// Makes an engine for the view requests on an SQLite file. The engine calls `before_connecting` on
/// its own thread, whenever it is about to open the file.
std::unique_ptr<ViewEngine> make_sqlite_views(std::string path,
                                              std::function<void()> before_connecting);

} // namespace janus::detail
