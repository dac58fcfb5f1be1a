-- Controls when Lua's garbage collector runs, and limits the memory that a script retains.
--
-- A script can observe a collection: weak tables are emptied, and a key that is removed and set again moves in its table, so
-- that pairs and cjson.encode see another order. An automatic collector would run at different moments on each node. So the
-- collector is stopped, and is run between scripts, and within a script after the same number of steps on every node.
local sandbox = ...
local collectgarbage = collectgarbage

local KB = 1024 -- Lua reports memory in kilobytes
local MOST = 256 * 1024 * KB -- the maximum bytes that a script may retain
local SLACK = 2 * 1024 * KB -- bytes of garbage that earlier scripts may leave, in addition to as many bytes as are in use

local left = 0 -- the bytes in use after the last collection
local isStale = true -- whether the last collection ran inside a script, whose values have since become garbage

local function used()
  return collectgarbage("count") * KB
end

local function collect()
  collectgarbage("collect")
  collectgarbage("stop") -- Each collection restarts the automatic collector.
  left = used()
end

local function endless()
  return 1 + endless()
end

-- The maximum call depth depends on the size of Lua's array of call frames, which overflows and collections change. This
-- forces an overflow, which always leaves the same size.
local function settleCalls()
  pcall(endless)
  left = used()
end

-- Brings Lua's memory into a defined state before a script is compiled or run.
function sandbox.tidy()
  pcall(error) -- An overflow caught in the deepest possible call leaves the frame array doubled until another error is caught.
  if used() > 2 * left + SLACK or isStale then
    collect()
    settleCalls()
    isStale = false
  end
end

-- Measures retained memory by a walk. Unlike Lua's own count, the result is the same on all nodes, and it is never larger.
local function keepsTooMuch(threads)
  local seen = {}
  return sandbox.walk(threads, function(text)
    if seen[text] then
      return 0
    end
    seen[text] = true
    return 24 + #text
  end, MOST) > MOST
end

-- Runs a collection inside a script. Returns whether the script may continue, and the steps to charge for weak tables. Not
-- every node needs to measure the memory, so the script's thread must execute the same instructions either way.
function sandbox.collect(threads)
  isStale = true -- Set this first, because any call may overflow the stack.
  local sizes = sandbox.aside(sandbox.weakSizes)
  collect()
  local steps = sandbox.aside(sandbox.emptied, sizes) or 0
  return not sandbox.aside(function()
    return left > MOST and keepsTooMuch(threads)
  end), steps
end
