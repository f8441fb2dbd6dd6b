; For Neovim.

[
  (actor_body)
  (block)
  (case_list)
  (if_expression)
  (list_expression)
  (map_expression)
  (match_expression)
  (member_list)
  (receive_statement)
  (select_expression)
  (struct_expression)
  (supervisor_body)
] @fold
