-- Strings that stay until the script ends, because a table may still have their addresses.
--
-- An entry whose value is nil keeps its key's address when the collector frees the key, and next compares with that. Whether a later
-- string gets the same address differs between nodes. So no such key is freed. An entry gets that way when nil is stored, and in a
-- table with a metatable: it may be weak, and Lua makes an entry before it calls __newindex.
local sandbox = ...
local next, type = next, type

local pinned = {}

function sandbox.forgetPinned()
  if next(pinned) then
    pinned = {}
  end
end

function sandbox.pinned()
  return pinned
end

-- Takes any key.
local function pin(key)
  if type(key) == "string" then
    pinned[key] = true
  end
end
sandbox.pin = pin

-- A table is about to get a metatable.
function sandbox.pinKeys(table)
  sandbox.spendOnPass(table)
  for key in next, table do
    pin(key)
  end
end

-- Literals are stored as keys without asking the sandbox, so their function stays instead.
function sandbox.pinLiterals(body)
  pinned[body] = true
  return body
end
