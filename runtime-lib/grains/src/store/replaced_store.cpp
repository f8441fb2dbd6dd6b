#include "store/replaced_store.hpp"

#include <cstdlib>

#include <fmt/format.h>

#include <janus/values/print.hpp>

namespace janus::detail {

void exit_for_replaced_store(Log& log, std::string_view store, std::string_view reason)
{
    log.write(LogLevel::error,
              fmt::format("store '{}' was replaced or set back while this process was running: {}. "
                          "The process ends, so that it does not mix its newer state into the "
                          "store. Stop all nodes before you restore a backup, and then start them "
                          "again",
                          store, reason));
    output().flush();
    std::_Exit(1);
}

} // namespace janus::detail
