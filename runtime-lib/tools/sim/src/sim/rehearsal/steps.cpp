#include "sim/rehearsal/steps.hpp"

#include <algorithm>
#include <system_error>

#include <unistd.h>

#include <janus/detail/foreign/stand_in.hpp>
#include <janus/values/print.hpp>

#include "activation/grain_host.hpp"
#include "activation/types/schemas.hpp"
#include "seams/forked.hpp"
#include "sim/rehearsal/stored_grain.hpp"

namespace janus::detail::rehearsal {

namespace {

// These limits of real time end a step that spins without letting virtual time pass.
constexpr Duration max_time_per_step = minutes(5);
constexpr Duration max_time_per_row = milliseconds(50);

// If this version lacks the test, another test's settings are still better than none.
Options with_settings_of(std::string const& test, std::vector<ProgramJob> const& jobs,
                         Options options)
{
    auto job = std::ranges::find(jobs, test, &ProgramJob::title);
    if (job == jobs.end() && !test.empty()) {
        job = std::ranges::find_if(
            jobs, [](ProgramJob const& one) { return one.change_settings != nullptr; });
    }
    if (job != jobs.end() && job->change_settings) {
        job->change_settings(options.settings);
    }
    // Where no test runs, the program would otherwise call the real foreign functions.
    begin_stand_ins(true);
    return options;
}

StepResult run_step(StepRequest const& request, Snapshot const& snapshot,
                    SimSettings const& settings, Options const& options,
                    std::vector<ProgramJob> const& jobs)
{
    StepResult result;
    switch (request.step) {
    case Step::list:
        for (ProgramJob const& job : jobs) {
            result.tests.push_back(job.title);
        }
        break;
    case Step::record:
        result = record_test(jobs.at(request.test), request.seed, settings, options);
        break;
    case Step::load:
        result =
            load_grains(snapshot, request.seed, with_settings_of(snapshot.test, jobs, options));
        break;
    case Step::work:
        result =
            finish_work(snapshot, request.seed, with_settings_of(snapshot.test, jobs, options));
        break;
    case Step::script: {
        ProgramJob const& job = jobs.at(request.test);
        result = write_script(job, settings, with_settings_of(job.title, {job}, options));
        break;
    }
    case Step::replay: {
        std::string const& test = request.replay.script.test;
        auto const job = std::ranges::find(jobs, test, &ProgramJob::title);
        result = replay_script(request, snapshot, job != jobs.end() ? &*job : nullptr,
                               with_settings_of(test, jobs, options));
        break;
    }
    }
    result.snapshot.test = result.after_reminders.test =
        request.step == Step::record ? jobs.at(request.test).title : snapshot.test;
    return result;
}

std::string result_of(ForkedResult child)
{
    if (child.value) {
        return *std::move(child.value);
    }
    StepResult ended;
    ended.defects.push_back(
        {DefectKind::ended_process, "",
         child.abnormal_end.empty() ? "the program has called `exit`" : child.abnormal_end});
    return encode_result(ended);
}

} // namespace

// This process runs no code of a step, so every step starts from the state of a new process.
int serve_steps(int socket, SimSettings const& settings, Options const& options,
                std::vector<ProgramJob> const& jobs)
try {
    for (GrainType const* const type : program_grain_types()) {
        state_types_of(*type); // Otherwise each step would parse the schemas again.
    }
    // An empty frame says that this process is ready for a request.
    while (send_frame(socket, "")) {
        std::optional<std::string> const frame = receive_frame(socket);
        if (!frame) {
            break;
        }
        StepRequest request;
        Snapshot snapshot;
        if (!decode_request(*frame, request, snapshot)) {
            eprintln("the program and janusc come from different versions of Janus");
            return 2;
        }
        auto const run = [&] {
            ::close(socket);
            return encode_result(run_step(request, snapshot, settings, options, jobs));
        };
        Duration const limit = max_time_per_step + max_time_per_row * std::ssize(snapshot.rows);
        send_frame(socket, result_of(run_forked(run, limit)));
    }
    return 0;
} catch (std::system_error const& error) {
    eprintln(error.what());
    return 2;
}

} // namespace janus::detail::rehearsal
