-- Lua's table functions. Those that visit many elements in one instruction are charged.
local sandbox = ...
local allocate, join, spend = sandbox.limits.allocate, sandbox.java.join, sandbox.spend
local asText, behind, complain, globals, int, small =
  sandbox.asText, sandbox.behind, sandbox.complain, sandbox.globals, sandbox.int, sandbox.small
local concat, insert, remove, sort = table.concat, table.insert, table.remove, table.sort
local error, find, rawget, type, unpack = error, string.find, rawget, type, unpack

local BATCH = 1000 -- a longer list is concatenated in parts, because Lua would copy the result many times
local MAX_RESULTS = 8000 -- as in Lua

local tables = sandbox.addCopy("table")
sandbox.tables = tables

-- Returns the first and last index of a range of a list; nothing if Lua will reject the arguments.
local function range(list, from, to)
  if type(list) == "table" then
    from, to = from == nil and 1 or small[from] or int(from), to == nil and #list or small[to] or int(to)
    if type(from) == "number" and type(to) == "number" then
      return from, to
    end
  end
end

local function concatBatch(list, separator, first, last)
  local text = concat(list, separator, first, last)
  if find(text, "nan", 1, true) then -- The text of NaN depends on the processor.
    local copy = {}
    for i = first, last do
      copy[i] = asText(rawget(list, i))
    end
    text = concat(copy, separator, first, last)
  end
  return sandbox.built(text)
end

function tables.concat(list, separator, from, to)
  separator = asText(separator)
  local first, last = range(list, from, to)
  if not first then
    return concat(list, separator, from, to) -- raises Lua's own error
  elseif last - first < BATCH then
    return concatBatch(list, separator, first, last)
  end
  local parts, length, size = {}, 0, BATCH + (last - first - (last - first) % BATCH) / BATCH
  for at = first, last, size do
    local part = concatBatch(list, separator, at, at + size > last and last or at + size - 1)
    parts[#parts + 1] = at > first and separator or ""
    parts[#parts + 1] = part
    length = length + #part
    spend(10 * size)
    sandbox.need(length)
  end
  return sandbox.count(join(unpack(parts)))
end

-- Charges for the elements that have to move, and returns the index.
local function moving(list, place)
  place = small[place] or int(place)
  if type(list) == "table" and type(place) == "number" and place < #list then
    spend(#list - place)
  end
  return place
end

function tables.insert(list, ...)
  local place, value = ...
  if behind[list] then -- Lua's own function would bypass the read-only proxy.
    error("Attempt to modify a readonly table", 0)
  elseif value ~= nil then
    return insert(list, moving(list, place), select(2, ...))
  end
  return insert(list, ...)
end

function tables.remove(list, place)
  return remove(list, place and moving(list, place))
end

function tables.sort(list, order)
  sort(list, order)
  spend(50 * #list)
end

function tables.foreach(list, visit)
  for key, value in globals.pairs(list) do
    local result = visit(key, value)
    if result ~= nil then
      return result
    end
  end
end

-- A large index alone can crash Lua's own unpack.
function globals.unpack(list, from, to)
  local first, last = range(list, from, to)
  if not first then
    return unpack(list, from, to) -- raises Lua's own error
  elseif last - first >= MAX_RESULTS then
    complain("too many results to unpack")
  elseif last - first > 8 then
    allocate(16 * (last - first)) -- The results may be stored in a table.
  end
  if from == nil and to == nil then
    return unpack(list) -- Without further arguments, a few more results fit on the stack.
  end
  return unpack(list, first, last)
end
