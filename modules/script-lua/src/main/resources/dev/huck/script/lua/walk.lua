-- Goes through all that a script keeps.
local sandbox = ...
local behind, globals = sandbox.behind, sandbox.globals
local getfenv, getinfo, getlocal, getmetatable, getupvalue =
  debug.getfenv, debug.getinfo, debug.getlocal, debug.getmetatable, debug.getupvalue
local next, type, ownGlobals = next, type, _G

-- What a value holds where it can't be seen: the function of a coroutine, the coroutine of wrap, the text of gmatch.
local holds = setmetatable({}, {__mode = "kv"})
sandbox.holds = holds
local registry = debug.getregistry()

local function isScripts(body)
  return getfenv(body) ~= ownGlobals
end

-- Calls a function in a coroutine, which counts no steps and leaves nothing on the script's stack. Returns its result, if any.
function sandbox.aside(body, ...)
  local other = coroutine.create(body)
  debug.sethook(other)
  local ok, result = coroutine.resume(other, ...)
  return ok and result
end

-- Returns the bytes that the script's stacks lead to, or stops once they exceed a limit. For each use of a string, a function is
-- asked how many to add. To be called aside.
function sandbox.walk(threads, measure, most)
  -- The stacks have the sandbox's values too. These lead to what differs between nodes.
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
    if type(key) == "thread" then -- It has called Java, and luajava keeps it until the script ends.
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
