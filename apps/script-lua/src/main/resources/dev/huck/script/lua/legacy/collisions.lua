-- Reports long strings to Java, which charges for strings with the same hash (LuaHashCollisionCounter.java).
local sandbox = ...
local java = sandbox.java
local select, type = select, type

local LONG = java.long
local HUGE = 10000 -- a string of this many bytes is read only once in a walk
local FREE = 1000 -- the number of long strings that are not reported, so that most scripts never call Java for this
local CALL = 100 -- how much reporting one string to Java adds to the cost of a walk
local MANY = 500 -- strings with one hash that justify a walk; each step costs one more for every this many colliding keys

local free, due, weight

local collisions = {}
sandbox.collisions = collisions

function collisions.begin()
  free, due, weight = FREE, 0, 0
end

-- Reports a new string to Java, and returns the string.
local function made(text)
  if #text >= LONG then
    if free > 0 then
      free = free - 1
    else
      java.made(text)
    end
  end
  return text
end
collisions.made = made

-- Reports the captures of a match as new strings.
function collisions.captured(...)
  for i = 1, select("#", ...) do
    local capture = select(i, ...)
    if type(capture) == "string" then
      made(capture)
    end
  end
  return ...
end

-- Reports the strings that have survived a collection to Java, and counts the table keys that have the same hash.
local function recount(threads, steps)
  local keys, huge = {}, {}
  java.forget()
  local size = sandbox.walk(threads, function(text, isKey)
    if #text < LONG then
      return 0
    elseif isKey then -- Count every use as a key, because the order of a walk differs between nodes.
      keys[#keys + 1] = text
    end
    if huge[text] then
      return 0
    elseif #text >= HUGE then
      huge[text] = true
    end
    java.kept(text)
    return CALL
  end)
  local colliding = 0
  for i = 1, #keys do
    colliding = colliding + (java.colliding(keys[i]) >= MANY and 1 or 0)
  end
  weight = math.floor(math.min(colliding, java.mostColliding()) / MANY)
  due = steps + size -- The walk is not charged, so it must be rare in a script that retains much memory.
end

-- Called after a collection. Returns the surcharge on each further step, since any step may search all colliding keys.
function collisions.weigh(threads, steps)
  if steps >= due and java.mostColliding() >= MANY then
    sandbox.aside(recount, threads, steps)
  end
  return weight
end
