-- A script for wrk that requests PREFIX followed by a random number from LOW to HIGH. With a BODY,
-- it posts. It prints the numbers of successful and of failed requests, and the seconds.
--   wrk -t 1 -s requests.lua URL -- PREFIX LOW HIGH [BODY]
function init(arguments)
    math.randomseed(os.time())
    local method = arguments[4] and "POST" or "GET"
    local template = wrk.format(method, arguments[1] .. "KEY", nil, arguments[4])
    before, after = template:match("(.-)KEY(.*)")
    low, high = tonumber(arguments[2]), tonumber(arguments[3])
end

function request() return before .. math.random(low, high) .. after end

function done(summary)
    local errors = summary.errors
    print("result", summary.requests - errors.status, errors.status + errors.read + errors.write,
        summary.duration / 1e6)
end
