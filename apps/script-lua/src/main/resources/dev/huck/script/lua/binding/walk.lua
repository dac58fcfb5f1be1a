-- Traverses all values that a script retains.
local sandbox = ...
local behind, globals = sandbox.behind, sandbox.globals
local getfenv, getinfo, getlocal, getmetatable, getupvalue =
  debug.getfenv, debug.getinfo, debug.getlocal, debug.getmetatable, debug.getupvalue
local next, type, ownGlobals = next, type, _G

-- References that the debug library cannot see: a coroutine's function, the coroutine of wrap, and the text of gmatch.
local holds = setmetatable({}, {__mode = "kv"})
sandbox.holds = holds
local registry = debug.getregistry()

local function isScripts(body)
  return getfenv(body) ~= ownGlobals
end

-- Calls a function in a separate coroutine, which counts no steps and leaves nothing on the script's stack. Returns its result.
function sandbox.aside(body, ...)
  local other = coroutine.create(body)
  debug.sethook(other)
  local ok, result = coroutine.resume(other, ...)
  return ok and result
end

-- Returns the bytes reachable from the script's stacks, and stops once they exceed a limit. For each use of a string, measure
-- returns the bytes to add. Must be called through sandbox.aside.
function sandbox.walk(threads, measure, most)
  -- Skip the sandbox's own values on the stacks, because they refer to data that differs between nodes.
  local seen = {[sandbox] = true, [behind] = true, [holds] = true, [coroutine.running()] = true}
  local todo, waiting, bytes = {}, 0, 0

  local function add(value, isKey)
    local kind = type(value)
    if kind == "string" then
      bytes = bytes + measure(value, isKey)
    elseif (kind == "table" and not behind[value] or kind == "function" and (isScripts(value) or holds[value])
      or kind == "thread") and not seen[value] then
      waiting = waiting + 1
      seen[value], todo[waiting], bytes = true, value, bytes + (kind == "function" and 40 or 56)
    end
  end

  local function addVariables(thread)
    for level = 0, math.huge do
      local frame = getinfo(thread, level, "f")
      if not frame then
        return
      elseif frame.func then
        add(frame.func)
        for number = 1, math.huge do
          local name, value = getlocal(thread, level, number)
          if not name then
            break
          end
          bytes = bytes + 16
          add(value)
        end
      end
    end
  end

  add(rawget(globals, "KEYS"))
  add(rawget(globals, "ARGV"))
  add(sandbox.pinned())
  for _, thread in next, threads do
    add(thread)
  end
  for key in next, registry do
    if type(key) == "thread" then -- This coroutine has called Java, so luajava retains it until the script ends.
      add(key)
    end
  end
  while waiting > 0 and bytes <= (most or math.huge) do
    local value = todo[waiting]
    waiting = waiting - 1
    add(holds[value])
    if type(value) == "table" then
      add(getmetatable(value))
      for key, member in next, value do
        if type(key) == "number" then
          bytes = bytes + 16
        else
          bytes = bytes + 40
          add(key, true)
        end
        if type(member) ~= "number" then
          add(member)
        end
      end
    elseif type(value) == "thread" then
      addVariables(value)
    elseif isScripts(value) then
      for number = 1, getinfo(value, "u").nups do
        bytes = bytes + 8
        add((select(2, getupvalue(value, number))))
      end
    end
  end
  return bytes
end
