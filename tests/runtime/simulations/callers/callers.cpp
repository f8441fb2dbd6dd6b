#include "callers.hpp"

#include <bit>

namespace caller_workload {

namespace {

void expect_success(Response const& response, std::string_view subject,
                    Property property = Property::keeps_working)
{
    expect(response.is_ok(), property, fmt::format("{} fails: {}", subject, response.to_text()));
}

// Reads every board that may have got an entry since the last audit.
class Auditor {
public:
    explicit Auditor(Run& run) : run_(run), client_(run.site, run.ledger, "auditor", run.any_node())
    {}

    void check()
    {
        std::set<BoardName> boards;
        std::deque<Entry> const& entries = run_.ledger.entries();
        for (; audited_ < entries.size(); ++audited_) {
            Entry const& entry = entries[audited_];
            if (entry.outcome != Entry::Outcome::refused || known_.contains(entry.board)) {
                boards.insert(entry.board);
            }
            if (entry.outcome == Entry::Outcome::accepted &&
                std::ssize(entry.text) > max_listed_text) {
                janus::JsonValue const text =
                    read(entry.board, "Text", fmt::format(R"({{"id":{}}})", entry.id));
                expect(text.as_string().unwrap_or("").view() == entry.text, Property::shown,
                       fmt::format("the text of entry {} has changed", entry.id));
            }
        }
        for (BoardName const& board : boards) {
            check(board);
        }
    }

    void check(BoardName const& board)
    {
        known_.insert(board);
        Duration const since = run_.site.now();
        if (auto const violation = run_.ledger.compare(board, read(board, "All", "{}"), since)) {
            throw *violation;
        }
    }

private:
    janus::JsonValue read(BoardName const& board, char const* view, std::string const& arguments)
    {
        Response const response = client_.with_retries(
            [&] { return client_.await(client_.get(board, view, arguments)); });
        expect_success(response, fmt::format("reading {} of {}", view, board.key),
                       response.is_transient() ? Property::keeps_working : Property::shown);
        auto const value = janus::JsonValue::parse(response.body);
        expect(value.is_ok(), Property::shown, "the value cannot be parsed: " + response.body);
        return *value;
    }

    Run& run_;
    Client client_;
    std::size_t audited_ = 0; // the number of entries
    std::set<BoardName> known_;
};

class Workload {
public:
    Workload(Plan const& plan, std::string const& folder, bool is_verbose)
        : run_(plan, folder, is_verbose)
    {}

    std::string run()
    try {
        // The limits apply to each node, so the callers usually share one.
        std::size_t const node = run_.any_node();
        HonestCaller& ann = ann_.emplace(run_, node);
        Offender& bob = bob_.emplace(run_, run_.one_in(4) ? run_.any_node() : node);
        bob.client.on_request = [this] {
            if (requests_ && std::has_single_bit(++*requests_)) {
                ann_->begin_call();
            }
        };
        for (Misbehaviour const* const misbehaviour : run_.plan.misbehaviours) {
            meet(*misbehaviour);
        }
        if (run_.plan.persist != janus::Persist::never) {
            reload_shared_board();
        }
        ann.leave();
        bob.leave();
        std::string const violation = run_.site.finish();
        return violation.empty() ? "" : "violates an invariant of the simulator: " + violation;
    } catch (Violation const& violation) {
        return fmt::format("{} {}", stage_, violation.to_text());
    }

private:
    // Ann is checked while Bob still holds whatever he has taken.
    void meet(Misbehaviour const& misbehaviour)
    {
        stage_ = misbehaviour.name;
        run_.site.trace(fmt::format("-- {}", stage_));
        if (misbehaviour.name.starts_with("room_")) {
            ann_->enter_room();
        }
        requests_ = 0;
        misbehaviour.act(*bob_);
        requests_.reset();
        run_.site.trace("-- the checks");
        run_.ledger.check_protected_boards();
        auditor_.check();
        ann_->check();
        bob_->recover();
    }

    // What was accepted must also survive in the store.
    void reload_shared_board()
    {
        Site& site = run_.site;
        std::string const event = "deactivated " + shared_board.key;
        int const before = site.count(event);
        site.run_on(run_.any_node(), [] { deactivate_board(shared_board); });
        expect(site.wait_until([&] { return site.count(event) > before; }), Property::keeps_working,
               "the shared board cannot be deactivated");
        auditor_.check(shared_board);
    }

