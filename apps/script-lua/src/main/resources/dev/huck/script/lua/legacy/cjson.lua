-- Redis's cjson library, with the same limits and errors.
local sandbox = ...
local null, complain, misuse = sandbox.null, sandbox.complain, sandbox.misuse
local byte, char, find, format, gsub, match, sub =
  string.byte, string.char, string.find, string.format, string.gsub, string.match, sandbox.sub
local concat, floor, next, select, tonumber, tostring, type =
  sandbox.tables.concat, math.floor, next, select, tonumber, tostring, type
local huge, made = math.huge, sandbox.collisions.made

local options = {
  ratio = 2, safe = 10, converts = false, encoded = 1000, decoded = 1000, digits = 14, odd = false, reads = true, keeps = true,
}

local escapes = {
  ['"'] = '\\"', ["\\"] = "\\\\", ["/"] = "\\/", ["\b"] = "\\b", ["\f"] = "\\f", ["\n"] = "\\n", ["\r"] = "\\r", ["\t"] = "\\t",
  ["\127"] = "\\u007f",
}
for code = 0, 31 do
  escapes[char(code)] = escapes[char(code)] or format("\\u%04x", code)
end

local function quoted(text)
  if #text > 100 then
    sandbox.spend(#text / 4)
  end
  if find(text, '[%c"\\/]') then
    text = made(gsub(text, '[%c"\\/]', escapes))
  end
  return made('"' .. text .. '"')
end

local function number(value)
  if value ~= value or value == huge or value == -huge then
    if options.odd == "null" then
      return "null"
    elseif not options.odd then
      complain("Cannot serialise number: must not be NaN or Inf")
    end
    return value ~= value and "nan" or value > 0 and "inf" or "-inf"
  end
  return format("%." .. options.digits .. "g", value)
end

-- Returns the length of a table as a JSON array, including gaps; nil if the table is a JSON object.
local function length(table)
  local last, count = 0, 0
  sandbox.spendOnPass(table)
  for key in next, table do
    if type(key) ~= "number" or key < 1 or key ~= floor(key) then
      return nil
    end
    count = count + 1
    last = key > last and key or last
  end
  if options.ratio > 0 and last > count * options.ratio and last > options.safe then
    if not options.converts then
      complain("Cannot serialise table: excessively sparse array")
    end
    return nil
  end
  return last > 0 and last or nil
end

local function encode(value, out, at, depth)
  local kind = type(value)
  if kind == "string" then
    out[at] = quoted(value)
  elseif kind == "number" then
    out[at] = number(value)
  elseif kind == "table" then
    if depth >= options.encoded then
      complain("Cannot serialise, excessive nesting (" .. depth + 1 .. ")")
    end
    local last = length(value)
    if last then
      out[at] = "["
      for i = 1, last do
        if i > 1 then
          at = at + 1
          out[at] = ","
        end
        at = encode(value[i], out, at + 1, depth + 1)
      end
      at = at + 1
      out[at] = "]"
    else
      out[at] = "{"
      local before = ""
      for key, member in next, value do
        at = at + 1
        if type(key) == "string" then
          out[at] = made(before .. quoted(key) .. ":")
        elseif type(key) == "number" then
          out[at] = before .. '"' .. number(key) .. '":'
        else
          complain("Cannot serialise " .. type(sandbox.original(key)) .. ": table key must be a number or string")
        end
        before = ","
        at = encode(member, out, at + 1, depth + 1)
      end
      at = at + 1
      out[at] = "}"
    end
  elseif kind == "nil" or value == null then
    out[at] = "null"
  elseif kind == "boolean" then
    out[at] = value and "true" or "false"
  else
    complain("Cannot serialise " .. kind .. ": type not supported")
  end
  return at
end

local simple = {b = "\b", f = "\f", n = "\n", r = "\r", t = "\t", ['"'] = '"', ["\\"] = "\\", ["/"] = "/"}
local names = {
  ["{"] = "T_OBJ_BEGIN", ["}"] = "T_OBJ_END", ["["] = "T_ARR_BEGIN", ["]"] = "T_ARR_END", [":"] = "T_COLON", [","] = "T_COMMA",
  ['"'] = "T_STRING", t = "T_BOOLEAN", f = "T_BOOLEAN", n = "T_NULL",
}

local function expected(what, found, at)
  complain("Expected " .. what .. " but found " .. found .. " at character " .. at)
end

local function utf8(code)
  if code < 0x80 then
    return char(code)
  elseif code < 0x800 then
    return char(0xc0 + floor(code / 64), 0x80 + code % 64)
  elseif code < 0x10000 then
    return char(0xe0 + floor(code / 4096), 0x80 + floor(code / 64) % 64, 0x80 + code % 64)
  end
  return char(0xf0 + floor(code / 262144), 0x80 + floor(code / 4096) % 64, 0x80 + floor(code / 64) % 64, 0x80 + code % 64)
end

-- Decodes a \uXXXX escape or a surrogate pair, and returns the character and its end position.
local function unicode(text, at)
  local code = tonumber(match(text, "^\\u(%x%x%x%x)", at) or "", 16)
  if code and code >= 0xd800 and code < 0xdc00 then
    local low = tonumber(match(text, "^\\u(%x%x%x%x)", at + 6) or "", 16)
    if low and low >= 0xdc00 and low < 0xe000 then
      return utf8(0x10000 + (code - 0xd800) * 1024 + low - 0xdc00), at + 12
    end
    code = nil
  end
  if not code or code >= 0xdc00 and code < 0xe000 then
    expected("value", "invalid unicode escape code", at)
  end
  return utf8(code), at + 6
end

-- Each decode function takes the position of the first character, and returns the value and the position after it.
local function decodeString(text, at)
  local from = at + 1
  local to = find(text, '["\\]', from)
  if to and byte(text, to) == 34 then
    return sub(text, from, to - 1), to + 1
  end
  local parts, count = {}, 0
  while true do
    if not to then
      expected("value", "unexpected end of string", #text + 1)
    end
    count = count + 1
    parts[count] = sub(text, from, to - 1)
    if byte(text, to) == 34 then
      return concat(parts), to + 1
    end
    count = count + 1
    local escape = sub(text, to + 1, to + 1)
    if escape == "u" then
      parts[count], from = unicode(text, to)
    elseif simple[escape] then
      parts[count], from = simple[escape], to + 2
    else
      expected("value", "invalid escape code", to)
    end
    to = find(text, '["\\]', from)
  end
end

local function decodeNumber(text, at)
  local written = match(text, "^[-+]?0[xX]%x+", at)
  if not written then -- Match in two parts, because a single pattern would try every way to split the digits.
    written = match(text, "^[-+]?%d+%.?%d*", at)
    written = written and written .. (match(text, "^[eE][-+]?%d+", at + #written) or "")
  end
  if written then
    return tonumber(written), at + #written
  end
  written = match(text, "^[-+]?%a+", at)
  local word = written and gsub(written:lower(), "^[-+]", "")
  if word == "inf" or word == "infinity" then
    return byte(written) == 45 and -huge or huge, at + #written
  elseif word == "nan" then
    return 0 / 0, at + #written
  end
end

-- Describes the token at a position, for error messages.
local function token(text, at)
  if at > #text then
    return "T_END"
  end
  local first = sub(text, at, at)
  if find(first, "[tfn]") and not find(text, "^true", at) and not find(text, "^false", at) and not find(text, "^null", at) then
    return "invalid token"
  end
  return names[first] or decodeNumber(text, at) and "T_NUMBER" or "invalid token"
end

local function skip(text, at)
  return find(text, "[^ \t\r\n]", at) or #text + 1
end

local words = {[116] = {"true", true}, [102] = {"false", false}, [110] = {"null", null}}

local function decode(text, at, depth)
  local first = byte(text, at)
  if first == 34 then
    return decodeString(text, at)
  elseif first == 123 or first == 91 then
    if depth >= options.decoded then
      complain("Found too many nested data structures (" .. depth + 1 .. ") at character " .. at)
    end
    local result, isObject = {}, first == 123
    local close = isObject and 125 or 93
    at = skip(text, at + 1)
    if byte(text, at) == close then
      return result, at + 1
    end
    local count = 0
    while true do
      local key
      if isObject then
        if byte(text, at) ~= 34 then
          expected("object key string", token(text, at), at)
        end
        key, at = decodeString(text, at)
        at = skip(text, at)
        if byte(text, at) ~= 58 then
          expected("colon", token(text, at), at)
        end
        at = skip(text, at + 1)
      else
        count = count + 1
        key = count
      end
      result[key], at = decode(text, at, depth + 1)
      at = skip(text, at)
      local following = byte(text, at)
      if following == close then
        return result, at + 1
      elseif following ~= 44 then
        expected(isObject and "comma or object end" or "comma or array end", token(text, at), at)
      end
      at = skip(text, at + 1)
    end
  end
  local word = words[first]
  if word and sub(text, at, at + #word[1] - 1) == word[1] then
    return word[2], at + #word[1]
  end
  local value, after = decodeNumber(text, at)
  if not value then
    expected("value", token(text, at), at)
  end
  return value, after
end

local cjson = {null = null, _NAME = "cjson", _VERSION = "2.1.0"}

function cjson.encode(...)
  if select("#", ...) ~= 1 then
    misuse(1, "encode", "expected 1 argument")
  end
  local out = {}
  encode(..., out, 1, 0)
  return concat(out)
end

function cjson.decode(...)
  if select("#", ...) ~= 1 then
    misuse(1, "decode", "expected 1 argument")
  end
  local text = ...
  if type(text) ~= "string" then
    if type(text) ~= "number" then
      misuse(1, "decode", "string expected, got " .. type(text))
    end
    text = sandbox.globals.tostring(text)
  end
  sandbox.limits.spendOnText(text) -- Spaces and digits are read in one step, however many there are.
  local value, at = decode(text, skip(text, 1), 0)
  at = skip(text, at)
  if at <= #text then
    expected("the end", token(text, at), at)
  end
  return value
end

-- Each of these functions changes an option for the current script, and returns its value.
local function integer(name, option, least, most)
  cjson[name] = function(value)
    if value ~= nil then
      if type(value) ~= "number" then
        misuse(1, name, "number expected, got " .. type(value))
      elseif not (value >= least and value <= most) then
        misuse(1, name, "expected integer between " .. least .. " and " .. format("%d", most))
      end
      sandbox.change(options, option, value)
    end
    return options[option]
  end
end
integer("encode_max_depth", "encoded", 1, 2147483647)
integer("decode_max_depth", "decoded", 1, 2147483647)
integer("encode_number_precision", "digits", 1, 14)

local function switch(name, option)
  cjson[name] = function(value)
    if value ~= nil then
      sandbox.change(options, option, value)
    end
    return options[option]
  end
end
switch("encode_invalid_numbers", "odd")
switch("decode_invalid_numbers", "reads")
switch("encode_keep_buffer", "keeps")

function cjson.encode_sparse_array(converts, ratio, safe)
  if converts ~= nil then
    sandbox.change(options, "converts", converts)
    sandbox.change(options, "ratio", ratio or options.ratio)
    sandbox.change(options, "safe", safe or options.safe)
  end
  return options.converts, options.ratio, options.safe
end

function cjson.new()
  return sandbox.globals.cjson
end

sandbox.add("cjson", cjson)
