-- A script for wrk that posts to /C/KEY/OPERATION with random keys. Thread N connects to the Nth
-- port. It prints the number of successful requests and the number of failed ones.
--   PORTS="PORT..." wrk -s requests.lua URL -- OPERATION KEYS
local ports = {}
for port in os.getenv("PORTS"):gmatch("%d+") do table.insert(ports, port) end

local threads = 0
function setup(thread)
    threads = threads + 1
    thread.addr = wrk.lookup("127.0.0.1", ports[(threads - 1) % #ports + 1])[1]
    thread:set("seed", os.time() * 16 + threads)
end

function init(arguments)
    math.randomseed(seed)
    before, after = wrk.format("POST", "/C/KEY/" .. arguments[1], nil, ""):match("(.-)KEY(.*)")
    keys = tonumber(arguments[2])
end

function request() return before .. math.random(keys) .. after end

function done(summary)
    local errors = summary.errors
    print("result", summary.requests - errors.status, errors.status + errors.read + errors.write,
        summary.duration / 1e6)
end
