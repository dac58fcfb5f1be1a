-- Redis's cmsgpack library, which encodes and decodes MessagePack.
local sandbox = ...
local complain, misuse, readFloat, writeFloat = sandbox.complain, sandbox.misuse, sandbox.readFloat, sandbox.writeFloat
local globals, helpers, stored = sandbox.globals, sandbox.helpers, sandbox.stored
local byte, char, sub = string.byte, string.char, sandbox.sub
local concat, floor, next, select, type, unpack = sandbox.tables.concat, math.floor, next, select, type, unpack

local DEEPEST = 16

-- Encodes an integer below 2^64 in the given number of bytes.
local function integer(value, size)
  if size == 1 then
    return char(value)
  elseif size == 2 then
    return char(floor(value / 256), value % 256)
  elseif size == 4 then
    return char(floor(value / 2 ^ 24), floor(value / 65536) % 256, floor(value / 256) % 256, value % 256)
  end
  return integer(floor(value / 2 ^ 32), 4) .. integer(value % 2 ^ 32, 4)
end

local function packNumber(value)
  if value ~= floor(value) or value < -2 ^ 63 or value >= 2 ^ 63 then
    local short = writeFloat(value, 4)
    return readFloat(short) == value and "\202" .. short or "\203" .. writeFloat(value, 8)
  elseif value >= 0 then
    return value < 128 and char(value)
      or value < 256 and "\204" .. char(value)
      or value < 65536 and "\205" .. integer(value, 2)
      or value < 2 ^ 32 and "\206" .. integer(value, 4)
      or "\207" .. integer(value, 8)
  end
  return value >= -32 and char(256 + value)
    or value >= -128 and "\208" .. char(256 + value)
    or value >= -32768 and "\209" .. integer(65536 + value, 2)
    or value >= -2 ^ 31 and "\210" .. integer(2 ^ 32 + value, 4)
    -- Encode the two halves separately, because 2^64 + value is not exact as a double.
    or "\211" .. integer(floor(value / 2 ^ 32) + 2 ^ 32, 4) .. integer(value % 2 ^ 32, 4)
end

-- Encodes a header with a length. If short is given, it is the base of the one-byte header for small lengths.
local function header(length, short, most, one, two, four)
  return length <= most and char(short + length)
    or one and length < 256 and char(one, length)
    or length < 65536 and char(two) .. integer(length, 2)
    or char(four) .. integer(length, 4)
end

local function count(table)
  local last, entries, isArray = 0, 0, true
  sandbox.spendOnPass(table)
  for key in next, table do
    entries = entries + 1
    if type(key) ~= "number" or key < 1 or key ~= floor(key) then
      isArray = false
    elseif key > last then
      last = key
    end
  end
  return entries, isArray and last == entries
end

