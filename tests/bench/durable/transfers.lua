-- A script for wrk that posts to /Account/FROM/pay, with the payee as the body. The two accounts
-- are random and differ. It prints the numbers of successful and of failed requests.
local accounts = 1000
local headers = { ["Content-Type"] = "application/json" }

function init() math.randomseed(os.time()) end

function request()
    local from = math.random(accounts) - 1
    local to = (from + math.random(accounts - 1)) % accounts
    return wrk.format("POST", "/Account/" .. from .. "/pay", headers, tostring(to))
end

function done(summary)
    local errors = summary.errors
    print("result", summary.requests - errors.status, errors.status + errors.read + errors.write)
end
