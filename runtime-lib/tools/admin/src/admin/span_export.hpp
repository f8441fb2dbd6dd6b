#pragma once
// SpanExport runs the exporter for the spans of one node. Like the admin port, the exporter has a
// private node with one worker, so that it shares no thread with the program.

#include <janus/detail/node/run_on.hpp>

#include "node/node.hpp"
#include "otlp/otlp_exporter.hpp"

namespace janus::detail {

class SpanExport {
public:
    /// Starts to export. `observed` must be tracing, and must outlive this object.
    SpanExport(Node& observed, OtlpSettings settings);
    /// Closes the recorder, and waits for at most two seconds until its spans have been exported.
    ~SpanExport();
    SpanExport(SpanExport const&) = delete;
    SpanExport& operator=(SpanExport const&) = delete;

private:
    Runtime& observed_;
    OtlpExporter exporter_;
    std::shared_ptr<Outcome<void>> const outcome_ = std::make_shared<Outcome<void>>();
    Node node_; // last, so that its worker has stopped before the other members are destroyed
};

} // namespace janus::detail
