#include "sim/sim_history.hpp"

#include <cstring>

#include <fmt/format.h>

#include <janus/cluster.hpp>
#include <janus/detail/codec/archive_error.hpp>
#include <janus/detail/message/reply_slot.hpp>
#include <janus/detail/wire/wire_message.hpp>
#include <janus/values/text/text.hpp>

#include "activation/grain_host.hpp"
#include "activation/grain_route.hpp"
#include "actor/cold_state.hpp"
#include "message/dead_letter.hpp"
#include "message/runtime.hpp"
#include "spans/span.hpp"
#include "values/utf8.hpp"

namespace janus::detail {

GrainActivation* grain_of(Cell* cell)
{
    bool const is_grain =
        cell != nullptr && cell->cold_state != nullptr && cell->cold_state->grain != nullptr;
    return is_grain ? &activation_of(*cell) : nullptr;
}

void observe_sends(Runtime& node, SendObserver& observer)
{
    if (node.spans == nullptr) {
        node.spans = std::make_shared<SpanRecorder>(SpanSettings{.sampled_ratio = 0}, node.clock(),
                                                    node.random(), node.metrics);
        node.spans->close();
    }
    node.slots.set<SendObserver>(&observer);
}

// -- Messages as text

namespace {

// Keeps an event on one or two lines, and bounds the recursion into a deeply nested message.
constexpr std::size_t max_message_text = 160;

std::string reference_text(Address actor)
{
    GrainDirectory* const grains = current_cell().runtime->grains;
    if (actor.is_grain() && grains != nullptr) {
        GrainType const& type = host_of(*current_cell().runtime).type_of(actor);
        return std::string(shown_name(type.name)) +
               type.key_text(grains->name_of(actor.generation).key);
    }
    return fmt::format("<{}>", actor.number);
}

template <class Signed, class Unsigned>
void write_integer_as(std::string& out, void const* place, bool is_signed)
{
    Unsigned bits = 0;
    std::memcpy(&bits, place, sizeof bits);
    if (is_signed) {
        write_signed(out, static_cast<Signed>(bits));
    } else {
        write_unsigned(out, bits);
    }
}

void write_any_integer(std::string& out, void const* place, WireType const& type)
{
    bool const is_signed = type.kind == WireKind::signed_number;
    switch (type.size) {
    case 1:
        return write_integer_as<std::int8_t, std::uint8_t>(out, place, is_signed);
    case 2:
        return write_integer_as<std::int16_t, std::uint16_t>(out, place, is_signed);
    case 4:
        return write_integer_as<std::int32_t, std::uint32_t>(out, place, is_signed);
    case 8:
        return write_integer_as<std::int64_t, std::uint64_t>(out, place, is_signed);
    default:
        return write_integer_as<i128, u128>(out, place, is_signed);
    }
}

void write_any_value(std::string& out, void const* value, WireType const& type);

// Writes the parts of one value, with the brackets that suit them. It leaves out `Reply` fields.
class PartWriter final : public PartVisitor {
public:
    explicit PartWriter(std::string& out) : out_(out) {}

    void field(std::string_view name, void* value, WireType const& type) override
    {
        if (!begin_field(name, type)) {
            return;
        }
        // These are the two fields of a `GrainRef`, whose key may be secret.
        if (name == "type" && type.form == WireForm::string &&
            current_cell().runtime->grains != nullptr) {
            target_ = find_grain_type(host_of(*current_cell().runtime),
                                      static_cast<String const*>(value)->view());
        }
        if (name == "key" && type.form == WireForm::bytes && target_ != nullptr) {
            out_ += target_->key_text(std::string(static_cast<Bytes const*>(value)->view()));
        } else {
            write_any_value(out_, value, type);
        }
    }
    void secret_field(std::string_view name, std::string_view, void*, WireType const& type) override
    {
        if (begin_field(name, type)) {
            out_ += secret_mask;
        }
    }
    void renamed_field(std::string_view name, std::string_view, void* value,
                       WireType const& type) override
    {
        field(name, value, type);
    }
    bool element(void* value, WireType const& type) override
    {
        if (out_.size() <= max_message_text) {
            begin_part("", "");
            write_any_value(out_, value, type);
        }
        return true;
    }
    void write_parts_of(void const* value, WireType const& type)
    {
        try {
            type.show(value, *this);
        } catch (ArchiveError const&) { // from the `save` of a C++ class
            out_ += '?';
        }
        out_ += closer_;
    }

private:
    // Writes what precedes the value of a field. Returns false if the field is left out.
    bool begin_field(std::string_view name, WireType const& type)
    {
        if (type.form == WireForm::reply || out_.size() > max_message_text) {
            return false;
        }
        if (name.find_first_of("#0123456789") == 0) {
            begin_part("(", ")");
        } else {
            begin_part(out_.empty() || out_.ends_with(' ') || out_.ends_with('[') ||
                               out_.ends_with('(')
                           ? "{ "
                           : " { ",
                       " }");
            out_ += fmt::format("{}: ", name);
        }
        return true;
    }
    void begin_part(std::string_view opener, std::string_view closer)
    {
        out_ += std::exchange(has_parts_, true) ? ", " : opener;
        closer_ = closer;
    }

