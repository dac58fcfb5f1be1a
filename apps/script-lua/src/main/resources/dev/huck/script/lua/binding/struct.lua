-- Redis's struct library, which packs C structures into strings as on a little-endian 64-bit system.
local sandbox = ...
local complain, misuse, readFloat, writeFloat = sandbox.complain, sandbox.misuse, sandbox.readFloat, sandbox.writeFloat
local spendOnText = sandbox.limits.spendOnText
local byte, char, find, match, rep, reverse, sub =
  string.byte, string.char, string.find, string.match, string.rep, string.reverse, sandbox.sub
local ceil, concat, floor, select, tonumber, type, unpack =
  math.ceil, sandbox.tables.concat, math.floor, select, tonumber, type, unpack

local sizes = {b = 1, B = 1, h = 2, H = 2, l = 8, L = 8, T = 8, f = 4, d = 8, x = 1}
local signed = {b = true, h = true, l = true, i = true}
local LARGEST = 32

local function digits(format, at, default)
  local written = match(format, "^%d+", at)
  if not written then
    return default, at
  elseif #written > 9 then
    spendOnText(written)
    complain("integral size overflow")
  end
  return tonumber(written), at + #written
end

-- Calls a function with each format option, its size and the padding bytes that align it.
local function options(name, format, each)
  local at, isBig, alignment = 1, false, 1
  local offset = 0
  while at <= #format do
    local option = sub(format, at, at)
    at = at + 1
    if option == "<" or option == ">" then
      isBig = option == ">"
    elseif option == "!" then
      alignment, at = digits(format, at, 8)
      if alignment == 0 or 2 ^ floor(math.log(alignment) / math.log(2) + 0.5) ~= alignment then
        complain("alignment " .. alignment .. " is not a power of 2")
      end
    elseif option ~= " " then
      local size = sizes[option]
      if option == "i" or option == "I" then
        size, at = digits(format, at, 4)
        if size > LARGEST then
          complain("integral size " .. size .. " is larger than limit of " .. LARGEST)
        end
      elseif option == "c" then
        size, at = digits(format, at, 1)
      elseif option == "s" then
        size = 0
      elseif not size then
        misuse(1, name, "invalid format option '" .. option .. "'")
      end
      local padding = 0
      if size > 1 and not find(option, "[csx]") then
        local unit = size < alignment and size or alignment
        padding = -offset % unit
      end
      offset = offset + padding
      offset = offset + each(option, size, padding, isBig, offset)
    end
  end
  return offset
end

local function integer(value, size, isBig)
  local bytes = {}
  value = value < 0 and ceil(value) or floor(value)
  local low, high = value % 2 ^ 32, floor(value / 2 ^ 32) % 2 ^ 32
  for i = 1, size do
    bytes[i] = low % 256
    low = floor(low / 256)
    if i == 4 then
      low = high
    end
  end
  local written = char(unpack(bytes))
  return isBig and reverse(written) or written
end

local function readInteger(bytes, isSigned, isBig)
  bytes = isBig and reverse(bytes) or bytes
  local size = #bytes
  local last = size < 8 and size or 8
  local value = 0
  for i = last, 1, -1 do
    value = value * 256 + byte(bytes, i)
  end
  if isSigned and byte(bytes, last) >= 128 then
    -- Compute the two halves separately, because the whole value is not exact as a double.
    if last == 8 then
      local high, low = 0, 0
      for i = 4, 1, -1 do
        low = low * 256 + byte(bytes, i)
        high = high * 256 + byte(bytes, i + 4)
      end
      return (high - 2 ^ 32) * 2 ^ 32 + low
    end
    return value - 2 ^ (8 * last)
  end
  return value
end

local struct = {}

function struct.pack(format, ...)
  if type(format) ~= "string" then
    misuse(1, "pack", "string expected, got " .. (format == nil and "no value" or type(format)))
  end
  local out, arguments, used = {}, {...}, 0
  local function argument(kind)
    used = used + 1
    local value = arguments[used]
    if kind == "number" then
      spendOnText(value)
      value = tonumber(value)
    elseif type(value) == "number" then
      value = sandbox.asText(value) .. ""
    end
    if type(value) ~= kind then
      misuse(used + 1, "pack", kind .. " expected, got " .. type(arguments[used]))
    end
    return value
  end
  options("pack", format, function(option, size, padding, isBig)
    if padding > 0 then
      out[#out + 1] = rep("\0", padding)
    end
    local written
    if option == "x" then
      written = "\0"
    elseif option == "s" then
      written = sandbox.count(argument("string") .. "\0")
    elseif option == "c" then
      written = argument("string")
      if size > #written then
        misuse(used + 2, "pack", "string too short")
      elseif size > 0 then
        written = sub(written, 1, size)
      end
    elseif option == "f" or option == "d" then
      written = writeFloat(argument("number"), size)
      written = isBig and written or reverse(written)
    else
      written = integer(argument("number"), size, isBig)
    end
    out[#out + 1] = written
    return #written
  end)
  return concat(out)
end

function struct.unpack(format, text, position)
  if type(format) ~= "string" then
    misuse(1, "unpack", "string expected, got " .. (format == nil and "no value" or type(format)))
  elseif type(text) ~= "string" then
    misuse(2, "unpack", "string expected, got " .. (text == nil and "no value" or type(text)))
  end
  position = position or 1
  spendOnText(position)
  local values, count = {}, 0
  local from = position - 1
  -- Align by the offset in the string, as packing does.
  local after = from + options("unpack", format, function(option, size, _, isBig, offset)
    local at = from + offset
    if option == "c" and size == 0 then
      if count == 0 or type(values[count]) ~= "number" then
        complain("format 'c0' needs a previous size")
      end
      size = values[count]
      values[count] = nil
      count = count - 1
    end
    if at < 0 or size < 0 or at + size > #text then
      misuse(2, "unpack", "data string too short")
    end
    local bytes = sub(text, at + 1, at + size)
    if option == "x" then
      return 1
    elseif option == "s" then
      local zero = find(text, "\0", at + 1, true)
      if not zero then
        spendOnText(text)
        complain("unfinished string in data")
      end
      bytes, size = sub(text, at + 1, zero - 1), zero - at
    elseif option == "f" or option == "d" then
      bytes = readFloat(isBig and bytes or reverse(bytes))
    elseif option ~= "c" then
      bytes = readInteger(bytes, signed[option], isBig)
    end
    count = count + 1
    values[count] = bytes
    return size
  end)
  values[count + 1] = after + 1
  return unpack(values, 1, count + 1)
end

function struct.size(format)
  return options("size", format, function(option, size)
    if option == "s" or option == "c" and size == 0 then
      misuse(1, "size", "option '" .. (option == "s" and "s" or "c0") .. "' has no fixed size")
    end
    return size
  end)
end

sandbox.add("struct", struct)
