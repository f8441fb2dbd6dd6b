#pragma once
// The two callers of the workload. Ann is honest, and Bob is inconsiderate.

#include "client.hpp"
#include "room.hpp"
#include "sim/seeded_random.hpp"

namespace caller_workload {

inline BoardName const shared_board{"shared"};

/// What all parts of a run share.
struct Run {
    Run(Plan const& run_plan, std::string const& folder, bool is_verbose)
        : plan(run_plan), site(plan, folder, is_verbose)
    {}

    /// Draws a number between two inclusive bounds.
    std::int64_t between(std::int64_t low, std::int64_t high);
    bool one_in(std::int64_t count) { return between(1, count) == 1; }
    std::size_t any_node();

    Plan const& plan;
    Site site;
    Ledger ledger{plan, site};
    janus::detail::SeededRandom random{janus::detail::mixed(~plan.seed)};
};

/// Ann follows her own board and the shared one on one connection, and adds to both.
class HonestCaller {
public:
    HonestCaller(Run& run, std::size_t node);

    /// Makes a call without waiting for it, unless an earlier one is in flight.
    void begin_call();
    /// Makes her a viewer of the room until the end of the next check.
    void enter_room();
    /// Checks that her calls, her views, a new view and her inputs work.
    void check();
    void leave() { client_.close(page_); }

private:
    struct Call {
        Entry* entry = nullptr;
        Headers headers; // of a call over HTTP, which may be repeated
        Pending pending;
    };

    Call make_call(BoardName const& board);
    void complete(Call& call);
    void check_view(BoardName const& board, api_test::View& view);
    void check_room();

    Run& run_;
    Client client_;
    Page& page_;
    std::array<BoardName, 2> const boards_{BoardName{"ann"}, shared_board};
    std::array<api_test::View*, 2> views_{};
    api_test::View* room_ = nullptr;
    int room_visits_ = 0;
    std::optional<Call> in_flight_;
    std::optional<Call> last_keyed_;
};

/// Bob has what the misbehaviours need, and cleans up after them.
class Offender {
public:
    Offender(Run& offender_run, std::size_t node);

    Entry& entry(Entry made) { return run.ledger.add(std::move(made)); }
    /// Returns his own board or the shared one.
    BoardName any_board() { return run.one_in(2) ? own_board : shared_board; }
    /// Returns his main connection, which he replaces only if the server has closed it.
    Page& page();
    /// Returns a client with another token, whose connections end with the misbehaviour.
    Client& pose_as(std::string token);
    /// Adds an entry over HTTP or over the main connection, and waits for the response.
    Response add(Entry const& made);
    /// Keeps several requests in flight, also during the checks, by replacing each one that has
    /// ended.
    /// He replaces none that has failed for the time being, and makes at most `total` requests.
    void keep_requesting(std::int64_t in_flight, std::int64_t total,
                         std::function<Pending()> request);
    /// Gives up his subscriptions and his other connections, and checks that his requests work.
    void recover();
    /// Closes all of his connections except one.
    void leave(Page const* kept = nullptr);

    Run& run;
    BoardName const own_board{"bob"};
    Client client;

private:
    std::size_t const node_;
    std::vector<Pending> continued_; // see `keep_requesting`
    Page* page_ = nullptr;
    std::deque<Client> aliases_;
};

/// Runs a plan, and returns a line for the violation that it has found, or an empty string. Call
/// it once in a process, which must then exit without running destructors.
std::string run_workload(Plan const& plan, std::string const& folder, bool is_verbose);

} // namespace caller_workload
