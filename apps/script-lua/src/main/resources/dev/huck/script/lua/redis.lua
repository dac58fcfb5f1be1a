-- The library redis, which Valkey calls server, and the libraries that are written in Java.
local sandbox = ...
local asText, globals, java, spend = sandbox.asText, sandbox.globals, sandbox.java, sandbox.spend
local byte, error, select, type = string.byte, error, select, type

local LINE = 2000 -- the steps for logging a line, plus one step for each byte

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
  REDIS_VERSION = "7.4.0",
  REDIS_VERSION_NUM = 0x00070400,
}
sandbox.redis = sandbox.add("redis", redis)
globals.server = globals.redis

local function problem(text)
  error({err = "ERR " .. text}, 0)
end
sandbox.problem = problem

function redis.error_reply(...)
  local text = ...
  if select("#", ...) ~= 1 or type(text) ~= "string" then
    return {err = "ERR wrong number or type of arguments"}
  elseif byte(text) == 45 then
    text = text:sub(2)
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
  return java.sha1hex((type(text) == "string" or type(text) == "number") and text or "")
end

function redis.log(level, ...)
  if select("#", ...) == 0 then
    problem("redis.log() requires two arguments or more.")
  elseif type(level) ~= "number" then
    problem("First argument must be a number (log level).")
  elseif level < 0 or level > 3 then
    problem("Invalid log level.")
  end
  local values, words = {...}, {}
  for i = 1, #values do
    words[i] = globals.tostring(values[i])
  end
  local line = sandbox.tables.concat(words, " ")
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
    problem("redis.set_repl() requires one argument.")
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

local cjson = sandbox.add("cjson", java.cjson)
cjson.null, cjson._NAME, cjson._VERSION = java.null, "cjson", "2.1.0"
function cjson.new()
  return globals.cjson
end

local cmsgpack = sandbox.add("cmsgpack", java.cmsgpack)
cmsgpack._NAME, cmsgpack._VERSION = "cmsgpack", "lua-cmsgpack 0.4.0"
cmsgpack._COPYRIGHT, cmsgpack._DESCRIPTION = "Copyright (C) 2012, Salvatore Sanfilippo", "MessagePack C implementation for Lua"

sandbox.add("bit", java.bit)
