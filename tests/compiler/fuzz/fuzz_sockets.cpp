// Feeds arbitrary bytes to each socket framing, to the parsers of HTTP requests and responses, and
// to the decoders. A socket must behave the same whether the bytes arrive at once or one by one.

#include <cstdlib>

#include <janus/date.hpp>
#include <janus/encoding.hpp>
#include <janus/json_decode.hpp>
#include <janus/url.hpp>

#include "http/message_reader.hpp"
#include "http/messages.hpp"
#include "http/websocket.hpp"

namespace {

using namespace janus;
using namespace janus::detail;

std::vector<NetEvent> events_in(std::string_view bytes, Framing& framing, std::size_t piece)
{
    std::vector<NetEvent> events;
    for (std::size_t come = piece; !bytes.empty();) {
        Framing::Step const step = framing.read(bytes.substr(0, come));
        if (step.event && which(events.emplace_back(*step.event)) == NetEvent::Case::Closed) {
            framing.closing_bytes(as<NetEvent::Closed>(*step.event));
            break;
        }
        if (step.used == 0 && come >= bytes.size()) {
            break;
        }
        bytes.remove_prefix(step.used);
        come = step.used == 0 ? come + piece : piece;
    }
    return events;
}

std::unique_ptr<Framing> framing_number(int number)
{
    return number < 2
               ? websocket_framing({number == 0, true, 500})
               : make_framing(number == 2 ? NetFraming() : NetFraming{NetFraming::length{2}}, 500);
}

template <bool is_request> void read_message(std::string_view bytes)
try {
    MessageReader<is_request> reader({1'000, 1'000});
    bytes.remove_prefix(reader.read(bytes.substr(0, bytes.size() / 2)));
    while (std::size_t const used = reader.read(bytes)) {
        bytes.remove_prefix(used);
    }
    reader.message.body = reader.body;
    reader.message.cookie("a");
    if constexpr (is_request) {
        reader.message.segments();
        reader.message.form();
    }
    reader.read_end();
} catch (BadMessage const&) {
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(std::uint8_t const* data, std::size_t size)
{
    String const text(std::string(data, data + std::min<std::size_t>(size, 600)));
    for (int number = 0; number < 4; ++number) {
        if (events_in(text, *framing_number(number), 1) !=
            events_in(text, *framing_number(number), size)) {
            std::abort();
        }
    }
    for (String const start :
         {"", "POST / HTTP/1.1\r\nHost: ", "HTTP/1.1 200 OK\r\n",
          "PUT / HTTP/1.1\r\nHost: h\r\nContent-Type: multipart/a; boundary=b\r\n"
          "Transfer-Encoding: chunked\r\n\r\n"}) {
        read_message<true>(start + text);
        read_message<false>(start + text);
    }
    parse_multipart(String("--b\r\nContent-Disposition: form-data; ") + text + "\r\n--b--", "b");
    accept_deflate_offer(String("permessage-deflate") + text);
    static_cast<void>(std::tuple(
        url_parse(text), url_join("http://a/b/c?d", text), date_parse(text), base64_decode(text),
        json_decode<HashMap<std::int64_t, List<Option<NetFraming>>>>(text)));
    if (url_decode(url_encode(text)) != text ||
        base64_decode(base64_encode(text, true))->view() != text.view()) {
        std::abort();
    }
    return 0;
}
