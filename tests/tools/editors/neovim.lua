-- Checks the plugin in transpiler/tools/editors/neovim. The language server has its own tests.

local function wait_until(what, condition)
  assert(vim.wait(300000, condition), 'waited in vain for ' .. what)
end

local function expect(wanted, got)
  assert(vim.deep_equal(wanted, got), vim.inspect(got) .. ' instead of ' .. vim.inspect(wanted))
end

local function lines()
  return vim.api.nvim_buf_get_lines(0, 0, -1, false)
end

local function go_to(text)
  vim.fn.cursor(1, 1)
  assert(vim.fn.search('\\V' .. text, 'c') > 0, 'the file lacks ' .. text)
end

local function check_highlights()
  vim.treesitter.get_parser():parse()
  for text, capture in pairs({
    ['message'] = 'keyword.type',
    ['Account(owner'] = 'type',
    ['i64'] = 'type.builtin',
    ['settle(amount:'] = 'function',
    ['fee(amount)'] = 'function.method.call',
    ['Slowly { amount, note'] = 'constructor',
    ['tier\n'] = 'variable.member',
    ['"Ada"'] = 'string',
  }) do
    go_to((text:gsub('\n', '\\$')))
    local captures = vim.treesitter.get_captures_at_cursor()
    expect({ text, capture }, { text, captures[#captures] }) -- The last one wins.
  end
end

local function check_folds()
  vim.wo.foldmethod = 'expr'
  go_to('func settle')
  expect(vim.fn.line('.') + 5, vim.fn.foldclosedend('.'))
  vim.wo.foldenable = false
end

local function check_indentation()
  local formatted = lines()
  vim.cmd('silent %left | silent normal gg=G')
  expect(formatted, lines())
  vim.cmd('normal Gofunc f() do\rif true do\rf()\relse\rmissing()\rend\rend')
  expect(
    'func f() do\n    if true do\n        f()\n    else\n        missing()\n    end\nend',
    table.concat(lines(), '\n', #formatted + 1)
  )
end

local function check_server()
  wait_until('the error', function()
    return vim.inspect(vim.diagnostic.get(0)):find('undefined function `missing`')
  end)
  vim.cmd('edit!')
  local client = vim.lsp.get_clients({ name = 'janus' })[1]
  local document = { textDocument = vim.lsp.util.make_text_document_params() }
  local lenses = client:request_sync('textDocument/codeLens', document, 300000).result
  local run = vim.iter(lenses):find(function(lens) return lens.command.title == 'Run test' end)
  client:exec_cmd(run.command)
  wait_until('the test', function() return table.concat(lines(), '\n'):find('1 passed') end)
end

local passed, problem = pcall(function()
  vim.cmd('edit main.jan')
  expect('janus', vim.bo.filetype)
  check_highlights()
  check_folds()
  check_indentation()
  check_server()
end)
io.stdout:write((problem or 'all fine') .. '\n')
vim.cmd(passed and 'quitall!' or 'cquit')
