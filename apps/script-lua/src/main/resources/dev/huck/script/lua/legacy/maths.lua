-- The math functions and the operators ^ and %, with bit-identical results on every processor.
local sandbox = ...
local java, maths, misuse, spend = sandbox.java, sandbox.behind[sandbox.globals.math], sandbox.misuse, sandbox.spend
local spendOnText = sandbox.limits.spendOnText
local floor, ldexp, select, tonumber, type = math.floor, math.ldexp, select, tonumber, type

local POWER = 100 -- the steps charged for a power

-- Checks that the given number of arguments are numbers, or strings that Lua converts to numbers.
local function checkNumbers(name, count, ...)
  local values = {...}
  for i = 1, count do
    local value = values[i]
    if type(value) ~= "number" then
      spendOnText(value)
      if not tonumber(value) then
        misuse(i, name, "number expected, got " .. (i > select("#", ...) and "no value" or type(value)))
      end
    end
  end
end
sandbox.checkNumbers = checkNumbers

-- Java computes the functions whose last bit is platform-dependent, and Lua the others. These wrappers check the arguments.
for _, name in ipairs({
  "abs", "acos", "asin", "atan", "ceil", "cos", "cosh", "deg", "exp", "floor", "frexp", "log", "log10", "modf", "rad", "sin", "sinh",
  "sqrt", "tan", "tanh",
}) do
  local operation = java[name] or math[name]
  maths[name] = function(...)
    if type((...)) ~= "number" then
      checkNumbers(name, 1, ...)
    end
    return operation(...)
  end
end

local function binary(name, operation, steps)
  maths[name] = function(...)
    checkNumbers(name, 2, ...)
    spend(steps)
    return operation(...)
  end
end
binary("atan2", java.atan2, 0)
binary("pow", java.pow, POWER)
binary("fmod", math.fmod, 0)
binary("mod", math.fmod, 0)
binary("ldexp", function(fraction, exponent)
  return ldexp(fraction, sandbox.int(exponent))
end, 0)

for _, name in ipairs({"max", "min"}) do
  local operation = math[name]
  maths[name] = function(...)
    local count = select("#", ...)
    checkNumbers(name, count > 0 and count or 1, ...)
    return operation(...)
  end
end

-- The operators return nothing for an operand that is not a number; Lua then calls a metamethod or raises an error.
function sandbox.helpers.POWER(base, exponent)
  if tonumber(base) and tonumber(exponent) then
    spend(POWER)
    return java.pow(base, exponent)
  end
end

-- Lua's own formula, one operation at a time, because on ARM Lua does not round the product.
function sandbox.helpers.REMAINDER(dividend, divisor)
  dividend, divisor = tonumber(dividend), tonumber(divisor)
  return dividend and divisor and dividend - floor(dividend / divisor) * divisor
end
