-- Counts a script's steps, and stops the script when it exceeds a limit.
local sandbox = ...
local java = sandbox.java
local create, resume, sethook, find = coroutine.create, coroutine.resume, debug.sethook, string.find
local error, select, type = error, select, type

local STEPS = 10000 -- steps between two checks of the limits
local FIRST = 1000 -- steps of a coroutine until the first check, which are charged in advance
local LATE = 20 * STEPS -- a charge of this many steps triggers a check at once
local COLLECTION = 1000000 -- steps until the first check of a script's retained memory; later checks are farther apart
local BYTES = 50 -- bytes that count as one step
local VALUE = 4 -- steps for each value in a list of values; only this charge bounds the memory of slots that hold nil
local DEEPEST = 4 -- maximum nesting of coroutines, as each takes some of the thread's stack

local limits = {}
sandbox.limits = limits

local steps, due, collection, reason
local weight, extra -- the surcharge on each step for table keys with the same hash; and the total surcharge so far
local threads, depth -- the main thread and the nested coroutines that have not yielded

local function stop()
  error(reason, 0)
end

local function finally(why)
  reason = why
  sethook(stop, "", 1) -- raise the error at every step, so that the script cannot catch it
  stop()
end
limits.finally = finally

local function look()
  if reason then
    finally(reason) -- The script was stopped inside a coroutine.
  end
  steps = steps + STEPS
  due = steps + LATE
  extra = extra + weight * STEPS
  local spent, colliding = java.spent()
  local all = steps + spent
  if all + colliding + extra >= java.most then
    finally(colliding + extra > all and java.tooManyCollisions or "the script took too many steps")
  elseif all >= collection then
    collection = all + COLLECTION + all / 32
    local mayGoOn, emptied = sandbox.collect(threads)
    if not mayGoOn then
      finally("the script keeps more than 256 MB of memory")
    end
    steps = steps + emptied
    weight = sandbox.collisions.weigh(threads, all + colliding)
  end
  sethook(look, "", STEPS) -- Restart the count, as Lua has counted the steps of this hook too.
end

function sandbox.lookNow()
  sethook(look, "", 1)
end

function limits.begin()
  steps, due, collection, reason, threads, depth = 0, LATE, COLLECTION, nil, {[0] = java.main}, 0
  weight, extra = 0, 0
  sandbox.collisions.begin()
  sandbox.tidy()
  sethook(look, "", STEPS)
end

-- Charges extra steps for an operation that takes much time or memory in one Lua instruction.
local function spend(more)
  steps = steps + more
  if steps >= java.most then
    finally("the script took too many steps")
  elseif steps >= due then
    sandbox.lookNow()
  end
end
limits.spend = spend

-- Returns the number of steps that the script has left.
function limits.left()
  return java.most - steps
end

-- Charges for reading a long string.
function limits.spendOnText(text)
  if type(text) == "string" and #text > BYTES then
    spend(#text / 4)
  end
end

-- Charges for comparing two strings, which ends with the shorter string.
function limits.spendOnShorter(one, other)
  if type(one) == "string" and type(other) == "string" then
    limits.spendOnText(#one < #other and one or other)
  end
end

-- Charges for a list of values, and returns the values.
function limits.spendOn(...)
  spend(VALUE * select("#", ...))
  return ...
end

-- Charges for an error that the script has caught. Its text may be long, and on a full stack the limit check itself may have failed.
function limits.caught(problem)
  if type(problem) == "string" then
    local isOverflow = problem == "error in error handling" or find(problem, "stack overflow", -14, true)
    spend(#problem / BYTES + (isOverflow and STEPS or 0))
  end
end

function limits.create(body)
  local new = create(body)
  sethook(new, look, "", FIRST)
  spend(FIRST)
  sandbox.holds[new] = body
  return new
end

local function resumed(before, ok, ...)
  local other = threads[before + 1]
  threads[before + 1], depth = nil, before
  if reason then
    finally(reason)
  elseif not ok then
    limits.caught((...))
    return false, sandbox.relocated((...), other)
  end
  return ok, ...
end

function limits.resume(other, ...)
  if type(other) ~= "thread" then
    return resume(other) -- raises Lua's own error
  elseif depth == DEEPEST then
    return false, "C stack overflow"
  end
  local _ = {...} -- Keep the arguments on the stack, so that they count as retained memory.
  depth = depth + 1
  threads[depth] = other
  return resumed(depth - 1, resume(other, ...))
end
