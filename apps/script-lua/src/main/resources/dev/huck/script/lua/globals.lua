-- The globals that scripts see. All scripts share them and must not change them, so scripts get a "face" of each table:
-- an empty, read-only proxy that refers to the real table "behind" it.
local sandbox = ...
local java, limits = sandbox.java, sandbox.limits
local error, getmetatable, next, rawget, select, setfenv, setmetatable, tostring, type, xpcall =
  error, getmetatable, next, rawget, select, setfenv, setmetatable, tostring, type, xpcall
local getinfo, getupvalue, sethook, setupvalue = debug.getinfo, debug.getupvalue, debug.sethook, debug.setupvalue
local loadstring, modf, pcall, running, tonumber, unpack = loadstring, math.modf, pcall, coroutine.running, tonumber, unpack
local byte, dump, find, format, match, sub = string.byte, string.dump, string.find, string.format, string.match, string.sub
local allocate, spend = limits.allocate, sandbox.spend

-- C's functions depend on the node's locale, but a script's result must not.
os.setlocale("C")

local LONGEST = 512 * 1024 * 1024 -- the maximum bytes of one string
local NAN = "-nan" -- the text of 0/0 on x86-64

local behind = {}
local objectTypes = {table = true, ["function"] = true, thread = true, userdata = true}
-- The helpers that rewritten scripts use: see FunctionRewriter.java.
local helpers = {TYPE = type, OBJECT_TYPES = objectTypes, NAN = NAN}

-- Returns the script line that has called into the sandbox, as the prefix of an error message; empty if pcall was the caller.
local function caller(thread)
  thread = thread or running() or java.main
  for level = 0, math.huge do
    local place = getinfo(thread, level, "Slf")
    if not place or place.func == xpcall then
      return ""
    elseif byte(place.source) == 64 then -- the chunk name starts with @
      return place.short_src .. ":" .. place.currentline .. ": "
    end
  end
end

local function complain(problem)
  error(caller() .. problem, 0)
end

local function misuse(argument, name, problem)
  complain(format("bad argument #%d to '%s' (%s)", argument, name, problem))
end

-- Converts an argument to a C long as x86-64 does, in a form that all processors read alike. A value that is not a number is
-- returned unchanged, so that Lua raises its own error.
local function long(value)
  local number = value and tonumber(value)
  return number and (number >= -2 ^ 63 and number < 2 ^ 63 and number or -2 ^ 63) or value
end

-- Converts an argument to a C int, which keeps the lower 32 bits.
local function int(value)
  value = long(value)
  if type(value) ~= "number" then
    return value
  end
  value = modf(value) % 2 ^ 32
  return value < 2 ^ 31 and value or value - 2 ^ 32
end

-- Prepares an argument that C reads as a string, so that NaN has the same text on every processor.
local function asText(value)
  return value ~= value and NAN or value
end

local function refuse()
  complain("Attempt to modify a readonly table")
end

local function face(table)
  local empty = setmetatable({}, {__index = table, __newindex = refuse})
  behind[empty] = table
  return empty
end

local globals = {}

local function missing(_, name)
  complain("Script attempted to access nonexistent global variable '" .. globals.tostring(name) .. "'")
end

setmetatable(globals, {__index = missing})
local environment = face(globals)
globals._G = environment

for _, name in ipairs({"_VERSION", "ipairs", "rawequal", "select", "tonumber", "type"}) do
  globals[name] = _G[name]
end

-- Redis shows scripts a read-only metatable of their globals. The real metatable would expose the table behind the proxy.
local shownMeta = face({})

function globals.getmetatable(value)
  if behind[value] and rawget(behind[value], "_G") == value then
    return shownMeta
  elseif not behind[value] then
    return getmetatable(value)
  end
end

function globals.setmetatable(table, meta)
  if behind[table] then
    error("Attempt to modify a readonly table", 0)
  end
  return setmetatable(table, meta)
end

function globals.tostring(...)
  local value = ...
  local kind = type(value)
  if value ~= value and kind == "number" then
    return NAN
  elseif value == java.null then
    return "userdata: (nil)"
  elseif objectTypes[kind] then
    local meta = debug.getmetatable(value) -- the real metatable, ignoring __metatable
    if not (meta and rawget(meta, "__tostring")) then
      return kind .. ": 0x000000000000"
    end
  end
  return tostring(...)
end

