-- The string functions. Long results are charged, and NaN and numbers out of range behave as on x86-64.
local sandbox = ...
local allocate, join, spend, unsigned = sandbox.limits.allocate, sandbox.java.join, sandbox.spend, sandbox.java.unsigned
local asText, complain, int, long, need, small =
  sandbox.asText, sandbox.complain, sandbox.int, sandbox.long, sandbox.need, sandbox.small
local byte, find, format, gmatch, gsub, len, lower, match, rep, reverse, sub, upper = string.byte, string.find, string.format,
  string.gmatch, string.gsub, string.len, string.lower, string.match, string.rep, string.reverse, string.sub, string.upper
local error, pcall, select, tonumber, type, unpack = error, pcall, select, tonumber, type, unpack

local SHORT = 128 -- the steps of a call cover a string of this length
local PIECE = 8192 -- the buffer size of Lua's string functions, in bytes
local MAX_PATTERN = 2000 -- Lua matches a pattern recursively, which must not exhaust the thread's stack
local MAX_NESTING = 20 -- each call of gsub takes a buffer on the thread's stack
local BASES = {o = 8, u = 10, x = 16, X = 16}
local PREFIXES = {o = "0", x = "0x", X = "0x"}

local strings = sandbox.addCopy("string")
local stringMeta = getmetatable("")
stringMeta.__index = strings
stringMeta.__metatable = sandbox.face({__index = sandbox.globals.string})

-- Charges for a string that Lua has built in its buffer. Joining several buffers leaves several times as much garbage.
local function built(text)
  local length = #text
  if length > SHORT then
    allocate(length > PIECE and 4 * length or length)
  end
  return text
end
sandbox.built = built

function strings.len(text)
  return len(asText(text))
end

function strings.lower(text)
  return built(lower(asText(text)))
end

function strings.upper(text)
  return built(upper(asText(text)))
end

function strings.reverse(text)
  return built(reverse(asText(text)))
end

function strings.byte(text, from, to)
  return byte(text ~= text and asText(text) or text, from and (small[from] or long(from)), to and (small[to] or long(to)))
end

