// Conducts `janusc test --upgrade-from`: it runs the two versions, and prints the progress and the
// report.

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <string_view>

#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "../commands.hpp"
#include "../schema_diff.hpp"
#include "../store_census.hpp"
#include "activation/grain_types.hpp"
#include "codec/change_log.hpp"
#include "codec/encoded_fields.hpp"
#include "rehearsal.hpp"
#include "seams/processes.hpp"
#include "seams/real_world.hpp"
#include "store/hashes.hpp"
#include "store/store_engine.hpp"

namespace janus::tool {

// -- running a version

// A process of one version that forks itself for each step, because loading a program takes longer
// than most steps. It ends when its socket is closed.
class StepServer {
public:
    explicit StepServer(Version const& version)
    {
        std::array<int, 2> ends{};
        if (::socketpair(AF_UNIX, SOCK_STREAM, 0, ends.data()) != 0) {
            throw std::system_error(errno, std::generic_category(), "socketpair");
        }
        socket_ = ends[0];
        ::fcntl(socket_, F_SETFD, FD_CLOEXEC);
        std::vector<std::string> words{"--sim", "--rehearsal-step", std::to_string(ends[1])};
        words.insert(words.end(), version.arguments.begin(), version.arguments.end());
        std::filesystem::current_path(version.folder);
        ::setenv("LD_BIND_NOW", "1", 1); // Otherwise each step would look up its functions again.
        detail::ProcessPipe output;
        process_ = detail::start_process(version.program, words, {nullptr, output, output});
        output_ = output.release(0);
        ::close(ends[1]);
    }

    ~StepServer()
    {
        ::close(socket_);
        ::close(output_);
        ::waitpid(process_, nullptr, 0);
    }

    StepServer(StepServer const&) = delete;
    StepServer& operator=(StepServer const&) = delete;

    // Returns the reply, or nothing if the server has ended. Appends its output to `printed`.
    std::optional<std::string> exchange(std::string_view request, std::string& printed)
    {
        // The server may fill the pipe before it reads the request, and a step before it replies.
        wait_for_socket(printed);
        if (!receive_frame(socket_) || !send_frame(socket_, request)) {
            return std::nullopt;
        }
        wait_for_socket(printed);
        return receive_frame(socket_);
    }

private:
    // Collects the output until the socket is readable.
    void wait_for_socket(std::string& printed)
    {
        std::array<pollfd, 2> watched{{{socket_, POLLIN, 0}, {output_, POLLIN, 0}}};
        std::array<char, 4'096> buffer{};
        while (watched[0].revents == 0) {
            ::poll(watched.data(), watched.size(), -1);
            ssize_t count = 0;
            while ((count = ::read(output_, buffer.data(), buffer.size())) > 0) {
                printed.append(buffer.data(), static_cast<std::size_t>(count));
            }
            if (count == 0) {
                watched[1].fd = -1;
            }
        }
    }

