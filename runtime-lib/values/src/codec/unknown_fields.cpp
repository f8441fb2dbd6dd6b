#include <janus/detail/codec/unknown_fields.hpp>

#include <utility>

#include "codec/encoded_fields.hpp"

namespace janus {

void UnknownFields::wrap_in_case(std::uint32_t tag)
{
    if (!is_empty()) {
        UnknownFields payload = std::exchange(*this, {});
        form = Form::sum;
        nested[tag] = std::move(payload);
    }
}

bool UnknownFields::reorder(std::string_view before, std::string_view after)
{
    std::multimap<std::string_view, UnknownFields> by_value;
    for (auto const& element : detail::encoded_elements(detail::ByteCursor(before).counted())) {
        by_value.emplace(element.bytes, std::move(elements.at(by_value.size())));
    }
    elements.clear();
    for (auto const& element : detail::encoded_elements(detail::ByteCursor(after).counted())) {
        auto const found = by_value.lower_bound(element.bytes);
        if (found == by_value.end() || found->first != element.bytes) {
            return false;
        }
        elements.push_back(std::move(by_value.extract(found).mapped()));
    }
    return true;
}

} // namespace janus