function strings.sub(text, from, to)
  local part = sub(text ~= text and asText(text) or text, small[from] or long(from), to and (small[to] or long(to)))
  if #part > SHORT then
    allocate(#part)
  end
  return part
end
sandbox.sub = strings.sub

function strings.rep(text, times)
  text, times = asText(text), small[times] or int(times)
  local once = rep(text, type(times) == "number" and 1 or times)
  need(#once * times)
  if #once * times <= PIECE then
    return built(rep(once, once == "" and 0 or times))
  end
  -- Lua's own function copies byte by byte, and leaves much garbage.
  local parts = {}
  while times > 0 do
    if times % 2 == 1 then
      parts[#parts + 1] = once
    end
    times = (times - times % 2) / 2
    once = times > 0 and once .. once
  end
  return built(join(unpack(parts)))
end

-- Formats a negative number or NaN for an unsigned conversion. The first digit of the result is never 0.
local function wrapped(number, flags, width, precision, conversion)
  local digits, prefix = unsigned(number, BASES[conversion]), find(flags, "#", 1, true) and PREFIXES[conversion] or ""
  local least = tonumber(sub(precision, 2))
  if precision == "" and find(flags, "0", 1, true) and not find(flags, "-", 1, true) then
    least = (tonumber(width) or 0) - #prefix
  elseif least and conversion == "o" then
    least = least - #prefix
  end
  local text = prefix .. rep("0", (least or 0) - #digits) .. digits
  return conversion == "X" and upper(text) or text
end

-- Replaces the values whose conversion C leaves unspecified, and returns the matching format string.
local function settle(pattern, values)
  local at = 0
  return (gsub(pattern, "%%([-+ #0]*)(%d?%d?)(%.?%d?%d?)(.?)", function(flags, width, precision, conversion)
    if conversion == "%" then
      return
    end
    at = at + 1
    local number, text = tonumber(values[at]), nil
    if not number then
      return
    elseif conversion == "s" or conversion == "q" then
      values[at] = asText(values[at])
    elseif conversion == "d" or conversion == "i" then
      values[at] = long(number)
    elseif conversion == "c" then
      values[at] = number >= -2 ^ 31 and number < 2 ^ 31 and number or 0
    elseif BASES[conversion] and number > -1 then
      values[at] = number > 0 and number < 2 ^ 64 and number or 0
    elseif BASES[conversion] then
      text = wrapped(number, flags, width, precision, conversion)
    elseif number ~= number and find(conversion, "[eEfgG]") then
      text = find(conversion, "%u") and upper(asText(number)) or asText(number)
    end
    if text then
      values[at] = text
      return (find(flags, "-", 1, true) and "%-" or "%") .. width .. "s"
    end
  end))
end

function strings.format(pattern, ...)
  local values, given = {...}, select("#", ...)
  for i = 1, given do
    local value = values[i]
    local number = not small[value] and value and tonumber(value)
    if (number and not (number >= 0 and number < 2 ^ 31) or small[value] and value < 0) and type(pattern) == "string" then
      return built(format(settle(pattern, values), unpack(values, 1, given)))
    end
  end
  return built(format(asText(pattern), ...))
end

local function checked(pattern)
  if type(pattern) ~= "string" then
    return asText(pattern)
  elseif #pattern > MAX_PATTERN then
    complain("malformed pattern (longer than " .. MAX_PATTERN .. " characters)")
  end
  return pattern
end

-- Charges for the strings among the results of a search, and returns the results.
local function captured(...)
  local first, second, third = ...
  if type(first) == "string" then
    allocate(#first + (type(second) == "string" and #second or 0))
  end
  if third then
    local values = {...}
    for i = 3, #values do
      allocate(type(values[i]) == "string" and #values[i] or 0)
    end
  end
  return ...
end

-- Charges for the text that a search has passed, and returns its results.
local function searched(text, from, ...)
  local _, last = ...
  from = tonumber(from) or 1
  if from > 0 then
    last = last or len(text)
    spend(last > from and (last - from) / 64 or 0)
  end
  return captured(...)
end

function strings.find(text, pattern, from, isPlain)
  text, from = asText(text), from and (small[from] or long(from))
  -- Lua treats a pattern as plain text if it has no special character before the first zero byte.
  if type(pattern) ~= "string" or #pattern > MAX_PATTERN and not isPlain and find(pattern, "^[^%z]-[$%%(*+.?[^-]") then
    pattern = checked(pattern)
  end
  if type(text) == "string" and #text <= SHORT then
    return find(text, pattern, from, isPlain)
  end
  return searched(text, from or 1, find(text, pattern, from, isPlain))
end

function strings.match(text, pattern, from)
  text, from = asText(text), from and (small[from] or long(from))
  if type(text) == "string" and #text <= SHORT then
    return match(text, checked(pattern), from)
  end
  return captured(match(text, checked(pattern), from))
end

function strings.gmatch(text, pattern)
  text = asText(text)
  local iterator = gmatch(text, checked(pattern))
  allocate(len(text)) -- The matches are charged in advance.
  return iterator
end
strings.gfind = strings.gmatch

local nesting = 0

local function unnested(before, ok, result, replaced)
  nesting = before
  if not ok then
    error(result, 0)
  end
  return built(result), replaced
end

function strings.gsub(text, pattern, replacement, most)
  text, pattern, replacement, most = asText(text), checked(pattern), asText(replacement), most and int(most)
  local kind = type(replacement)
  if kind ~= "function" and kind ~= "table" then
    local result, replaced = gsub(text, pattern, replacement, most)
    return built(result), replaced
  elseif nesting >= MAX_NESTING then
    error("C stack overflow", 0)
  end
  local function replace(...)
    if kind == "table" then
      return asText(replacement[...])
    end
    return asText((replacement(...)))
  end
  local function body()
    nesting = nesting + 1
    return gsub(text, pattern, replace, most)
  end
  return unnested(nesting, pcall(body))
end
