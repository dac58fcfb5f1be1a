-- Traverses a script's return value before Java does, while steps are still counted. A small table can expand to an endless
-- reply if it contains the same table or string many times.
local sandbox = ...
local finally, original, spendOnPass = sandbox.limits.finally, sandbox.original, sandbox.spendOnPass
local excess, next, type = sandbox.java.excess, next, type

local SHORT, LONGEST = 1024 * 1024, 512 * 1024 * 1024 -- total bytes of a reply's strings, as in LuaSandboxCallbacks.java
local DEEPEST = 1000 -- as in LuaToReplyConverter.java
local SHOWN = {err = true, ok = true, big_number = true, verbatim_string = true, string = true}

local bytes

local function checkLength()
  local why = excess(bytes)
  if why ~= "" then
    finally("the script's reply is " .. why)
  end
end

local function visit(value, depth)
  local kind = type(value)
  if kind == "string" then
    bytes = bytes + #value
    if bytes > LONGEST then
      checkLength()
    end
  elseif kind == "table" and depth <= DEEPEST then -- Java reads the table of a verbatim string at the last level too.
    spendOnPass(value)
    for name, field in next, value do
      if type(name) == "number" or SHOWN[name] then
        visit(field, depth + 1)
      elseif (name == "map" or name == "set") and type(field) == "table" then
        spendOnPass(field)
        for key, member in next, field do
          visit(original(key), depth + 1)
          visit(name == "map" and member, depth + 1)
        end
      end
    end
  end
end

-- Checks the results of xpcall against the reply limits, and returns them.
function sandbox.checkReply(ok, value)
  if ok then
    bytes = 0
    visit(value, 0)
    if bytes > SHORT then
      checkLength()
    end
  end
  return ok, value
end
