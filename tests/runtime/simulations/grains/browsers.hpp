#pragma once
// Browsers use the grains of the workload through `http_api`, which every node serves. They follow
// views and make calls with sequence numbers. They do nothing unless the plan has their feature.

#include <set>

#include "../../libs/api/browser.hpp"
#include "ledger.hpp"
#include "sim/world.hpp"

namespace grain_workload {

class Browsers {
public:
    Browsers(Ledger& ledger, janus::detail::World& world) : ledger_(ledger), world_(world) {}

    void start();
    void act_at_random();
    /// Checks that all views catch up, closes them, and checks that no feed is left. `heal`
    /// returns whether there was a fault.
    void finish(std::function<bool()> const& heal);

private:
    struct Watch {
        api_test::View* view;
        std::int64_t grain;
        std::int64_t newest_turn = 0; // that the view has shown
        std::int64_t refreshes = 0;
        std::int64_t turn_at_refresh = 0; // the last one that was confirmed by then
    };
    struct Page {
        api_test::Browser browser;
        std::size_t home = 0; // the node on which the browser's socket runs
        std::size_t front_end = 0;
        std::vector<Watch> watches = {};
    };

    bool is_used() const { return ledger_.plan.has(Feature::browsers) && ledger_.plan.has_load; }
    bool may_be_reset(std::int64_t grain) const;
    bool is_stored(Turn const& turn);
    std::size_t any_node();
    void run_on(std::size_t node, janus::Behaviour behaviour);
    void tick();
    void connect(Page& page);
    void check_change(Page& page, api_test::View& view);
    std::string lagging_views();
    void await_end_of_feeds(std::function<bool()> const& heal);
    janus::Behaviour make_calls();
    janus::Task<> send_call(Job& job, std::string client, std::int64_t sequence, bool& is_unsure);

    Ledger& ledger_;
    janus::detail::World& world_;
    std::deque<Page> pages_;
    std::set<std::size_t> serving_;
    bool is_open_ = false;
};

} // namespace grain_workload
