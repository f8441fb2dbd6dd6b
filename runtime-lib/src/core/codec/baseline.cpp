#include "codec/baseline.hpp"

#include "codec/change_log.hpp"
#include "codec/unknown_field_keeper.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

namespace {

using Part = StateParts::Part;
using Path = StateParts::Path;

template <class F> void for_each_part(LiveState& state, F function)
{
    struct Visitor final : StateParts {
        F& function;

        explicit Visitor(F& called) : function(called) {}
        void visit(Path const& path, Part const& part) override { function(path, part); }
    } visitor(function);
    state.show(visitor);
}

UnknownFields const* unknown_at(UnknownFields const& all, FieldPath path)
{
    UnknownFields const* fields = &all;
    for (std::uint32_t const tag : path) {
        auto const found = fields->nested.find(tag);
        if (found == fields->nested.end()) {
            return nullptr;
        }
        fields = &found->second;
    }
    return fields;
}

// Returns an empty string if the part cannot be encoded.
std::string written_field(UnknownFields const& all, Path const& path, Part const& part)
{
    JANUS_ASSERT(!path.empty());
    FieldPath const record = FieldPath(path).first(path.size() - 1);
    StateWriter writer(static_cast<int>(record.size()));
    part.write(writer, path.back(), part.value);
    if (writer.failed()) {
        return {};
    }
    UnknownFields const* const unknown = all.nested.empty() ? nullptr : unknown_at(all, record);
    return unknown == nullptr ? writer.take()
                              : with_nested_unknown_fields(writer.bytes(), *unknown);
}

// Returns the part's journal, or null if the collection has been replaced since the baseline.
Journal const* journal_since(std::uint64_t baseline, Part const& part)
{
    Journal const* const journal =
        baseline != 0 && part.journal ? part.journal(part.value) : nullptr;
    return journal != nullptr && journal->baseline() == baseline ? journal : nullptr;
}

// Removes the first of `Baseline::paths_` if it equals `path`.
bool try_take_path(FieldPath& paths, Path const& path)
{
    if (paths.empty() || !std::ranges::equal(paths.subspan(1, paths.front()), path)) {
        return false;
    }
    paths = paths.subspan(1 + path.size());
    return true;
}

} // namespace

void Baseline::advance(LiveState& state)
{
    std::size_t seen = 0;
    UnknownFields const& all_unknown = state.unknown_fields();
    for_each_part(state, [&](Path const& path, Part const& part) {
        if (seen == parts_.size()) {
            parts_.emplace_back();
            paths_.push_back(static_cast<std::uint32_t>(path.size()));
            paths_.insert(paths_.end(), path.begin(), path.end());
        }
        Known& known = parts_[seen++];
        Journal const* const journal = journal_since(known.baseline, part);
        if (journal != nullptr && journal->noted().empty()) {
            return;
        }
        // Unknown fields inside elements are matched to their elements only when the whole
        // collection is written, so such a collection gets no journal.
        UnknownFields const* const unknown = unknown_at(all_unknown, path);
        bool const by_elements = part.begin_journal && (unknown == nullptr || unknown->is_empty());
        known.baseline = by_elements ? part.begin_journal(part.value, journal == nullptr) : 0;
        known.field = known.baseline == 0 ? written_field(all_unknown, path, part) : std::string();
    });
}

std::optional<std::string> Baseline::changes(LiveState& state) const
{
    std::string operations;
    FieldPath paths = paths_; // a hand-written `serialize` may visit different fields each time
    std::size_t seen = 0;
    bool failed = false;
    UnknownFields const& all_unknown = state.unknown_fields();
    for_each_part(state, [&](Path const& path, Part const& part) {
        failed = failed || !try_take_path(paths, path);
        if (failed) {
            return;
        }
        Known const& known = parts_[seen++];
        if (Journal const* const journal = journal_since(known.baseline, part)) {
            for (Journal::Number const number : journal->noted()) {
                StateWriter writer(static_cast<int>(path.size()));
                if (part.write_element(writer, part.value, number - journal->front())) {
                    JANUS_ASSERT(writer.failed() || !writer.bytes().empty()); // empty means removed
                    append_put(operations, path, number, writer.bytes());
                } else {
                    append_remove(operations, path, number);
                }
                failed = failed || writer.failed();
            }
        } else {
            std::string const field = written_field(all_unknown, path, part);
            if (field != known.field) {
                append_replace(operations, path, field);
            }
            failed = failed || field.empty();
        }
    });
    return failed || seen != parts_.size() ? std::nullopt : std::optional(std::move(operations));
}

} // namespace janus::detail
