-- Keeps strings alive until the script ends, because a table may still hold their addresses.
--
-- An entry whose value is nil keeps its key's address after the key is freed, and next compares with that address. Whether a later
-- string reuses the address differs between nodes, so no such key is freed. Such entries arise when nil is stored, and in any
-- table with a metatable: the table may be weak, and Lua creates an entry before it calls __newindex.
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

-- Pins a key if it is a string.
local function pin(key)
  if type(key) == "string" then
    pinned[key] = true
  end
end
sandbox.pin = pin

-- Pins the keys of a table that is about to get a metatable.
function sandbox.pinKeys(table)
  sandbox.spendOnPass(table)
  for key in next, table do
    pin(key)
  end
end

-- Literals are stored as keys without a call to the sandbox, so the function that contains them is pinned instead.
function sandbox.pinLiterals(body)
  pinned[body] = true
  return body
end
