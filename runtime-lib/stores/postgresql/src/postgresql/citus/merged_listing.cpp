#include "postgresql/citus/merged_listing.hpp"

#include <algorithm>
#include <utility>

namespace janus::detail {

namespace {

using Request = BatchingStore::Request;

class MergedListing {
public:
    MergedListing(Request original, std::size_t parts)
        : original_(std::move(original)), missing_parts_(parts)
    {}

    Request const& original() const { return original_; }

    void add(ListResult part, BatchingStore::PurgeCall* purge)
    {
        if (missing_parts_ == 0) {
            return; // an earlier part has failed
        }
        if (part.status != StoreStatus::done) {
            missing_parts_ = 0;
            return original_.listed(std::move(part));
        }
        if (purge != nullptr) {
            add_candidates(std::move(purge->found));
        } else {
            add_keys(std::move(part));
        }
        if (--missing_parts_ == 0) {
            original_.listed(std::move(merged_));
        }
    }

private:
    void add_candidates(std::vector<PurgeCandidate> part)
    {
        std::vector<PurgeCandidate>& all = original_.purge->found;
        auto const middle = all.insert(all.end(), std::make_move_iterator(part.begin()),
                                       std::make_move_iterator(part.end()));
        std::ranges::inplace_merge(all, middle, {}, &PurgeCandidate::position);
        all.resize(std::min(all.size(), original_.purge->query.limit));
    }

    void add_keys(ListResult part)
    {
        ListResult earlier = std::exchange(merged_, {StoreStatus::done});
        std::size_t in_earlier = 0;
        std::size_t in_part = 0;
        auto const is_part_first = [&] {
            if (in_earlier == earlier.keys.size() || in_part == part.keys.size()) {
                return in_earlier == earlier.keys.size();
            }
            return original_.call == BatchingStore::Call::due
                       ? part.times[in_part].next_reminder < earlier.times[in_earlier].next_reminder
                       : part.keys[in_part] < earlier.keys[in_earlier];
        };
        while (merged_.keys.size() <
               std::min<std::size_t>(original_.limit, earlier.keys.size() + part.keys.size())) {
            bool const takes_part = is_part_first();
            ListResult& source = takes_part ? part : earlier;
            std::size_t const at = (takes_part ? in_part : in_earlier)++;
            merged_.keys.push_back(std::move(source.keys[at]));
            merged_.revisions.push_back(source.revisions[at]);
            merged_.times.push_back(source.times[at]);
            merged_.last_due = source.times[at].next_reminder.millis();
        }
    }

    Request original_;
    std::size_t missing_parts_;
    ListResult merged_{StoreStatus::done};
};

} // namespace

std::vector<Request> split_listing(Request listing, std::size_t count)
{
    auto const merged = std::make_shared<MergedListing>(std::move(listing), count);
    std::vector<Request> parts(count, merged->original());
    for (Request& part : parts) {
        if (part.purge != nullptr) {
            part.purge = std::make_shared<BatchingStore::PurgeCall>(*part.purge);
        }
        part.listed = [merged, purge = part.purge](ListResult result) {
            merged->add(std::move(result), purge.get());
        };
    }
    return parts;
}

} // namespace janus::detail
