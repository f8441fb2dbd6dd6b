#include "sample_messages.hpp"
#include "two_versions.hpp"

janus::WireMessage const janus::type_info<wire_sample::PortMsg>::wire =
    janus::wire_message<wire_sample::PortMsg>();
janus::WireMessage const janus::type_info<two_versions::LedgerMsg<1>>::wire =
    janus::wire_message<two_versions::LedgerMsg<1>>();
janus::WireMessage const janus::type_info<two_versions::LedgerMsg<2>>::wire =
    janus::wire_message<two_versions::LedgerMsg<2>>();
