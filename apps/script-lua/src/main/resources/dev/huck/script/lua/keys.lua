-- Makes tables, functions and coroutines deterministic as table keys.
--
-- Lua hashes such a key by its address, which differs between nodes. The table's iteration order would differ, and so would the
-- length of a table with gaps. So a handle is stored instead: a light userdata, numbered in the order of first use.
local sandbox = ...
local behind, complain, globals, helpers, misuse = sandbox.behind, sandbox.complain, sandbox.globals, sandbox.helpers, sandbox.misuse
local newHandle, objectTypes = sandbox.java.handle, sandbox.objectTypes
local error, getmetatable, next, rawget, rawset, setmetatable, type =
  error, debug.getmetatable, next, rawget, rawset, setmetatable, type

local LONGEST_CHAIN = 100 -- the maximum length of a chain of metatables, as in Lua

local handles, objects, count = {}, {}, 0
helpers.HANDLES = {} -- Compiled scripts retain this table, so it only refers to the handles of the running script.

function sandbox.forgetKeys()
  if count > 0 then
    handles, objects, count = {}, {}, 0
    setmetatable(helpers.HANDLES, nil)
  end
end

-- Returns the objects that stay alive until the script ends, because they have handles.
function sandbox.pinned()
  return count > 0 and objects
end

-- Returns the value that is stored for a key: a handle for an object, and otherwise the key itself.
local function stored(key)
  if not objectTypes[type(key)] then
    return key
  elseif not handles[key] then
    count = count + 1
    if count == 1 then
      setmetatable(helpers.HANDLES, {__index = handles})
    end
    local handle = newHandle(count)
    handles[key], objects[handle] = handle, key
  end
  return handles[key]
end

-- Returns the original key for a stored key, which may be a handle.
local function original(key)
  return objects[key] or key
end
sandbox.stored, sandbox.original = stored, original

-- Follows a chain of metatables as Lua does. Returns the last value of the chain, and the metamethod to call for it, if any.
local function follow(value, handle, event, operation)
  for _ = 1, LONGEST_CHAIN do
    local isTable, meta = type(value) == "table", getmetatable(value)
    local handler = meta and rawget(meta, event)
    if isTable and (not meta or handler == nil or rawget(value, handle) ~= nil) then
      return value
    elseif handler == nil then
      complain("attempt to index a " .. type(value) .. " value")
    elseif type(handler) == "function" then
      return value, handler
    end
    value = handler
  end
  complain("loop in " .. operation)
end

function helpers.GET(value, key)
  local table, handler = follow(value, handles[key], "__index", "gettable")
  if handler then
    return (handler(table, key))
  end
  return rawget(table, handles[key])
end

function helpers.SET(value, key, member)
  local handle = stored(key)
  local table, handler = follow(value, handle, "__newindex", "settable")
  if handler then
    handler(table, key, member)
  else
    rawset(table, handle, member)
  end
end

function globals.rawget(table, key)
  return rawget(behind[table] or table, handles[key] or key)
end

function globals.rawset(table, key, value)
  if behind[table] then
    error("Attempt to modify a readonly table", 0)
  end
  return rawset(table, stored(key), value)
end

local function scriptsNext(table, key)
  local following, value = next(behind[table] or table, handles[key] or key)
  if following == nil then
    return nil
  end
  return objects[following] or following, value
end
globals.next = scriptsNext

function globals.pairs(table)
  if type(table) ~= "table" then
    misuse(1, "pairs", "table expected, got " .. (table == nil and "no value" or type(table)))
  end
  -- Lua's own function is faster. A loop must not add keys to its table, so it cannot meet a handle that is created later.
  return count == 0 and not behind[table] and next or scriptsNext, table, nil
end
