#include "sim/model_session.hpp"

#include "store/view/view_request.hpp"

namespace janus::detail {

namespace {

constexpr char const* no_response = "the simulated store does not answer.";

// These are the timeouts of the PostgreSQL store.
constexpr Duration model_lock_timeout = milliseconds(50);
constexpr Duration model_heartbeat_timeout = seconds(3);
constexpr Duration model_request_timeout = seconds(10);
// A session whose requests are ignored checks this often whether the server is back.
constexpr Duration model_retransmission_period = milliseconds(200);

} // namespace

class ModelSession::Table final : public MemberTable {
public:
    explicit Table(ModelSession& session) : session_(session) {}

    void exchange(TableRequest request, Done done) override
    {
        auto const resume = [this, request, done](bool is_rolled_back) {
            if (is_rolled_back) {
                done({no_response});
            } else {
                send(request, done);
            }
        };
        if (!session_.try_stall(Connection::members, membership_row(), resume)) {
            send(std::move(request), std::move(done));
        }
    }

private:
    // Returns the key under which the table's single document is locked.
    static StoreKey membership_row() { return {"", "members"}; }

    static std::int64_t after_delay(ModelStore& model)
    {
        std::uint64_t const max_delay = model.random_.below(64) == 0 ? 200'000'000 : 2'000'000;
        return model.timeline_.now() + static_cast<std::int64_t>(model.random_.below(max_delay));
    }

    // The request is executed even if its node freezes or crashes in the meantime.
    void send(TableRequest request, Done done)
    {
        ModelStore& model = session_.model_;
        auto arrive = [&model, node = session_.node_, request = std::move(request),
                       done = std::move(done)]() mutable {
            TableResult result = run(model, node, std::move(request));
            bool const times_out =
                model.reach(node) == ModelStore::Reach::ignored || model.missing_standby_;
            std::int64_t const due =
                times_out ? model.timeline_.now() + model_heartbeat_timeout.nanoseconds()
                          : after_delay(model);
            model.timeline_.at(due, node, [done, result = std::move(result)]() mutable {
                done(std::move(result));
            });
        };
        model.timeline_.at(after_delay(model), Timeline::no_node, std::move(arrive));
    }

    static TableResult run(ModelStore& model, std::size_t node, TableRequest request)
    {
        if (model.reach(node) != ModelStore::Reach::served) {
            return {no_response};
        }
        if (!request.document.empty() && !model.locks_.try_pass(membership_row())) {
            request.document.clear();
        }
        TableResult result = model.exchange(node, request);
        bool const is_lost = --model.failing_exchange == 0 || model.missing_standby_;
        return is_lost ? TableResult{no_response} : result;
    }

