-- A script for wrk in which each thread is one client of a counter. It prints the calls that have
-- succeeded and failed, and the seconds. Its arguments are `api` or `hand`, the number of counters,
-- and a number that rises with each run.
local threads = 0

function setup(thread)
    threads = threads + 1
    thread:set("client", threads)
end

function init(arguments)
    local route, counters, run = arguments[1], tonumber(arguments[2]), tonumber(arguments[3])
    local headers = {["Content-Type"] = "application/json", Authorization = "Bearer " .. client}
    if route == "api" then
        headers["Janus-Client"] = "client-" .. client
        headers["Janus-Sequence"] = "NUMBER"
    else
        headers["Idempotency-Key"] = "client-" .. client .. "-NUMBER"
    end
    local name = counters == 1 and "only" or route .. run .. "-" .. client % counters
    local path = "/" .. route .. "/Counter/" .. name .. "/Add"
    before, after = wrk.format("POST", path, headers, '{"amount":1}'):match("(.-)NUMBER(.*)")
    number = run * 1e8
end

function request()
    number = number + 1
    return before .. string.format("%d", number) .. after
end

function done(summary)
    local errors = summary.errors
    print("result", summary.requests - errors.status, errors.status + errors.read + errors.write,
        summary.duration / 1e6)
end
