#include "emit/runtime_headers.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <set>

#include <fmt/format.h>

namespace janus::emit {
namespace {

/// A header and the names in `janus::` that it declares. Each name has a space on both sides, and a
/// trailing `*` matches any suffix.
struct Header {
    std::string_view path;
    std::string_view names;
};

// tests/cmake/headers.sh checks that these are the right ones, and that core.hpp has the others.
constexpr std::array headers{
    Header{"calendar.hpp", " calendar_next "},
    Header{"cancel_token.hpp", " CancelToken CancellationError "},
    Header{"channel.hpp", " Channel ChannelError channel_closed "},
    Header{"cluster.hpp", " cluster ClusterEvent "},
    Header{"context.hpp", " CapabilityError Context "},
    Header{"detail/codec/stored_field.hpp", " local_field secret_field stored_field "},
    Header{"detail/files/c_style.hpp",
           " fs_* str_* string_* time_sleep_* vector_* with_length with_lengths "},
    Header{"detail/message/module_variables.hpp", " ModuleVariables node_local "},
    Header{"detail/message/run_strip.hpp", " hoist hoist_row loop_counter promote run_strip "},
    Header{"detail/message/strips.hpp", " Strips endless outlined "},
    Header{"detail/task/as_task.hpp", " as_task "},
    Header{"detail/task/bind_coroutine.hpp", " bind_coroutine "},
    Header{"detail/wire/error_codec.hpp", " error_codec "},
    Header{"detail/wire/wire_message.hpp", " wire_message "},
    Header{"encoding.hpp", " DecodeError Url base64_* crypto_* date_* hex_* url_* uuid_* "},
    Header{"files.hpp", " Allocator Arena File IoError ProcessOutput append_file create_directory "
                        "file_exists file_size is_directory is_file list_directory next_line "
                        "open_file read_file* remove_file rename_file run write_file* "},
    Header{"grain.hpp",
           " Cache DeactivationReason OldState Persist Unknown activate deactivate grain "
           "GrainSchema grain_* key_in_namespace state_unchanged "},
    Header{"grain_ref.hpp", " GrainRef post_id "},
    Header{"grain_view.hpp", " ColumnRole ColumnType GrainView ViewColumn "},
    Header{"group.hpp", " Group GroupEvent "},
    Header{"http.hpp", " Handling Http* http_* "},
    Header{"json.hpp", " Json* json_parse json_pretty json_stringify to_json "},
    Header{"json_decode.hpp", " json_decode "},
    Header{"keyed_ask.hpp", " ask_with_key "},
    Header{"metrics.hpp", " metrics "},
    Header{"net.hpp", " Net* net_* "},
    Header{"nursery.hpp", " Nursery* SpawnedTask open_nursery spawn_sharing_task spawn_task "},
    Header{"os_process.hpp", " OsOutput OsProcess os_process "},
    Header{"priority_queue.hpp", " PriorityQueue "},
    Header{"program.hpp", " NotSimulable first_value run_program "},
    Header{"query.hpp", " Query grain_query "},
    Header{"registry.hpp", " DelayedMessage cancel demonitor link monitor register_name send_after "
                           "trap_exits unlink unregister_name whereis "},
    Header{"remote.hpp", " NodeChoice child_on pool_on spawn_on start_child_on "},
    Header{"select.hpp", " Selecting "},
    Header{"serialized.hpp", " Serialized "},
    Header{"settings.hpp", " DeclaredSettings settings "},
    Header{"sim.hpp", " sim_* "},
    Header{"sorted_map.hpp", " SortedMap "},
    Header{"supervisor.hpp", " AutoShutdown Backoff ChildSpec ChildStatus Intensity Restart "
                             "Shutdown Strategy Supervisor SupervisorRef child pool start "},
    Header{"testing.hpp", " RegisteredTests comparison_failed run_tests test_case "},
    Header{"values/characters.hpp", " characters "},
    Header{"values/fused.hpp", " fused "},
    Header{"values/header_lines.hpp", " HeaderLines "},
    Header{"values/hoisted.hpp", " Hoisted versioned "},
    Header{"values/indexed.hpp", " backwards enumerated zipped "},
    Header{"values/loan.hpp", " CopiedLoan Loan Reference place_of "},
    Header{"values/numeric.hpp", " checked numeric saturating "},
    Header{"values/trait_objects.hpp", " LentObject changeable_dyn separated "},
    Header{"values/type_spelling.hpp", " generic_name "},
};

bool has(Header const& header, std::string_view name)
{
    std::string_view names = header.names.substr(1);
    while (!names.empty()) {
        std::string_view known = names.substr(0, names.find(' '));
        names.remove_prefix(known.size() + 1);
        if (known == name ||
            (known.back() == '*' && name.starts_with(known.substr(0, known.size() - 1)))) {
            return true;
        }
    }
    return false;
}

/// Returns the identifier after each `janus::`.
std::set<std::string_view> names_in(std::string_view text)
{
    constexpr std::string_view scope = "janus::";
    std::set<std::string_view> names;
    for (std::size_t at = text.find(scope); at != text.npos; at = text.find(scope, at)) {
        at += scope.size();
        std::size_t end = at;
        while (end < text.size() &&
               (std::isalnum(static_cast<unsigned char>(text[end])) || text[end] == '_')) {
            ++end;
        }
        names.insert(text.substr(at, end - at));
    }
    return names;
}

} // namespace

std::string runtime_includes(std::string_view text, std::string_view included)
{
    std::set<std::string_view> const names = names_in(text);
    std::string lines;
    for (Header const& header : headers) {
        std::string const line = fmt::format("#include <janus/{}>\n", header.path);
        if (included.find(line) == included.npos &&
            std::any_of(names.begin(), names.end(),
                        [&](std::string_view name) { return has(header, name); })) {
            lines += line;
        }
    }
    return lines;
}

} // namespace janus::emit
