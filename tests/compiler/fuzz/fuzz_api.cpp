// Feeds arbitrary bytes to the decoders of `http_api`, as a frame and as each part of a request.
// They may throw only ApiFailure, and a grain must be able to read and to show every message that
// they accept.

#include <cstdlib>

#include <janus/api.hpp>
#include <janus/core.hpp>
#include <janus/detail/wire/wire_message.hpp>
#include <janus/grain.hpp>

#include "api/decoding.hpp"
#include "message/dead_letter.hpp"
#include "wire/message_codec.hpp"
#include "wire/references.hpp"

namespace fuzz_api {

using namespace janus;
using namespace janus::detail;

struct Tree {
    using janus_recursive = void;

    List<Tree> children;

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("c", children);
    }
};

struct AnyMsg {
    struct Call {
        Caller by;
        Option<std::tuple<std::uint8_t, std::int64_t, std::uint64_t, i128, float>> numbers;
        Option<HashMap<std::int64_t, Set<String>>> map;
        Option<std::tuple<Bytes, Duration, Timestamp, char32_t>> scalars;
        Option<List<NetFraming>> variants;
        Option<Tree> tree;
        Option<JsonValue> json;

        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("by", by);
            archive& boost::serialization::make_nvp("n", numbers);
            archive& boost::serialization::make_nvp("m", map);
            archive& boost::serialization::make_nvp("s", scalars);
            archive& boost::serialization::make_nvp("v", variants);
            archive& boost::serialization::make_nvp("t", tree);
            archive& boost::serialization::make_nvp("j", json);
        }
    };
    enum class Case : std::uint8_t { Call };

    Variant<Call> value;
};

struct Any {
    Any(String, std::int64_t) {}

    Behaviour run(Mailbox<AnyMsg>&) { co_return; }
    bool on_authorize(Caller const&, AnyMsg const&) const { return true; }
};

} // namespace fuzz_api

template <> struct janus::type_info<fuzz_api::Tree> {
    static constexpr std::string_view name = "Tree";
};
template <> struct janus::type_info<fuzz_api::AnyMsg> {
    static constexpr std::string_view name = "AnyMsg";
    static constexpr std::array<std::string_view, 1> cases{"Call"};
    static inline WireMessage const wire = wire_message<fuzz_api::AnyMsg>();
};
template <> struct janus::actor_traits<fuzz_api::Any> {
    using message = fuzz_api::AnyMsg;
    using key = std::tuple<String, std::int64_t>;
    static constexpr std::string_view name = "Any";
    static constexpr std::string_view api_name = "Any";
    static constexpr std::array<std::string_view, 1> exposed_calls{"AnyMsg.Call"};
};

namespace fuzz_api {

void check_readable(ApiTarget const& target)
{
    NoReferences references;
    OwnedEnvelope const message(
        decode_message(target.message.bytes.view(), type_info<AnyMsg>::wire, references).envelope);
    if (message == nullptr) {
        std::abort();
    }
    AnyMsg const& decoded = *static_cast<AnyMsg*>(message->payload());
    if (as<AnyMsg::Call>(decoded).by != Caller() || api_json(decoded).is_none()) {
        std::abort();
    }
    target.type->make_initial(target.key);
}

ApiTypes types()
{
    static std::array const all{&api_table<Any>::type()};
    return all;
}

ApiTarget decode_request(String const& path, String const& query, String const& body)
{
    HttpRequest const request{"POST", path, query, {{"content-type", "application/json"}}, body};
    return decode_target(find_route(types(), path.view(), request), request);
}

// Returns the arguments as a view would show them.
String write_arguments(ApiTarget const& target)
{
    NoReferences references;
    OwnedEnvelope const message(
        decode_message(target.message.bytes.view(), type_info<AnyMsg>::wire, references).envelope);
    auto const& call = as<AnyMsg::Call>(*static_cast<AnyMsg*>(message->payload()));
    std::string text;
    for_each_field(
        call, [&]<class Field>(std::string_view name, [[maybe_unused]] Field const& field) {
            if constexpr (!std::is_same_v<Field, Caller>) {
                Option<String> const json = api_json(field);
                if (json.is_none()) {
                    std::abort();
                }
                text += (text.empty() ? "{\"" : ",\"") + std::string(name) + "\":" + json->to_std();
            }
        });
    return text + "}";
}

// What is decoded can be written again. A page may then send that back, and it must not change.
void check_round_trip(ApiTarget const& target)
try {
    String const written = write_arguments(target);
    if (write_arguments(decode_request("Any/a/1/Call", "", written)) != written) {
        std::abort();
    }
} catch (ApiFailure const&) {
    std::abort();
}

void try_request(String const& path, String const& query, String const& body)
try {
    ApiTarget const target = decode_request(path, query, body);
    check_readable(target);
    check_round_trip(target);
} catch (ApiFailure const& failure) {
    if (json_parse(failure.json()).is_error()) {
        std::abort();
    }
}

void try_frame(String const& text)
try {
    ClientFrame const frame = decode_client_frame(text);
    if (auto const* const request = std::get_if<frames::Request>(&frame)) {
        check_readable(decode_target(types(), *request));
    }
} catch (ApiFailure const&) {
}

void try_headers(String const& text)
try {
    ApiCall call;
    decode_call_headers({"POST", {}, {}, {{"janus-client", text}, {"janus-sequence", text}}, {}},
                        call);
} catch (ApiFailure const&) {
}

} // namespace fuzz_api

extern "C" int LLVMFuzzerTestOneInput(std::uint8_t const* data, std::size_t size)
{
    using janus::String;
    String const text(std::string(data, data + size));
    fuzz_api::try_frame(text);
    fuzz_api::try_frame(String(R"(["call",1,"Any",["a",1],"Call",)") + text + "]");
    fuzz_api::try_frame(String(R"(["subscribe",1,"Any",)") + text + "]");
    fuzz_api::try_headers(text);
    fuzz_api::try_request(text, "", "");
    fuzz_api::try_request(String("Any/") + text + "/Call", "", "");
    fuzz_api::try_request("Any/Call", String("key=") + text, "");
    for (char const* const field : {"n", "m", "s", "v", "t", "j"}) {
        fuzz_api::try_request("Any/a/1/Call", "", String("{\"") + field + "\":" + text + "}");
    }
    return 0;
}
