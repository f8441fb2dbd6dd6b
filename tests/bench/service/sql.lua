-- A script for wrk that gets random users. It prints the same figures as requests.lua.
function init() before, after = wrk.format("GET", "/users/KEY"):match("(.-)KEY(.*)") end

function request() return before .. math.random(100000) .. after end

function done(summary)
    local errors = summary.errors
    print("result", summary.requests - errors.status, errors.status + errors.read + errors.write,
        summary.duration / 1e6)
end