    int socket_ = -1;
    int output_ = -1; // does not block
    int process_ = 0;
};

StepResult Version::run(StepRequest const& request, Snapshot const& snapshot) const
{
    if (server == nullptr) {
        server = std::make_shared<StepServer>(*this);
    }
    std::string printed;
    auto const reply = server->exchange(encode_request(request, snapshot), printed);
    printed.erase(printed.find_last_not_of('\n') + 1);
    StepResult result;
    if (!reply || !decode_result(*reply, result)) {
        throw Problem(fmt::format("{} cannot be rehearsed: {}", title(),
                                  printed.empty() ? "its process has ended early" : printed));
    }
    if (!result.defects.empty() && result.defects[0].kind == DefectKind::ended_process) {
        Defect& defect = result.defects[0];
        defect.text = fmt::format("in {}, {}{}{}", title(), defect.text,
                                  printed.empty() ? "" : "\n", printed);
        throw StepEnded{defect};
    }
    return result;
}

// All instances of a generic grain share one schema.
Schema const* Version::schema_of(std::string_view type) const
{
    type = type.substr(0, type.find('['));
    auto const found = std::ranges::find(schemas, type, &Schema::name);
    return found == schemas.end() ? nullptr : &*found;
}

// -- progress

namespace {

constexpr Duration progress_line_interval = seconds(10);
// A line that wraps could not be erased.
constexpr std::size_t max_progress_text = 70;

bool can_rewrite_line()
{
    char const* const terminal = std::getenv("TERM");
    return ::isatty(STDERR_FILENO) != 0 &&
           (terminal == nullptr || std::string_view(terminal) != "dumb");
}

} // namespace

RehearsalProgress::RehearsalProgress() : is_terminal_(can_rewrite_line()) {}

void RehearsalProgress::show(std::string const& text)
{
    if (is_terminal_) {
        erase();
        std::cerr << "janusc: " + text.substr(0, max_progress_text) << std::flush;
    } else if (Duration const now = nanoseconds(detail::RealClock().boot_nanoseconds());
               now >= next_line_at_) {
        std::cerr << "janusc: " + text + '\n';
        next_line_at_ = now + progress_line_interval;
    }
}

void RehearsalProgress::erase() const
{
    if (is_terminal_) {
        std::cerr << "\r\x1b[K" << std::flush;
    }
}

// -- the report

namespace {

std::string_view advice_for_upgrade(DefectKind kind)
{
    switch (kind) {
    case DefectKind::failed_test:
        return "`janusc test --sim` shows the events before the failure";
    case DefectKind::ended_process:
        return "look for an endless loop, `exit` or C++ code in the grains' hooks and handlers";
    case DefectKind::schema:
        return "`janusc schema diff` lists all differences between the versions";
    case DefectKind::unreadable_grain:
        return "keep the stored type, or raise @revision and write a `migrate` for every value";
    case DefectKind::missing_grain:
        return "keep the type of the key, and mark a renamed grain with @name(\"its stored name\")";
    case DefectKind::lost_value:
        return "keep the field, or mark its new name with @was(\"the old name\")";
    case DefectKind::changed_value:
        return "keep the field's type and default, or convert it in a `migrate`";
    case DefectKind::crash:
        return "the new code must cope with the state and the posts that the old version stores";
    case DefectKind::unreadable_post:
        return "keep the receiver's @name, mark a renamed case with @was, give new fields defaults";
    case DefectKind::stranded_post:
        return "keep the sender and the receiver working until `janusc state outbox ls` is empty";
    case DefectKind::returned_post:
    case DefectKind::dead_post:
        return "keep the handler and `on_returned` for one more release after the last such post";
    case DefectKind::repeated_post:
        return "keep the stored names of the sender and the receiver with @name";
    case DefectKind::changed_effect:
        return "pending posts have the old meaning, so add a new case for the new one";
    case DefectKind::stuck_reminder:
    case DefectKind::idle_reminder:
        return "keep handling the reminder in `on_reminder`, under the name that is stored";
    case DefectKind::refused_change:
        return "keep the field, or raise @revision and drop it in a `migrate`";
    case DefectKind::refused_call:
        return "release the field with a constant default first, and set it in the next release";
    case DefectKind::stranded_workflow:
        return "`janusc schema diff` says how to keep the step or the variable";
    case DefectKind::stuck_workflow:
        return "the code after each step must cope with the variables that the old version has set";
    case DefectKind::changed_outcome:
        return "change the code before a step and the code after it in separate releases";
    case DefectKind::duplicate_value:
        return "no grain can set the field until you have changed or erased the duplicates";
    case DefectKind::forgotten_key:
        return "a client's retry must be the same message; add a case instead of changing this one";
    }
    return {};
}

std::string_view advice_for_rollback(DefectKind kind)
{
    switch (kind) {
    case DefectKind::missing_grain:
    case DefectKind::repeated_post:
        return "rename a grain with @name(\"its stored name\"), so that both versions use one row";
    case DefectKind::lost_value:
    case DefectKind::changed_value:
        return "give a field a new name when its meaning changes; keep a renamed grain's @name";
    case DefectKind::ended_process:
    case DefectKind::changed_outcome:
    case DefectKind::duplicate_value:
    case DefectKind::refused_call:
        return advice_for_upgrade(kind);
    case DefectKind::refused_change:
        return "keep the new data in a new variable, or roll back to a version that declares it";
    default:
        return "first release a version that understands the new data without writing it";
    }
}

} // namespace

bool Report::Finding::is_refusal() const
{
    using enum DefectKind;
    return direction == Direction::rollback &&
           (first.kind == unreadable_grain || first.kind == unreadable_post ||
            first.kind == stranded_post || first.kind == stuck_reminder ||
            first.kind == forgotten_key || first.kind == stuck_workflow ||
            first.kind == refused_change || first.kind == refused_call);
}

bool Report::add(Direction direction, Defect const& defect, std::string const& origin)
{
    auto same = std::ranges::find_if(findings_, [&](Finding const& one) {
        return one.direction == direction && one.first.kind == defect.kind &&
               one.first.place == defect.place;
    });
    if (same == findings_.end()) {
        same = findings_.insert(same, {direction, defect, origin});
    }
    if (same->origin == origin) {
        ++same->count;
    }
    return !is_accepted(*same);
}

void Report::note(std::string const& subject, std::string text)
{
    notes_.try_emplace(subject, std::move(text));
}

bool Report::has_finding_at(std::string const& place) const
{
    return std::ranges::any_of(findings_, [&](Finding const& one) {
        return one.first.place == place && one.direction == Direction::upgrade;
    });
}

bool Report::is_accepted(Finding const& finding) const
{
    // To accept the review of a step is not to accept that a rollback stops there.
    bool const stops_workflow =
        finding.is_refusal() && std::ranges::any_of(findings_, [&](Finding const& other) {
            return !other.first.workflow.empty() && other.first.place == finding.first.place;
        });
    return std::ranges::any_of(accepted_, [&](std::string const& word) {
        if (word == no_rollback_word) {
            return finding.is_refusal();
        }
        return !stops_workflow && !word.empty() &&
               (word == finding.first.place || word == finding.first.workflow);
    });
}

bool Report::fails_upgrade() const
{
    return std::ranges::any_of(findings_, [&](Finding const& one) {
        return one.direction == Direction::upgrade && !is_accepted(one);
    });
}

void Report::print(Finding const& finding) const
{
    Defect const& defect = finding.first;
    bool const is_upgrade = finding.direction == Direction::upgrade;
    std::cout << fmt::format(
        "{}  {}: {}{}\n", is_accepted(finding) ? "accepted" : "FAIL",
        is_upgrade             ? "upgrade"
        : finding.is_refusal() ? "no rollback"
                               : "rollback",
        defect.text, finding.count > 1 ? fmt::format(" (and {} more)", finding.count - 1) : "");
    if (is_accepted(finding)) {
        return;
    }
    std::cout << fmt::format("    found {}\n    help: {}\n", finding.origin,
                             is_upgrade ? advice_for_upgrade(defect.kind)
                                        : advice_for_rollback(defect.kind));
    if (finding.is_refusal()) {
        std::cout << "    if you will not roll back: --accept " << no_rollback_word << '\n';
    } else if (!defect.place.empty()) {
        std::cout << fmt::format("    if this is intended: --accept {0}{1}{0}\n",
                                 defect.place.find_first_of("[ ") == std::string::npos ? "" : "'",
                                 defect.place);
    }
}

std::string_view Report::verdict() const
{
    if (fails_upgrade()) {
        return "the upgrade is not safe";
    }
    if (std::ranges::any_of(findings_, [&](Finding const& one) {
            return !is_accepted(one) && !one.is_refusal();
        })) {
        return "the upgrade passed, but a rollback would do damage";
    }
    if (std::ranges::any_of(findings_, &Finding::is_refusal)) {
        return "the upgrade passed, but the old version refuses what the new one stores";
    }
    return findings_.empty() ? "the upgrade and the rollback passed"
                             : "the upgrade and the rollback passed, except for what you accept";
}

// While the upgrade fails, the defects of the rollback are mostly its mirror images.
int Report::print() const
{
    for (auto const& entry : notes_) {
        std::cout << "note  " << entry.second << '\n';
    }
    for (Finding const& finding : findings_) {
        if (finding.direction == Direction::upgrade || !fails_upgrade()) {
            print(finding);
        }
    }
    std::cout << fmt::format("handovers: {}, grains: {}, pending posts: {}, reminders: {}, calls "
                             "with a key: {}, outcomes of workflows: {}\n{}\n",
                             totals.handovers, totals.grains, totals.posts, totals.reminders,
                             totals.calls, totals.outcomes, verdict());
    auto const passes = [this](Finding const& one) { return is_accepted(one); };
    return std::ranges::all_of(findings_, passes) ? 0 : 1;
}

// -- the rehearsal

namespace {

struct RehearsalPlan {
    std::vector<std::string> accepted;
    std::string filter;
    std::uint64_t seeds = 20; // A seed costs about thirty processes for each test.
    std::optional<std::uint64_t> only_seed;
    std::vector<std::string> program_arguments;
};

std::uint64_t positive_number(std::string const& option, std::string const& digits)
{
    std::uint64_t number = 0;
    char const* const end = digits.data() + digits.size();
    if (std::from_chars(digits.data(), end, number).ptr != end || number == 0) {
        throw Problem(fmt::format("{}: '{}' is not a positive number", option, digits));
    }
    return number;
}

RehearsalPlan read_plan(std::span<std::string const> words)
{
    RehearsalPlan plan;
    for (; words.size() > 2 && words[0] != "--"; words = words.subspan(2)) {
        if (words[0] == "--accept") {
            plan.accepted.push_back(words[1]);
        } else if (words[0] == "--filter") {
            plan.filter = words[1];
        } else if (words[0] == "--seeds") {
            plan.seeds = positive_number(words[0], words[1]);
        } else if (words[0] == "--seed") {
            plan.only_seed = positive_number(words[0], words[1]);
        } else {
            plan.program_arguments.insert(plan.program_arguments.end(), {words[0], words[1]});
        }
    }
    plan.program_arguments.insert(plan.program_arguments.end(), words.begin() + 1, words.end());
    return plan;
}

json::array read_schemas(std::string const& path)
{
    std::ifstream file(path);
    return parse(std::string(std::istreambuf_iterator<char>(file), {})).as_array();
}

// Two programs may have a type of the same name, but then hardly with the same fields.
bool is_row_of(Version const& version, Rows::value_type const& row)
{
    Schema const* const schema = version.schema_of(row.first.type);
    if (schema == nullptr) {
        return false;
    }
    Layout const layout = schema->state();
    Type const state = layout;
    for (detail::FieldCursor fields(row.second.bytes); auto const field = fields.next();) {
        if (state.has_member(field->tag)) {
            return true;
        }
    }
    return state.members().empty() || row.second.revision < schema->revision();
}

// Copies both ends of each table, which programs read most, because every step of the rehearsal
// gets a copy of the whole snapshot. Returns the number of tables that it has not copied whole.
std::size_t copy_entries(std::string const& address, Snapshot& snapshot)
{
    constexpr std::size_t entries_per_end = 1'000;
    constexpr std::size_t overhead = 128; // the memory of an entry besides its bytes
    constexpr std::size_t max_bytes = std::size_t{64} << 20;
    std::optional<OpenStore> store;
    std::size_t bytes = 0;
    auto const try_copy_all = [&](detail::EntryQuery const& query) {
        if (bytes >= max_bytes) {
            return false;
        }
        if (!store) {
            store.emplace(address, OpenStore::Access::read);
        }
        detail::EntryPage page = store->read_entries(query).get();
        if (page.status != StoreStatus::done) {
            throw Problem(page.failure.text);
        }
        bool has_overlap = false;
        for (auto& [key, value] : page.entries) {
            bytes += key.size() + value.size() + overhead;
            auto& entries = snapshot.tables[query.grain][query.table];
            has_overlap |= !entries.emplace(std::move(key), std::move(value)).second;
        }
        return has_overlap || !page.is_full;
    };
    std::size_t incomplete = 0;
    for (auto const& [key, row] : snapshot.rows) {
        Layout const state =
            Layout::decode(detail::layout_in_trailer(row.bytes)).value_or(Layout());
        for (Member const& field : Type(state).members()) {
            if (Type(state, field.type).form() == Form::table &&
                !try_copy_all({key, field.tag, {}, /*is_descending=*/true, entries_per_end}) &&
                !try_copy_all({key, field.tag, {}, /*is_descending=*/false, entries_per_end})) {
                ++incomplete;
            }
        }
    }
    return incomplete;
}

Snapshot read_real_store(std::string const& address, Report& report)
{
    auto const [engine, location] = detail::parse_store_address(address);
    if (engine.export_rows == nullptr) {
        throw Problem(fmt::format("a store of the kind '{}' cannot be rehearsed; name a file or "
                                  "postgresql://…, or leave out --store",
                                  engine.name));
    }
    Snapshot snapshot;
    engine.export_rows(location, [&](StoreKey const& key, StoreRow row) {
        snapshot.time_ms = std::max(snapshot.time_ms, row.stored_at.millis());
        snapshot.rows.emplace(key, std::move(row));
    });
    if (std::size_t const incomplete = copy_entries(address, snapshot); incomplete != 0) {
        report.note("tables", fmt::format("only a part of the entries was rehearsed for {} of the "
                                          "real store's tables, because of their size",
                                          incomplete));
    }
    return snapshot;
}

std::vector<std::string> with_full_names(std::vector<std::string> places, json::array const& older,
                                         json::array const& newer)
{
    FullNames types = type_names_in(older);
    types.merge(type_names_in(newer));
    for (std::string& place : places) {
        place = full_place_of(types, place);
    }
    return places;
}

// One rehearsal, which compares the schemas and hands over a store and the tests.
class Rehearsal {
public:
    // The words begin with FOLDER PROGRAM SCHEMAS for the old version, and then for the new one.
    explicit Rehearsal(std::span<std::string const> words)
        : plan_(read_plan(words.subspan(6))),
          old_{/*is_new=*/false, words[0], words[1], plan_.program_arguments},
          new_{/*is_new=*/true, words[3], words[4], plan_.program_arguments},
          older_(read_schemas(words[2])), newer_(read_schemas(words[5])),
          report_(with_full_names(plan_.accepted, older_, newer_))
    {
        for (json::value const& facts : newer_) {
            new_.schemas.push_back({facts});
        }
        for (json::value const& facts : older_) {
            Schema& schema = old_.schemas.emplace_back(Schema{facts});
            if (Schema const* const later = new_.schema_of(schema.name())) {
                schema.add_secrets_of(*later);
            }
        }
    }

