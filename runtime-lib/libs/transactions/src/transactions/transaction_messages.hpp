#pragma once
// The request that travels from grain to grain in a transaction, and its replies. The grain's own
// code never sees them. See docs/internals/transactions.md.

#include <cstdint>
#include <utility>

#include <janus/detail/message/asking.hpp>
#include <janus/detail/wire/wire_message.hpp>
#include <janus/list.hpp>
#include <janus/reply.hpp>

#include "turn/turn_runner.hpp"
#include "wire/record_fields.hpp"

namespace janus::detail {

/// Says how one attempt at a transaction has ended. Unless it is `done`, no row is or ever will be
/// written for the attempt.
struct TransactionVerdict {
    enum Kind : std::uint8_t {
        done,
        refused, ///< A grain has decided on the error, which a key therefore stores.
        failed,  ///< The caller gets the error, but nothing is stored.
        again    ///< The initiator repeats its turn. The error is the cause.
    };

    std::uint8_t kind = again;
    AskError error = {AskError::Restarting{}};
    bool is_unstorable = false; ///< With `again`, a state was refused or could not be encoded.

    JANUS_NUMBERED_FIELDS(kind, error, is_unstorable)
};

/// A TableChange in a form that can travel between nodes.
struct HandedTable {
    std::uint32_t tag = 0;
    bool clears = false;
    List<std::tuple<Bytes, Option<Bytes>>> entries = {};

    JANUS_NUMBERED_FIELDS(tag, clears, entries)
};

/// A GuestWrite in a form that can travel between nodes.
struct HandedWrite {
    GrainId grain;
    std::uint64_t owner = 0;
    std::uint64_t epoch = 0;
    std::uint64_t expect_etag = 0;
    std::uint64_t write_id = 0;
    std::uint64_t checksum = 0;
    std::int64_t stored_at = 0;
    std::int64_t next_reminder = 0;
    std::int64_t purge_at = 0;
    std::uint32_t revision = 0;
    bool erase = false;
    bool appends = false;
    Bytes bytes = {};
    Bytes indexed_columns = {};
    Bytes plain_columns = {};
    bool claims = false; ///< The next two fields are those of a WriteClaim.
    std::uint64_t former_owner = 0;
    std::uint64_t former_write_id = 0;
    bool retires_tables = false;
    List<HandedTable> tables = {};
    /// Takes the place of `epoch` if there are `tables`. A version of Janus that drops them then
    /// gets a conflict, instead of storing the row without its entries.
    std::uint64_t epoch_with_tables = 0;

    JANUS_NUMBERED_FIELDS(grain, owner, epoch, expect_etag, write_id, checksum, stored_at,
                          next_reminder, purge_at, revision, erase, appends, bytes, indexed_columns,
                          plain_columns, claims, former_owner, former_write_id, retires_tables,
                          tables, epoch_with_tables)
};

/// The writes of the grains that are held, and the reply for which the last of them waits.
struct HandedWrites {
    List<HandedWrite> rows = {};
    String unique_field = {}; ///< The first unique index to which any turn has given a new value.
    Reply<TransactionVerdict> reply = {};

    JANUS_NUMBERED_FIELDS(rows, unique_field, reply)
};

struct EnlistedMessage {
    GrainId receiver;
    StoredMessage message;

    JANUS_NUMBERED_FIELDS(receiver, message)
};

/// Asks the receiver of the first message to run it, and to continue the transaction.
struct TransactionRequest : TurnHistory {
    GrainId initiator = {};
    std::uint64_t lossy_timeline = 0; ///< The initiator's `GrainHost::lossy_timeline`.
    List<EnlistedMessage> messages = {};
    HandedWrites writes = {};
    /// Is set if the initiator has kept its write. The last grain then sends the others here.
    Reply<HandedWrites> to_initiator = {};

    bool is_older_than(TransactionRequest const& other) const
    {
        return std::pair(first_run, tie_breaker) < std::pair(other.first_run, other.tie_breaker);
    }
    JANUS_NUMBERED_FIELDS(initiator, first_run, tie_breaker, repetitions, timeouts, has_lost_node,
                          lossy_timeline, messages, writes, to_initiator)
};

/// The waiting end of a reply, which wakes a grain's cell. Destroying it abandons the request,
/// unless `let_finish` was called. Only the turns of that cell may use it.
template <class T> class AwaitedReply {
public:
    /// Makes `sender` the sending end.
    AwaitedReply(Cell& cell, Reply<T>& sender, Duration timeout)
        : slot_(open_slot<T>(cell, timeout))
    {
        begin_sending(*slot_, 2);
        slot_->is_asked = true;
        sender = Reply<T>::adopt(slot_);
    }
    AwaitedReply(AwaitedReply&& other) noexcept
        : slot_(std::exchange(other.slot_, nullptr)), abandons_(other.abandons_)
    {}
    ~AwaitedReply()
    {
        if (slot_ != nullptr) {
            if (abandons_ && !slot_->has_reply()) {
                abandon(*slot_);
            }
            drop_owner(*slot_);
        }
    }

    void let_finish() { abandons_ = false; }
    ReplySlot& slot() const { return *slot_; }
    /// Returns the reply, or null if there is none yet.
    Result<T>* result() const { return slot_->has_reply() ? &*slot_->result : nullptr; }

private:
    ReplySlotOf<T>* slot_;
    bool abandons_ = true;
};

} // namespace janus::detail

template <> struct janus::type_info<janus::detail::TransactionRequest> {
    static constexpr std::string_view name = "@TransactionRequest";
    static constexpr bool is_for_runtime = true;
    static WireMessage const wire;
};
