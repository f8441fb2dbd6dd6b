#include "sim/model_store.hpp"

#include "store/forwarding_store.hpp"

namespace janus::detail {

namespace {

constexpr char const* no_response = "the simulated store does not answer.";

} // namespace

class ModelStore::Table final : public MemberTable {
public:
    Table(ModelStore& model, std::size_t node) : model_(model), node_(node) {}

    // The request is executed even if its node freezes or crashes in the meantime.
    void exchange(TableRequest request, Done done) override
    {
        model_.timeline_.at(
            later(model_), Timeline::no_node,
            [&model = model_, node = node_, request = std::move(request), done] {
                bool const is_cut = model.cut_.contains(node);
                TableResult result =
                    is_cut ? TableResult() : model.run(request.on_timeline(model.server_));
                if (!is_cut && model.is_behind(node) &&
                    NodeReport::read(request.report).timeline == model.server_) {
                    model.recovered_.insert(node);
                }
                bool const is_lost = is_cut || ++model.exchanges == model.failing_exchange;
                model.timeline_.at(later(model), node, [=, &model, result = std::move(result)] {
                    done(is_lost || model.cut_.contains(node) ? TableResult{no_response} : result);
                });
            });
    }

private:
    static std::int64_t later(ModelStore& model)
    {
        std::uint64_t const max_delay = model.random_.next() % 64 == 0 ? 200'000'000 : 2'000'000;
        return model.timeline_.now() + static_cast<std::int64_t>(model.random_.next() % max_delay);
    }

    ModelStore& model_;
    std::size_t const node_;
};

class ModelStore::Rows final : public ForwardingStore {
public:
    Rows(ModelStore& model, std::size_t node)
        : ForwardingStore(model.rows_.open(node + 1)), model_(model), node_(node)
    {}

    void read(StoreKey key, Loaded done) override
    {
        is_cut() ? done({.row = {}, .failure = {no_response}}) : store_->read(key, done);
    }
    void locate(StoreKey key, Loaded done) override { read(key, done); }
    void load(StoreKey key, Loaded done) override
    {
        is_cut() ? read(key, done) : store_->load(key, done);
    }
    void list(StoreKey from, std::size_t limit, Listed done) override
    {
        is_cut() ? done({.failure = {no_response}}) : store_->list(from, limit, done);
    }
    void due(std::int64_t from, std::int64_t until, std::size_t limit, Listed done) override
    {
        is_cut() ? done({.failure = {no_response}}) : store_->due(from, until, limit, done);
    }
    void commit(StoreWrite write, Committed done) override
    {
        if (is_cut()) {
            return done({.failure = {no_response}});
        }
        store_->commit(write, [&](CommitResult result) {
            if (result.status == StoreStatus::done && !write.restores) {
                model_.check_chain(write, owner());
                model_.stored(write.write_id);
            }
            done(std::move(result));
        });
    }
    void claim(StoreClaim claim, Loaded done) override
    {
        if (is_cut()) {
            return read(claim.key, done);
        }
        if (Member const* const host = model_.membership_.find(claim.to);
            host != nullptr && host->is_live() && host->revision_of(claim.key.type) == 0) {
            model_.violated("a grain is given to a node that lacks what it requires");
        }
        if (claim.from != owner() && model_.membership_.is_live(claim.from) &&
            model_.membership_.find(claim.from)->revision_of(claim.key.type) != 0) {
            model_.violated("a grain is taken from a member");
        }
        store_->claim(claim, done);
    }
    void release(StoreKey key) override { is_cut() ? void() : store_->release(key); }
    void stay_on(std::uint64_t timeline) override { server_ = timeline; }
    std::unique_ptr<MemberTable> open_members() override
    {
        return std::make_unique<Table>(model_, node_);
    }

private:
    bool is_cut() const
    {
        return model_.cut_.contains(node_) || (server_ != 0 && server_ != model_.server_);
    }

    std::uint64_t server_ = 0;
    ModelStore& model_;
    std::size_t const node_;
};

std::unique_ptr<Stores> ModelStore::open(std::size_t node)
{
    struct OfNode final : Stores {
        std::unique_ptr<Store> rows;
        std::unique_ptr<Store> open(std::string const&, std::string const&) override
        {
            return std::move(rows);
        }
    };
    auto stores = std::make_unique<OfNode>();
    stores->rows = std::make_unique<Rows>(*this, node);
    return stores;
}

std::function<void()> ModelStore::copy_to_standby()
{
    return [this, server = server_,
            copy = std::tuple(rows(), membership_, document_, version_, heartbeats_)] {
        if (server_ == server) {
            std::tie(rows(), membership_, document_, version_, heartbeats_) = copy;
            ++server_;
            recovered_.clear();
        }
    };
}

void ModelStore::delete_the_dead()
{
    std::erase_if(membership_.members, [](Member const& member) { return !member.is_live(); });
    std::erase_if(heartbeats_, [this](auto const& one) { return !membership_.is_live(one.first); });
    document_ = membership_.document();
    ++version_;
}

// A write may be lost in a failover only if its writer is no longer a member, because a live member
// writes back what the standby lacks.
void ModelStore::check_chain(StoreWrite const& write, NodeId writer)
{
    LastWrite const last = std::exchange(last_writes_[write.key],
                                         {write.expect_etag + 1, write.epoch, writer, server_});
    if (last.server == server_ && write.epoch < last.epoch) {
        violated("the epoch of a row has decreased");
    }
    if (write.expect_etag < last.etag &&
        (last.server == server_ || membership_.is_live(last.writer))) {
        violated("an acknowledged write is overwritten");
    }
}

TableResult ModelStore::run(TableRequest const& request)
{
    auto& [own, last_heartbeat] = heartbeats_[request.heartbeat_node];
    own = {request.heartbeat_node, own.counter + 1, 0, false, request.report};
    last_heartbeat = timeline_.now();
    auto const silent = heartbeats_.find(request.silent);
    bool const replaces =
        !request.document.empty() && request.version == version_ &&
        (silent == heartbeats_.end() || silent->second.first.counter == request.silent_counter);
    if (replaces) {
        ++version_;
        MembershipView const before =
            std::exchange(membership_, *MembershipView::read(document_ = request.document));
        if (!membership_.follows(before)) {
            violated("a member has returned to an earlier status");
        }
    }
    for (NodeId const node : request.forgotten) {
        heartbeats_.erase(node);
    }
    exchanged();
    TableResult result{
        .was_replaced = replaces, .version = version_, .document = document_, .timeline = server_};
    for (auto const& [node, last] : heartbeats_) {
        result.heartbeats.emplace_back(last.first).age =
            (timeline_.now() - last.second) / 1'000'000;
    }
    return result;
}

} // namespace janus::detail
