// Encodes the ledger's row, and words the advice for each kind of quarantined work.

#include "quarantine/attempt_ledger.hpp"

#include <fmt/format.h>

#include <janus/codec.hpp>
#include <janus/list.hpp>

#include "store/hashes.hpp"

namespace janus::detail {

namespace {

// Quarantined work is tried again after this pause, so a true culprit ends one more process an
// hour.
constexpr Duration quarantine_pause = minutes(60);

struct StoredLedger {
    List<LedgerEntry> entries;
    NewerFields newer;

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("entries", entries);
        newer.serialize_with(archive);
    }
};

StoredLedger stored_ledger_in(StoreRow const& row)
{
    StoredLedger stored;
    StateReader reader(row.bytes, Unknown::skip);
    if (row.has_state && row.checksum == checksum_of(row.bytes)) {
        reader.read_record(stored);
    }
    return reader.failed() ? StoredLedger() : stored;
}

} // namespace

LedgerEntry::State LedgerEntry::state_at(Timestamp now) const
{
    bool const is_due = state == quarantined && !is_returned_work(static_cast<WorkKind>(kind)) &&
                        now >= Timestamp::from_milliseconds(at) + quarantine_pause;
    return is_due ? recorded : static_cast<State>(state);
}

std::string LedgerEntry::id() const
{
    return fmt::format("{:016x}", subject ^ static_cast<std::uint64_t>(first));
}

std::string LedgerEntry::advice() const
{
    auto const command = [this](std::string_view action) {
        return fmt::format("`janusc state quarantine {} {}`", action, id());
    };
    std::string const next_try =
        fmt::format("the next try an hour later, or {}", command("release"));
    switch (static_cast<WorkKind>(kind)) {
    case WorkKind::post:
    case WorkKind::returned_post:
        return fmt::format("It is returned to its sender, and `janusc state dead` can retry it "
                           "unless `on_returned` takes it; {} clears this report",
                           command("drop"));
    case WorkKind::reminder:
        return fmt::format("It stays stored until {}; `drop` skips this occurrence", next_try);
    case WorkKind::keyed_call:
        return fmt::format("Calls with its key fail until {}", next_try);
    case WorkKind::view:
        return fmt::format("The live view fails until {}", next_try);
    case WorkKind::segment:
    case WorkKind::effect:
        return fmt::format("The workflow is stuck until {}", next_try);
    case WorkKind::backfill:
        return fmt::format("Queries that need its columns fail until it is written, its `migrate` "
                           "steps change, or the program starts an hour later or after {}",
                           command("release"));
    case WorkKind::activation:
        break;
    }
    return fmt::format("The grain stays inactive until {}", next_try);
}

// This is FNV-1a. The 32 bits of `checksum_of` would let one of many grains pass for another.
std::uint64_t subject_of(StoreKey const& grain, WorkKind kind, std::string_view name)
{
    std::uint64_t hash = 0xcbf2'9ce4'8422'2325;
    for (char const byte : fmt::format("{} {} {} {}{}", static_cast<int>(kind), grain.type,
                                       grain.key.size(), grain.key, name)) {
        hash = (hash ^ static_cast<unsigned char>(byte)) * 0x100'0000'01b3;
    }
    return hash;
}

StoreKey ledger_key()
{
    return {"@quarantine", "ledger"};
}

AttemptLedger ledger_in(StoreRow const& row)
{
    List<LedgerEntry> const entries = stored_ledger_in(row).entries;
    return {entries.begin(), entries.end()};
}

void replace_ledger(Store& store, StoreRow const& read, AttemptLedger const& ledger,
                    std::int64_t now, Store::Committed done)
{
    StoredLedger stored{{}, stored_ledger_in(read).newer};
    StoreWrite write{.key = ledger_key(),
                     .expect_etag = read.etag,
                     .epoch = read.epoch,
                     .write_id = store.owner() ^ static_cast<std::uint64_t>(now),
                     .stored_at = RowTime(now),
                     .erase = ledger.empty() && stored.newer.encoded.is_empty()};
    if (!write.erase) {
        for (LedgerEntry const& entry : ledger) {
            stored.entries.push(entry);
        }
        StateWriter writer;
        writer.write_record(stored);
        write.bytes = writer.take();
        write.checksum = checksum_of(write.bytes.str());
    }
    if (read.owner == store.owner()) {
        return store.commit(std::move(write), std::move(done));
    }
    store.claim({write.key, read.owner, read.epoch},
                [&store, write, done](LoadResult const& claimed) mutable {
                    if (claimed.status != StoreStatus::done) {
                        return done({claimed.status, 0, claimed.failure});
                    }
                    write.epoch = claimed.row.epoch;
                    store.commit(std::move(write), std::move(done));
                });
}

} // namespace janus::detail
