vim.bo.commentstring = '// %s'
vim.bo.comments = ':///,://!,://'
vim.bo.expandtab = true
vim.bo.shiftwidth = 4

vim.treesitter.start()
vim.wo[0][0].foldexpr = 'v:lua.vim.treesitter.foldexpr()'

-- The indentation depends only on the previous line, because the syntax tree is incomplete while
-- a block still lacks its `end`.
function _G.janus_indent()
  local previous = vim.fn.prevnonblank(vim.v.lnum - 1)
  local code = vim.fn.getline(previous):gsub('"[^"]*"', '""'):gsub('//.*', '')
  local opens = vim.fn.match(code, [[\v(<(do|else)(\s*\|[^|]*\|)?|[([{])\s*$]]) >= 0
  local closes = vim.fn.match(vim.fn.getline(vim.v.lnum), [=[\v^\s*((end|else)>|[)}\]])]=]) >= 0
  local levels = (opens and 1 or 0) - (closes and 1 or 0)
  return math.max(vim.fn.indent(previous) + levels * vim.fn.shiftwidth(), 0)
end
vim.bo.indentexpr = 'v:lua.janus_indent()'
vim.bo.indentkeys = 'o,O,!^F,0),0],0},0=end,0=else'
