-- The globals that scripts see. All scripts share them and must not change them, so scripts get a "face" of each table:
-- an empty, read-only proxy that refers to the real table "behind" it.
local sandbox = ...
local java, limits = sandbox.java, sandbox.limits
local error, getmetatable, next, pcall, rawget, rawset, select, setfenv, setmetatable, tostring, type, xpcall =
  error, getmetatable, next, pcall, rawget, rawset, select, setfenv, setmetatable, tostring, type, xpcall
local getinfo, sethook = debug.getinfo, debug.sethook
local getupvalue, setupvalue, loadstring, tonumber, unpack = debug.getupvalue, debug.setupvalue, loadstring, tonumber, unpack
local modf, running = math.modf, coroutine.running
local byte, dump, format, match, sub = string.byte, string.dump, string.format, string.match, string.sub
local finally, spend, spendOn, spendOnText = limits.finally, limits.spend, limits.spendOn, limits.spendOnText
local note = sandbox.collisions.made

-- C's functions depend on the node's locale, but a script's result must not.
os.setlocale("C")

local LONG = java.long -- Lua hashes only some bytes of a string of at least this length
local LONGEST = 32 * 1024 * 1024 -- the maximum bytes of one string
local TOGETHER = 16 * LONGEST -- the maximum total bytes of the long strings that a script creates
local PIECE = 8192 -- the buffer size of Lua's string functions, in bytes
local LINE = 1000 -- steps for logging a line, plus one step for each byte
local JOINING = 40 -- steps for "..", the cheapest way to create strings, each of which slows down every later collection

local NAN = "-nan" -- the text of 0/0 on x86-64

local behind = {}
local objectTypes = {table = true, ["function"] = true, thread = true, userdata = true}
-- The helpers that instrumented scripts call: see LuaFunctionInstrumenter.java.
local helpers = {
  TYPE = type, METATABLE = debug.getmetatable, SPEND = spend, SPEND_ON = spendOn,
  READ = spendOnText, COMPARED = limits.spendOnShorter, NAN = NAN,
}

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
  local number = value
  if type(value) ~= "number" then
    spendOnText(value)
    number = value and tonumber(value)
  end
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

globals._VERSION, globals.rawequal, globals.type = _VERSION, rawequal, type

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
  elseif type(table) == "table" and getmetatable(table) == nil then
    sandbox.pinKeys(table)
    sandbox.mayBecomeWeak(table)
  end
  return setmetatable(table, meta)
end

function globals.tonumber(...)
  local value, base = ...
  if type(value) == "string" and #value > 50 then
    spendOnText(value)
  end
  if base then
    return tonumber(asText(value), int(base))
  end
  return tonumber(...)
end

function globals.tostring(...)
  local value, given = ..., select("#", ...)
  if given == 0 then
    misuse(1, "tostring", "value expected")
  elseif given > 1 then
    return globals.tostring(value) -- Drop the extra arguments, because no memory check would count them on the stack.
  end
  local kind = type(value)
  if kind == "number" and value ~= value then
    return NAN
  elseif value == java.null then
    return "userdata: (nil)"
  elseif objectTypes[kind] then
    local meta = helpers.METATABLE(value) -- the real metatable, ignoring __metatable
    if not (meta and rawget(meta, "__tostring")) then
      return kind .. ": 0x000000000000"
    end
  end
  return tostring(value)
end

-- Errors of Lua's own functions name the sandbox line that called them. Replaces that location by the script's line.
local function relocated(problem, thread)
  local text = type(problem) == "string" and match(problem, "^sandbox:%d+: (.*)")
  return text and caller(thread) .. text or problem
end

-- Errors of commands are tables, but a script that catches such an error gets its text.
local function caught(ok, ...)
  if not ok then
    local problem = ...
    limits.caught(problem)
    if type(problem) == "table" and type(problem.err) == "string" then
      return false, problem.err
    end
  end
  return ok, ...
