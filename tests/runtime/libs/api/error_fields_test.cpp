// Tests which fields of a handler's error reach the client.

#include "site.hpp"

namespace api_test {

namespace {

/// Returns the status, the name of the error, and its fields.
std::string error_with_fields(janus::HttpResponse const& response)
{
    janus::Option<JsonValue> const fields = janus::json_parse(response.body)->get("fields");
    return Site::summary(response) + (fields ? " " + fields->to_text().to_std() : "");
}

std::string lock_room(Site& site, std::string const& reason, std::int64_t until,
                      Headers headers = {}, std::size_t node = 0)
{
    String const body = fmt::format(R"({{"text":"lock {}","number":"{}"}})", reason, until);
    return error_with_fields(
        site.request("POST", "Room/ann/Do", "ann", body, std::move(headers), node));
}

} // namespace

TEST_CASE("a declared error keeps its listed fields on every node", "[api]")
{
    Site site(2);
    site.place_room(1);
    REQUIRE(site.act("ann", "note locked") == "200 0");
    for (std::size_t node = 0; node < 2; ++node) {
        CHECK(lock_room(site, "late", 7, {}, node) == R"(409 Locked {"until":7,"reason":"late"})");
        CHECK(error_with_fields(site.request("GET", "Room/ann/Mine", "ann", {}, {}, node)) ==
              R"(409 Locked {"until":1,"reason":"locked"})");
    }
    CHECK(error_with_fields(site.request("POST", "Room/ann/Do", "ann", R"({"text":"refuse"})")) ==
          "409 not_yours");
}

TEST_CASE("a repeated call gets the fields of its stored error", "[api]")
{
    Site site(2);
    for (std::size_t node = 0; node < 2; ++node) {
        CHECK(lock_room(site, "late", 7, sequence(1), node) ==
              R"(409 Locked {"until":7,"reason":"late"})");
    }
    CHECK(room_counts.handlers == 1);
}

TEST_CASE("an error loses only the field that is inexact or too large", "[api]")
{
    Site site;
    std::string const fitting(16 * 1024 - std::string_view(R"({"until":7,"reason":""})").size(),
                              'x');
    CHECK(lock_room(site, fitting, 7) == R"(409 Locked {"until":7,"reason":")" + fitting + "\"}");
    CHECK(lock_room(site, fitting + "x", 7) == R"(409 Locked {"until":7})");
    site.act("ann", "", 1); // the room adds its total to `until`
    CHECK(lock_room(site, "late", (std::int64_t{1} << 53) - 1) ==
          R"(409 Locked {"reason":"late"})");
}

} // namespace api_test
