#pragma once
// Values that describe how a nursery ended. Janus programs match on NurseryResult, which has the
// layout of a generated union. NurseryOutcome also keeps the exception, so that it can be rethrown.

#include <array>
#include <cstdint>
#include <exception>
#include <source_location>
#include <string_view>
#include <type_traits>

#include <boost/core/nvp.hpp>

#include <janus/error.hpp>
#include <janus/result.hpp>
#include <janus/values/reflection/type_info.hpp>
#include <janus/values/variant.hpp>

namespace janus {

/// Says whether all tasks of a nursery succeeded, one failed, or the nursery was cancelled.
struct NurseryResult {
    struct success {
        friend bool operator==(success const&, success const&) = default;
        template <class Archive> void serialize(Archive&, unsigned) {}
    };
    struct child_failed {
        Error item0; ///< The error of the first task that failed.
        friend bool operator==(child_failed const&, child_failed const&) = default;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("0", item0);
        }
    };
    struct cancelled {
        friend bool operator==(cancelled const&, cancelled const&) = default;
        template <class Archive> void serialize(Archive&, unsigned) {}
    };

    enum class Case : std::uint8_t { success, child_failed, cancelled };

    Variant<success, child_failed, cancelled> value;

    friend bool operator==(NurseryResult const&, NurseryResult const&) = default;
};

/// Describes `NurseryResult` for printing and encoding. Used by generated code.
template <> struct type_info<NurseryResult> {
    static constexpr std::string_view name = "NurseryResult";
    static constexpr bool may_skip_defaults = true;
    static constexpr std::array<std::string_view, 3> cases{"success", "child_failed", "cancelled"};
};

/// The value that awaiting `Nursery::close` yields.
class NurseryOutcome {
public:
    NurseryOutcome() = default;
    /// `failure` is the exception of the first failed task, or null. It outranks `cancelled`.
    NurseryOutcome(bool cancelled, std::exception_ptr failure);

    NurseryResult const& result() const { return result_; }
    /// Returns whether a task has failed.
    bool is_error() const { return failure_ != nullptr; }
    /// Returns the error of the first failed task. A panic is reported as the error `panic`.
    Error const& error() const { return error_; }
    /// Rethrows the failure, if there is one.
    void rethrow() const
    {
        if (failure_) {
            std::rethrow_exception(failure_);
        }
    }
    /// Returns the failure as an error of type `E`, and rethrows any other failure. Call it only if
    /// `is_error()`.
    template <class E> Failure<E> failure() const
    {
        if constexpr (std::is_same_v<E, Error>) {
            if (!panicked_) {
                return Failure<E>{error_, where_};
            }
        } else if (E const* const found = error_.as<E>()) {
            return Failure<E>{*found, where_};
        }
        std::rethrow_exception(failure_);
    }

private:
    NurseryResult result_;
    std::exception_ptr failure_;
    Error error_;
    bool panicked_ = false;
    std::source_location where_;
};

} // namespace janus