    Run run_;
    Auditor auditor_{run_};
    std::optional<HonestCaller> ann_;
    std::optional<Offender> bob_;
    std::string_view stage_ = "the start";
    std::optional<std::uint64_t> requests_; // counts Bob's requests during a misbehaviour
};

} // namespace

std::int64_t Run::between(std::int64_t low, std::int64_t high)
{
    return low +
           static_cast<std::int64_t>(random.below(static_cast<std::uint64_t>(high - low + 1)));
}

std::size_t Run::any_node()
{
    return random.below(plan.nodes);
}

HonestCaller::HonestCaller(Run& run, std::size_t node)
    : run_(run), client_(run.site, run.ledger, "ann", node), page_(client_.open_with_retries())
{
    for (std::size_t i = 0; i < boards_.size(); ++i) {
        views_[i] = &client_.subscribe(page_, frame_target(boards_[i], "All"));
    }
    Call first = make_call(shared_board);
    complete(first);
    if (!first.headers.is_empty()) {
        last_keyed_ = first;
    }
    for (api_test::View* const view : views_) {
        expect_success(client_.follow(page_, *view), "Ann's first view");
    }
}

// She calls as our clients do. Each key is new to the grain, like that of a page that has just been
// opened.
HonestCaller::Call HonestCaller::make_call(BoardName const& board)
{
    std::string const text(static_cast<std::size_t>(run_.between(0, 600)), 'a');
    Call call{&run_.ledger.add({board, text}), {}, {}};
    if (run_.plan.persist != janus::Persist::turn) {
        call.pending = client_.call(page_, *call.entry);
        return call;
    }
    janus::String const key = janus::to_text(call.entry->id);
    call.headers = run_.one_in(2) ? Headers{{"idempotency-key", key}}
                                  : Headers{{"janus-client", key}, {"janus-sequence", "1"}};
    call.pending = client_.post(*call.entry, call.headers);
    return call;
}

void HonestCaller::begin_call()
{
    if (!in_flight_ || (in_flight_->pending->has_value() && (*in_flight_->pending)->is_ok())) {
        in_flight_ = make_call(boards_[run_.one_in(4) ? 0 : 1]);
    }
}

// A call without a key cannot be repeated, so a new one takes its place.
void HonestCaller::complete(Call& call)
{
    bool is_first = true;
    Response const response = client_.with_retries([&] {
        if (std::exchange(is_first, false)) {
            return client_.await(call.pending);
        }
        return client_.await(call.headers.is_empty() ? make_call(call.entry->board).pending
                                                     : client_.post(*call.entry, call.headers));
    });
    expect_success(response, "Ann's call to " + call.entry->board.key);
}

void HonestCaller::check_view(BoardName const& board, api_test::View& view)
{
    Duration const since = run_.site.now();
    std::optional<Violation> difference;
    Response const response = client_.with_retries([&] {
        if (view.has_failed()) {
            page_.browser.renew(view);
        }
        run_.site.wait_until([&] {
            difference = run_.ledger.compare(board, view.value, since);
            return view.has_failed() || !page_.is_open() || (view.status == "live" && !difference);
        });
        return client_.await(page_, view);
    });
    expect_success(response, "Ann's view of " + board.key);
    expect(!difference, Property::keeps_working,
           "in Ann's view, " + (difference ? difference->detail : ""));
}

void HonestCaller::check()
{
    if (in_flight_) {
        complete(*in_flight_);
        in_flight_.reset();
    }
    // The grain must still remember the key, or else the view shows the entry twice.
    if (last_keyed_) {
        last_keyed_->pending = client_.post(*last_keyed_->entry, last_keyed_->headers);
        complete(*last_keyed_);
    }
    for (std::size_t i = 0; i < boards_.size(); ++i) {
        if (views_[i]->has_failed()) {
            Response const failure = client_.await(page_, *views_[i]);
            expect(failure.is_transient(), Property::keeps_working,
                   "Ann's view has ended: " + failure.to_text());
        }
        Call call = make_call(boards_[i]);
        complete(call);
        check_view(boards_[i], *views_[i]);
        if (!call.headers.is_empty()) {
            last_keyed_ = call;
        }
    }
    api_test::View& added = client_.subscribe(page_, text_view(run_.ledger.entries()[0], ""));
    expect_success(client_.follow(page_, added), "Ann's new view");
    client_.unsubscribe(page_, added);
    check_room();
}

void HonestCaller::enter_room()
{
    room_ = &client_.subscribe(page_, room_view("Own"));
    expect_success(client_.follow(page_, *room_), "Ann's view of the room");
}

// She sends her state again until she sees it, because an input may be dropped.
void HonestCaller::check_room()
{
    Site& site = run_.site;
    if (room_ == nullptr) {
        enter_room();
    }
    std::int64_t const position = 1'000 + room_visits_;
    expect_success(client_.with_retries([&] {
        page_.browser.send(move_frame(room_->id, position));
        auto const has_moved = [&] { return room_->text() == fmt::format("\"{}\"", position); };
        return site.wait_until(has_moved, janus::seconds(3)) ? Response{200}
                                                             : Response{0, room_->status};
    }),
                   "Ann's input");
    expect(site.count("leave ann") == room_visits_, Property::keeps_working,
           "Ann has left the room against her will");
    client_.unsubscribe(page_, *std::exchange(room_, nullptr));
    expect(site.wait_until([&] { return site.count("leave ann") > room_visits_; }),
           Property::keeps_working, "Ann cannot leave the room");
    ++room_visits_;
    expect(site.count("join stranger") + site.count("move bob -2") == 0, Property::no_effect,
           "the room has run what it denies");
}

Offender::Offender(Run& offender_run, std::size_t node)
    : run(offender_run), client(run.site, run.ledger, "bob", node), node_(node)
{}

Page& Offender::page()
{
    if (page_ == nullptr || !page_->is_open()) {
        page_ = &client.open_with_retries();
    }
    return *page_;
}

Client& Offender::pose_as(std::string token)
{
    Client& alias = aliases_.emplace_back(run.site, run.ledger, std::move(token), node_);
    alias.on_request = client.on_request;
    return alias;
}

Response Offender::add(Entry const& made)
{
    bool const uses_socket = run.one_in(2);
    return client.with_retries([&] {
        Entry& attempt = entry(made);
        return client.await(uses_socket ? client.call(page(), attempt) : client.post(attempt));
    });
}

void Offender::keep_requesting(std::int64_t in_flight, std::int64_t total,
                               std::function<Pending()> request)
{
    for (; in_flight > 0; --in_flight, --total) {
        continued_.push_back(request());
    }
    run.site.on_step = [this, total, request]() mutable {
        for (Pending& pending : continued_) {
            if (pending->has_value() && !(*pending)->is_transient() && total-- > 0) {
                pending = request();
            }
        }
    };
}

// His calls have no key, because the largest user of the stored replies may have to wait until they
// expire.
void Offender::recover()
{
    run.site.on_step = [] {};
    for (Pending const& pending : std::exchange(continued_, {})) {
        client.await(pending);
    }
    if (page_ != nullptr && page_->is_open()) {
        page_->reads = true;
        if (!std::exchange(page_->browser.acknowledges, true)) {
            page_->browser.acknowledge();
        }
        for (api_test::View& view : page_->browser.views) {
            client.unsubscribe(*page_, view);
        }
    }
    leave(page_);
    expect_success(client.with_retries(
                       [this] { return client.await(client.call(page(), entry({any_board()}))); }),
                   "Bob's next call on his socket");
    expect_success(
        client.with_retries([this] { return client.await(client.post(entry({any_board()}))); }),
        "Bob's next call over HTTP");
    api_test::View& view = client.subscribe(page(), frame_target(shared_board, "All"));
    expect_success(client.follow(page(), view), "Bob's next view");
    client.unsubscribe(page(), view);
}

void Offender::leave(Page const* kept)
{
    auto const close_pages = [kept](Client& owner) {
        for (Page& other : owner.pages) {
            if (&other != kept) {
                owner.close(other);
            }
        }
    };
    close_pages(client);
    std::ranges::for_each(aliases_, close_pages);
}

std::string run_workload(Plan const& plan, std::string const& folder, bool is_verbose)
{
    std::string const problem = (new Workload(plan, folder, is_verbose))->run();
    return problem.empty() ? "" : fmt::format("{}: {}\n", plan.to_text(), problem);
}

} // namespace caller_workload
