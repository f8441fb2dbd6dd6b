-- Runs the command of a code lens, such as "Run test", in a terminal.
local function run_lens(command)
  local job = command.arguments[1]
  vim.cmd('silent! wall | botright new')
  vim.fn.jobstart({ job.program, unpack(job.args) }, { cwd = job.cwd, term = true })
end

return {
  cmd = { 'janusc', 'lsp' },
  filetypes = { 'janus' },
  root_markers = { 'janus.toml', '.git' },
  commands = {
    ['janus.run'] = run_lens,
    ['janus.runTest'] = run_lens,
    ['janus.simulateTest'] = run_lens,
  },
}
