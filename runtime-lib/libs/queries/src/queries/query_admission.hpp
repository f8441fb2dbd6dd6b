#pragma once
// A store runs the queries by one index in their order. If they arrive faster than that, each would
// begin just before its deadline, and none would end. QueryAdmission refuses the excess instead.

#include <cstdint>
#include <map>
#include <tuple>

#include "message/mailbox/admission.hpp"
#include "message/runtime.hpp"
#include "seams/lock.hpp"
#include "store/view/view_request.hpp"

namespace janus::detail {

/// Each node has one in a slot. Any thread may use it.
class QueryAdmission {
    struct Line {
        DelayPredictor predictor;
        std::uint64_t waiting = 0;
        std::uint64_t in_round = 0;
        std::uint64_t left_of_round = 0;
    };

public:
    /// Counts one query for as long as it exists, unless it was refused.
    class Ticket {
    public:
        Ticket(Runtime& runtime, GrainType const& type, SelectPage const& page)
            : runtime_(runtime), all_(runtime.get<QueryAdmission>())
        {
            LockGuard const guard(all_.lock_);
            Line& line =
                all_.lines_[{&type, page.index, page.purpose, page.limit > max_quick_rows}];
            if (line.predictor.is_in_round()) {
                Duration const time = now();
                delay = line.predictor.predict(line.waiting, time);
                if (!line.predictor.admit(delay, view_request_timeout, time)) {
                    return;
                }
            }
            line_ = &line;
            ++line.waiting;
            begin_round();
        }
        Ticket(Ticket const&) = delete;
        Ticket& operator=(Ticket const&) = delete;
        ~Ticket()
        {
            if (line_ == nullptr) {
                return;
            }
            LockGuard const guard(all_.lock_);
            --line_->waiting;
            if (line_->predictor.is_in_round() && --line_->left_of_round == 0) {
                line_->predictor.end_round(line_->in_round, now());
                begin_round();
            }
        }

        bool is_admitted() const { return line_ != nullptr; }

        Duration delay; ///< The predicted wait.

    private:
        Duration now() const { return nanoseconds(runtime_.elapsed_nanoseconds()); }
        void begin_round()
        {
            if (!line_->predictor.is_in_round() && line_->waiting >= min_measured) {
                line_->in_round = line_->left_of_round = std::min(line_->waiting, max_round);
                line_->predictor.begin_round(now());
            }
        }

        Runtime& runtime_;
        QueryAdmission& all_;
        Line* line_ = nullptr;
    };

private:
    static constexpr std::uint64_t min_measured = 3;
    static constexpr std::uint64_t max_round = 256;
    static constexpr std::size_t max_quick_rows = 1'000; // larger queries have a line of their own

    Lock lock_;
    std::map<std::tuple<GrainType const*, std::size_t, SelectPage::Purpose, bool>, Line> lines_;
};

} // namespace janus::detail
