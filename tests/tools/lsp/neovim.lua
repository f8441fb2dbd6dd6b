-- Finds, completes, fixes, renames and formats with Neovim's own commands, and saves the result.
-- It runs in Neovim 0.7 and later.

local function wait_for(what, condition)
  assert(vim.wait(60000, condition, 5), "gave up waiting for " .. what)
end

local function text_of(name)
  return table.concat(vim.api.nvim_buf_get_lines(vim.fn.bufnr(name), 0, -1, true), "\n")
end

local function wait_for_text(name, text)
  wait_for(text, function()
    return vim.fn.bufnr(name) > 0 and text_of(name):find(text, 1, true) ~= nil
  end)
end

local function wait_for_codes(codes)
  wait_for("the diagnostics " .. codes, function()
    local found = vim.tbl_map(function(one) return one.code end, vim.diagnostic.get(0))
    return table.concat(found, ",") == codes
  end)
end

local function move_to(pattern)
  assert(vim.fn.search(pattern, "cw") > 0, "the buffer lacks " .. pattern)
end

local function wait_for_line(name, text)
  wait_for("a jump to " .. text, function()
    return vim.fn.expand("%:t") == name and vim.fn.getline("."):find(text, 1, true) ~= nil
  end)
end

local function run()
  vim.fn.writefile({
    "message CounterMsg { Add { step: i64 }, Reset }",
    "",
    "grain Counter(name: String) implements CounterMsg do",
    "    var count: i64",
    "",
    "    receive do",
    "        | Add { step } => count += step",
    "    end",
    "end",
  }, "counter.jan")
  vim.fn.writefile({
    "import counter",
    "",
    "func main() do",
    '    let visits = Counter("é😀")',
    '    println("é😀"); visits.send(.Add { step: 1 })',
    "  println(  visit.is_alive( ) )",
    "end",
  }, "main.jan")

  local start = vim.lsp.start or vim.lsp.start_client
  vim.cmd("edit main.jan")
  local client = start({
    cmd = { vim.env.JANUSC, "lsp" },
    root_dir = vim.fn.getcwd(),
    flags = { debounce_text_changes = 0 },
  })
  local function attach() vim.lsp.buf_attach_client(0, client) end
  vim.api.nvim_create_autocmd("BufEnter", { pattern = "*.jan", callback = attach })
  attach()
  vim.ui.select = function(items, _, choose) choose(items[1], 1) end

  -- A misspelt name is reported, and its hint is a quick fix.
  wait_for_codes("S0001")
  move_to([[visit\.is_alive]])
  vim.lsp.buf.code_action()
  wait_for_text("main.jan", "visits.is_alive")
  wait_for_codes("")

  -- By default, Neovim gives up formatting after one second.
  if vim.lsp.buf.format then
    vim.lsp.buf.format({ timeout_ms = 60000 })
  else
    vim.lsp.buf.formatting_sync(nil, 60000)
  end
  wait_for_text("main.jan", "\n    println(visits.is_alive())\nend")

  -- Completion works in a line that ends at the dot.
  vim.fn.append(4, "    visits.send(.")
  local responses = vim.lsp.buf_request_sync(0, "textDocument/completion", {
    textDocument = { uri = vim.uri_from_bufnr(0) },
    position = { line = 4, character = 17 },
  }, 60000)
  local reset = responses[client].result.items[2]
  assert(reset.label == "Reset", vim.inspect(responses))
  vim.lsp.util.apply_text_edits({ reset.textEdit }, vim.fn.bufnr(), "utf-16")
  vim.fn.setline(5, vim.fn.getline(5) .. ")")
  wait_for_text("main.jan", "visits.send(.Reset)")

  -- Renaming changes a file that is not open yet, and keeps the message's former name.
  move_to([[\.\zsAdd]])
  vim.lsp.buf.rename("Raise")
  wait_for_text("main.jan", 'visits.send(.Raise { step: 1 })')
  wait_for_text("counter.jan", '@was("Add") Raise { step: i64 }')

  move_to([[Counter(]])
  vim.lsp.buf.definition()
  wait_for_line("counter.jan", "grain Counter")

  wait_for_codes("W0006")
  vim.lsp.buf.code_action()
  wait_for_text("counter.jan", "count += step\n        | Reset => todo()\n    end")
  wait_for_codes("")

  -- An arm leads to its sender, and the sender leads back.
  move_to([[| \zsReset]])
  vim.lsp.buf.implementation()
  wait_for_line("main.jan", "visits.send(.Reset)")
  vim.lsp.buf.implementation()
  wait_for_line("counter.jan", "| Reset")

  vim.cmd("silent wall")
end

local succeeded, problem = xpcall(run, debug.traceback)
if not succeeded then
  io.stderr:write(problem, "\n", text_of("%"), "\n", vim.inspect(vim.diagnostic.get()), "\n")
end
vim.cmd(succeeded and "qall!" or "cquit 1")
