#pragma once
// Ledger records what became of every entry that a caller has tried to add, and which boards no
// request may change. It knows nothing about the misbehaviours.

#include "site.hpp"

namespace caller_workload {

enum class Property : std::uint8_t {
    no_effect,     ///< A denied request changes nothing.
    shown,         ///< Whatever is accepted can be shown.
    keeps_working, ///< After any limit, both the next request and the other caller still work.
    limit,         ///< A limit is where the manual says, so that the workload really reaches it.
};

/// Is thrown to end a run.
struct Violation {
    Property property;
    std::string detail;

    std::string to_text() const;
};

/// Throws a Violation unless the condition holds.
void expect(bool holds, Property property, std::string const& detail);

struct Entry {
    /// An entry is `refused` until it is sent, and while no attempt can have been executed.
    enum class Outcome : std::uint8_t { refused, unknown, accepted };

    BoardName board;
    std::string text = {};
    std::string field = {};   ///< A field of `Values`, or empty for none.
    std::string literal = {}; ///< The JSON of that field.
    std::string others = {};  ///< Further arguments, each after a comma.
    std::int64_t id = 0;
    Outcome outcome = Outcome::refused;
    Duration accepted_at = {};

    std::string arguments() const;
};

class Ledger {
public:
    Ledger(Plan const& plan, Site& site) : plan_(plan), site_(site) {}

    /// Gives the entry its id. The result stays valid.
    Entry& add(Entry entry);
    std::deque<Entry> const& entries() const { return entries_; }
    /// Compares a value of the view `All` with the outcomes, and returns the first difference. The
    /// value must have the entries that were accepted before `since`.
    std::optional<Violation> compare(BoardName const& board, janus::JsonValue const& value,
                                     Duration since) const;

    /// Declares that only denied requests reach the board from now on.
    void protect(BoardName const& board);
    void check_protected_boards();

private:
    std::string traces_of(BoardName const& board);

    Plan const& plan_;
    Site& site_;
    std::deque<Entry> entries_;
    std::map<BoardName, std::string> protected_; // each board with its traces
};

} // namespace caller_workload
