-- Entries that a script has removed. Their room stays in the table, and next passes over any amount of it in one step. Lua does not
-- tell how much there is, so each nil that is stored counts as such an entry. The steps that this takes also bound that room.
--
-- Lua reclaims the room by rebuilding the table, in one step and with no more room than needed. So if keys come and go in a table
-- whose size is a power of two, or just below, it rebuilds the table for nearly every new key. It also goes through all of a list
-- for the sake of a few other keys. After a rebuild next no longer knows a removed key, which is tried now and then. A new key
-- that has taken its place looks the same.
local sandbox = ...
local behind, helpers, pin, spend = sandbox.behind, sandbox.helpers, sandbox.pin, sandbox.spend
local getmetatable, next, pcall, rawget, setmetatable, type = debug.getmetatable, next, pcall, rawget, setmetatable, type

local ENTRIES = 64 -- as many count as a step
local FIRST = 16 -- removals between two looks for a rebuild; one more after each look that finds none
local REBUILT = 10 -- steps for each entry of a table that was rebuilt. Most rebuilds are not seen, so this stands for them too
local EMPTIED = 12 -- steps for an entry that the collector has removed: as for other room that holds nil
local WEAK = {__mode = "k"}

local removed -- how many, for each table
local reached -- the key that next has last returned, for each of these tables
local looks -- the next one for each table: when it is due, how long after the last, and the key that it will try
local withMetatable -- tables that are weak, or may become so
local isUsed = true

function sandbox.forgetRemoved()
  if isUsed then
    removed, reached, looks, isUsed = setmetatable({}, WEAK), setmetatable({}, WEAK), setmetatable({}, WEAK), false
    withMetatable = setmetatable({}, WEAK)
  end
end

-- Whether a table has at least two entries besides its list. A single one can be replaced without a rebuild.
local function hasOthers(table)
  local first = next(table, #table > 0 and #table or nil)
  return first ~= nil and next(table, first) ~= nil
end

local function size(table)
  local entries = 0
  for _ in next, table do
    entries = entries + 1
  end
  return entries
end

-- Counting its entries takes steps itself, which is enough for those of its list.
local function spendOnRebuild(table)
  local entries = size(table)
  if entries > #table then
    spend(REBUILT * (entries - #table))
  end
end

-- Takes two removals in a row: notes the key of the first, and tries it at the second.
local function lookForRebuild(table, key, count)
  local look = looks[table] or {due = FIRST, gap = FIRST}
  looks[table] = look
  if look.key == nil then
    look.key = key
    return
  end
  if not pcall(next, table, helpers.HANDLES[look.key] or look.key) and hasOthers(table) then
    spendOnRebuild(table)
    look.gap = FIRST
  else
    look.gap = look.gap + 1
  end
  look.due, look.key = count + look.gap, nil
end

-- A value is about to be stored in a table.
function helpers.STORED(table, key, value)
  if value == nil and type(table) == "table" then
    pin(key)
    local count, look = (removed[table] or 0) + 1, looks[table]
    removed[table], isUsed = count, true
    if count >= (look and look.due or FIRST) and not behind[table] then -- A face has what earlier scripts tried to store.
      lookForRebuild(table, key, count)
    end
  end
end

-- A table is about to get a metatable.
function sandbox.mayBecomeWeak(table)
  withMetatable[table], isUsed = true, true
end

-- Returns the number of entries of each weak table. To be called aside, before a collection.
function sandbox.weakSizes()
  local sizes = setmetatable({}, WEAK)
  for table in next, withMetatable do
    local meta = getmetatable(table)
    sizes[table] = meta and rawget(meta, "__mode") and size(table)
  end
  return sizes
end

-- Returns the steps for what has been removed from them since. To be called aside, after the collection.
function sandbox.emptied(sizes)
  local sum = 0
  for table, before in next, sizes do
    local gone = before and before - size(table) or 0
    if gone > 0 then
      removed[table], sum = (removed[table] or 0) + gone, sum + gone
    end
  end
  return EMPTIED * sum
end

-- Counts one pass through a table.
local function spendOnPass(table)
  if removed[table] then
    spend(removed[table] / ENTRIES)
  end
end
sandbox.spendOnPass = spendOnPass

-- Counts a call of next as a whole pass, unless it continues one, or has only found the first element of a list.
function sandbox.spendOnNext(table, key, following)
  if removed[table] and (key ~= nil or following ~= 1) then
    if key == nil or key ~= reached[table] then
      spendOnPass(table)
    end
    reached[table] = following
  end
end
