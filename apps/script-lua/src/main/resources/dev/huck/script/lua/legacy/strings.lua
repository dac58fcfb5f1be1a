-- The string functions that take no pattern. Long results are charged, and numbers out of range behave as on x86-64.
local sandbox = ...
local strings, unsigned, spendOn, spendOnText = sandbox.strings, sandbox.java.unsigned, sandbox.limits.spendOn, sandbox.limits.spendOnText
local asText, built, count, int, long, need = sandbox.asText, sandbox.built, sandbox.count, sandbox.int, sandbox.long, sandbox.need
local byte, char, find, format, gsub, len, lower, rep, reverse, sub, upper = string.byte, string.char, string.find, string.format,
  string.gsub, string.len, string.lower, string.rep, string.reverse, string.sub, string.upper
local select, tonumber, tostring, type, unpack = select, tonumber, tostring, type, unpack

local LONG = sandbox.java.long
local BASES = {o = 8, u = 10, x = 16, X = 16}
local PREFIXES = {o = "0", x = "0x", X = "0x"}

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
  if to then
    return spendOn(byte(asText(text), long(from), long(to)))
  end
  return byte(asText(text), from and long(from))
end

function strings.char(...)
  local codes, given = {...}, select("#", ...)
  for i = 1, given do
    codes[i] = long(codes[i])
  end
  return sandbox.collisions.made(char(unpack(codes, 1, given)))
end

function strings.sub(text, from, to)
  local part = sub(asText(text), long(from), to and long(to))
  return #part < LONG and part or count(part)
end

-- string.sub for the other files of the sandbox, whose arguments are known to be valid.
function sandbox.sub(text, from, to)
  local part = sub(text, from, to)
  return #part < LONG and part or count(part)
end

function strings.rep(text, times)
  text, times = asText(text), int(times)
  if type(times) == "number" and (type(text) == "string" or type(text) == "number") then
    need(#tostring(text) * times)
    times = text == "" and 0 or times -- Lua would loop over all repetitions of the empty string.
  end
  return built(rep(text, times))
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
  local values, given, length, isOdd = {...}, select("#", ...), 0, false
  for i = 1, given do
    local value = values[i]
    if type(value) == "string" then
      length = length + #value
      spendOnText(value)
    end
    local number = tonumber(value)
    isOdd = isOdd or number and not (number >= 0 and number < 2 ^ 31)
  end
  need(length)
  spendOnText(pattern)
  if isOdd and type(pattern) == "string" then
    pattern = settle(pattern, values)
    return built(format(pattern, unpack(values, 1, given)))
  end
  return built(format(asText(pattern), ...))
end
