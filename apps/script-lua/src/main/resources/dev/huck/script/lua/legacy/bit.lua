-- Redis's library of 32-bit operations. Java computes them; these wrappers check the arguments.
local sandbox = ...
local checkNumbers, select = sandbox.checkNumbers, select

local bit = {}
local function add(name, least, operation)
  bit[name] = function(...)
    local count = select("#", ...)
    checkNumbers(name, count > least and count or least, ...)
    return operation(...)
  end
end
for _, name in ipairs({"tobit", "bnot", "band", "bor", "bxor", "bswap"}) do
  add(name, 1, sandbox.java[name])
end
for _, name in ipairs({"lshift", "rshift", "arshift", "rol", "ror"}) do
  add(name, 2, sandbox.java[name])
end
add("tohex", 1, sandbox.java.tohex)

sandbox.add("bit", bit)
