#include "program/job_runner.hpp"

#include <janus/error.hpp>
#include <janus/program.hpp>

#include "values/assertion.hpp"

namespace janus::detail {

namespace {

std::unique_ptr<JobRunner> (*job_runner_factory)() = nullptr;

} // namespace

ProgramJob main_job(std::function<std::int64_t(ActorSystem&)> main)
{
    return {"main", "main", [main = std::move(main)](ActorSystem& system) {
                std::int64_t const code = main(system);
                if (code != 0) {
                    throw EscapedError(Error(String("exit_code_" + std::to_string(code))));
                }
            }};
}

void set_job_runner(std::unique_ptr<JobRunner> (*make)())
{
    JANUS_ASSERT(job_runner_factory == nullptr);
    job_runner_factory = make;
}

std::unique_ptr<JobRunner> make_job_runner()
{
    return job_runner_factory != nullptr ? job_runner_factory() : nullptr;
}

} // namespace janus::detail
