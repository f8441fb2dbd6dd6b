#include "sim/database/model_server.hpp"

#include <algorithm>

namespace janus::detail {

void ModelServer::restore(Snapshot snapshot)
{
    rows.all() = std::move(snapshot.rows);
    table = std::move(snapshot.table);
}

TableResult ModelServer::exchange(TableRequest const& request, Duration now)
{
    Table::Row& own = table.heartbeats[request.heartbeat_node];
    own = {{request.heartbeat_node, own.heartbeat.counter + 1, 0, false, request.report}, now};
    bool const has_spoken = std::ranges::any_of(request.silent, [this](auto const& silent) {
        auto const row = table.heartbeats.find(silent.node);
        return row != table.heartbeats.end() && row->second.heartbeat.counter != silent.counter;
    });
    bool const replaces =
        !request.document.empty() && request.version == table.version && !has_spoken;
    if (replaces) {
        ++table.version;
        table.document = request.document;
        table.membership = *MembershipView::read(table.document);
    }
    for (NodeId const node : request.forgotten) {
        table.heartbeats.erase(node);
    }
    TableResult result{.was_replaced = replaces,
                       .version = table.version,
                       .document = table.document,
                       .timeline = timeline,
                       .is_emptied = table.was_emptied && table.version == 0};
    for (auto const& [node, row] : table.heartbeats) {
        result.heartbeats.emplace_back(row.heartbeat).age = (now - row.written).millis();
    }
    return result;
}

} // namespace janus::detail
