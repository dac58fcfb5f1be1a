-- When Lua's collector runs, and how much a script may keep.
--
-- A script can tell when the collector has run: it empties weak tables, and a key that is removed and set again gets another
-- place in its table, so that pairs and cjson.encode have another order. Left to itself it would run at other moments on each
-- node. So it is stopped, and is called between scripts, and in a script after the same number of steps everywhere.
local sandbox = ...
local collectgarbage = collectgarbage

local KB = 1024 -- Lua counts in these
local MOST = 256 * 1024 * KB -- bytes that a script may keep
local SLACK = 2 * 1024 * KB -- bytes of garbage that earlier scripts may leave, and as many as are in use

local left = 0 -- bytes, after the last collection
local isStale = true -- whether that was in a script, whose values are garbage now

local function used()
  return collectgarbage("count") * KB
end

local function collect()
  collectgarbage("collect")
  collectgarbage("stop") -- Each collection starts it again.
  left = used()
end

local function endless()
  return 1 + endless()
end

-- How deep calls may nest depends on the size of Lua's array of calls, which overflows and collections change. An overflow
-- always leaves the same size.
local function settleCalls()
  pcall(endless)
  left = used()
end

-- Before a script is compiled or run.
function sandbox.tidy()
  pcall(error) -- An overflow that was caught in the last call that fits leaves that array doubled, until another error is caught.
  if used() > 2 * left + SLACK or isStale then
    collect()
    settleCalls()
    isStale = false
  end
end

-- Lua's own figure differs between nodes; this one does not, and is never the larger one.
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

-- In a script. Returns whether it may go on, and the steps for weak tables. Not every node counts, so the script's thread
-- must do the same either way.
function sandbox.collect(threads)
  isStale = true -- First, as any call may overflow the stack.
  local sizes = sandbox.aside(sandbox.weakSizes)
  collect()
  local steps = sandbox.aside(sandbox.emptied, sizes) or 0
  return not sandbox.aside(function()
    return left > MOST and keepsTooMuch(threads)
  end), steps
end
