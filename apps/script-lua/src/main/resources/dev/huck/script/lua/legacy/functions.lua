-- Function libraries. While a library is being loaded, it sees only redis.register_function and a few related members.
local sandbox = ...
local missing, problem, redis = sandbox.missing, sandbox.problem, sandbox.redis
local concat, find, next, select, setmetatable, tostring, type, xpcall =
  sandbox.tables.concat, string.find, next, select, setmetatable, sandbox.globals.tostring, type, xpcall

local FLAGS = {["no-writes"] = true, ["allow-oom"] = true, ["allow-stale"] = true, ["no-cluster"] = true,
  ["allow-cross-slot-keys"] = true}

local registered, callbacks, isLoading

local function isText(value)
  return type(value) == "string" or type(value) == "number"
end

local function named(arguments)
  local name, callback, description, flags
  for key, value in next, arguments do
    if key == "function_name" then
      if not isText(value) then
        problem("function_name argument given to redis.register_function must be a string")
      end
      name = value
    elseif key == "callback" then
      if type(value) ~= "function" then
        problem("callback argument given to redis.register_function must be a function")
      end
      callback = value
    elseif key == "description" then
      if not isText(value) then
        problem("description argument given to redis.register_function must be a string")
      end
      description = value
    elseif key == "flags" then
      if type(value) ~= "table" then
        problem("flags argument to redis.register_function must be a table representing function flags")
      end
      for i = 1, #value do
        if not FLAGS[value[i]] then
          problem("unknown flag given")
        end
      end
      flags = concat(value, " ")
    else
      problem("unknown argument given to redis.register_function")
    end
  end
  if name == nil then
    problem("redis.register_function must get a function name argument")
  elseif not callback then
    problem("redis.register_function must get a callback argument")
  end
  return name, callback, description, flags
end

local function registerFunction(...)
  local count, name, callback, description, flags = select("#", ...), ...
  if not isLoading then
    problem("redis.register_function can only be called on FUNCTION LOAD command")
  end
  if count == 0 or count > 2 then
    problem("wrong number of arguments to redis.register_function")
  elseif count == 1 then
    if type(name) ~= "table" then
      problem("calling redis.register_function with a single argument is only applicable to Lua table"
        .. " (representing named arguments).")
    end
    name, callback, description, flags = named(name)
  else
    description, flags = nil, nil
    if not isText(name) then
      problem("first argument to redis.register_function must be a string")
    elseif type(callback) ~= "function" then
      problem("second argument to redis.register_function must be a function")
    end
  end
  name = tostring(name)
  sandbox.limits.spendOnText(name)
  if not find(name, "^[%w_]+$") then
    problem("Library names can only contain letters, numbers, or underscores(_) and must be at least one character long")
  elseif callbacks[name] then
    problem("Function already exists in the library")
  end
  callbacks[name] = callback
  registered[#registered + 1] = {name = name, description = description and tostring(description), flags = flags}
end

local loading = {register_function = registerFunction}
for _, name in next, {
  "log", "LOG_DEBUG", "LOG_VERBOSE", "LOG_NOTICE", "LOG_WARNING", "REDIS_VERSION", "REDIS_VERSION_NUM",
} do
  loading[name] = redis[name]
end
setmetatable(loading, {__index = missing})

-- The environment that all libraries share: the loading API during a load, and the globals of scripts afterwards.
local surroundings = {}
local around = sandbox.face(surroundings)
local whileLoading = {__index = setmetatable({redis = sandbox.face(loading)}, {__index = missing})}
local whileCalling = {__index = sandbox.withoutKeys()}

local function load(library)
  registered, callbacks, isLoading = {}, {}, true
  setmetatable(surroundings, whileLoading)
  library()
  isLoading = false
  setmetatable(surroundings, whileCalling)
end

function sandbox.adoptLibrary(library)
  return sandbox.adopt(library, around)
end

-- Loads a library. Returns whether it succeeded, and the library's functions or an error.
function sandbox.register(library)
  sandbox.begin()
  local ok, failure = sandbox.finish(xpcall(function()
    load(library)
  end, sandbox.explain))
  return ok, ok and registered or failure
end

function sandbox.call(library, name, keys, arguments)
  sandbox.begin()
  return sandbox.finish(sandbox.checkReply(xpcall(function()
    load(library)
    return callbacks[name](keys, arguments)
  end, sandbox.explain)))
end
