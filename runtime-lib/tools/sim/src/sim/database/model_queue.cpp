#include "sim/database/model_queue.hpp"

#include "sim/database/model_session.hpp"

namespace janus::detail {

namespace {

// These are the timeouts of the PostgreSQL store.
constexpr Duration model_lock_timeout = milliseconds(50);
constexpr Duration model_request_timeout = seconds(10);
// A session whose requests are ignored checks this often whether the server is back.
constexpr Duration model_retransmission_period = milliseconds(200);

} // namespace

ModelQueue::ModelQueue(ModelSession& session, ModelShards::Part part)
    : session_(session), model_(session.model_), node_(session.node_), part_(part)
{}

void ModelQueue::submit(Request request)
{
    request.submitted = now();
    request.update_is_write();
    queue_.push_back(std::move(request));
    advance();
}

void ModelQueue::clear()
{
    queue_.clear();
    set_aside_.clear();
}

void ModelQueue::advance()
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
void ModelQueue::begin_batch()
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

void ModelQueue::run_first_request()
{
    using Reach = ModelStore::Reach;
    queue_.front().update_is_write();
    // No timeline would tell a node that a worker has lost what the node has read. A worker
    // therefore returns a row only when its standby has that row too.
    Request const& first = queue_.front();
    bool const reads_from_worker =
        part_ < model_.shards_.count() && !first.is_write && !first.key.type.empty();
    awaits_standby_ = (awaits_standby_ || reads_from_worker) && model_.missing_standby_of(part_);
    Reach const reach = awaits_standby_
                            ? Reach::ignored
                            : std::max(model_.reach(node_), model_.shards_.reach(node_, part_));
    if (reach == Reach::ignored && now() - queue_.front().submitted < model_request_timeout) {
        return pause(model_retransmission_period);
    }
    if (queue_.front().is_write && model_.shards_.is_moving(part_)) {
        ++left_in_batch_; // the request stays in its batch
        return pause(model_lock_timeout);
    }
    Request request = std::move(queue_.front());
    queue_.pop_front();
    bool const has_failed_over = part_ >= model_.shards_.count() &&
                                 session_.wanted_timeline_ != 0 &&
                                 session_.wanted_timeline_ != model_.server_of(node_).timeline;
    if (reach != Reach::served || has_failed_over) {
        ++session_.interruptions_[part_];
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
    if (request.is_write && session_.stall_) {
        is_paused_ = session_.try_stall(ModelSession::Connection::rows, request.key,
                                        [this, request](bool is_rolled_back) {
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

void ModelQueue::execute(Request const& request)
{
    std::unique_ptr<Store> const rows = model_.server_of(node_).rows.open(session_.owner_);
    session_.reached_.insert(part_);
    bool const breaks = request.is_write && std::exchange(session_.breaks_, false);
    awaits_standby_ = request.is_write && model_.missing_standby_of(part_);
    if (!breaks && !awaits_standby_) {
        return request.execute(*rows, true);
    }
    if (model_.random_.below(2) == 0) {
        request.execute(*rows, false);
    }
    request.fail(StoreStatus::unknown);
}

void ModelQueue::fail_set_aside()
{
    for (Request const& request : std::exchange(set_aside_, {})) {
        request.fail(StoreStatus::unavailable);
    }
}

void ModelQueue::set_aside(Request request)
{
    if (set_aside_.empty()) {
        session_.after(ModelLocks::retry_period, node_, [this] {
            std::vector<Request> const again = std::exchange(set_aside_, {});
            queue_.insert(queue_.begin(), again.begin(), again.end());
            advance();
        });
    }
    set_aside_.push_back(std::move(request));
}

void ModelQueue::pause(Duration time)
{
    is_paused_ = true;
    session_.after(time, node_, [this] {
        is_paused_ = false;
        advance();
    });
}

} // namespace janus::detail
