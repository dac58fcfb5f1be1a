error()
--
local x = nil; return x.y
--
return redis.error_reply("abc")
--
return redis.error_reply("-abc d")
--
return redis.error_reply("-abc").err
--
return redis.error_reply("")
--
return redis.status_reply("abc")
--
return 0/0
--
return 1e300
--
return -1e300
--
return {double=3.5}
--
return {map={a=1}}
--
return tostring(0/0)
--
return type(tostring({}))
--
return redis.sha1hex("")
--
return redis.sha1hex()
--
return redis.log(1)
--
return redis.log(redis.LOG_NOTICE,"x")
--
return redis.log(9,"x")
--
return redis.setresp(4)
--
return redis.setresp()
--
return redis.setresp(3)
--
return redis.set_repl(redis.REPL_ALL)
--
return redis.set_repl(99)
--
return redis.replicate_commands()
--
return redis.breakpoint()
--
return type(redis.REDIS_VERSION)
--
return {redis.call("set","a","b")}
--
return redis.call("multi")
--
return redis.call("subscribe","x")
--
return redis.call("config","get","maxmemory")
--
return redis.call("eval","return 1",0)
--
return redis.call("publish","a","b")
--
return redis.call("auth","x")
--
return redis.call("blpop","nil",0)
--
return redis.call("wait",0,0)
--
return redis.call("set","a",1.5)
--
return redis.call("get","a")
--
redis.call("set","a",0.1) return redis.call("get","a")
--
redis.call("set","a",1e20) return redis.call("get","a")
--
redis.call("set","a",12345678901) return redis.call("get","a")
--
redis.call("set","a",-0) return redis.call("get","a")
--
redis.call("set","a",1/0) return redis.call("get","a")
--
return loadstring("return 5")()
--
return collectgarbage("count")>1
--
return redis.call("incr", "a")
--
return redis.call("lpush","l",1,2,3)
--
return redis.call("get","l")
--
return redis.pcall("get","l")
--
local ok,e = pcall(redis.call,"get","l") local t={} for k,v in pairs(e) do t[#t+1]=k.."="..tostring(v) end table.sort(t) return t
--
local ok,e = pcall(function() local x = nil; return x.y end) return type(e)..tostring(e)
--
while 1 do
--
return redis.call("set","a")
--
return {1,{2,{3,"x"}},false,true}
--
return type(redis.call("get","nokey"))
--
return redis.acl_check_cmd("set","a","b")
--
return redis.call("quit")
--
return redis.call("ping")
--
return redis.call("echo","q")
--
return redis.call("client","id")
--
return redis.call("script","load","return 1")
--
return redis.call("hello",3)
--
return redis.call("reset")
--
return redis.call("watch","a")
--
return redis.call("set","a","b"), 5
--
return function() end
--
return coroutine.create(print)
--
return
--
return {}
--
return {ok=5}
--
return {err=5}
--
return {err="-a"}
--
return {double="a"}
--
return {set={a=true}}
--
return {set={1,2}}
--
return {big_number="123"}
--
return {verbatim_string={string="abc",format="txt"}}
--
redis.setresp(3) return true
--
redis.setresp(3) return {map={a=1}}
--
redis.setresp(3) return redis.call("get","nokey")
--
redis.setresp(3) return type(redis.call("get","nokey"))
--
return 3.99
--
return -5.7
--
return "\0\255x"
--
return redis.call("set","\0\255","\0\200") and redis.call("get","\0\255")
--
local t = setmetatable({}, {__index=function(t,k) if k < 3 then return 9 end end}) return t
--
return #ARGV
--
return KEYS
--
ARGV = 1
--
KEYS[1]='x' return KEYS[1]
--
return math.randomseed(5)
--
math.randomseed(5) return tostring(math.random())..' '..math.random(10)..' '..math.random(5,6)
--
return math.random(0)
--
return redis.call("SET",true,1)
--
return redis.call("SET","a",nil)
--
return redis.call("nosuch","a",{})
--
return redis.sha1hex(12)
--
return 1,2
--
return redis.x
--
redis.x = 1
--
return unpack({1,2,3})
--
return table.getn({1,2})
--
return string.format("%5.1f|%q|%s",3.14159,'a"b\n',"x")
--
return string.gsub("hello","l","L")
--
return string.rep("x",-1)
--
return bit.band(7,3)
--
return cmsgpack.pack({1,2})
--
return struct.pack(">I2",5)
--
error("a",0)
--
error("a",2)
--
error(5)
--
local function f() error("x") end f()
--
assert(false)
--
assert(false,"msg")
--
assert(nil,{err="own"})
--
return redis.call("get","l") == 1
--
return tostring(redis)==""
--
return _VERSION
--
return redis.REPL_AOF..redis.REPL_NONE..redis.REPL_SLAVE..redis.REPL_REPLICA..redis.REPL_ALL..redis.LOG_DEBUG..redis.LOG_VERBOSE..redis.LOG_WARNING
--
local t={} for k in pairs(redis) do t[#t+1]=k end table.sort(t) return t
--
#!lua
return 1
--
#!lua flags=no-writes
return redis.call("set","a",1)
--
#!lua flags=foo
return 1
--
#!lua x
return 1
--
#!js
return 1
--
#!lua flags=no-writes,allow-oom
return redis.call("get","a")
--
#!lua name=x
return 1
--
#!lua
--
#!lua flags=
return 1
--
#! lua
return 1
--
#!lua
error("x")
--
local a
local b = a.b
--
return redis.call("get","l")

--
#!lua flags=no-writes flags=no-cluster
return 1
--
#!lua flags=no-writes
return redis.call("nosuch","a",1)
--
x = = 1
--
return "abc
--
#!lua
return redis.call("set","a")
--
return redis.error_reply("MY_ERR custom msg")
--
return redis.error_reply("ERR x")
--
return redis.error_reply("-MY x")
--
return redis.error_reply(5)
--
return redis.error_reply()
--
return redis.status_reply()
--
return redis.status_reply(5)
--
local e=redis.error_reply("-MY x") return e.err
--
local e=redis.error_reply("x") return e.err
--
local ok,e = pcall(error,{err="abc",x=1}) return type(e)
--
local ok,e = pcall(error,{x=1}) return type(e)
--
local ok,e = xpcall(function() error({err="abc"}) end, function(e) return e end) return type(e)
--
error({err="MY abc"})
--
error({err="ERR abc",source="x",line=5})
--
error("MY abc",0)
--
return redis.call("set","a",redis.call("get","nokey"))
--
return {redis.call("get","nokey"),1}
--
local t={} for i=1,200000 do t[i]=i end return #t
--
return tostring(1e15)..tostring(2^53)..tostring(1e100)..tostring(math.pi)
--
local function f() return 1+f() end return f()
--
return getmetatable("").__index == string
--
getmetatable("").__index = 5
--
setmetatable(_G, {})
--
return next(redis) ~= nil
--
return tostring(nil)
--
return tostring()
--
return type(newproxy)
--
local a = {1,2} return table.concat(a, ",", 1, 5)
--
return ("x").."y"..nil
--
local t = {} return t .. "x"
--
return redis.call("object","encoding","a")
--
return redis.call("object","foo")
--
return redis.call("object")
--
return redis.pcall("nosuch").err
--
return redis.call("script","kill")
--
return redis.REDIS_VERSION_NUM >= 0x00070400
--
return cjson.encode({1,2,{a=1}})
--
return cjson.encode({a=1,[1]=2})
--
return cjson.encode({[1]=1,[5]=2})
--
return cjson.encode({[1]=1,[50]=2})
--
return cjson.encode({[1.5]=1})
--
return cjson.encode({[true]=1})
--
return cjson.encode({a=cjson.null,b=true,c=false,d="x"})
--
return cjson.encode("a/b\"\\\n\t\r\b\f\0\31\127é")
--
return cjson.encode(0.1)
--
return cjson.encode(1e20)
--
return cjson.encode(123456789012345678)
--
return cjson.encode(1/3)
--
return cjson.encode(0/0)
--
return cjson.encode(1/0)
--
return cjson.encode(-0)
--
return cjson.encode(function() end)
--
return cjson.encode()
--
return cjson.encode(1,2)
--
return cjson.encode(nil)
--
local t={} t.a=t return cjson.encode(t)
--
return cjson.decode('[1,2,3]')
--
return cjson.decode('{"a":1,"b":[1,{"c":null}]}').b[2].c == cjson.null
--
return tostring(cjson.null)
--
return type(cjson.null)
--
return cjson.decode('"\\u00e9\\ud83d\\ude00\\n\\/"')
--
return cjson.decode('"\\ud83d"')
--
return cjson.decode('[1,2')
--
return cjson.decode('[1,2}')
--
return cjson.decode('')
--
return cjson.decode('{"a" 1}')
--
return cjson.decode('{"a":1,}')
--
return cjson.decode('{a:1}')
--
return cjson.decode('[1] x')
--
return cjson.decode('nul')
--
return cjson.decode('1e400')
--
return tostring(cjson.decode('0x10'))
--
return tostring(cjson.decode('-5.5e3'))
--
return tostring(cjson.decode('01'))
--
return tostring(cjson.decode('+1'))
--
return cjson.decode('"abc')
--
return cjson.decode('"a\nb"')
--
return cjson.decode('"\\x"')
--
return cjson.decode('"\\u12"')
--
return cjson.decode({})
--
return cjson.decode()
--
return cjson.decode('true')
--
return cjson.decode(string.rep('[',1001))
--
return cjson.decode('[' .. string.rep('[',1000) .. '1' .. string.rep(']',1001)) ~= nil
--
return cjson.decode('{"1":2}')['1']
--
return cjson.encode({[10]=1})
--
return cjson.encode({[11]=1})
--
return cjson.encode({1,2,nil,4})
--
return cjson._VERSION.."|"..cjson._NAME
--
return {cjson.encode_sparse_array()}
--
return {cjson.encode_max_depth(),cjson.decode_max_depth(),cjson.encode_number_precision(),cjson.encode_keep_buffer(),tostring(cjson.encode_invalid_numbers()),tostring(cjson.decode_invalid_numbers())}
--
return type(cjson.new())
--
cjson.encode_number_precision(14) return cjson.encode({[-1]=1})
--
return cjson.encode({["a"]=1,["b"]={}})
--
return cjson.encode(setmetatable({}, {__index=function() return 1 end}))
--
local function h(s) return (s:gsub('.', function(c) return ('%02x'):format(c:byte()) end)) end return h(cmsgpack.pack(1,-1,127,128,255,256,65535,65536,4294967295,4294967296,-32,-33,-128,-129,-32768,-32769,-2147483648,-2147483649,1e15,2^53,2^63,1e300,1.5,0.1))
--
local function h(s) return (s:gsub('.', function(c) return ('%02x'):format(c:byte()) end)) end return h(cmsgpack.pack(nil,true,false,"","abc",("x"):rep(31),("x"):rep(32),("x"):rep(255)):sub(1,60))
--
local function h(s) return (s:gsub('.', function(c) return ('%02x'):format(c:byte()) end)) end return h(cmsgpack.pack(("x"):rep(256)):sub(1,4))..h(cmsgpack.pack(("x"):rep(70000)):sub(1,6))..h(cmsgpack.pack({}))..h(cmsgpack.pack({1,2,3}))..h(cmsgpack.pack({a=1}))..h(cmsgpack.pack({[1]=1,[3]=2}))..h(cmsgpack.pack({[2]=1}))..h(cmsgpack.pack({[1.5]=1}))
--
local t={} for i=1,16 do t[i]=i end local function h(s) return (s:gsub('.', function(c) return ('%02x'):format(c:byte()) end)) end return h(cmsgpack.pack(t))
--
return cmsgpack.pack()
--
return {cmsgpack.unpack(cmsgpack.pack(1,"a",{1,2},{a=1}))}
--
return {cmsgpack.unpack(cmsgpack.pack({1,{2,3},"x"}))}
--
return {cmsgpack.unpack("\147\1")}
--
return {cmsgpack.unpack("\193")}
--
return {cmsgpack.unpack("")}
--
return {cmsgpack.unpack_one(cmsgpack.pack(1,2,3))}
--
return {cmsgpack.unpack_one(cmsgpack.pack(1,2,3),2)}
--
return {cmsgpack.unpack_limit(cmsgpack.pack(1,2,3),2)}
--
return {cmsgpack.unpack_limit(cmsgpack.pack(1,2,3),2,1)}
--
return {cmsgpack.unpack_limit(cmsgpack.pack(1,2,3),5,9)}
--
return {cmsgpack.unpack_one(cmsgpack.pack(1,2,3),-1)}
--
local t = {} t[1]=t local ok,e = pcall(cmsgpack.pack,t) return ok and #e or e
--
return cmsgpack._NAME.."|".._VERSION..cmsgpack._VERSION.."|"..cmsgpack._COPYRIGHT.."|"..cmsgpack._DESCRIPTION
--
return tostring(cmsgpack.unpack("\207\255\255\255\255\255\255\255\255"))..tostring(cmsgpack.unpack("\211\255\255\255\255\255\255\255\254"))..tostring(cmsgpack.unpack("\202\63\192\0\0"))
--
return cmsgpack.pack(function() end)
--
local function h(s) return (s:gsub('.', function(c) return ('%02x'):format(c:byte()) end)) end return h(struct.pack("bBhHlLiITfdsxc0c3",1,2,3,4,5,6,7,8,9,1.5,2.5,"str","abc","defg"))
--
local function h(s) return (s:gsub('.', function(c) return ('%02x'):format(c:byte()) end)) end return h(struct.pack(">I2I3i4",258,66051,-2))..h(struct.pack("<I2",258))..h(struct.pack("=I2!8 d",1,2))..h(struct.pack("!4 bi",1,2))..h(struct.pack("Bc0",3,"abc"))
--
return struct.unpack(">I2","\1\2")
--
return {struct.unpack("<i2bs","\254\255\5abc\0zz")}
--
return {struct.unpack("Bc0B","\3abc\4")}
--
return {struct.unpack("I2","\1")}
--
return {struct.unpack("q","\1")}
--
return struct.size("bi")..struct.size("!4bi")..struct.size("!ihd")
--
return struct.size("s")
--
return struct.size("c0")
--
return struct.pack("i")
--
return struct.pack("I33",1)
--
return struct.pack("I999999999999999999",1)
--
return struct.pack("c5","abc")
--
return struct.pack("!3",1)
--
return {struct.unpack("I2","\1\2\3\4",3)}
--
return {struct.unpack("I2","\1\2\3\4",9)}
--
return {struct.unpack("I2","\1\2\3\4",-1)}
--
return tostring(struct.unpack("d",struct.pack("d",0.1)))..tostring(struct.unpack("f",struct.pack("f",0.1)))..tostring(struct.unpack(">d",struct.pack(">d",-1e300)))
--
return struct.pack("z","a")
--
return {bit.tobit(0xffffffff),bit.tobit(2^31),bit.tobit(1.5),bit.tobit(-1),bit.tobit(2^32+5)}
--
return {bit.bnot(0),bit.band(255,15,7),bit.bor(1,2,4),bit.bxor(7,2),bit.lshift(1,31),bit.lshift(1,32),bit.rshift(-1,28),bit.arshift(-16,2),bit.rol(0x12345678,12),bit.ror(0x12345678,12),bit.bswap(0x12345678)}
--
return {bit.tohex(1),bit.tohex(-1),bit.tohex(255,2),bit.tohex(255,-4),bit.tohex(255,0),bit.tohex(0x12345678,-8)}
--
return bit.band()
--
return bit.band("x")
--
return bit.band("5",4)
--
return bit.lshift(1)
--
return ("a-b-c"):gsub("%a", {a = 1, b = false})
--
return {("abc"):gsub("", "-")}
--
return {("abc"):gsub("", function() return "-" end)}
--
return {("abc def"):gsub("%w+", function(w) return w:upper() end, 1)}
--
return {("abc def"):gsub("^%w", function(w) return w:upper() end)}
--
return {("k=v, x=y"):gsub("(%w)=(%w)", function(a, b) return b .. a end)}
--
return {("hello world"):gsub("o", "0", 1)}
--
return {("abc"):gsub("b*", function(x) return "<" .. x .. ">" end)}
--
return ("x"):gsub("x", function() return {} end)
--
local t = {} for i = 1, 20 do t[i] = i .. ":" .. (i % 2 == 0 and "even" or "odd") .. "," end return table.concat(t)
--
local s = "" for i = 1, 300 do s = s .. i .. "," .. (i > 5 and "x" or "y") end return #s .. s:sub(1, 30)
--
local a, b, c = "1", "2", "3" return a .. b .. c .. a .. b .. c .. a .. b .. c .. a .. b .. c .. (a == b and c or 4) .. 5
--
local s = ("x"):rep(3000) .. "y" if #s > 3000 then s = s .. s else s = "" end return #s
--
return "5" ^ 2
--
return "x" ^ 2
--
local co = coroutine.wrap(function(a) local b = coroutine.yield(a .. "!") return b .. "?" end) return {co("x"), co("y")}
--
local co = coroutine.create(function() error("oops") end) return {coroutine.resume(co)}
--
local co = coroutine.create(function() return redis.call("SET", KEYS[1], "co").ok end) return {coroutine.resume(co)}
--
return {pcall(function(...) return select("#", ...), ... end, 1, nil, 3)}
--
return {unpack({1, 2, 3}, 2)}
--
local function f(n) if n == 0 then return "done" end return f(n - 1) end return f(100)
--
return {string.find("abc", "b", 1, true), string.find("a.c", ".", 1, true)}
--
for w in string.gmatch("one two", "%a+") do redis.call("RPUSH", "words", w) end return redis.call("LRANGE", "words", 0, -1)
--
return loadstring("local a, b = ... return a .. b .. 5")("x", "y")
--
local n = 0 return load(function() n = n + 1 return ({"return ", "1", " + 1"})[n] end)()
--
local t = {} for i = 1, 7999 do t[i] = i end return redis.call("RPUSH", "long", unpack(t))
--
return redis.call("CLUSTER", "RESET")
--
local a, b, f, t = {}, {}, function() end, {} t[a], t[f] = 1, 2 return {t[a], t[b] or 0, t[f], rawget(t, a), rawget(t, b) or 0}
--
local k, t = {}, {} t[k] = 1 t[k] = t[k] + 1 local first, value = next(t) t[k] = nil return {first == k, value, next(t) == nil}
--
local k = {name = "n"} local t = setmetatable({}, {__index = function(t, k) t[k] = k.name return "made" end}) return {t[k], t[k]}
--
local k, log = {}, {} local t = setmetatable({}, {__newindex = function(t, key, v) log[#log + 1] = key == k rawset(t, key, v) end}) t[k] = 1 t[k] = 2 return {#log, log[1], t[k]}
--
local k = {} local t = setmetatable({}, {__index = setmetatable({}, {__index = {[k] = 7}})}) return t[k]
--
local k = {} local seen = {[k] = true} return (1)[k]
--
local k, t = {}, {} t[k] = 1 local other = setmetatable({}, {}) getmetatable(other).__index = other return other[k]
--
local t = {[cjson.null] = 1} return {t[cjson.null], next(t) == cjson.null}
--
return cjson.encode({[{}] = 1})
--
string[{}] = 1
--
table.insert(string, 1)
--
local t, k = {}, nil t[k] = 1
--
local t, k = {}, "a" return t[k].b
--
local t, k = nil, "a" t[k] = 1
--
local t, k = nil, "a" return t[k]
--
local all = {} for i, v in ipairs({2 ^ 53, 2 ^ 0.5, 2 ^ -1074, 10 ^ 15, 10 ^ 22, 10 ^ -5, 1.1 ^ 10, 0.99 ^ 365, 3 ^ 40, (-2) ^ 3, -2 ^ 2, 2 ^ 3 ^ 2, 2 ^ -3 ^ 2, 0 ^ 0, 0 ^ -1, 1 ^ (0 / 0), 9 ^ 0.5, 27 ^ (1 / 3), "2" ^ "3", math.pow(10, -4)}) do all[i] = string.format("%.17g", v) end return all
--
local all = {} for i, v in ipairs({math.exp(1), math.exp(0), math.log(2), math.log(10), math.log(8) / math.log(2), math.log10(1000), math.sin(math.pi / 2), math.cos(math.pi), math.atan2(1, 1), math.acos(-1), math.tanh(1), math.log(0)}) do all[i] = string.format("%.17g", v) end return all
--
local all = {} for i, v in ipairs({7 % 3, -7 % 3, 7 % -3, 5.3 % 0.1, 2 * 7 % 4 * 3, 17 % 10 % 4, 100 % 2 ^ 3, 7 % -2 ^ 2, 1e18 % 1000000007, "7" % "4"}) do all[i] = string.format("%.17g", v) end return all
--
local t = setmetatable({}, {__pow = function(a, b) return type(a) .. type(b) end, __mod = function() return "mod" end}) return {t ^ 2, 2 ^ t, t % 2}
--
local x return 2 ^ x
--
local x return x % 2
--
return 2 ^ KEYS
--
return math.pow(2)
--
return math.log("x")
--
return {("a.b"):find(".", -2.5, true), ("a)b"):find("a)"), ("abc"):find("", 10), ("abc"):match("b", "2"), string.find(123, 2)}
--
local all = {} for w in ("^a^a"):gmatch("^a") do all[#all + 1] = w end return all
--
return {("aaa"):gsub("a", 1, 2.5)}
--
return ("a"):find("[a")
--
return string.find("a", "a", "x")
--
return {("abc"):byte(1, -1)}
--
local t = setmetatable({}, {__concat = function(a, b) return 5 end}) return {t .. "a", "a" .. "b" .. t}
--
local t = setmetatable({}, {__concat = function() end}) return (t .. "a") == nil
--
local name return "a" .. name .. "b"
--
local t = {} return "a" .. t.name
--
return {select("#", pcall(function() end)), select("#", xpcall(function() end, error))}
--
return string.find(("a"):rep(700), ("a"):rep(600))
--
local function old(a, ...) return {a, arg.n, arg[2]} end local function new(...) local x, y return {arg == nil, x == nil, y == nil, ...} end return {old(1, 2, 3), new(4, 5)}
--
local o = {} function o:f(a, --[[ ) ]] ... --[[ ... ]]) while a < 3 do a = a + 1 end return a, select("#", ...) end local myfunction = o.f return {myfunction(o, 1, nil, nil)}
--
local function f(...) return (function(a) return a end)(...) end return f(7)
--
return {0 / 0 .. "", string.format("%5.1f|%-6g|%E|%s|%d|%x|%%|%q", 0 / 0, 0 / 0, 0 / 0, 0 / 0, 0 / 0, 0 / 0, 0 / 0), table.concat({1, 0 / 0}, ",")}
--
return string.format("%x|%#X|%o|%#o|%u|%020x|%-20x|%.18x|%#.24o|%x|%x|%x|%x", -1, -255, -8, -8, -1.5, -2, -2, -2, -2, -0.5, 2 ^ 63, 2 ^ 64, "-1")
--
return string.format("%d|%i|%5d|%.3f|%s|%s|%c", 1e30, -1e30, -7, -1.5, -2, 1700000000000, 65)
--
return {("abc"):sub(1, math.huge), ("abc"):sub(math.huge), ("abc"):sub(-math.huge, 2), ("abc"):sub(2, 2 ^ 53), ("a"):rep(math.huge), ("a"):rep(2 ^ 32 + 2), string.char(math.huge, 65), ("abc"):find("a", math.huge), (("abc"):gsub(".", "x", math.huge)), ("abc"):byte(1, math.huge)}
--
local a, b = {3, 1, 2}, {"b", ("a"):rep(300), "c"} table.sort(a) table.sort(b) table.insert(a, 2, 9) return {a, b, table.remove(a, 1), table.remove(a), table.maxn({[7] = 1}), select("#", table.remove({}))}
--
table.sort({1, "a", 2})
--
table.sort({3, 2, 1, 4, 5}, function() return true end)
--
table.insert({}, "x", 1)
--
return table.concat({1, {}, 3})
--
return table.concat({1, 2, 3}, ",", 2, 1e9)
--
return {tonumber("ff", 16), tonumber("1e2"), tonumber("x") == nil, tonumber(nil) == nil}
--
return tonumber()
--
return {redis.sha1hex({}), redis.sha1hex(nil), redis.sha1hex(12)}
--
return math.random("x")
--
return string.upper({})
--
local t, k, n = {}, "a", 0 for i = 10, 1, -3 do t[k .. i] = i % 4 == 0 or i ^ 2 > 40 and i n = n + 1 end repeat local j = n n = n - 1 t[j] = function() return j % 2 end until j < 2 return {t.a10, t.a7, t.a4, t.a1, t[3](), t[4]()}
--
local a, b, t = 7, 3, {1, 2} local function f() a, b = a % b, b ^ a return a, b end t[a], t[b], a = f() return {a, b, t[7], t[3], f()}
--
local k, t = {}, {} t[k] = {1} for key, value in pairs(t) do t[key][2] = key == k end return {t[k], cmsgpack.unpack(cmsgpack.pack({[{5}] = 1})) ~= nil}
--
local f, problem = loadstring("local t = {}\nlocal function g(...)\nreturn t[1] % 2\nend\nreturn g()", "=f") return {pcall(f)}
--
local f = loadstring("local x = 5 return {" .. ("x % 3, x .. 1, "):rep(300) .. "...}") local t = f(1, 2) return {#t, t[599], t[600], t[602]}
--
local parts = {} for i = 1, 300 do parts[i] = "k" .. i .. " = " .. i + 0.5 end return loadstring("local t, k = {" .. table.concat(parts, ",") .. "}, 'k7' t[k] = 1000.5 % 7.25 + 2 ^ 9.0 return t[k] .. t.k300")()
--
local next1 = coroutine.wrap(function(...) for _, v in ipairs({...}) do coroutine.yield(v % 3 .. "") end end) return {next1(4, 5), next1()}
--
local t = {} for i = 1, 20000 do t[i] = {id = i * 7919 % 20011} end table.sort(t, function(a, b) return a.id < b.id end) for i = 1, 2000 do table.remove(t, 1) end return {t[1].id, #t}
--
local meta = {__lt = function(a, b) return a[1] < b[1] end} local t = {setmetatable({2}, meta), setmetatable({1}, meta)} table.sort(t) return t
--
return {string.format("%.0f %d %s", 1700000000000 * 4096, "1700000000000", 1e15), tonumber("1700000000000") % 1000, bit.band(1700000000001, 0xfff), math.random(3, 3)}
--
return {unpack({1, 2, 3}, "2", 3.5)}
--
return unpack(nil)
--
return table.remove(nil)
--
return table.insert({}, 1, 2, 3)
--
return string.format("%d", "x")
--
return string.format("%y", -1)
--
return string.char(256)
--
return {{pcall(error, "x")}, {pcall(error, "x", 2)}, {pcall(error, "x", 3)}, {pcall(error, 5)}, {pcall(error, 5, 0)}, {pcall(pcall, error, "x", 3)}}
--
local function fail(level) error("x", level) end
local function outer(level)
 fail(level) end
return {{pcall(outer)}, {pcall(outer, 2)}, {pcall(outer, 3)}, {pcall(outer, 4)}, {pcall(outer, "2")}, {pcall(outer, {})}}
--
return {{pcall(assert, false, "x")}, {pcall(assert, nil)}, {pcall(function() assert() end)}, {pcall(function() assert(false, {}) end)}, {assert(1, 2, 3)}}
--
return {{pcall(nil, 1)}, {pcall(unpack, {}, 1, 1e6)}, {pcall(loadstring("error('x')"))}, {pcall(loadstring("assert(false)", ("n"):rep(2000)))}}
--
return {coroutine.resume(coroutine.create(function() select(0) end))}
--
return {select("#"), select("2", "a", "b"), select(-1, "a", "b"), select(2 ^ 32 + 1, "a"), math.max("3", 2), math.mod(7, "4"), math.ldexp(1, 1e30), math.frexp(8)}
--
math.floor()
--
math.max(1, {})
--
math.min()
--
ipairs()
--
select("x")
--
local t = {} return 1 + t.x
--
local t = {x = "a"} return t.x * t.x
--
local t = {} for i = 1, t.x do end
--
local t = {} return t.x < t.y
--
local t = {} t.x.y = nil
--
local t = {} return "a" .. t.x .. "b"
