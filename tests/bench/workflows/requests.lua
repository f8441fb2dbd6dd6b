-- A script for wrk that runs workflows with new ids, and prints the numbers of right and of wrong
-- results. Use it with one thread.
local headers = { ["Content-Type"] = "application/json" }
local prefix, count, worker = os.time(), 0, nil
wrong = 0

function setup(thread) worker = thread end

function request()
    count = count + 1
    return wrk.format("POST", "/Flow/" .. prefix .. "-" .. count .. "/run", headers, "0")
end

function response(status, _, body)
    if status ~= 200 or tonumber(body) ~= 5 then wrong = wrong + 1 end
end

function done(summary)
    print("result", summary.requests, worker:get("wrong") + summary.errors.read)
end
