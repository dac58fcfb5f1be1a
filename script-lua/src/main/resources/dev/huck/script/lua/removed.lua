-- Entries that a script has removed. Their room stays in the table, and next passes over any amount of it in one step. Lua does not
-- tell how much there is, so each nil that is stored counts as such an entry. The steps that this takes also bound that room.
--
-- Lua reclaims the room by rebuilding the table, in one step and with no more room than needed. So if keys come and go in a table
-- whose size is a power of two, or just below, it rebuilds the table for nearly every new key.
local sandbox = ...
local helpers, spend = sandbox.helpers, sandbox.spend
local abs, frexp, ldexp, next, rawget, setmetatable, type = math.abs, math.frexp, math.ldexp, next, rawget, setmetatable, type

local ENTRIES = 64 -- as many count as a step
local FIRST = 16 -- removals until the first look at a table's size; each later one comes after twice as many
local REBUILT = 3 -- steps for each entry of a table that is rebuilt
local WEAK = {__mode = "k"}

local removed -- how many, for each table
local reached -- the key that next has last returned, for each of these tables
local looks -- the last one at each table: its size, and the key that was being removed
local isUsed = true

function sandbox.forgetRemoved()
  if isUsed then
    removed, reached, looks, isUsed = setmetatable({}, WEAK), setmetatable({}, WEAK), setmetatable({}, WEAK), false
  end
end

-- The entries that are not part of its list.
local function size(table)
  local entries = 0
  for _ in next, table do
    entries = entries + 1
  end
  return entries - (rawget(table, 1) == nil and 0 or #table)
end

-- Counts the rebuilds since the last look, if new keys have taken the place of those that were removed.
local function look(table, key, removals)
  if rawget(table, key) == nil then
    return
  end
  local last, entries = looks[table], sandbox.aside(size, table) or 0
  looks[table] = {entries = entries, key = key}
  if last and entries > 1 and abs(entries - last.entries) <= removals / 4 and rawget(table, last.key) == nil then
    local _, bits = frexp(entries - 1)
    spend(removals * REBUILT * entries / (ldexp(1, bits) - entries + 1))
  end
end

-- A value is about to be stored in a table.
function helpers.STORED(table, key, value)
  if value == nil and type(table) == "table" then
    local count = (removed[table] or 0) + 1
    removed[table], isUsed = count, true
    if count % FIRST == 0 and frexp(count) == 0.5 then
      look(table, helpers.HANDLES[key] or key, count / 2)
    end
  end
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
