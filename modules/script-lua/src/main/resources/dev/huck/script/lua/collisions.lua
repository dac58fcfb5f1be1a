-- Long strings with the same hash. Java counts what making them takes (Collisions.java), and has to be told which there are.
local sandbox = ...
local java = sandbox.java
local select, type = select, type

local LONG = java.long
local HUGE = 10000 -- bytes of a string that is worth reading only once
local FREE = 1000 -- long strings that Java is not told of, so that most scripts never call it for this
local CALL = 100 -- what telling Java of a string adds to the size of a walk
local MANY = 500 -- strings with one hash that are worth a walk. A step counts once more for every so many keys among them

local free, due, weight

local collisions = {}
sandbox.collisions = collisions

function collisions.begin()
  free, due, weight = FREE, 0, 0
end

-- Tells of a new string, and passes it on.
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

-- The same for the captures of a match.
function collisions.captured(...)
  for i = 1, select("#", ...) do
    local capture = select(i, ...)
    if type(capture) == "string" then
      made(capture)
    end
  end
  return ...
end

-- Tells Java which strings the collector has left, and finds out how many keys have the same hash.
local function recount(threads, steps)
  local keys, huge = {}, {}
  java.forget()
  local size = sandbox.walk(threads, function(text, isKey)
    if #text < LONG then
      return 0
    elseif isKey then -- Each time, as the order of a walk differs between nodes.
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
  due = steps + size -- The walk is not counted, so it has to be rare in a script that keeps much.
end

-- After a collection. Returns how many more steps each counts as from now on: any of them may look through all those keys.
function collisions.weigh(threads, steps)
  if steps >= due and java.mostColliding() >= MANY then
    sandbox.aside(recount, threads, steps)
  end
  return weight
end
