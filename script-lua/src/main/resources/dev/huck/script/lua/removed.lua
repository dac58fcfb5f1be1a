-- Entries that a script has removed. Their room stays in the table, and next passes over any amount of it in one step. Lua does not
-- tell how much there is, so each nil that is stored counts as such an entry. The steps that this takes also bound that room.
--
-- Lua reclaims the room by building the table anew, no larger than needed. If keys come and go in one that is just full, it does that
-- for each new key, in one step. A script can tell: next takes a removed key only until then. So one of them is kept as a witness.
local sandbox = ...
local spend = sandbox.spend
local helpers = sandbox.helpers
local min, next, pcall, rawget, setmetatable, type = math.min, next, pcall, rawget, setmetatable, type

local ENTRIES = 64 -- as many count as a step
local SOON, LATE = 16, 4096 -- removals until the witness is asked: after a rebuild, and at most
local REBUILT = 8 -- steps for each entry of a table that has been built anew, perhaps several times
local WEAK = {__mode = "k"}

local removed -- how many, for each table
local reached -- the key that next has last returned, for each of these tables
local witnesses -- for each table from which many were removed: a key, and when to ask for it
local isUsed = true

function sandbox.forgetRemoved()
  if isUsed then
    removed, reached, witnesses, isUsed = setmetatable({}, WEAK), setmetatable({}, WEAK), setmetatable({}, WEAK), false
  end
end

-- Counts a rebuild if there has been one, and makes a key that is about to be removed the next witness.
local function watch(table, key, count)
  local last = witnesses[table]
  if (last and count < last.due) or rawget(table, key) == nil then
    return
  end
  local interval = SOON
  if last and pcall(next, table, last.key) then
    interval = min(2 * last.interval, LATE)
  elseif last then
    local entries = 0
    for _ in next, table do
      entries = entries + 1
    end
    spend(REBUILT * entries)
  end
  witnesses[table] = {key = key, interval = interval, due = count + interval}
end

-- A value is about to be stored in a table.
function helpers.STORED(table, key, value)
  if value == nil and type(table) == "table" then
    local count = (removed[table] or 0) + 1
    removed[table], isUsed = count, true
    if count % SOON == 0 then
      watch(table, helpers.HANDLES[key] or key, count)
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
