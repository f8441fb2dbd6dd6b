#include "activation/rows/layout_inference.hpp"

#include <algorithm>
#include <atomic>
#include <tuple>
#include <vector>

#include "activation/types/schemas.hpp"
#include "codec/change_log.hpp"
#include "schema/schema.hpp"
#include "schema/state_types.hpp"

namespace janus::detail {

// The result of reading the schemas of one type once. It does not change after `finish`.
class LayoutInference::Catalogue : public std::enable_shared_from_this<Catalogue> {
public:
    explicit Catalogue(Timestamp now) : read_at_(now) {}

    void read(Store& store, std::string_view type_name)
    {
        constexpr std::size_t max_versions = 1'000;
        StoreKey const first{std::string(schema_type), std::string(type_name) + ' '};
        store.list_type(first, max_versions,
                        [&store, self = shared_from_this(), first](ListResult listed) {
                            std::erase_if(listed.keys, [&](StoreKey const& key) {
                                return key.type != first.type || !key.key.starts_with(first.key);
                            });
                            self->outcome_ = {listed.status, std::move(listed.failure)};
                            self->rows_.resize(listed.keys.size());
                            self->pending_calls_ += listed.keys.size();
                            for (std::size_t i = 0; i < listed.keys.size(); ++i) {
                                store.read(listed.keys[i], [self, i](LoadResult found) {
                                    self->rows_[i] = std::move(found);
                                    self->end_call();
                                });
                            }
                            self->end_call();
                        });
    }

    // A read in progress serves every row, so that many activations at once cause only one.
    bool serves(Timestamp written_at)
    {
        LockGuard const guard(lock_);
        return !is_finished_ || (outcome_.status == StoreStatus::done && written_at <= read_at_);
    }

    void when_finished(std::function<void(Catalogue const&)> use)
    {
        if (LockGuard const guard(lock_); !is_finished_) {
            waiters_.push_back(std::move(use));
            return;
        }
        use(*this);
    }

    // The row may have fields of every version that had started when it was written. If these
    // versions disagree about a type, nothing tells which is right, and the reader's own type wins.
    InferredLayout infer(StateTypes const& reader, std::uint32_t revision,
                         Timestamp written_at) const
    {
        auto const unlikelihood = [&](Version const* version) {
            return std::pair(version->writes_layouts, version->published_at > written_at);
        };
        std::vector<Version const*> writers;
        for (Version const& version : versions_) {
            if (version.revision == revision) {
                writers.push_back(&version);
            }
        }
        if (writers.empty() || outcome_.status != StoreStatus::done) {
            return outcome_;
        }
        auto const best = unlikelihood(std::ranges::min(writers, {}, unlikelihood));
        std::erase_if(writers, [&](Version const* one) { return unlikelihood(one) != best; });
        if (revision == reader.revision) {
            std::ranges::sort(writers, {}, [&](Version const* one) {
                return std::pair(find_conflict(one->fields, reader.fields).has_value(), one);
            });
        }
        Layout merged;
        for (Version const* const writer : writers) {
            merged = merge_layouts(merged, writer->fields);
        }
        return {.layout = merged.encoded()};
    }

    std::optional<bool> has_earlier_janus() const
    {
        if (outcome_.status != StoreStatus::done) {
            return std::nullopt;
        }
        return !std::ranges::all_of(versions_, &Version::writes_layouts);
    }

private:
    struct Version {
        std::uint32_t revision;
        Timestamp published_at;
        bool writes_layouts; // only the tools of an earlier Janus remove the layout from its rows
        Layout fields;
    };

    void end_call()
    {
        if (--pending_calls_ == 0) {
            finish();
        }
    }

    void finish()
    {
        for (LoadResult const& found : std::exchange(rows_, {})) {
            if (found.status == StoreStatus::done) {
                add_version(found.row);
            } else if (!found.failure.is_row_specific) {
                outcome_ = {found.status, found.failure};
            }
        }
        std::ranges::sort(versions_, std::greater(), &Version::published_at);
        lock_.lock();
        is_finished_ = true;
        lock_.unlock();
        for (auto const& use : std::exchange(waiters_, {})) {
            use(*this);
        }
    }

    void add_version(StoreRow const& row)
    try {
        schema::Schema const stored{schema::parse(row.bytes)};
        StateTypes types(stored);
        versions_.push_back({types.revision, Timestamp::from_milliseconds(row.stored_at),
                             stored.has_steps(), std::move(types.fields)});
    } catch (std::exception const&) { // a damaged schema is ignored
    }

    Timestamp const read_at_;
    std::atomic<std::size_t> pending_calls_{1}; // the listing, and one read for each of `rows_`
    std::vector<LoadResult> rows_;
    InferredLayout outcome_;
    std::vector<Version> versions_; // the newest first
    Lock lock_;
    bool is_finished_ = false;
    std::vector<std::function<void(Catalogue const&)>> waiters_;
};

bool lacks_layout(GrainType const& type, StoreRow const& row)
{
    return row.has_fields() && row.layout.empty() && !has_layout_trailer(row.bytes) &&
           state_types_of(type) != nullptr;
}

std::shared_ptr<LayoutInference::Catalogue> LayoutInference::ensure_catalogue(
    Store& store, std::string_view type_name, Timestamp written_at)
{
    Timestamp const now = Timestamp::from_milliseconds(clock_.wall_nanoseconds() / 1'000'000);
    std::shared_ptr<Catalogue> catalogue;
    bool must_read = false;
    {
        LockGuard const guard(lock_);
        std::shared_ptr<Catalogue>& known = catalogues_[std::string(type_name)];
        must_read = known == nullptr || !known->serves(written_at);
        if (must_read) {
            known = std::make_shared<Catalogue>(now);
        }
        catalogue = known;
    }
    if (must_read) {
        catalogue->read(store, type_name);
    }
    return catalogue;
}

void LayoutInference::find_earlier_janus(Store& store, std::string_view type_name,
                                         std::function<void(std::optional<bool>)> done)
{
    ensure_catalogue(store, type_name, Timestamp())->when_finished([done](Catalogue const& all) {
        done(all.has_earlier_janus());
    });
}

void LayoutInference::infer(Store& store, GrainType const& type, std::string_view type_name,
                            StoreRow const& row, std::function<void(InferredLayout)> done)
{
    Timestamp const written_at = Timestamp::from_milliseconds(row.stored_at);
    ensure_catalogue(store, type_name, written_at)
        ->when_finished([&type, revision = row.revision, written_at, done](Catalogue const& all) {
            done(all.infer(*state_types_of(type), revision, written_at));
        });
}

} // namespace janus::detail
