#include "api/conversion/delta_parts.hpp"

#include <janus/values/text.hpp>

namespace janus::detail {

void MemberDeltas::add(std::string_view quoted_key)
{
    out_.insert(end_, quoted_key.size() + 2, ':');
    out_[end_] = end_ == start_ ? '{' : ',';
    quoted_key.copy(&out_[end_ + 1], quoted_key.size());
    end_ = out_.size();
}

void MemberDeltas::add_named(std::string_view name)
{
    std::string quoted;
    write_json_text(quoted, name);
    add(quoted);
}

bool MemberDeltas::finish()
{
    out_ += end_ == start_ ? "" : "}";
    return end_ != start_;
}

void ElementDeltas::drop(std::size_t count)
{
    if (count == 0) {
        return;
    }
    if (step_.kept != 0 || !step_.deltas.empty() || !step_.items.empty()) {
        end_step();
    }
    step_.dropped += count;
    has_changed_ = true;
}

void ElementDeltas::keep(std::size_t count)
{
    if (count != 0 && (!step_.deltas.empty() || !step_.items.empty())) {
        end_step();
    }
    step_.kept += count;
}

void ElementDeltas::update(bool has_changed)
{
    if (!has_changed) {
        return keep(1);
    }
    if (step_.kept != 0 || !step_.items.empty()) {
        end_step();
    }
    move_appended_text(step_.deltas);
}

void ElementDeltas::insert()
{
    move_appended_text(step_.items);
}

bool ElementDeltas::finish()
{
    if (!has_changed_) {
        return false;
    }
    // A client drops whatever follows the last step.
    if (steps_.empty() || step_.kept != 0 || !step_.deltas.empty() || !step_.items.empty()) {
        end_step();
    }
    out_.append(1, '[').append(steps_) += ']';
    return true;
}

void ElementDeltas::end_step()
{
    steps_.append(steps_.empty() ? "" : ",").append(std::to_string(step_.dropped)) += ',';
    if (step_.deltas.empty()) {
        steps_ += std::to_string(step_.kept);
    } else {
        steps_.append(1, '[').append(step_.deltas) += ']';
    }
    steps_.append(",[").append(step_.items) += ']';
    step_ = {};
}

void ElementDeltas::move_appended_text(std::string& list)
{
    list += list.empty() ? "" : ",";
    list.append(out_, start_);
    out_.resize(start_);
    has_changed_ = true;
}

} // namespace janus::detail
