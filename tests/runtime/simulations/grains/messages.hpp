#pragma once
// The messages of the workload, written as janusc would generate them.

#include <janus/core.hpp>
#include <janus/detail/wire/wire_message.hpp>

namespace grain_workload {

/// A request for a job. The reply is the number of the turn.
struct JobCall {
    std::int64_t job = 0;
    janus::Set<std::int64_t> labels = {}; ///< equal sets can have different encodings
    janus::Reply<std::int64_t> reply = {};

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("job", job);
        archive& boost::serialization::make_nvp("labels", labels);
        archive& boost::serialization::make_nvp("reply", reply);
    }
};

struct JobMsg {
    struct Call : JobCall {};
    struct Tell {
        std::int64_t job = 0; ///< 0 only makes the grain report its state to the ledger

        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("job", job);
        }
    };
    enum class Case : std::uint8_t { Call, Tell };

    janus::Variant<Call, Tell> value;
};

/// The view of a grain. The number of its last turn determines the rest, so that a client can tell
/// whether the deltas have added up.
struct Picture {
    static Picture after(std::int64_t turn)
    {
        return {turn, {turn - 1, turn}, {{turn % 3, turn % 2}, {turn % 5 + 3, 0}}};
    }

    std::int64_t turn = 0;
    janus::List<std::int64_t> list = {};
    janus::HashMap<std::int64_t, std::int64_t> map = {};

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("turn", turn);
        archive& boost::serialization::make_nvp("list", list);
        archive& boost::serialization::make_nvp("map", map);
    }
};

/// Says whether a grain admits a caller after that turn. Only a guest's permission changes.
inline bool admits(std::string_view caller, std::int64_t last_turn)
{
    return caller == "member" || (caller == "guest" && last_turn % 4 != 3);
}

/// Another protocol, whose request has the same bytes as that of `JobMsg`.
struct TwinMsg {
    struct Call : JobCall {};
    struct Watch {
        janus::Reply<Picture> reply = {};

        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("reply", reply);
        }
    };
    enum class Case : std::uint8_t { Call, Watch };

    janus::Variant<Call, Watch> value;
};

using SubjectMsg = janus::OneOf<JobMsg, TwinMsg>;

struct SubjectRow {
    std::int64_t key = 0;
    std::int64_t last_turn = 0;

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("key", key);
        archive& boost::serialization::make_nvp("last_turn", last_turn);
    }
};

} // namespace grain_workload

template <> struct janus::type_info<grain_workload::JobMsg> {
    static constexpr std::string_view name = "workload.JobMsg";
    static constexpr std::array<std::string_view, 2> cases{"Call", "Tell"};
    static janus::WireMessage const wire;
};
template <> struct janus::type_info<grain_workload::TwinMsg> {
    static constexpr std::string_view name = "workload.TwinMsg";
    static constexpr std::array<std::string_view, 2> cases{"Call", "Watch"};
    static janus::WireMessage const wire;
};
template <> struct janus::reply_field<grain_workload::JobMsg::Call> {
    static constexpr janus::Reply<std::int64_t> grain_workload::JobMsg::Call::* pointer =
        &grain_workload::JobCall::reply;
};
template <> struct janus::reply_field<grain_workload::TwinMsg::Call> {
    static constexpr janus::Reply<std::int64_t> grain_workload::TwinMsg::Call::* pointer =
        &grain_workload::JobCall::reply;
};
template <> struct janus::reply_field<grain_workload::TwinMsg::Watch> {
    static constexpr auto pointer = &grain_workload::TwinMsg::Watch::reply;
};