end

function globals.pcall(...)
  local body, count = ..., select("#", ...)
  if count == 1 then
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
  limits.caught(...)
  return false, (handle(...))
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

function globals.loadstring(source, name)
  source = asText(source)
  name = asText(name) or source
  if type(name) == "string" and #name > 1000 then
    name = sub(name, 1, 500) .. sub(name, -500) -- Errors show only one end of the name, but each would read all of it.
  end
  if type(source) ~= "string" then
    return loadstring(source, name) -- the source is a number or has a wrong type, so Lua reports an error
  elseif byte(source) == 27 then
    return nil, "compiled code is not accepted"
  end
  spend(1000 + #source)
  spend(java.compiling(source))
  local loaded, problem = loadstring(java.prepareSource(source), name)
  if loaded then
    loaded, problem = java.prepareCode(dump(loaded))
  end
  if not loaded then
    return nil, problem
  end
  spend(#loaded / 4) -- No other check counts the memory of compiled code.
  return sandbox.pinLiterals(sandbox.adopt(loadstring(loaded)))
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

local function library(name, without)
  local copy = {}
  for key, value in next, _G[name] do
    copy[key] = value
  end
  for _, key in ipairs(without) do
    copy[key] = nil
  end
  globals[name] = face(copy)
  return copy
end

local strings = library("string", {"dump"})
local stringMeta = getmetatable("")
stringMeta.__index = strings
stringMeta.__metatable = face({__index = globals.string})
local tables = library("table", {})
local coroutines = library("coroutine", {})

local maths = library("math", {})
function maths.random(...)
  local count, low, high = select("#", ...), ...
  local part = java.random()
  if count == 0 then
    return part
  elseif count == 1 then
    low, high = 1, low
  elseif count > 2 then
    complain("wrong number of arguments")
  end
  low, high = int(low), int(high)
  if type(low) ~= "number" then
    misuse(1, "random", "number expected, got " .. type(low))
  elseif type(high) ~= "number" then
    misuse(count, "random", "number expected, got " .. type(high))
  elseif low > high then
    misuse(count, "random", "interval is empty")
  end
  return math.floor(part * (high - low + 1)) + low
end
function maths.randomseed(seed)
  spendOnText(seed)
  java.randomseed(seed)
end

local redis = {
  call = java.call,
  pcall = java.pcall,
  acl_check_cmd = java.mayCall,
  LOG_DEBUG = 0,
  LOG_VERBOSE = 1,
  LOG_NOTICE = 2,
  LOG_WARNING = 3,
  REPL_NONE = 0,
  REPL_AOF = 1,
  REPL_SLAVE = 2,
  REPL_REPLICA = 2,
  REPL_ALL = 3,
  REDIS_VERSION = "7.0.15",
  REDIS_VERSION_NUM = 0x0007000f,
}
globals.redis = face(redis)

local function problem(text)
  error({err = "ERR " .. text}, 0)
end

function redis.error_reply(...)
  local text = ...
  if select("#", ...) ~= 1 or type(text) ~= "string" then
    return {err = "ERR wrong number or type of arguments"}
  elseif byte(text) == 45 then
    return {err = text:sub(2)}
  end
  return {err = text:find(" ", 1, true) and text or "ERR " .. text}
end

function redis.status_reply(...)
  local text = ...
  if select("#", ...) ~= 1 or type(text) ~= "string" then
    return {err = "ERR wrong number or type of arguments"}
  end
  return {ok = text}
end

function redis.sha1hex(...)
  if select("#", ...) ~= 1 then
    problem("wrong number of arguments")
  end
  local text = asText(...)
  spendOnText(text)
  return java.sha1hex((type(text) == "string" or type(text) == "number") and text or "")
end

function redis.log(level, ...)
  if select("#", ...) == 0 then
    problem("redis.log() requires two arguments or more.")
  elseif type(level) ~= "number" then
    problem("First argument must be a number (log level).")
  elseif level < 0 or level > 3 then
    problem("Invalid debug level.")
  end
  local values, words = {...}, {}
  for i = 1, #values do
    words[i] = globals.tostring(values[i])
  end
  local line = tables.concat(words, " ")
  spend(LINE + #line)
  java.say(level, line)
end

function redis.setresp(...)
  local version = ...
  if select("#", ...) ~= 1 then
    problem("redis.setresp() requires one argument.")
  elseif version ~= 2 and version ~= 3 then
    problem("RESP version must be 2 or 3.")
  end
  java.setresp(version)
end

-- All nodes run every script, so the replication mode has no effect.
function redis.set_repl(...)
  local flags = ...
  if select("#", ...) ~= 1 then
    problem("redis.set_repl() requires two arguments.")
  elseif flags ~= 0 and flags ~= 1 and flags ~= 2 and flags ~= 3 then
    problem("Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.")
  end
end
function redis.replicate_commands()
  return true
end
function redis.breakpoint()
  return false
end
function redis.debug() end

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

local made -- the total bytes of the long strings that the script has created

local function begin(keys, arguments)
  -- Never store nil: a key that is removed and set again could move in the iteration order of the globals.
  globals.KEYS, globals.ARGV, made = keys or false, arguments or false, 0
  sandbox.forgetKeys()
  sandbox.forgetPinned()
  sandbox.forgetRemoved()
  limits.begin()
end

-- Refuses a string that would be too long, before it is created.
local function need(length)
  if length > LONGEST then
    complain("a string of more than " .. LONGEST .. " bytes")
  end
end

-- Charges for a new string: adds a long string to the total size, and counts its hash collisions.
local function count(text)
  local length = #text
  if length > 1000 then
    made = made + length
    if made > TOGETHER then
      finally("the script's strings take too much memory")
    end
    need(length)
  end
  return length < LONG and text or note(text)
end

-- Charges for a string that Lua has joined from pieces. That leaves several times as much garbage, so the collector must run sooner.
local function built(text)
  if #text > PIECE then
    spend(#text / 16)
  end
  return count(text)
end

function helpers.JOINED(value)
  spend(JOINING)
  if type(value) == "string" and #value >= LONG then
    count(value)
  end
end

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

-- The library options that the script has changed, which are restored for the next script.
local changes = {}

-- Resets the sandbox after a script, once its steps are no longer counted.
local function clean()
  if next(changes) then
    for options, before in next, changes do
      for name, value in next, before do
        options[name] = value
      end
    end
    changes = {}
  end
end

-- Ends a script. Not reached after a limit was exceeded, because then each step raises an error until Java calls sethook.
local function finish(...)
  sethook()
  clean()
  return ...
end

-- Export these values to Java and to the other files of the sandbox.
for name, value in next, {
  null = java.null, complain = complain, misuse = misuse, problem = problem, globals = globals, sethook = sethook, redis = redis,
  begin = begin, finish = finish, clean = clean, explain = explain, face = face, behind = behind, helpers = helpers,
  strings = strings, tables = tables, need = need, count = count, spend = spend, long = long, int = int, asText = asText,
  built = built, missing = missing, objectTypes = objectTypes, relocated = relocated,
} do
  sandbox[name] = value
end

function sandbox.run(script, keys, arguments)
  begin(keys, arguments)
  return finish(sandbox.checkReply(xpcall(script, explain)))
end

function sandbox.add(name, library)
  globals[name] = face(library)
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

-- Sets a library option for the current script only. No option is ever nil.
function sandbox.change(options, name, value)
  if objectTypes[type(value)] then -- No memory check would count the objects that an option retains.
    complain("an option can't be a " .. type(value))
  end
  local before = changes[options] or {}
  changes[options] = before
  if before[name] == nil then
    before[name] = options[name]
  end
  options[name] = value
end
