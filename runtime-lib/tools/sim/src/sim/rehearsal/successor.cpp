#include "sim/rehearsal/successor.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include <janus/codec.hpp>
#include <janus/detail/codec/old_state.hpp>
#include <janus/detail/scheduler/current.hpp>

#include "activation/grain_host.hpp"
#include "activation/grain_types.hpp"

#include "codec/change_log.hpp"
#include "delivery/stored_message.hpp"
#include "delivery/stored_posts.hpp"
#include "queries/backfill.hpp"
#include "store/store_decorators.hpp"
#include "store/store_engine.hpp"
#include "store/view/view_request.hpp"

namespace janus::detail::rehearsal {

// -- The grains in the rows

namespace {

std::string folded_state(StoreRow const& row)
{
    std::string bytes = row.bytes;
    fold_changes(bytes);
    return bytes;
}

} // namespace

StoredGrain::StoredGrain(StoreKey const& row) : name(row)
{
    for (GrainType const* const known : program_grain_types()) {
        if (known->name == row.type && !known->key_text(row.key).empty()) {
            type = known;
        }
    }
}

StoredGrain::StoredGrain(GrainId const& id)
    : StoredGrain(StoreKey{id.type.to_std(), std::string(id.key.view())})
{}

StoreRow const& StoredGrain::row_in(Rows const& rows) const
{
    static StoreRow const absent;
    auto const found = rows.find(name);
    return found != rows.end() ? found->second : absent;
}

std::string StoredGrain::title() const
{
    return std::string(shown_name(name.type)) +
           (type != nullptr ? type->key_text(name.key) : "(…)");
}

Defect StoredGrain::defect(DefectKind kind, std::string text, std::string_view subject) const
{
    return {kind, name.type, std::move(text),
            fmt::format("{}\n{}\n{}\n{}", static_cast<int>(kind), name.type, subject, name.key)};
}

Defect StoredGrain::defect(DefectKind kind, StoredPost const& post, std::string_view text) const
{
    std::string_view const case_name = post.message.case_name.view();
    Defect made = defect(kind, fmt::format("{} {}", title_of(post), text),
                         fmt::format("{}\n{}", case_name, post.receiver.key.view()));
    made.place = fmt::format("{}.{}", protocol_of(post.message), case_name);
    return made;
}

std::string StoredGrain::title_of(StoredPost const& post) const
{
    return fmt::format("the post {} from {} to {}", text_of_message(post.message), title(),
                       StoredGrain(post.receiver).title());
}

std::vector<StoredGrain> grains_in(Rows const& rows)
{
    std::vector<StoredGrain> grains;
    for (auto const& [key, row] : rows) {
        if (row.has_state && !is_runtime_row_type(key.type)) {
            grains.emplace_back(key);
        }
    }
    return grains;
}

StoredPosts posts_in(StoreRow const& row)
{
    return decode_posts(folded_state(row)).unwrap_or(StoredPosts());
}

StoredReplies replies_in(StoreRow const& row)
{
    return decode_replies(folded_state(row)).unwrap_or(StoredReplies());
}

std::vector<Reminder> reminders_in(StoreRow const& row)
{
    std::vector<Reminder> all;
    if (row.has_fields()) {
        Reminders reminders;
        std::string const bytes = folded_state(row);
        StateReader reader(std::string_view(bytes), Unknown::skip);
        reminders.read(reader);
        reminders.for_each([&](Reminder reminder) { all.push_back(std::move(reminder)); });
    }
    return all;
}

StoredWorkflow workflow_in(StoreRow const& row)
{
    Option<StoredWorkflow> workflow;
    std::string const bytes = folded_state(row);
    StateReader(std::string_view(bytes), Unknown::skip).read_field(StoredWorkflow::tag, workflow);
    return std::move(workflow).unwrap_or(StoredWorkflow());
}

std::string protocol_of(StoredMessage const& message)
{
    std::string_view const names = message.type_names.view();
    return std::string(names.substr(0, names.find('\n')));
}

std::string fields_of(Grain const& object)
{
    StateWriter writer;
    object.encode(writer);
    return writer.take();
}

StoreKey name_of(GrainContext const& grain)
{
    return {std::string(grain.type().name), grain.key()};
}

std::string_view cause_in(std::string_view line, StoredGrain const& grain)
{
    std::string const prefix = "crash: " + grain.title();
    std::size_t const colon = line.find(": ", prefix.size());
    return line.starts_with(prefix) && colon != line.npos ? line.substr(colon + 2) : line;
}

// -- StepNode

void StepNode::start(std::uint64_t seed, Options const& options, SimLimits limits)
{
    World::Settings settings;
    settings.limits = limits;
    settings.options = options;
    settings.listener = this;
    settings.stores = this;
    settings.rows = &rows_;
    world_.emplace(seed, std::move(settings), *this, *this, events_, clock_);
    host().state_observer = this;
}

GrainHost& StepNode::host()
{
    return host_of(world().node(0).runtime());
}

// -- Successor

namespace {

// A commit takes time, so that grains that post to each other forever cannot stop the clock.
constexpr Duration commit_time = milliseconds(10);
// This bounds the memory for active grains.
constexpr std::size_t activation_batch = 1'024;
constexpr Duration time_per_batch = milliseconds(100);
// This is longer than the default timeout of an `ask`, for which a hook may wait.
constexpr Duration time_for_hooks = seconds(6);

} // namespace

// Makes the node treat the rows like those of a real store, which other processes have written.
class Successor::SharedRows final : public ForwardingStore, public StoreViews {
public:
    explicit SharedRows(Successor& node) : ForwardingStore(node.rows_.open(1)), node_(node)
    {
        for (auto const& [key, row] : node.rows()) {
            if (row.next_reminder.is_set()) {
                due_rows_.emplace(row.next_reminder.millis(), key);
            }
        }
    }

