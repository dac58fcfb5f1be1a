-- Lua's table functions, with the work that C does for each element charged as steps.
local sandbox = ...
local behind, globals, tables, limits = sandbox.behind, sandbox.globals, sandbox.tables, sandbox.limits
local asText, built, complain, int, need = sandbox.asText, sandbox.built, sandbox.complain, sandbox.int, sandbox.need
local spend, spendOn, stored = limits.spend, limits.spendOn, sandbox.helpers.STORED
local concat, foreachi, insert, maxn, remove, sort = table.concat, table.foreachi, table.insert, table.maxn, table.remove, table.sort
local error, getinfo, next, rawget, select, tostring, type, unpack = error, debug.getinfo, next, rawget, select, tostring, type, unpack

local MOVES = 4 -- moved elements that count as one step

-- Returns the first and last index of a range of a list; nothing if Lua will reject the arguments.
local function range(list, from, to)
  if type(list) == "table" then
    from, to = from == nil and 1 or int(from), to == nil and #list or int(to)
    if type(from) == "number" and type(to) == "number" then
      return from, to
    end
  end
end

function tables.concat(list, separator, from, to)
  separator = asText(separator)
  local first, last = range(list, from, to)
  if not first or separator and type(separator) ~= "string" and type(separator) ~= "number" then
    return concat(list, separator, from, to)
  end
  local length, hasNan = separator and #tostring(separator) * (last - first) or 0, false
  for i = first, last do
    local value = rawget(list, i)
    if type(value) == "string" then
      length = length + #value
    elseif type(value) == "number" then
      length, hasNan = length + 20, hasNan or value ~= value
    else
      length = length - (separator and #tostring(separator) * (last - i) or 0)
      need(length)
      spend(length / 4) -- Lua concatenates these elements before it raises the error.
      break
    end
  end
  need(length)
  if hasNan then
    local copy = {}
    for i = first, last do
      copy[i] = asText(rawget(list, i))
    end
    list = copy
  end
  return built(concat(list, separator, first, last))
end

-- Charges for the elements that have to move, and returns the index.
local function moving(list, place)
  place = int(place)
  if type(list) == "table" and type(place) == "number" and place < #list then
    spend((#list - place) / MOVES)
  end
  return place
end

function tables.insert(list, ...)
  if behind[list] then -- Lua's own function would bypass the read-only proxy.
    error("Attempt to modify a readonly table", 0)
  elseif select("#", ...) == 2 then
    local place, value = ...
    return insert(list, moving(list, place), value)
  end
  return insert(list, ...)
end

function tables.remove(list, place)
  place = place and int(place)
  stored(list, nil, nil) -- no key is passed, as the list only gets shorter
  return remove(list, type(place) == "number" and place > 0 and moving(list, place) or place)
end

function sandbox.helpers.COPY(arg)
  local copy = {}
  for i = 1, arg.n do
    copy[i] = arg[i]
  end
  return copy
end

function tables.maxn(list)
  if type(list) == "table" then
    sandbox.spendOnPass(list)
    for _ in next, list do
      spend(1)
    end
  end
  return maxn(list)
end

function tables.foreach(list, visit)
  for key, value in globals.pairs(list) do
    local result = visit(key, value)
    if result ~= nil then
      return result
    end
  end
end

-- Wraps a C function, so that calling it takes steps as a Lua function does.
local function counted(body)
  if type(body) ~= "function" or getinfo(body, "S").what ~= "C" then
    return body
  end
  return function(a, b)
    return body(a, b)
  end
end

function tables.foreachi(list, visit)
  return foreachi(list, counted(visit))
end

local function less(a, b)
  return a < b
end

local function lessText(a, b)
  spend((#a < #b and #a or #b) / 16)
  return a < b
end

-- Returns Lua's default order as a function, so that each comparison is charged: some lists take a quadratic number of them.
local function usualOrder(list)
  local kind, order = type(rawget(list, 1)), less
  for i = 1, #list do
    local value = rawget(list, i)
    if type(value) ~= kind or kind ~= "number" and kind ~= "string" then
      spend(20 * #list)
      for j = 1, #list do
        limits.spendOnText(rawget(list, j))
      end
      return nil -- Lua will call metamethods, or soon raise an error.
    elseif kind == "string" and #value > 200 then
      order = lessText
    end
  end
  return order
end

function tables.sort(list, order)
  if order == nil and type(list) == "table" then
    return sort(list, usualOrder(list))
  end
  return sort(list, counted(order))
end

local nextElement = ipairs({})

local function elements(list, index)
  if type(index) ~= "number" or index >= 2 ^ 31 then
    index = int(index)
  end
  return nextElement(list, index)
end

function globals.ipairs(...)
  local _, list, before = ipairs(...)
  return elements, list, before
end

function globals.select(which, ...)
  return select(which == "#" and which or int(which), ...)
end

-- A large index alone can crash Lua's own unpack.
function globals.unpack(list, from, to)
  local first, last = range(list, from, to)
  if first and last - first >= 8000 then
    complain("too many results to unpack")
  elseif from == nil and to == nil then
    return spendOn(unpack(list)) -- Without further arguments, a few more results fit on the stack.
  end
  return spendOn(unpack(list, first or from, last or to))
end