    std::string& out_;
    std::string_view closer_;
    bool has_parts_ = false;
    GrainType const* target_ = nullptr; // the grain type that the field `type` has named
};

void write_any_value(std::string& out, void const* value, WireType const& type)
{
    std::string_view const case_name = type.case_name == nullptr ? "" : type.case_name(value);
    out += case_name;
    switch (type.form) {
    case WireForm::boolean:
        return write_text(out, *static_cast<bool const*>(value), true);
    case WireForm::floating:
        return type.size == sizeof(float) ? write_float(out, *static_cast<float const*>(value))
                                          : write_float(out, *static_cast<double const*>(value));
    case WireForm::string:
        return write_quoted(out, static_cast<String const*>(value)->view());
    case WireForm::bytes:
        return write_bytes(out, static_cast<Bytes const*>(value)->view());
    case WireForm::duration:
        return write_signed(out, static_cast<Duration const*>(value)->millis());
    case WireForm::timestamp:
        return write_signed(out, static_cast<Timestamp const*>(value)->millis());
    case WireForm::pid:
        return write_text(out, *static_cast<Pid const*>(value), true);
    case WireForm::actor:
        out += reference_text(*static_cast<Address const*>(value));
        return;
    case WireForm::none:
    case WireForm::reply:
        out += '_';
        return;
    case WireForm::sequence:
    case WireForm::array:
        out += '[';
        PartWriter(out).write_parts_of(value, type);
        out += ']';
        return;
    default:
        break;
    }
    if (type.form == WireForm::option && type.count(value) == 0) {
        out += "null";
    } else if (type.show != nullptr) {
        PartWriter(out).write_parts_of(value, type);
    } else if (case_name.empty()) {
        write_any_integer(out, value, type);
    }
}

std::string shorten_value_text(std::string text)
{
    if (text.size() > max_message_text) {
        text.resize(whole_characters(text, max_message_text).size());
        text += "…";
    }
    return text;
}

} // namespace

std::string describe_message(Envelope const& envelope)
{
    PayloadOperations const& operations = *envelope.operations;
    void const* const payload = const_cast<Envelope&>(envelope).payload();
    if (operations.wire == nullptr) {
        return message_text(operations.type_name, operations.case_name(payload));
    }
    std::string text(operations.type_name);
    text += operations.case_name(payload).empty() ? "" : ".";
    write_any_value(text, payload, operations.wire->type);
    return shorten_value_text(std::move(text));
}

std::string describe_value(void const* value, WireType const& type)
{
    std::string text;
    write_any_value(text, value, type);
    return shorten_value_text(std::move(text));
}

// -- The history

namespace {

// About one screen of a terminal.
constexpr std::size_t max_history_lines = 40;

std::string node_prefix(Cell const& cell)
{
    return cell.runtime->nodes == nullptr ? "" : fmt::format("{}: ", cluster::here().view());
}

std::string actor_title(Cell& cell)
{
    if (GrainActivation const* const grain = grain_of(&cell)) {
        return grain->text();
    }
    return fmt::format("{} <{}>", shown_name(cell.kind.load(std::memory_order_relaxed)->name),
                       cell.number.load(std::memory_order_relaxed));
}

} // namespace

void SimHistory::start()
{
    start_ = nanoseconds(clock_.boot_nanoseconds());
    is_recording_ = true;
}

std::string SimHistory::line_at(Duration time, std::string_view text) const
{
    return fmt::format("{:9.3f} s  {}", static_cast<double>((time - start_).millis()) / 1e3, text);
}

void SimHistory::add(std::string_view text)
{
    text = text.substr(0, text.find('\n'));
    if (!is_recording_ || (!selects_everything() && text.find(selection_) == text.npos)) {
        return;
    }
    if (selection_.empty() && lines_.size() == max_history_lines) {
        lines_.pop_front();
        ++dropped_lines_;
    }
    lines_.push_back(line_at(nanoseconds(clock_.boot_nanoseconds()), text));
}

void SimHistory::add_event_of(Cell& actor, std::string_view event)
{
    std::string const title = actor_title(actor);
    std::string const type = title.substr(0, title.find_first_of("( "));
    if (selects_everything() || selection_ == title || selection_ == type) {
        add(fmt::format("{}{} {}", node_prefix(actor), title, event));
    }
}

std::string SimHistory::report() const
{
    if (lines_.empty()) {
        return selection_.empty()
                   ? ""
                   : fmt::format("no event matches `--events {}`; name a grain or an actor as "
                                 "`--events all` shows it\n",
                                 selection_);
    }
    std::string text = selection_.empty()     ? "the last events:\n"
                       : selects_everything() ? "all events:\n"
                                              : fmt::format("the events of {}:\n", selection_);
    if (dropped_lines_ != 0) {
        text += fmt::format("    ({} more with `--events all`; `--events NAME` lists those of one "
                            "grain or actor)\n",
                            dropped_lines_);
    }
    for (std::string const& line : lines_) {
        text += line + '\n';
    }
    return text;
}

void SimHistory::add_log_line(std::string_view line)
{
    line = line.substr(0, line.find('\n'));
    if (lines_.empty() || !line.starts_with("cluster: ") || !lines_.back().ends_with(line)) {
        add(line);
    }
}

void SimHistory::on_message(Cell& receiver, Envelope const& envelope)
{
    ReplySlot const* const slot = request_slot(envelope.slot);
    add_event_of(receiver, fmt::format("takes {}{}", describe_message(envelope),
                                       slot != nullptr && slot->is_post ? " as a post" : ""));
}

void SimHistory::on_event(Cell& actor, std::string_view event, Envelope const* message)
{
    add_event_of(actor, fmt::format("{}{}", event,
                                    message != nullptr ? ": " + describe_message(*message) : ""));
}

void SimHistory::on_activation(GrainActivation& grain)
{
    add_event_of(grain.cell(), "is activated");
}

} // namespace janus::detail