    ModelSession& session_;
};

ModelSession::ModelSession(ModelStore& model, std::size_t node)
    : model_(model), node_(node), owner_(node + 1)
{
    model.sessions_[node] = this;
}

std::unique_ptr<MemberTable> ModelSession::open_members()
{
    return std::make_unique<Table>(*this);
}

// -- requests

// `work(rows, done)` runs the request on the rows of a server.
template <class Result, class Work>
void ModelSession::submit(StoreKey key, bool is_write, std::function<void(Result)> done, Work work)
{
    if (is_closed_) {
        return;
    }
    auto execute = [done, work = std::move(work)](Store& rows, bool reports) {
        work(rows, reports ? done : [](Result const&) {});
    };
    auto fail = [done = std::move(done)](StoreStatus status) {
        Result result;
        result.status = status;
        result.failure = {no_response};
        done(std::move(result));
    };
    queue_.push_back({std::move(key), is_write, std::move(execute), std::move(fail), now()});
    advance();
}

void ModelSession::read(StoreKey key, Loaded done)
{
    submit(key, false, std::move(done),
           [key](Store& rows, Loaded const& report) { rows.read(key, report); });
}

void ModelSession::claim(StoreClaim claim, Loaded done)
{
    submit(claim.key, true, std::move(done), [this, claim](Store& rows, Loaded const& report) {
        rows.claim(claim, [&](LoadResult result) {
            if (result.status == StoreStatus::done) {
                model_.check_.on_claim(model_.server_of(node_), claim, owner_);
            }
            report(std::move(result));
        });
    });
}

void ModelSession::load(StoreKey key, Loaded done)
{
    submit(key, true, std::move(done),
           [key](Store& rows, Loaded const& report) { rows.load(key, report); });
}

void ModelSession::commit(StoreWrite write, Committed done)
{
    submit(write.key, true, std::move(done), [this, write](Store& rows, Committed const& report) {
        rows.commit(write, [&](CommitResult result) {
            if (result.status == StoreStatus::conflict) {
                result.failure = {"another process has written a grain that is active here.", true};
            } else if (!write.restores) {
                model_.written(model_.server_of(node_), write, owner_);
            }
            if (notify_ && leaves_candidate(write)) {
                std::exchange(notify_, nullptr)();
            }
            report(std::move(result));
        });
    });
}

void ModelSession::release(StoreKey key)
{
    submit(key, true, Loaded([](LoadResult const&) {}),
           [key](Store& rows, Loaded const&) { rows.release(key); });
}

void ModelSession::list(StoreKey from, std::size_t limit, Listed done)
{
    submit({}, false, std::move(done),
           [=](Store& rows, Listed const& report) { rows.list(from, limit, report); });
}

void ModelSession::due(std::int64_t from, std::int64_t until, std::size_t limit, Listed done)
{
    submit({}, false, std::move(done),
           [=](Store& rows, Listed const& report) { rows.due(from, until, limit, report); });
}

// The real stores give these requests their own connections. Here they share the faults of the
// session, and FaultyStore lets other requests overtake them.
void ModelSession::use_view(ViewRequest const& request, ViewUsed done)
{
    submit({}, false, std::move(done), [request](Store& rows, ViewUsed const& report) {
        rows.features().views->use_view(request, report);
    });
}

void ModelSession::list_candidates(CandidateQuery query, CandidatesListed done)
{
    submit({}, false, std::move(done), [query](Store& rows, CandidatesListed const& report) {
        rows.features().purging->list_candidates(query, report);
    });
}

void ModelSession::edit(RowEdit change, Committed done)
{
    submit(change.key, true, std::move(done), [this, change](Store& rows, Committed const& report) {
        rows.features().purging->edit(change, [&](CommitResult result) {
            if (result.status == StoreStatus::done && change.kind == RowEdit::Kind::remove) {
                model_.check_.on_removal(change.key, change.row);
            }
            report(std::move(result));
        });
    });
}

bool ModelSession::try_notify_once(std::function<void()> notify)
{
    notify_ = std::move(notify);
    return true;
}

// -- the queue

void ModelSession::advance()
{
    if (std::exchange(is_advancing_, true)) {
        return; // a callback has submitted a request
    }
    while (!queue_.empty() && !is_paused_) {
        if (left_in_batch_ == 0) {
            begin_batch();
        } else {
            --left_in_batch_;
            run_first_request();
        }
    }
    is_advancing_ = false;
}

// A batch begins when the previous one was due to end, and not when the simulator has ended it,
// because the simulator rounds times up to whole milliseconds.
void ModelSession::begin_batch()
{
    constexpr std::size_t max_batch = 256;
    ModelStore::ServiceTimes const& times = model_.service_times;
    if (times == ModelStore::ServiceTimes()) {
        left_in_batch_ = 1;
        return;
    }
    left_in_batch_ = std::min(queue_.size(), max_batch);
    batch_end_ = std::max(batch_end_, queue_[left_in_batch_ - 1].submitted) + times.per_batch;
    for (std::size_t i = 0; i < left_in_batch_; ++i) {
        batch_end_ += queue_[i].is_write ? times.per_write : times.per_read;
    }
    if (batch_end_ > now()) {
        pause(batch_end_ - now());
    }
}

void ModelSession::run_first_request()
{
    using Reach = ModelStore::Reach;
    awaits_standby_ = awaits_standby_ && model_.missing_standby_;
    Reach const reach = awaits_standby_ ? Reach::ignored : model_.reach(node_);
    if (reach == Reach::ignored && now() - queue_.front().submitted < model_request_timeout) {
        return pause(model_retransmission_period);
    }
    Request request = std::move(queue_.front());
    queue_.pop_front();
    bool const has_failed_over =
        wanted_timeline_ != 0 && wanted_timeline_ != model_.server_of(node_).timeline;
    if (reach != Reach::served || has_failed_over) {
        fail_set_aside();
        bool const is_in_doubt = reach == Reach::ignored && request.is_write;
        return request.fail(is_in_doubt ? StoreStatus::unknown : StoreStatus::unavailable);
    }
    if (std::ranges::count(set_aside_, request.key, &Request::key) != 0) {
        return set_aside(std::move(request)); // the requests for one row keep their order
    }
    if (request.is_write && !model_.locks_.try_pass(request.key)) {
        if (set_aside_.empty()) {
            pause(model_lock_timeout);
        }
        return set_aside(std::move(request));
    }
    if (request.is_write && stall_) {
        is_paused_ = try_stall(Connection::rows, request.key, [this, request](bool is_rolled_back) {
            if (is_rolled_back) {
                request.fail(StoreStatus::unknown);
            } else {
                queue_.push_front(request);
            }
            is_paused_ = false;
            advance();
        });
    }
    if (!is_paused_) {
        execute(request);
    }
}

void ModelSession::execute(Request const& request)
{
    std::unique_ptr<Store> const rows = model_.server_of(node_).rows.open(owner_);
    bool const breaks = request.is_write && std::exchange(breaks_, false);
    awaits_standby_ = request.is_write && model_.missing_standby_;
    if (!breaks && !awaits_standby_) {
        return request.execute(*rows, true);
    }
    if (model_.random_.below(2) == 0) {
        request.execute(*rows, false);
    }
    request.fail(StoreStatus::unknown);
}

void ModelSession::fail_set_aside()
{
    for (Request const& request : std::exchange(set_aside_, {})) {
        request.fail(StoreStatus::unavailable);
    }
}

void ModelSession::set_aside(Request request)
{
    if (set_aside_.empty()) {
        after(ModelLocks::retry_period, node_, [this] {
            std::vector<Request> const again = std::exchange(set_aside_, {});
            queue_.insert(queue_.begin(), again.begin(), again.end());
            advance();
        });
    }
    set_aside_.push_back(std::move(request));
}

void ModelSession::pause(Duration time)
{
    is_paused_ = true;
    after(time, node_, [this] {
        is_paused_ = false;
        advance();
    });
}

void ModelSession::after(Duration time, std::size_t node, std::function<void()> call)
{
    model_.timeline_.at((now() + time).nanoseconds(), node, std::move(call));
}

// -- faults

void ModelSession::stall_at_next_write(Connection connection, std::function<void()> freeze)
{
    stall_ = Stall{connection, std::move(freeze)};
}

// Returns false if no stall is planned. Otherwise `resume` runs when the node has thawed.
bool ModelSession::try_stall(Connection connection, StoreKey const& key,
                             std::function<void(bool is_rolled_back)> resume)
{
    if (!stall_ || stall_->connection != connection || !model_.is_writable_for(node_) ||
        !model_.locks_.try_pass(key)) {
        return false;
    }
    model_.locks_.lock(key, node_);
    // The node cannot freeze at once, because it may be in the middle of a turn.
    after({}, Timeline::fault_schedule, std::exchange(stall_, {})->freeze);
    after({}, node_,
          [this, key, resume = std::move(resume)] { resume(!model_.locks_.unlock(key, node_)); });
    return true;
}

void ModelSession::cancel_planned_faults()
{
    breaks_ = false;
    stall_.reset();
}

void ModelSession::close()
{
    is_closed_ = true;
    queue_.clear();
    set_aside_.clear();
}

} // namespace janus::detail
