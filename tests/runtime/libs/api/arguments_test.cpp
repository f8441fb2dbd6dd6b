// Tests which arguments and keys the front end accepts.

#include <catch2.hpp>
#include <fmt/ranges.h>

#include <janus/codec.hpp>

#include "api/decoding.hpp"
#include "browser.hpp"
#include "message/dead_letter.hpp"
#include "sample_values.hpp"
#include "wire/message_codec.hpp"
#include "wire/references.hpp"

namespace api_test {

namespace {

using janus::detail::ApiFailure;
using janus::detail::ApiTarget;

janus::detail::ApiTypes shelf_types()
{
    static std::array const all{&janus::api_table<Shelf>::type()};
    return all;
}

ApiTarget decode_post(std::string const& body, std::string const& key = "1")
{
    String const path = fmt::format("Shelf/{}/Put", key);
    janus::HttpRequest const request{
        "POST", path, {}, {{"content-type", "application/json"}}, body};
    return decode_target(find_route(shelf_types(), path.view(), request), request);
}

ApiTarget decode_frame(std::string const& arguments, std::string const& key = "1")
{
    auto const frame = janus::detail::decode_client_frame(
        fmt::format(R"(["call",1,"Shelf",["{}"],"Put",{}])", key, arguments));
    return decode_target(shelf_types(), std::get<janus::detail::frames::Request>(frame));
}

// Returns the item as the grain receives it.
Sample item_in(ApiTarget const& target)
{
    janus::detail::NoReferences references;
    janus::detail::OwnedEnvelope const envelope(
        decode_message(target.message.bytes.view(), janus::type_info<ShelfMsg>::wire, references)
            .envelope);
    REQUIRE(envelope != nullptr);
    return janus::as<ShelfMsg::Put>(*static_cast<ShelfMsg*>(envelope->payload())).item;
}

std::string with_item(std::string const& item)
{
    return fmt::format(R"({{"item":{}}})", item);
}

// Returns "accepted", or the status and the message, which must be the same on a WebSocket.
std::string verdict_on(std::string const& arguments, std::string const& key = "1")
{
    auto const verdict = [&](auto decode) -> std::string {
        try {
            decode(arguments, key);
            return "accepted";
        } catch (ApiFailure const& failure) {
            return fmt::format("{} {}", failure.status, failure.message.view());
        }
    };
    std::string const over_http = verdict(decode_post);
    CHECK(verdict(decode_frame) == over_http);
    return over_http;
}

std::string verdict_on_item(std::string const& item)
{
    return verdict_on(with_item(item));
}

std::string list_of_copies(std::string const& element, std::size_t count)
{
    return fmt::format("[{}]", fmt::join(std::vector(count, element), ","));
}

// Stores and loads a value that is `levels` lists deep in a state.
template <int levels, class T> janus::Option<T> reloaded(T const& value)
{
    if constexpr (levels == 0) {
        janus::StateWriter writer;
        writer.write_field(1, value);
        return writer.failed() ? janus::none : janus::decode<T>(writer.bytes());
    } else {
        auto const list = reloaded<levels - 1>(janus::List<T>{value});
        return list ? list->get(0) : janus::none;
    }
}

} // namespace

TEST_CASE("whatever is accepted can be stored, shown and sent again", "[api]")
{
    SampleTexts texts;
    int accepted = 0;
    constexpr int attempts = 2'000;
    for (int attempt = 0; attempt < attempts; ++attempt) {
        std::string const text = texts.next();
        INFO(text);
        Sample item;
        try {
            item = item_in(decode_post(with_item(text)));
        } catch (ApiFailure const& failure) {
            REQUIRE(failure.status == 400);
            continue;
        }
        ++accepted;
        janus::Option<String> const shown = janus::api_json(item);
        REQUIRE(shown.is_some());
        REQUIRE((!item.by_integer || janus::api_json(item.by_integer->keys()).is_some()));
        // Parsing would drop a member that is written twice.
        REQUIRE(parsed(shown->to_std()).get("by_float")->len() ==
                (item.by_float ? item.by_float->len() : 0));
        janus::Option<Sample> const loaded = reloaded<3>(item);
        REQUIRE(loaded.is_some());
        REQUIRE(janus::api_json(*loaded) == shown);
        REQUIRE(janus::api_json(item_in(decode_frame(with_item(shown->to_std())))) == shown);
    }
    CHECK(accepted > attempts / 5);
    CHECK(accepted < attempts * 3 / 4);
}

TEST_CASE("a value that could not be shown is refused with its place", "[api]")
{
    std::string const rounded = "has more digits than a number of JavaScript can hold";
    CHECK(verdict_on_item(R"({"integer":"9007199254740991"})") == "accepted");
    CHECK(verdict_on_item(R"({"parts":[{"integer":"9007199254740993"}]})") ==
          "400 in the arguments: item.parts[0].integer: " + rounded);
    CHECK(verdict_on_item(R"({"json":[9007199254740993]})") ==
          "400 in the arguments: item.json: " + rounded);
    CHECK(verdict_on(with_item("{}"), "9007199254740993") ==
          "400 in the grain's key: [0]: " + rounded);
    CHECK(verdict_on_item(R"({"floats":[1,"NaN"]})") ==
          "400 in the arguments: item.floats[1]: cannot be a key, because it is not equal to "
          "itself");
    CHECK(verdict_on_item(R"({"json":1000000000000000000001})") ==
          "400 a number has more digits than a double can hold");
    auto const with_levels = [](std::size_t levels) {
        return R"({"json":)" + std::string(levels - 2, '[') + std::string(levels - 2, ']') + "}";
    };
    CHECK(verdict_on_item(with_levels(64)) == "accepted");
    CHECK(verdict_on_item(with_levels(65)) ==
          "400 in the arguments: there are more than 64 levels");
    CHECK(verdict_on_item(SampleTexts::nested(R"({"text":""})", 23)) == "accepted");
    CHECK(verdict_on_item(SampleTexts::nested("{}", 24)) ==
          "400 in the arguments: item: is nested too deeply to be stored");
}

TEST_CASE("an unknown argument is refused with its name and its place", "[api]")
{
    auto const problem_of = [](std::string const& item) {
        std::string const verdict = verdict_on_item(item);
        return verdict.starts_with("400 in the arguments: ") ? verdict.substr(22) : verdict;
    };
    CHECK(verdict_on(R"({"itme":{}})") ==
          "400 in the arguments: itme: is unknown; expected only item");
    CHECK(problem_of(R"({"sheets":[{},{"cell":null}]})") ==
          "item.sheets[1].cell: is unknown; expected only cells");
    CHECK(problem_of(R"({"notice":{"kind":"Signed","user":"ann"}})") == "accepted");
    CHECK(problem_of(R"({"notice":{"kind":"Signed","name":"ann"}})") ==
          "item.notice.name: is unknown; expected only user, pins");
    CHECK(problem_of(R"({"notice":{"kind":"Opened","user":"ann"}})") ==
          "item.notice.user: is unknown; expected no member");
    CHECK(problem_of(R"({"framings":[{"raw":{"size":1}}]})") ==
          "item.framings[0].raw.size: is unknown; expected no member");
    CHECK(problem_of(R"({"framings":[{"length":1,"size":1}]})") ==
          "item.framings[0].size: is unknown; expected only lines, length, raw");
    CHECK(problem_of(R"({"json":{"anything":1}})") == "accepted");

    CHECK(problem_of(R"({"notice":{"kind":"Signed","user":"ann","pins":{"bank":"x1234"}}})") ==
          "item.notice.pins: expected an integer");
    CHECK(problem_of(R"({"notice":[{"pins":{"bank":1234}}]})") ==
          "item.notice: expected an object");
    std::string const name = "first" + std::string(100'000, 'x') + "last";
    std::string const problem = problem_of(fmt::format(R"({{"sheets":[{{"{}":1}}]}})", name));
    CHECK(problem.starts_with("item.sheets[0].firstx"));
    CHECK(problem.ends_with("xlast: is unknown; expected only cells"));
    CHECK(problem.size() < 300);
}

TEST_CASE("defaults cannot make a small request large", "[api]")
{
    auto const status_for = [](char const* field, std::size_t count) {
        std::string const verdict =
            verdict_on_item(fmt::format(R"({{"{}":{}}})", field, list_of_copies("{}", count)));
        return verdict.substr(0, verdict.find(' '));
    };
    CHECK(status_for("sheets", 100) == "accepted");
    CHECK(status_for("parts", 1'000) == "accepted");
    // These have 3 bytes each, and more than 230 in a view.
    CHECK(status_for("parts", 5'000) == "413");
    Sheet::constructions = 0;
    CHECK(status_for("sheets", 20'000) == "413");
    CHECK(Sheet::constructions < 2 * 1'100);
}

TEST_CASE("keys inside keys cannot make a small request large", "[api]")
{
    // These escapes grow by 5 bytes with each level, while those of the writer double.
    auto const text_with = [](int levels, String text = R"({"keys":{}})") {
        for (; levels > 0; --levels) {
            String const key = text.replace("\\", "\\u005c").replace("\"", "\\u0022");
            text = fmt::format(R"({{"keys":{{"{}":true}}}})", key.view());
        }
        return fmt::format(R"({{"nested":{}}})", text.view());
    };
    CHECK(verdict_on_item(text_with(3)) == "accepted");
    CHECK(verdict_on_item(text_with(1, std::string(60, '['))) ==
          "400 in the arguments: item.nested.keys." + std::string(60, '[') +
              ": expected an object");
    CHECK(verdict_on_item(text_with(2, std::string(59, '['))) ==
          "400 in a key: there are more than 64 levels");

    NestedKeys value;
    for (int level = 0; level < 16; ++level) {
        NestedKeys outer;
        outer.keys.set(value, true);
        value = outer;
    }
    std::string text;
    auto const& type = janus::detail::wire_type<NestedKeys>;
    CHECK_THROWS_AS(janus::detail::write_api(text, &value, type, 1'000),
                    janus::detail::ValueTooLarge);
}

} // namespace api_test
