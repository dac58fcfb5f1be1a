-- Counts a script's work, collects its garbage, and stops the script at a limit. ScriptBudget.java makes the decisions.
--
-- A script can observe a collection: weak tables are emptied, and a key that is removed and set again moves in its table. So
-- Lua's automatic collector is stopped, and collections run between scripts, or after the same work on every node.
local sandbox = ...
local java = sandbox.java
local create, resume, sethook = coroutine.create, coroutine.resume, debug.sethook
local collectgarbage, error, format, type = collectgarbage, error, string.format, type

local INTERVAL = 20000 -- instructions between two checks
local COROUTINE_INTERVAL = 500 -- the same in a coroutine, which may end before its next check
local LATE = 4 * 1024 * 1024 -- this many bytes or steps trigger a check at once
local SLACK = 512 -- kilobytes of garbage that earlier scripts may leave, in addition to as many as are in use

local limits = {}
sandbox.limits = limits

local instructions, steps, bytes = 0, 0, 0 -- the work that Java has not been told yet
local reason -- why the script was stopped
local threads, depth = {[0] = java.main}, 0 -- the main thread and the nested coroutines that have not yielded
local live = 0 -- the kilobytes in use after the last collection

local function collect()
  collectgarbage("collect")
  collectgarbage("stop") -- Each collection restarts the automatic collector.
  live = collectgarbage("count")
end
collect()

local function raise()
  error(reason, 0)
end

local function stop(why)
  reason = why
  sethook(raise, "", 1) -- Raise the error at every instruction, so that the script cannot catch it.
  raise()
end

-- Measures retained memory by a walk. Unlike Lua's own count, the result is the same on all nodes, and it is never larger.
local function keepsMoreThan(most)
  if live * 1024 <= most then
    return false
  end
  local seen = {}
  return sandbox.walk(threads, function(text)
    if seen[text] then
      return 0
    end
    seen[text] = true
    return 24 + #text
  end, most) > most
end

local isEarly = false -- whether other work than instructions has triggered the next check

local function check()
  if reason then
    stop(reason) -- The script was stopped inside a coroutine.
  end
  local interval = depth > 0 and COROUTINE_INTERVAL or INTERVAL
  local maxSteps, maxMemory = java.check(isEarly and instructions or instructions + interval, steps, bytes)
  instructions, steps, bytes, isEarly = 0, 0, 0, false
  if maxSteps then
    stop(format("the script took more than %.0f steps;", maxSteps))
  elseif maxMemory then
    collect()
    -- Not every node needs the walk, so it runs in a coroutine of its own, where it leaves no trace.
    if sandbox.aside(keepsMoreThan, maxMemory) then
      stop(format("the script keeps more than %d MB of memory;", maxMemory / 2 ^ 20))
    end
  end
  sethook(check, "", interval) -- Restart the count, as Lua has counted the instructions of this hook too.
end

local function checkSoon()
  isEarly = true
  sethook(check, "", 1)
end
sandbox.checkSoon = checkSoon

-- Collects the garbage of earlier scripts if there is enough of it.
function sandbox.tidy()
  if collectgarbage("count") > 2 * live + SLACK then
    collect()
  end
end

function limits.begin()
  instructions, steps, bytes, isEarly = 0, 0, 0, false
  if depth > 0 then -- An error in resume has skipped the end of limits.resume.
    threads, depth = {[0] = java.main}, 0
  end
  sandbox.tidy()
  sethook(check, "", INTERVAL)
end

-- Returns the steps that the script has taken up to the last check.
limits.steps = java.steps

-- Charges for an operation that takes much time in one instruction.
function sandbox.spend(more)
  steps = steps + more
  if steps > LATE then
    checkSoon()
  end
end

-- Charges for memory that one instruction has allocated.
function limits.allocate(more)
  bytes = bytes + more
  if bytes > LATE then
    checkSoon()
  end
end

function limits.spendOnText(text)
  if type(text) == "string" then
    sandbox.spend(#text / 16)
  end
end

function limits.create(body)
  local new = create(body)
  sethook(new, check, "", COROUTINE_INTERVAL)
  instructions = instructions + COROUTINE_INTERVAL
  limits.allocate(1000)
  sandbox.holds[new] = body
  return new
end

local function resumed(before, ok, ...)
  local other = threads[before + 1]
  threads[before + 1], depth = nil, before
  if reason then
    stop(reason)
  elseif not ok then
    return false, sandbox.relocated((...), other)
  end
  return ok, ...
end

function limits.resume(other, ...)
  if type(other) ~= "thread" then
    return resume(other) -- raises Lua's own error
  end
  depth = depth + 1
  threads[depth] = other
  return resumed(depth - 1, resume(other, ...))
end