    int run(std::string const& store)
    {
        if (!store.empty()) {
            progress_.show("rehearsing the real store");
            rehearse_store(read_real_store(store, report_));
        }
        std::vector<RehearsedTest> const tests = list_tests();
        rehearse_tests(tests);
        compare_outcomes(old_, new_, tests, report_, progress_);
        progress_.erase();
        if (!report_.fails_upgrade()) {
            note_unseen_types();
        }
        report_schema_differences();
        if (report_.totals.handovers == 0 && !report_.fails_upgrade() &&
            std::ranges::any_of(old_.schemas, &Schema::stores)) {
            throw Problem("nothing was rehearsed, because no selected test stores a grain; write "
                          "such a test, or name a store with --store");
        }
        return report_.print();
    }

private:
    // Returns the workflow that has a step with this place, or an empty string.
    std::string workflow_of_step(std::string const& place) const
    {
        for (Version const* const version : {&old_, &new_}) {
            for (Schema const& schema : version->schemas) {
                if (std::ranges::any_of(steps_of(schema), [&](std::string const& step) {
                        return place == schema.name() + '.' + step;
                    })) {
                    return schema.name();
                }
            }
        }
        return {};
    }

    void report_schema_differences()
    {
        std::string const origin = "by comparing the schemas";
        for (Difference const& one : differences(older_, newer_, census_ ? &*census_ : nullptr)) {
            std::string const text = one.place + ": " + one.text;
            if (one.loses_data && !report_.has_finding_at(one.place)) {
                // To accept a workflow as a whole covers its reviews, but not its refusals.
                std::string const workflow = one.needs_review ? workflow_of_step(one.place) : "";
                report_.add(Direction::upgrade, {DefectKind::schema, one.place, text, "", workflow},
                            origin);
            } else if (one.refusal == Difference::Refusal::expected) {
                report_.add(Direction::rollback, {DefectKind::refused_change, one.place, text},
                            origin);
            } else if (report_.set_fields.contains(one.required_field)) {
                report_.add(Direction::rollback,
                            {DefectKind::refused_call, one.place,
                             fmt::format("the new version sets `{}`, so calls can fail during a "
                                         "rolling upgrade and after a rollback. {}",
                                         one.required_field, text)},
                            report_.set_fields.at(one.required_field));
            } else if (one.refusal == Difference::Refusal::possible) {
                report_.note(one.place, text);
            }
        }
    }

