-- Lua's error and assert. They find their place in the script as if the sandbox's functions were not on the stack.
local sandbox = ...
local asText, globals, int, misuse, spend = sandbox.asText, sandbox.globals, sandbox.int, sandbox.misuse, sandbox.spend
local assert, error, getinfo, select, type = assert, error, debug.getinfo, select, type

local FRAMES = 16 -- as many count as a step: Lua goes through all before the one that it is asked for
local isText = {string = true, number = true}

-- What Lua puts before a message. A function in C, such as pcall, counts as a level, but has no place.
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
    assert(...) -- which complains
  end
  error(place(1) .. asText(problem or "assertion failed!"), 0)
end
