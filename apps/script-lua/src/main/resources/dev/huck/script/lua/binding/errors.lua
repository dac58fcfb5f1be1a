-- Lua's error and assert. Both compute the error's location as if the sandbox's functions were not on the stack.
local sandbox = ...
local asText, globals, int, misuse, spend = sandbox.asText, sandbox.globals, sandbox.int, sandbox.misuse, sandbox.spend
local assert, error, getinfo, select, type = assert, error, debug.getinfo, select, type

local FRAMES = 16 -- stack frames that count as one step, as Lua traverses all frames up to the requested level
local isText = {string = true, number = true}

-- Returns the location prefix of an error message. A C function such as pcall counts as a level, but has no location.
local function place(level)
  local depth, frame = 1, nil
  while level > 0 do
    depth = depth + 1
    spend(depth / FRAMES)
    frame = getinfo(depth, "Sl")
    if not frame then
      return ""
    elseif frame.what ~= "tail" and frame.source ~= "=sandbox" then
      level = level - 1
    end
  end
  return frame.currentline > 0 and frame.short_src .. ":" .. frame.currentline .. ": " or ""
end

function globals.error(problem, level)
  level = level == nil and 1 or int(level)
  if type(level) ~= "number" then
    misuse(2, "error", "number expected, got " .. type(level))
  elseif level > 0 and isText[type(problem)] then
    problem = place(level) .. asText(problem)
  end
  error(problem, 0)
end

function globals.assert(...)
  local holds, problem = ...
  if holds then
    return ...
  elseif select("#", ...) == 0 or problem ~= nil and not isText[type(problem)] then
    assert(...) -- raises Lua's own error
  end
  error(place(1) .. asText(problem or "assertion failed!"), 0)
end
