#include <janus/detail/codec/unknown_fields.hpp>

#include <algorithm>
#include <cstddef>
#include <functional>
#include <unordered_map>
#include <utility>

#include <janus/detail/codec/codec_format.hpp>

#include "values/assertion.hpp"

namespace janus {

namespace {

constexpr std::size_t nowhere = static_cast<std::size_t>(-1);

std::uint64_t hash_of(std::string_view bytes)
{
    return std::hash<std::string_view>{}(bytes);
}

// Finds the former index of each element of a collection that has changed.
class Pairing {
public:
    Pairing(std::vector<ElementFingerprint> const& before,
            std::vector<ElementFingerprint> const& now)
        : before_(before), now_(now), source_(now.size(), nowhere), is_taken_(before.size())
    {}

    std::vector<std::size_t> find()
    {
        pair_ends();
        // Equal elements cannot be told apart, so they keep their relative order.
        pair_equal(&ElementFingerprint::whole, false);
        pair_equal(&ElementFingerprint::first, true);
        pair_between_neighbours();
        return std::move(source_);
    }

private:
    void pair(std::size_t old_place, std::size_t place)
    {
        JANUS_ASSERT(source_[place] == nowhere && !is_taken_[old_place]); // pairs are one to one
        source_[place] = old_place;
        is_taken_[old_place] = true;
    }

    // Pairs the common prefix and suffix, because most turns change only one place.
    void pair_ends()
    {
        std::size_t const shorter = std::min(before_.size(), now_.size());
        std::size_t front = 0;
        for (; front < shorter && before_[front] == now_[front]; ++front) {
            pair(front, front);
        }
        for (std::size_t back = 1; back + front <= shorter; ++back) {
            std::size_t const old_place = before_.size() - back;
            if (before_[old_place] != now_[now_.size() - back]) {
                break;
            }
            pair(old_place, now_.size() - back);
        }
    }

    // Pairs elements whose hash `part` is equal. With `exactly`, a hash is used only if it occurs
    // as often as before.
    void pair_equal(std::uint64_t ElementFingerprint::* part, bool exactly)
    {
        std::unordered_map<std::uint64_t, std::vector<std::size_t>> free;
        std::unordered_map<std::uint64_t, std::size_t> wanted;
        for (std::size_t place = 0; place < before_.size(); ++place) {
            if (!is_taken_[place]) {
                free[before_[place].*part].push_back(place);
            }
        }
        for (std::size_t place = 0; place < now_.size() && !free.empty(); ++place) {
            wanted[now_[place].*part] += source_[place] == nowhere ? 1 : 0;
        }
        std::unordered_map<std::uint64_t, std::size_t> used;
        for (std::size_t place = 0; place < now_.size() && !free.empty(); ++place) {
            std::uint64_t const mark = now_[place].*part;
            auto const found = free.find(mark);
            if (source_[place] != nowhere || found == free.end() ||
                used[mark] == found->second.size() ||
                (exactly && wanted[mark] != found->second.size())) {
                continue;
            }
            pair(found->second[used[mark]++], place);
        }
    }

    // If the gap between two paired elements has kept its length, its elements count as changed in
    // place.
    void pair_between_neighbours()
    {
        for (std::size_t place = 0; place < now_.size();) {
            if (source_[place] != nowhere) {
                ++place;
                continue;
            }
            std::size_t const begin = place;
            while (place < now_.size() && source_[place] == nowhere) {
                ++place;
            }
            std::size_t const old_begin = begin == 0 ? 0 : source_[begin - 1] + 1;
            std::size_t const old_end = place == now_.size() ? before_.size() : source_[place];
            bool const same_number = old_end - old_begin == place - begin && old_begin <= old_end;
            auto const first = is_taken_.begin() + static_cast<std::ptrdiff_t>(old_begin);
            if (same_number &&
                std::none_of(first, first + static_cast<std::ptrdiff_t>(place - begin),
                             [](bool taken) { return taken; })) {
                for (std::size_t i = begin; i < place; ++i) {
                    pair(old_begin + i - begin, i);
                }
            }
        }
    }

    std::vector<ElementFingerprint> const& before_;
    std::vector<ElementFingerprint> const& now_;
    std::vector<std::size_t> source_;
    std::vector<bool> is_taken_;
};

} // namespace

ElementFingerprint fingerprint_of(std::string_view encoded, bool is_struct)
{
    ElementFingerprint mark{hash_of(encoded), 0};
    mark.first = mark.whole;
    if (is_struct) {
        detail::ByteCursor fields(detail::ByteCursor(encoded).counted());
        std::string_view const before = fields.rest();
        u128 const key = fields.varint();
        fields.skip(static_cast<detail::WireKind>(key & 7));
        if (!fields.failed()) {
            mark.first = hash_of(before.substr(0, before.size() - fields.rest().size()));
        }
    }
    return mark;
}

void UnknownFields::realign(std::vector<ElementFingerprint> now)
{
    if (now == fingerprints) {
        return;
    }
    std::vector<UnknownFields> moved(now.size());
    std::vector<std::size_t> const sources = Pairing(fingerprints, now).find();
    for (std::size_t place = 0; place < now.size(); ++place) {
        if (sources[place] != nowhere) {
            moved[place] = std::move(elements[sources[place]]);
        }
    }
    elements = std::move(moved);
    fingerprints = std::move(now);
}

} // namespace janus
