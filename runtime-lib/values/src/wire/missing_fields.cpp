#include "wire/missing_fields.hpp"

#include <algorithm>

namespace janus::detail {

namespace {

class BoxCheck final : public PartVisitor {
public:
    void field(std::string_view, void* value, WireType const& type) override
    {
        element(value, type);
    }
    bool element(void* value, WireType const& type) override
    {
        if (type.form == WireForm::wrapper && type.count(value) == 0) {
            found = true;
        } else if (type.form == WireForm::record || type.form == WireForm::sum) {
            type.show(value, *this);
        }
        return true;
    }

    bool found = false;
};

} // namespace

bool declares_default(FieldDefaults const& defaults, std::size_t case_index, std::string_view name)
{
    std::string_view const owner = defaults.cases.empty() ? "" : defaults.cases[case_index];
    return std::ranges::any_of(defaults.fields, [&](std::string_view entry) {
        if (owner.empty()) {
            return entry == name;
        }
        return entry.size() == owner.size() + 1 + name.size() && entry.starts_with(owner) &&
               entry[owner.size()] == '.' && entry.ends_with(name);
    });
}

bool has_empty_box(void* value, WireType const& type)
{
    BoxCheck boxes;
    boxes.element(value, type);
    return boxes.found;
}

} // namespace janus::detail
