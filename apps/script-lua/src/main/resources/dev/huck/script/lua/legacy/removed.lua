-- Charges for removed table entries. Their slots stay in the table, and next skips any number of them in one step. Lua does not
-- report how many there are, so each stored nil counts as a removed entry. The steps charged for it also bound that memory.
--
-- Lua reclaims the slots by rehashing the table, in one step and to the smallest size that fits. So if keys come and go in a table
-- whose size is at or just below a power of two, Lua rehashes for nearly every new key. A rehash also traverses the whole array
-- part. To detect a rehash, the sandbox periodically checks whether next still knows a removed key. A new key that has reused
-- the removed key's slot is mistaken for a rehash.
local sandbox = ...
local behind, helpers, pin, spend = sandbox.behind, sandbox.helpers, sandbox.pin, sandbox.spend
local getmetatable, next, pcall, rawget, setmetatable, type = debug.getmetatable, next, pcall, rawget, setmetatable, type

local ENTRIES = 64 -- removed entries that count as one step
local FIRST = 16 -- removals between two checks for a rehash; one more after each check that finds none
local REBUILT = 10 -- steps for each entry of a rehashed table; most rehashes go undetected, so this covers those too
local EMPTIED = 12 -- steps for an entry that the collector has removed, as for other slots that hold nil
local WEAK = {__mode = "k"}

local removed -- the number of removed entries, by table
local reached -- the key that next has returned last, for each table with removed entries
local looks -- the next rehash check for each table: when it is due, the gap since the last check, and the key to test
local withMetatable -- tables that are weak, or may become so
local isUsed = true

function sandbox.forgetRemoved()
  if isUsed then
    removed, reached, looks, isUsed = setmetatable({}, WEAK), setmetatable({}, WEAK), setmetatable({}, WEAK), false
    withMetatable = setmetatable({}, WEAK)
  end
end

-- Whether a table has at least two entries outside its array part. A single entry can be replaced without a rehash.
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

-- Charges for a rehash. Counting the entries takes steps itself, which covers the entries of the array part.
local function spendOnRebuild(table)
  local entries = size(table)
  if entries > #table then
    spend(REBUILT * (entries - #table))
  end
end

-- Detects a rehash over two consecutive removals: records the key of the first, and tests that key at the second.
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

-- Called before a value is stored in a table.
function helpers.STORED(table, key, value)
  if value == nil and type(table) == "table" then
    pin(key)
    local count, look = (removed[table] or 0) + 1, looks[table]
    removed[table], isUsed = count, true
    if count >= (look and look.due or FIRST) and not behind[table] then -- A proxy has slots that earlier scripts tried to fill.
      lookForRebuild(table, key, count)
    end
  end
end

-- Called before a table gets a metatable.
function sandbox.mayBecomeWeak(table)
  withMetatable[table], isUsed = true, true
end

-- Returns the number of entries of each weak table. Must be called through sandbox.aside, before a collection.
function sandbox.weakSizes()
  local sizes = setmetatable({}, WEAK)
  for table in next, withMetatable do
    local meta = getmetatable(table)
    sizes[table] = meta and rawget(meta, "__mode") and size(table)
  end
  return sizes
end

-- Returns the steps for the entries that the collector has removed from weak tables. Must be called through sandbox.aside.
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

-- Charges for one iteration over a table.
local function spendOnPass(table)
  if removed[table] then
    spend(removed[table] / ENTRIES)
  end
end
sandbox.spendOnPass = spendOnPass

-- Charges a call of next as a whole iteration, unless it continues an iteration or has only found the first array element.
function sandbox.spendOnNext(table, key, following)
  if removed[table] and (key ~= nil or following ~= 1) then
    if key == nil or key ~= reached[table] then
      spendOnPass(table)
    end
    reached[table] = following
  end
end
