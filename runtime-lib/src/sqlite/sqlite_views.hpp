#pragma once
// Carries out view requests on an SQLite file.

#include <memory>
#include <string>

#include "store/view/view_threads.hpp"

namespace janus::detail {

std::unique_ptr<ViewEngine> make_sqlite_views(std::string path);

} // namespace janus::detail
