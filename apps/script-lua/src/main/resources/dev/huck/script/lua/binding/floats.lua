-- Converts floating-point numbers to and from big-endian bytes.
local sandbox = ...
local byte, char, floor, frexp, huge, ldexp = string.byte, string.char, math.floor, math.frexp, math.huge, math.ldexp

-- The numbers of fraction bits and exponent bits, by size in bytes.
local formats = {[4] = {23, 8}, [8] = {52, 11}}

-- Returns the sign, the exponent and the fraction as stored, rounded.
local function parts(value, size)
  local fraction, exponent = formats[size][1], formats[size][2]
  local bias, most = 2 ^ (exponent - 1) - 1, 2 ^ exponent - 1
  if value ~= value then
    return 1, most, 2 ^ (fraction - 1)
  end
  local sign = (value < 0 or 1 / value < 0) and 1 or 0
  value = value < 0 and -value or value
  if value == huge then
    return sign, most, 0
  elseif value == 0 then
    return sign, 0, 0
  end
  local part, power = frexp(value) -- part is at least 0.5 and less than 1
  power = power - 1 + bias
  local scaled = power > 0 and (part * 2 - 1) * 2 ^ fraction or ldexp(part, fraction + power)
  local whole = floor(scaled)
  local rest = scaled - whole
  if rest > 0.5 or rest == 0.5 and whole % 2 == 1 then
    whole = whole + 1
  end
  power = power > 0 and power or 0
  if whole >= 2 ^ fraction then
    whole, power = whole - 2 ^ fraction, power + 1
  end
  if power >= most then
    return sign, most, 0
  end
  return sign, power, whole
end

function sandbox.writeFloat(value, size)
  local sign, power, whole = parts(value, size)
  if size == 4 then
    return char(
      sign * 128 + floor(power / 2), power % 2 * 128 + floor(whole / 65536), floor(whole / 256) % 256, whole % 256)
  end
  return char(
    sign * 128 + floor(power / 16), power % 16 * 16 + floor(whole / 2 ^ 48), floor(whole / 2 ^ 40) % 256,
    floor(whole / 2 ^ 32) % 256, floor(whole / 2 ^ 24) % 256, floor(whole / 65536) % 256, floor(whole / 256) % 256, whole % 256)
end

function sandbox.readFloat(bytes)
  local size = #bytes
  local fraction, exponent = formats[size][1], formats[size][2]
  local whole, first, second = 0, byte(bytes, 1, 2)
  local sign = first >= 128 and -1 or 1
  local power
  if size == 4 then
    power, whole = first % 128 * 2 + floor(second / 128), second % 128
  else
    power, whole = first % 128 * 16 + floor(second / 16), second % 16
  end
  for i = 3, size do
    whole = whole * 256 + byte(bytes, i)
  end
  if power == 2 ^ exponent - 1 then
    return whole == 0 and sign * huge or 0 / 0
  end
  local bias = 2 ^ (exponent - 1) - 1
  if power == 0 then
    return sign * ldexp(whole, 1 - bias - fraction)
  end
  return sign * ldexp(2 ^ fraction + whole, power - bias - fraction)
end
