#include "lowering/spelling/runtime_calls.hpp"

#include <unordered_set>

namespace janus::lowering {

bool is_called_by_runtime(std::string_view name)
{
    // clang-format off
    static std::unordered_set<std::string_view> const names{
        "add_element", "append_fixed", "append_varint", "base64_encode", "begin_sending",
        "bounded_time", "call_hook", "case_key", "case_name", "cell_of_kind", "comes_before",
        "drop_owner", "encode_key", "encode_outcome", "encoded_key", "enum_bits", "enum_name",
        "error_name", "exit_code_of", "fail_replies", "field_tag", "find_grain", "flag_bits",
        "flags_and", "flags_has", "flags_or", "footprint", "for_each_field", "for_each_sql_column",
        "free_block", "free_value", "get_if", "grain", "grain_address", "has_default",
        "has_no_empty_box", "hash_of", "http_response", "id_of_grain", "insertion_sort",
        "is_case_listed", "iter_from", "iter_move", "iter_swap", "iterations_of", "json_name",
        "json_stringify", "list_of", "make_case", "make_case_at", "make_element", "make_envelope",
        "make_grain_guard", "make_guard_of", "make_supervisor_body", "masked_key_text",
        "merge_sort", "name_in_protocol", "new_actor_body", "number_of_case", "open_envelope",
        "outcome_of", "outcome_of_task", "payload_of", "print_int", "println", "random_int",
        "ready_outcome", "run_function", "run_hook", "run_on", "run_task", "serialize",
        "short_name", "shorten_key_text", "show_case", "show_fields", "show_parts", "show_tuple",
        "some", "spawn_blocking", "start_function", "start_task", "static_kind", "swap",
        "table_begin", "table_end", "take_one_of", "to_text", "unhandled", "value_of", "visit_case",
        "wait_for_main", "wait_with", "weight_of_bytes", "write_api", "write_api_delta",
        "write_arguments", "write_bytes", "write_char", "write_elements", "write_enum",
        "write_fields", "write_flags", "write_float", "write_generic", "write_json",
        "write_json_duration", "write_json_elements", "write_json_enum", "write_json_fields",
        "write_json_float", "write_json_integer", "write_json_map", "write_json_text",
        "write_json_timestamp", "write_map", "write_number", "write_quoted", "write_record",
        "write_result", "write_signed", "write_spelled_list", "write_sum", "write_text",
        "write_tuple", "write_unsigned",
    };
    // clang-format on
    return names.contains(name);
}

} // namespace janus::lowering
