#include "admin/tree_json.hpp"

#include <janus/detail/message/actor_traits.hpp>

#include "message/runtime.hpp"
#include "supervision/root_supervisors.hpp"
#include "supervision/supervision_table.hpp"

namespace janus::detail {

namespace {

constexpr std::size_t max_tree_entries = 300;
constexpr std::size_t max_listed_children = 25; // so that one pool does not use up all entries
constexpr std::size_t max_tree_text_bytes = 200;

// Each listed child uses up one entry of `budget`.
void add_children(schema::json::object& supervisor, SupervisionTable const& table,
                  std::size_t& budget)
{
    std::vector<SupervisionTable::ChildView> const views =
        table.views(std::min(budget, max_listed_children));
    budget -= views.size();
    schema::json::array children;
    for (SupervisionTable::ChildView const& child : views) {
        ChildStatus const& status = child.status;
        schema::json::object described{{"id", status.id.view().substr(0, max_tree_text_bytes)},
                                       {"type", shown_name(child.name)},
                                       {"status", status.lifecycle.view()},
                                       {"restarts", status.restarts}};
        if (status.last_exit.is_some()) {
            described["last_exit"] =
                status.last_exit->to_text().view().substr(0, max_tree_text_bytes);
        }
        if (child.inner != nullptr) {
            add_children(described, *child.inner, budget);
        }
        children.push_back(std::move(described));
    }
    supervisor["children"] = std::move(children);
    supervisor["omitted"] = std::max(table.size(), views.size()) - views.size();
}

} // namespace

schema::json::array supervisors_json(Runtime& runtime)
{
    schema::json::array roots;
    std::size_t budget = max_tree_entries;
    for (RootSupervisors::Root const& root : runtime.get<RootSupervisors>().alive()) {
        if (budget == 0) {
            break;
        }
        --budget;
        schema::json::object described{{"id", shown_name(root.name)}};
        add_children(described, *root.table, budget);
        roots.push_back(std::move(described));
    }
    return roots;
}

} // namespace janus::detail
