-- The math functions and the operators ^ and %, with bit-identical results on every processor.
local sandbox = ...
local complain, int, java, misuse, small = sandbox.complain, sandbox.int, sandbox.java, sandbox.misuse, sandbox.small
local floor, ldexp, pow, select, tonumber, type = math.floor, math.ldexp, java.math.pow, select, tonumber, type

-- Java computes the functions whose last bit depends on the platform.
local maths = sandbox.addCopy("math")
for name, operation in next, java.math do
  maths[name] = operation
end

function maths.ldexp(fraction, exponent)
  return ldexp(fraction, int(exponent))
end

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
  low, high = small[low] or int(low), small[high] or int(high)
  if type(low) ~= "number" then
    misuse(1, "random", "number expected, got " .. type(low))
  elseif type(high) ~= "number" then
    misuse(count, "random", "number expected, got " .. type(high))
  elseif low > high then
    misuse(count, "random", "interval is empty")
  end
  return floor(part * (high - low + 1)) + low
end
maths.randomseed = java.randomseed

-- The operators return nothing for an operand that is not a number; Lua then calls a metamethod or raises an error.
function sandbox.helpers.POWER(base, exponent)
  if base == 2 and small[exponent] then
    return ldexp(1, exponent)
  elseif tonumber(base) and tonumber(exponent) then
    return exponent == 2 and base * base or pow(base, exponent)
  end
end

-- Lua's own formula, one operation at a time, because on ARM Lua does not round the product.
function sandbox.helpers.REMAINDER(dividend, divisor)
  dividend, divisor = tonumber(dividend), tonumber(divisor)
  return dividend and divisor and dividend - floor(dividend / divisor) * divisor
end
