#include <catch2.hpp>

#include "wire/references.hpp"
#include "wire/required_fields.hpp"
#include "wire/value_codec.hpp"

namespace required_fields {

enum class Version : std::uint8_t { old, stored, not_stored, superseded };

template <Version version> struct Item {
    std::int64_t level = 1;
    std::int64_t id = 0;
    void serialize(auto& archive, unsigned)
    {
        if constexpr (version != Version::old) {
            archive& boost::make_nvp("level", level);
        }
        archive& boost::make_nvp("id", id);
    }
};

} // namespace required_fields

template <required_fields::Version version>
struct janus::type_info<required_fields::Item<version>> {
    static constexpr std::string_view name =
        std::array{"old.Item", "stored.Item", "loose.Item", "superseded.Item"}[int(version)];
    static constexpr std::string_view defaults[]{"level"};
};

namespace required_fields {

namespace {

using namespace janus::detail;
using OldItem = Item<Version::old>;
using StoredItem = Item<Version::stored>;
using LooseItem = Item<Version::not_stored>;

// The second revision of `Chest` no longer has the field.
bool const are_declared = [] {
    declare_stored_types("stored.Bag", 1, std::array{std::string_view("stored.Item")});
    declare_stored_types("superseded.Chest", 1, std::array{std::string_view("superseded.Item")});
    declare_stored_types("superseded.Chest", 2, {});
    return true;
}();

template <class To, class From> bool is_read_as(From const& value)
{
    NoReferences references;
    ValueWriter writer(references);
    writer.write("#1", value);
    writer.finish();
    std::string const bytes = writer.take_bytes();
    ValueReader reader(bytes, references);
    To read{};
    reader.read("#1", read);
    CHECK(reader.failed() == reader.reason().ends_with(lacks_required_field));
    return !reader.failed();
}

} // namespace

TEST_CASE("a field of a stored type is skipped only if it has its default")
{
    REQUIRE(are_declared);
    CHECK(is_read_as<OldItem>(StoredItem{1, 5}));
    CHECK_FALSE(is_read_as<OldItem>(StoredItem{0, 5}));
    CHECK(is_read_as<StoredItem>(StoredItem{7, 5}));
    CHECK(is_read_as<OldItem>(LooseItem{7, 5}));

    janus::List<janus::Option<StoredItem>> items;
    items.push(StoredItem{});
    CHECK(is_read_as<janus::List<janus::Option<OldItem>>>(items));
    items.push(StoredItem{7});
    CHECK_FALSE(is_read_as<janus::List<janus::Option<OldItem>>>(items));
}

TEST_CASE("a required field does not concern a field of the same name in another type")
{
    std::tuple const both{StoredItem{7}, LooseItem{7}};
    CHECK(is_read_as<std::tuple<StoredItem, OldItem>>(both));
    CHECK_FALSE(is_read_as<std::tuple<OldItem, LooseItem>>(both));
}

TEST_CASE("a version with a higher revision skips a field that it has dropped")
{
    CHECK(is_read_as<OldItem>(Item<Version::superseded>{7}));
}

} // namespace required_fields
