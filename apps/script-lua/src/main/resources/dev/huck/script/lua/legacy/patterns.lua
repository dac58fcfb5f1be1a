-- Searching and replacing in strings. Java runs each search first to measure its work, which is charged as steps.
local sandbox = ...
local built, complain, need, spend, strings, tables =
  sandbox.built, sandbox.complain, sandbox.need, sandbox.spend, sandbox.strings, sandbox.tables
local byte, find, gmatch, gsub, match, sub = string.byte, string.find, string.gmatch, string.gsub, string.match, string.sub
local asText, int, long = sandbox.asText, sandbox.int, sandbox.long
local captured, made = sandbox.collisions.captured, sandbox.collisions.made
local modf, search, tostring, type, unpack = math.modf, sandbox.java.search, tostring, type, unpack

local ALL = 2 ^ 31 - 1
local isText = {string = true, number = true}

-- Returns a position that Java and C read alike. A value that is not a number is left for Lua to reject.
local function whole(value)
  local number = long(value)
  if type(number) ~= "number" then
    return value
  end
  return number > ALL and ALL or number < -ALL and -ALL or (modf(number))
end

-- Returns the number of matches, or nothing if Lua will reject the arguments. The last parameter says whether Lua will create
-- the strings of all captures in one step.
local function try(text, pattern, from, most, isPlain, captures)
  if isText[type(text)] and isText[type(pattern)] and type(from) == "number" and type(most) == "number" then
    local steps, matches = search(text, pattern, from, most, isPlain, sandbox.limits.left(), captures)
    spend(steps)
    return matches
  end
end

-- Lua matches a pattern recursively, which must not exhaust the thread's stack.
local function check(pattern)
  if type(pattern) == "string" and #pattern > 500 then
    complain("malformed pattern (longer than 500 characters)")
  end
end

function strings.find(text, pattern, from, isPlain)
  text, pattern = asText(text), asText(pattern)
  if not isPlain then
    sandbox.limits.spendOnText(pattern)
    -- Lua treats a pattern as plain text if it has no special character before the first zero byte.
    isPlain = type(pattern) == "string" and not find(pattern, "^[^%z]-[$%%(*+.?[^-]")
  end
  if not isPlain then
    check(pattern)
  end
  from = from and whole(from)
  try(text, pattern, from or 1, 1, isPlain, true)
  return find(text, pattern, from, isPlain)
end

function strings.match(text, pattern, from)
  text, pattern = asText(text), asText(pattern)
  check(pattern)
  from = from and whole(from)
  try(text, pattern, from or 1, 1, false, true)
  return match(text, pattern, from)
end

-- All matches are charged in advance.
function strings.gmatch(text, pattern)
  text, pattern = asText(text), asText(pattern)
  check(pattern)
  try(text, type(pattern) == "string" and byte(pattern) == 94 and "%" .. pattern or pattern, 1, ALL) -- In gmatch, ^ is not an anchor.
  local nextMatch = gmatch(text, pattern)
  local function iterator()
    return captured(nextMatch())
  end
  sandbox.holds[iterator] = text
  return iterator
end
strings.gfind = strings.gmatch

-- Calls the replacement function from Lua code, because through Lua's own gsub each nested call would take 8 KB of the thread's stack.
local function replace(text, pattern, replacement, most)
  local parts, used, at, from, replaced = {}, 0, 1, 1, 0
  local anchored = byte(pattern) == 94
  while replaced < most do
    local found = {captured(find(text, pattern, at))}
    local first, last = found[1], found[2]
    if not first then
      break
    end
    replaced = replaced + 1
    local all = made(sub(text, first, last))
    local capture = found[3] == nil and all or found[3]
    local value
    if type(replacement) == "function" then
      if found[3] == nil then
        value = replacement(all)
      else
        value = replacement(unpack(found, 3))
      end
    else
      value = replacement[capture]
    end
    if not value then
      value = all
    elseif type(value) ~= "string" and type(value) ~= "number" then
      complain("invalid replacement value (a " .. type(value) .. ")")
    end
    parts[used + 1], parts[used + 2] = made(sub(text, from, first - 1)), value
    used = used + 2
    from = last + 1
    at = last >= first and last + 1 or first + 1
    if at > #text + 1 or anchored then
      break
    end
  end
  parts[used + 1] = sub(text, from)
  return tables.concat(parts), replaced
end

function strings.gsub(text, pattern, replacement, most)
  text, pattern, replacement = asText(text), asText(pattern), asText(replacement)
  check(pattern)
  most = most and int(most)
  local kind = type(replacement)
  local matches = try(text, pattern, 1, most or ALL, false, kind == "string" and find(replacement, "%%[1-9]"))
  if matches and (kind == "function" or kind == "table") then
    return replace(tostring(text), tostring(pattern), replacement, most or ALL)
  elseif matches and isText[kind] then
    local length, _, references = #tostring(text), gsub(replacement, "%%%d", "")
    need(length + matches * #tostring(replacement) + references * length)
    spend(#tostring(replacement) / 4)
  end
  local result, replaced = gsub(text, pattern, replacement, most)
  return built(result), replaced
end