    bool is_shared() const override { return true; }
    StoreFeatures features() override
    {
        return {.views = this, .tables = store_->features().tables};
    }
    void commit(StoreWrite write, Committed done) override
    {
        std::vector<StoreKey> keys{write.key};
        for (GuestWrite const& guest : guests_of(write)) {
            keys.push_back(guest.write.key);
        }
        for (StoreKey const& key : keys) {
            due_rows_.erase({node_.rows()[key].next_reminder.millis(), key});
        }
        store_->commit(write, [&](CommitResult result) {
            node_.world().after(commit_time, [done, result] { done(result); });
        });
        for (StoreKey const& key : keys) {
            if (RowTime const due = node_.rows()[key].next_reminder; due.is_set()) {
                due_rows_.emplace(due.millis(), key);
            }
            node_.on_written(key);
        }
    }
    // The store in memory would read all rows for each page, in every simulated second.
    void due(std::int64_t from, std::int64_t until, std::size_t limit, Listed done) override
    {
        ListResult found{StoreStatus::done};
        limit = node_.shows_due_rows() ? limit : 0;
        for (auto next = due_rows_.lower_bound({from, StoreKey()});
             next != due_rows_.end() && next->first <= until && found.keys.size() < limit; ++next) {
            found.keys.push_back(next->second);
            found.last_due = next->first;
        }
        done(std::move(found));
    }
    // A backfill reads all rows in memory every second, so it starts only if a grain queries.
    void use_view(ViewRequest const& request, ViewUsed done) override
    {
        if (std::holds_alternative<SelectPage>(request.operation) &&
            !std::exchange(has_backfills_, true)) {
            node_.world().after({}, [this] { start_backfills(node_.host()); });
        }
        store_->features().views->use_view(request, std::move(done));
    }

private:
    Successor& node_;
    std::set<std::pair<std::int64_t, StoreKey>> due_rows_;
    bool has_backfills_ = false;
};

Successor::Successor(Snapshot const& snapshot, std::uint64_t seed, Options const& options)
{
    rows() = snapshot.rows;
    rows_.tables().live = snapshot.tables;
    // Runs with different seeds start at different times, which reveals values from the clock.
    jump_to(milliseconds(snapshot.time_ms) + seconds(static_cast<std::int64_t>(1 + seed % 8)));
    start(seed, options, {});
    host().store();
}

void Successor::jump_to(Duration time)
{
    clock_.advance_to(clock_.boot_nanoseconds() + (time - now()).nanoseconds());
}

void Successor::activate_each(std::vector<StoredGrain> const& grains)
{
    std::vector<Address> batch;
    for (StoredGrain const& grain : grains) {
        if (grain.type != nullptr) {
            activate_grain(batch.emplace_back(host().find(*grain.type, grain.name.key)));
        }
        if (batch.size() == activation_batch) {
            world().run_for(time_per_batch);
            std::ranges::for_each(std::exchange(batch, {}), &deactivate_grain);
        }
    }
    world().run_for(time_for_hooks);
    deactivate_all();
}

void Successor::deactivate_all()
{
    std::vector<Address> active;
    for (std::uint32_t const generation : host().hibernating()) {
        host().find(generation, false);
    }
    host().for_each_cell([&](Cell& cell) { active.push_back(address_of(cell)); });
    std::ranges::for_each(active, &deactivate_grain);
    world().run_for(time_for_hooks);
}

void Successor::write(LogLevel level, std::string_view line) noexcept
{
    if (GrainActivation const* const grain = grain_of(current().cell);
        grain != nullptr && level >= LogLevel::warning) {
        on_warning(StoredGrain(name_of(*grain)), line.substr(0, line.find('\n')));
    }
}

std::unique_ptr<Store> Successor::open(std::string const&, std::string const&)
{
    return std::make_unique<SharedRows>(*this);
}

} // namespace janus::detail::rehearsal