-- Errors of Lua's own functions name the sandbox line that called them. Replaces that location by the script's line.
local function relocated(problem, thread)
  if type(problem) ~= "string" then
    return problem
  elseif find(problem, "stack overflow", -14, true) then
    java.wearOut()
    spend(100000)
  end
  allocate(#problem)
  local text = match(problem, "^sandbox:%d+: (.*)")
  return text and caller(thread) .. text or problem
end

-- Notes an error that has been caught. If even the error handler has overflowed the stack, it could not report that.
local function noted(problem)
  if problem == "error in error handling" then
    java.wearOut()
  end
  return problem
end

-- Errors of commands are tables, but a script that catches such an error gets its text.
local function caught(ok, ...)
  if not ok then
    local problem = noted(...)
    if type(problem) == "table" and type(problem.err) == "string" then
      return false, problem.err
    end
  end
  return ok, ...
end

function globals.pcall(...)
  local body, count = ..., select("#", ...)
  if count == 0 then
    misuse(1, "pcall", "value expected")
  elseif count == 1 then
    return caught(xpcall(body, relocated))
  end
  local arguments = {select(2, ...)}
  return caught(xpcall(function()
    return select(1, body)(unpack(arguments, 1, count - 1)) -- Call through select, so that error messages have no name for the function.
  end, relocated))
end

-- Calls the error handler after unwinding, because Lua counts no steps while it handles an error that a hook has raised.
local function handled(handle, ok, ...)
  if ok then
    return true, ...
  end
  return false, (handle(noted(...)))
end
function globals.xpcall(body, handle)
  return handled(handle, xpcall(body, relocated))
end

-- Gives a compiled script its environment and its helper upvalues.
function sandbox.adopt(script, surroundings)
  for number = 1, getinfo(script, "u").nups do
    setupvalue(script, number, helpers[getupvalue(script, number)])
  end
  return setfenv(script, surroundings or environment)
end

-- Wraps a vararg function, so that it never gets fewer arguments than it has named parameters.
function helpers.PADDED(body, parameters)
  local function padded(...)
    if select("#", ...) < parameters then
      return body(unpack({...}, 1, parameters))
    end
    return body(...)
  end
  sandbox.holds[padded] = body
  return padded
end

function globals.loadstring(source, name)
  source = asText(source)
  name = asText(name) or source
  if type(source) ~= "string" then
    return loadstring(source, name) -- The source is a number or has a wrong type, so Lua reports an error.
  elseif byte(source) == 27 then
    return nil, "compiled code is not accepted"
  end
  spend(1000 + 10 * #source)
  allocate(1000 + 50 * #source)
  local loaded, problem = loadstring(java.prepareSource(source), name)
  if not loaded then
    return nil, problem
  end
  local fits, code = pcall(java.prepareCode, dump(loaded))
  if not fits then
    return nil, relocated(code)
  end
  return sandbox.adopt(assert(loadstring(code)))
end

function globals.load(read, name)
  if type(read) ~= "function" then
    misuse(1, "load", "function expected, got " .. type(read))
  end
  local parts = {}
  repeat
    local part = read()
    parts[#parts + 1] = part
  until part == nil or part == ""
  return globals.loadstring(globals.table.concat(parts), name or "=(load)")
end

-- The collector's statistics differ between nodes, so scripts get a constant.
function globals.gcinfo()
  return 100
end
function globals.collectgarbage(what)
  return what == "count" and 100 or 0
end

function sandbox.add(name, library)
  globals[name] = face(library)
  return library
end

-- Gives scripts a copy of one of Lua's libraries, and returns the copy.
function sandbox.addCopy(name)
  local copy = {}
  for key, value in next, _G[name] do
    copy[key] = value
  end
  return sandbox.add(name, copy)
end

-- A script must not read the node's clock, so its processor time is derived from its steps.
sandbox.add("os", {clock = function()
  return limits.steps() / 1e8
end})

local coroutines = sandbox.addCopy("coroutine")
coroutines.create, coroutines.resume = limits.create, limits.resume
local function returned(ok, ...)
  if not ok then
    error((...), 0)
  end
  return ...
end
function coroutines.wrap(body)
  local new = coroutines.create(body)
  local function wrapper(...)
    return returned(coroutines.resume(new, ...))
  end
  sandbox.holds[wrapper] = new
  return wrapper
end

-- Adds the script's location to an error.
local function explain(problem)
  problem = relocated(problem)
  if type(problem) ~= "table" then
    problem = {err = "ERR " .. globals.tostring(problem)}
  elseif type(problem.err) ~= "string" then
    problem = {err = "ERR unknown error"}
  end
  local level = 2
  local place = getinfo(level, "Sl")
  while place and (place.what == "C" or place.source:sub(1, 1) ~= "@") do
    level = level + 1
    place = getinfo(level, "Sl")
  end
  return {err = problem.err, place = place and place.source .. ":" .. place.currentline}
end

local function begin(keys, arguments)
  -- Never store nil: a key that is removed and set again could move in the iteration order of the globals.
  globals.KEYS, globals.ARGV = keys or false, arguments or false
  sandbox.forgetKeys()
  limits.begin()
end

-- Ends a script. Not reached after a limit was exceeded, because then each instruction raises an error.
local function finish(ok, result)
  sethook()
  return ok, ok and result or noted(result)
end

function sandbox.run(script, keys, arguments)
  begin(keys, arguments)
  return finish(xpcall(script, explain))
end

-- Refuses a string that would be too long, before it is created.
local function need(length)
  if length > LONGEST then
    complain("a string of more than " .. LONGEST .. " bytes")
  end
end

-- Charges for a new string, and returns it.
local function count(text)
  allocate(#text)
  return text
end

function helpers.JOINED(value)
  if type(value) == "string" then
    allocate(#value)
    need(#value)
  end
end

-- The small integers, which need no conversion before they are passed to C.
local small = {}
for number = -256, 1024 do
  small[number] = number
end

-- Export these values to Java and to the other files of the sandbox.
for name, value in next, {
  asText = asText, begin = begin, behind = behind, complain = complain, count = count, explain = explain, face = face,
  finish = finish, globals = globals, helpers = helpers, int = int, long = long, missing = missing, misuse = misuse, need = need,
  objectTypes = objectTypes, relocated = relocated, small = small,
} do
  sandbox[name] = value
end

-- Returns the globals for library functions, which have no KEYS and ARGV. Must be called before any script has run.
function sandbox.withoutKeys()
  local copy = setmetatable({}, getmetatable(globals))
  for name, value in next, globals do
    copy[name] = value
  end
  copy._G = face(copy)
  return copy
end
