-- Counts a script's steps, and stops it.
local sandbox = ...
local java = sandbox.java
local create, resume, sethook, find = coroutine.create, coroutine.resume, debug.sethook, string.find
local error, select, type = error, select, type

local STEPS = 10000 -- between two looks at the limits
local FIRST = 1000 -- steps of a coroutine until the first look, which are paid in advance
local LATE = 20 * STEPS -- spent at once, after which a look does not wait for its turn
local COLLECTION = 1000000 -- steps until the first look at what a script keeps; later ones are farther apart
local BYTES = 50 -- as many count as a step
local VALUE = 4 -- steps for one of many values: only they bound the room that nil takes
local DEEPEST = 4 -- coroutines in each other: each takes some of the thread's stack

local limits = {}
sandbox.limits = limits

local steps, due, collection, reason
local weight, extra -- how many more each step counts as, because of keys with the same hash; and the sum of these
local threads, depth -- the main one and the coroutines in it that have not yielded

local function stop()
  error(reason, 0)
end

local function finally(why)
  reason = why
  sethook(stop, "", 1) -- so that it can't catch this
  stop()
end
limits.finally = finally

local function look()
  if reason then
    finally(reason) -- It has been stopped in a coroutine.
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
  sethook(look, "", STEPS) -- Lua has counted the steps of this too.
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

-- For what takes much time or memory in one of Lua's steps.
local function spend(more)
  steps = steps + more
  if steps >= java.most then
    finally("the script took too many steps")
  elseif steps >= due then
    sandbox.lookNow()
  end
end
limits.spend = spend

-- The most that the script can still spend.
function limits.left()
  return java.most - steps
end

-- Counts what reading a long string takes.
function limits.spendOnText(text)
  if type(text) == "string" and #text > BYTES then
    spend(#text / 4)
  end
end

-- The same for a comparison, which ends with the shorter one.
function limits.spendOnShorter(one, other)
  if type(one) == "string" and type(other) == "string" then
    limits.spendOnText(#one < #other and one or other)
  end
end

-- Counts values, and passes them on.
function limits.spendOn(...)
  spend(VALUE * select("#", ...))
  return ...
end

-- An error that the script goes on after. Its text may be long; and on a full stack it may be the look itself that has failed.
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
    return resume(other) -- which complains
  elseif depth == DEEPEST then
    return false, "C stack overflow"
  end
  local _ = {...} -- They stay on the stack, so they count as kept.
  depth = depth + 1
  threads[depth] = other
  return resumed(depth - 1, resume(other, ...))
end