    // Checks that the real store belongs to this program, and hands it over and back. Then it
    // counts the rows for the comparison of the schemas.
    void rehearse_store(Snapshot const& snapshot)
    {
        std::set<std::string> own;
        std::set<std::string> foreign;
        for (auto const& row : snapshot.rows) {
            if (is_grain_row(row) && !own.contains(row.first.type)) {
                (is_row_of(old_, row) || is_row_of(new_, row) ? own : foreign)
                    .insert(row.first.type);
            }
        }
        std::erase_if(foreign, [&](std::string const& type) { return own.contains(type); });
        std::string const unknown =
            fmt::format("neither version knows the store's grains of {}", fmt::join(foreign, ", "));
        if (own.empty() && !foreign.empty()) {
            throw Problem(fmt::format("the store belongs to another program: {}. It was not "
                                      "changed; check --store",
                                      unknown));
        }
        if (own.empty() || !foreign.empty()) {
            report_.note("store", own.empty() ? "the store has no grains" : unknown);
        }
        hand_over_and_back({old_, new_, snapshot, 1, "in the real store"});
        census_.emplace(newer_);
        for (auto const& row : snapshot.rows) {
            StoreRow folded = row.second;
            if (row.first.type == detail::schema_type ||
                (is_grain_row(row) &&
                 detail::fold_changes(folded.bytes, &folded.layout) != detail::Folded::damaged)) {
                census_->add(row.first.type, folded);
            }
        }
        for (Schema const& schema : old_.schemas) {
            if (schema.is_workflow() && !census_->instances_of(schema).empty()) {
                report_.note("store " + schema.name(),
                             fmt::format("the outcomes of the running instances of {} in the real "
                                         "store could not be compared, because their past and "
                                         "future messages are unknown",
                                         schema.name()));
            }
        }
    }

