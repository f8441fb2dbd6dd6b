// Turns the plan of a seed into the annotations of three grain types.

#include <janus/query.hpp>

#include "message/runtime.hpp"
#include "saga.hpp"
#include "subject.hpp"

janus::WireMessage const janus::type_info<grain_workload::JobMsg>::wire =
    janus::wire_message<grain_workload::JobMsg>();
janus::WireMessage const janus::type_info<grain_workload::TwinMsg>::wire =
    janus::wire_message<grain_workload::TwinMsg>();

namespace grain_workload {

namespace {

using janus::Persist;

constexpr std::uint32_t small_capacity = 2;

std::map<std::string_view, janus::detail::GrainType> subject_types;
std::map<std::string_view, janus::detail::GrainType> upgraded_subject_types;
janus::detail::ProgramTypes second_version;

} // namespace

} // namespace grain_workload

template <> janus::detail::GrainType const& janus::grain_table<grain_workload::Subject>::type()
{
    // The API looks at every exposed type, also during the workload of transactions.
    return grain_workload::subject_types.empty()
               ? janus::detail::grain_type_of<grain_workload::Subject>
               : grain_workload::type_of(0);
}

namespace grain_workload {

std::string_view type_name_of(std::int64_t grain)
{
    return grain < first_lazy_grain  ? "workload.Subject"
           : grain < collector_grain ? "workload.Lazy"
                                     : "workload.Collector";
}

janus::detail::ProgramTypes const& make_types(Ledger& ledger, std::function<void()> end_process)
{
    static janus::detail::ActorKind kind = janus::detail::actor_kind<Subject>;
    static janus::detail::ProgramTypes types{
        {}, {&janus::type_info<JobMsg>::wire, &janus::type_info<TwinMsg>::wire}};
    Subject::ledger = &ledger;
    Subject::end_process = std::move(end_process);
    Plan const& plan = ledger.plan;
    if (plan.has(Feature::small_mailboxes)) {
        kind.limits = janus::detail::MailboxLimits(
            janus::MailboxOptions{.capacity = small_capacity, .policy = plan.policy});
    }
    for (std::int64_t const grain : {std::int64_t{0}, first_lazy_grain, collector_grain}) {
        janus::detail::GrainType type = janus::detail::grain_type_of<Subject>;
        type.name = type_name_of(grain);
        type.kind = &kind;
        type.idle_timeout = plan.idle_timeout;
        type.persist = plan.persist_of(grain);
        type.hibernates = type.persist == Persist::turn || type.persist == Persist::never;
        type.has_reminder_hook = plan.has(Feature::reminders);
        type.has_session = plan.has(Feature::sessions);
        type.posts = plan.has(Feature::posts) && grain == 0;
        // Most poisonous posts end three or four processes. The limit must not be what stops them.
        type.max_post_attempts = plan.has(Feature::poison) ? 5 : 3;
        if (plan.has(Feature::small_outboxes)) {
            type.max_outbox_posts = small_capacity;
        }
        type.key_retention = key_retention;
        type.expiry = plan.expires(grain) ? expiry_time : Duration();
        type.exposed = plan.has(Feature::queries) && grain == 0 ? type.exposed : nullptr;
        types.grains.push_back(&subject_types.emplace(type.name, type).first->second);
    }
    if (plan.has(Feature::workflows)) {
        add_saga_types(plan, types);
    }
    upgraded_subject_types = subject_types;
    second_version = types;
    for (janus::detail::GrainType const*& type : second_version.grains) {
        if (upgraded_subject_types.contains(type->name)) {
            type = &upgraded_subject_types.at(type->name);
        }
    }
    return types;
}

janus::detail::ProgramTypes const& upgraded_types()
{
    return second_version;
}

bool is_upgraded_node()
{
    janus::detail::Cell const* const cell = janus::detail::current().cell;
    return cell != nullptr && cell->runtime->types == &second_version;
}

janus::detail::GrainType const& type_of(std::int64_t grain)
{
    return (is_upgraded_node() ? upgraded_subject_types : subject_types).at(type_name_of(grain));
}

janus::ActorRef<SubjectMsg> subject_at(std::int64_t grain)
{
    return janus::ActorRef<SubjectMsg>(
        janus::detail::find_grain(janus::detail::current_runtime(), type_of(grain),
                                  *janus::detail::encode_key(std::tuple{grain})));
}

janus::Task<janus::Result<janus::List<SubjectRow>, janus::Error>> query_subjects()
{
    return janus::grain_query<Subject>("last_turn", janus::Query<std::int64_t, SubjectRow>{});
}

} // namespace grain_workload
