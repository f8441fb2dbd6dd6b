#pragma once
// Carries out view requests on an SQLite file.

#include <functional>
#include <memory>
#include <string>

#include "store/view/view_threads.hpp"

namespace janus::detail {

/// The engine calls `before_connecting` on its own thread, whenever it is about to open the file.
std::unique_ptr<ViewEngine> make_sqlite_views(std::string path,
                                              std::function<void()> before_connecting);

} // namespace janus::detail