    std::vector<RehearsedTest> list_tests() const
    {
        std::vector<RehearsedTest> tests;
        for (Version const* const version : {&old_, &new_}) {
            std::vector<std::string> const titles = version->run({Step::list}).tests;
            for (std::size_t index = 0; index < titles.size(); ++index) {
                if (titles[index].find(plan_.filter) != std::string::npos) {
                    tests.push_back({version, index, titles[index]});
                }
            }
        }
        return tests;
    }

    void rehearse_tests(std::vector<RehearsedTest> tests)
    {
        std::uint64_t const seeds = plan_.only_seed ? 1 : plan_.seeds;
        for (std::uint64_t done = 0; done < seeds; ++done) {
            for (auto test = tests.begin(); test != tests.end() && !report_.fails_upgrade();) {
                progress_.show(
                    fmt::format("seed {} of {} in \"{}\"", done + 1, seeds, test->title));
                bool const stores = rehearse_test(*test, plan_.only_seed.value_or(done + 1));
                test = stores ? test + 1 : tests.erase(test);
            }
        }
    }

    // Returns false if the test is of no use, because it stores nothing or ends its process.
    bool rehearse_test(RehearsedTest const& test, std::uint64_t seed)
    {
        Version const& writer = *test.version;
        std::string const origin =
            fmt::format("with --seed {} in {}'s test \"{}\"", seed, writer.title(), test.title);
        StepResult recorded;
        try {
            recorded = writer.run({Step::record, seed, test.index});
        } catch (StepEnded const& ended) {
            recorded.defects = {ended.defect};
        }
        // A release may fix a test, and the `main` of a service never ends by itself.
        for (Defect const& defect : recorded.defects) {
            if (writer.is_new && test.title != "main") {
                report_.add(Direction::upgrade, defect, origin);
            } else {
                report_.note(test.title, fmt::format("in {}, {}", writer.title(), defect.text));
            }
        }
        Rows const& rows = recorded.snapshot.rows;
        if (std::ranges::any_of(rows, is_grain_row)) {
            hand_over_and_back(
                {writer, writer.is_new ? old_ : new_, recorded.snapshot, seed, origin});
        }
        return std::ranges::any_of(rows, [](auto const& row) {
            return row.second.etag != 0 && !row.first.type.starts_with('@');
        });
    }

