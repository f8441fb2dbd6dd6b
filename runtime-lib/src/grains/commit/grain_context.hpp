#pragma once
// GrainContext says which grain a cell belongs to. Every part of a GrainActivation refers to it.

#include <memory>
#include <string>

#include <janus/detail/grain/grain_base.hpp>

namespace janus::detail {

class GrainHost;
class GrainRoute;

class GrainContext {
public:
    GrainContext(GrainContext const&) = delete;
    GrainContext& operator=(GrainContext const&) = delete;

    GrainHost& host() const { return host_; }
    GrainType const& type() const { return type_; }
    /// Returns the encoded key.
    std::string const& key() const { return key_; }
    /// Returns the grain's name for messages, such as `Account("ann")`.
    std::string text() const;
    /// Returns null outside a cluster.
    GrainRoute* route() const { return route_.get(); }
    Cell& cell() const { return cell_; }
    Runtime& runtime() const { return *cell_.runtime; }
    Phase phase() const { return cell_.phase.load(std::memory_order_relaxed); }
    /// Returns the time since the runtime started, in whole milliseconds.
    Duration now() const;

protected:
    /// `key` must outlive the context.
    GrainContext(GrainHost& host, GrainType const& type, std::string const& key, Cell& cell);
    ~GrainContext();

    void set_route(std::unique_ptr<GrainRoute> route);

private:
    GrainHost& host_;
    GrainType const& type_;
    std::string const& key_;
    Cell& cell_;
    std::unique_ptr<GrainRoute> route_;
};

} // namespace janus::detail
