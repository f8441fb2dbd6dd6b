#include "http/event_parser.hpp"

#include <fmt/format.h>

#include "net/connection.hpp"
#include "values/utf8.hpp"

namespace janus::detail {

void EventParser::add(std::string bytes)
{
    JANUS_ASSERT(consumed_bytes_ == input_.size());
    input_ = std::move(bytes);
    consumed_bytes_ = 0;
}

Option<HttpEvent> EventParser::take()
{
    while (consumed_bytes_ < input_.size()) {
        if (std::exchange(is_after_return_, false) && input_[consumed_bytes_] == '\n') {
            ++consumed_bytes_;
            continue;
        }
        std::size_t const end =
            std::min(input_.find_first_of("\r\n", consumed_bytes_), input_.size());
        line_.append(input_, consumed_bytes_, end - consumed_bytes_);
        consumed_bytes_ = end;
        if (std::ssize(line_) + std::ssize(data_) > max_event_bytes_) {
            fail_because(fmt::format(
                "a server-sent event has more than {} bytes; raise `max_event`", max_event_bytes_));
        }
        if (end < input_.size()) {
            is_after_return_ = input_[consumed_bytes_++] == '\r';
            if (Option<HttpEvent> event = on_line(as_utf8(std::exchange(line_, {})))) {
                return event;
            }
        }
    }
    return none;
}

Option<HttpEvent> EventParser::on_line(std::string_view line)
{
    constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";
    if (std::exchange(is_first_line_, false) && line.starts_with(byte_order_mark)) {
        line.remove_prefix(byte_order_mark.size());
    }
    if (line.empty()) {
        last_id_ = next_id_;
        String const name = std::exchange(name_, {});
        if (data_.empty()) {
            return none;
        }
        data_.pop_back();
        return HttpEvent{name.is_empty() ? String("message") : name, std::exchange(data_, {}),
                         last_id_};
    }
    std::string_view const field = line.substr(0, line.find(':'));
    std::string_view value = line.substr(std::min(field.size() + 1, line.size()));
    value.remove_prefix(value.starts_with(' ') ? 1 : 0);
    if (field == "data") {
        data_.append(value) += '\n';
    } else if (field == "event") {
        name_ = value;
    } else if (field == "id" && value.find('\0') == value.npos) {
        next_id_ = value;
    } else if (field == "retry" && value.find_first_not_of("0123456789") == value.npos) {
        if (Option<std::int64_t> const delay = String(value).parse_int()) {
            retry_ = clamped_milliseconds(*delay);
        }
    }
    return none;
}

} // namespace janus::detail
