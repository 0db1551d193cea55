-- SPDX-License-Identifier: Apache-2.0
-- For wrk with one thread: submits applications of different children, and prints one JSON object.
--   wrk -t1 … -s apply.lua URL -- TERRITORIES

local BODY = '{"territory":%3d,"birth_year":2022,"kind":"ordinary","iin":"%s","secret_hash":"%s"}'
local HEAD = "POST /api/v1/applications HTTP/1.1\r\nHost: a\r\nContent-Type: application/json\r\n" ..
  "Idempotency-Key: %s\r\nContent-Length: %d\r\n\r\n%s"
local territories
local child = 0

-- Returns an identity number that nobody has, because its month is 99.
local function next_identity_number()
  while true do
    child = child + 1
    local digits, sum = ("2299%07d"):format(child), 0
    for i = 1, 11 do sum = sum + i * (digits:byte(i) - 48) end
    if sum % 11 < 10 then return digits .. sum % 11 end
  end
end

function init(arguments)
  territories = tonumber(arguments[1])
end

function request()
  local identity_number = next_identity_number()
  local key = ("%08x%08x%016x"):format(math.random(2 ^ 30), math.random(2 ^ 30), child)
  local body = BODY:format(child % territories + 1, identity_number, key .. key)
  return HEAD:format(key, #body, body)
end

function done(summary, latency)
  local errors = summary.errors
  print(('{"responses": %d, "failed": %d, "seconds": %.3f, "p50_ms": %.2f, "p99_ms": %.2f}'):format(
    summary.requests, errors.status + errors.connect + errors.read + errors.write + errors.timeout,
    summary.duration / 1e6, latency:percentile(50) / 1e3, latency:percentile(99) / 1e3))
end