local function pack(value, out, depth)
  local kind = type(value)
  if kind == "string" then
    out[#out + 1] = header(#value, 160, 31, 217, 218, 219)
    out[#out + 1] = value
  elseif kind == "number" then
    out[#out + 1] = packNumber(value)
  elseif kind == "boolean" then
    out[#out + 1] = value and "\195" or "\194"
  elseif kind == "table" and depth < DEEPEST then
    local entries, isArray = count(value)
    if isArray then
      out[#out + 1] = header(entries, 144, 15, nil, 220, 221)
      for i = 1, entries do
        pack(value[i], out, depth + 1)
      end
    else
      out[#out + 1] = header(entries, 128, 15, nil, 222, 223)
      for key, member in helpers.ITERATOR(globals.next, value), value do
        pack(key, out, depth + 1)
        pack(member, out, depth + 1)
      end
    end
  else
    out[#out + 1] = "\192"
  end
end

local function need(text, at, size)
  if at + size - 1 > #text then
    complain("Missing bytes in input.")
  end
  return at + size
end

local function unsigned(text, at, size)
  need(text, at, size)
  local value = 0
  for i = at, at + size - 1 do
    value = value * 256 + byte(text, i)
  end
  return value, at + size
end

local function signed(text, at, size)
  if size == 8 then
    local high = signed(text, at, 4)
    local low = unsigned(text, at + 4, 4)
    return high * 2 ^ 32 + low, at + 8
  end
  local value, after = unsigned(text, at, size)
  local limit = 2 ^ (8 * size)
  return value >= limit / 2 and value - limit or value, after
end

local function bytes(text, at, size)
  local after = need(text, at, size)
  return sub(text, at, after - 1), after
end

local unpackValue

local function array(text, at, size)
  local result = {}
  for i = 1, size do
    result[i], at = unpackValue(text, at)
  end
  return result, at
end

local function map(text, at, size)
  local result = {}
  for _ = 1, size do
    local key, value
    key, at = unpackValue(text, at)
    value, at = unpackValue(text, at)
    if key == nil or key ~= key then
      complain("Bad data format in input.")
    end
    helpers.STORED(result, key, value)
    result[stored(key)] = value
  end
  return result, at
end

local function float(text, at, size)
  local written, after = bytes(text, at, size)
  return readFloat(written), after
end

local function sized(read, size)
  return function(text, at)
    local length, after = unsigned(text, at, size)
    return read(text, after, length)
  end
end
local function fixed(read, size)
  return function(text, at)
    return read(text, at, size)
  end
end
local function constant(value)
  return function(_, at)
    return value, at
  end
end

local readers = {
  [192] = constant(nil), [194] = constant(false), [195] = constant(true),
  [196] = sized(bytes, 1), [197] = sized(bytes, 2), [198] = sized(bytes, 4),
  [202] = fixed(float, 4), [203] = fixed(float, 8),
  [204] = fixed(unsigned, 1), [205] = fixed(unsigned, 2), [206] = fixed(unsigned, 4), [207] = fixed(signed, 8),
  [208] = fixed(signed, 1), [209] = fixed(signed, 2), [210] = fixed(signed, 4), [211] = fixed(signed, 8),
  [217] = sized(bytes, 1), [218] = sized(bytes, 2), [219] = sized(bytes, 4),
  [220] = sized(array, 2), [221] = sized(array, 4), [222] = sized(map, 2), [223] = sized(map, 4),
}

function unpackValue(text, at)
  local first = byte(text, at)
  if not first then
    complain("Missing bytes in input.")
  end
  at = at + 1
  if first < 128 then
    return first, at
  elseif first >= 224 then
    return first - 256, at
  elseif first < 144 then
    return map(text, at, first - 128)
  elseif first < 160 then
    return array(text, at, first - 144)
  elseif first < 192 then
    return bytes(text, at, first - 160)
  end
  local reader = readers[first]
  if not reader then
    complain("Bad data format in input.")
  end
  return reader(text, at)
end

-- Unpacks up to limit values from an offset; a limit of 0 unpacks all values.
local function unpackSome(name, text, limit, offset)
  if type(text) ~= "string" then
    misuse(1, name, "string expected, got " .. (text == nil and "no value" or type(text)))
  elseif offset < 0 or limit < 0 then
    complain("Invalid request to unpack with offset of " .. sandbox.asText(offset) .. " and limit of " .. #text .. ".")
  elseif offset > #text then
    complain("Start offset " .. offset .. " greater than input length " .. #text .. ".")
  end
  local values, found, at = {}, 0, offset + 1
  while at <= #text and (limit == 0 or found < limit) do
    found = found + 1
    values[found], at = unpackValue(text, at)
  end
  return values, found, at > #text and -1 or at - 1
end

local cmsgpack = {
  _NAME = "cmsgpack", _VERSION = "lua-cmsgpack 0.4.0", _COPYRIGHT = "Copyright (C) 2012, Salvatore Sanfilippo",
  _DESCRIPTION = "MessagePack C implementation for Lua",
}

function cmsgpack.pack(...)
  local arguments = select("#", ...)
  if arguments == 0 then
    misuse(0, "pack", "MessagePack pack needs input.")
  end
  local out, values = {}, {...}
  for i = 1, arguments do
    pack(values[i], out, 0)
  end
  return concat(out)
end

function cmsgpack.unpack(text)
  local values, found = unpackSome("unpack", text, 0, 0)
  return unpack(values, 1, found)
end

function cmsgpack.unpack_one(text, offset)
  local values, found, after = unpackSome("unpack_one", text, 1, offset or 0)
  return after, unpack(values, 1, found)
end

function cmsgpack.unpack_limit(text, limit, offset)
  local values, found, after = unpackSome("unpack_limit", text, limit or 0, offset or 0)
  return after, unpack(values, 1, found)
end

sandbox.add("cmsgpack", cmsgpack)