    void hand_over_and_back(Handover const& first)
    {
        for (auto const& row : first.snapshot.rows) {
            if (first.to.is_new && is_grain_row(row)) {
                seen_types_.insert(old_.schema_of(row.first.type));
            }
        }
        if (std::optional<Snapshot> const left = hand_over(first, report_)) {
            std::string const origin =
                first.origin + (first.to.is_new ? ", after an upgrade" : ", after a rollback");
            hand_over({first.to, first.from, *left, first.seed, origin}, report_);
        }
    }

    void note_unseen_types()
    {
        for (Schema const& schema : old_.schemas) {
            if (schema.stores() && !seen_types_.contains(&schema)) {
                report_.note(schema.name(),
                             fmt::format("no test of the old version has stored a {}, so only its "
                                         "schemas were compared",
                                         schema.name()));
            }
        }
    }

    RehearsalPlan const plan_;
    Version old_;
    Version new_;
    json::array const older_;
    json::array const newer_;
    Report report_;
    RehearsalProgress progress_;
    std::optional<StoreCensus> census_;  // of the real store
    std::set<Schema const*> seen_types_; // those of the old version that were handed over
};

} // namespace

int rehearse(std::span<std::string const> words)
{
    char const* const named = std::getenv("JANUS_STORE");
    std::string const store = named != nullptr ? named : "";
    ::setenv("JANUS_STORE", "memory", 1); // The programs never learn where the real store is.
    return Rehearsal(words).run(store);
}

} // namespace janus::tool
