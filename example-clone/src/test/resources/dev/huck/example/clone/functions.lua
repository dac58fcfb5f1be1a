function load
#!lua name=lib
redis.register_function("f",function(keys,args) return {keys,args} end)
--
function load
#!lua name=lib
redis.register_function("f",function(keys,args) return 1 end)
--
function load replace
#!lua name=lib
redis.register_function("f",function(keys,args) return redis.call("incr",keys[1]) end)
redis.register_function{function_name="g",callback=function(keys,args) return redis.call("get",keys[1]) end,flags={"no-writes"},description="reads"}
--
fcall f 1 k a
--
fcall_ro f 1 k
--
fcall_ro g 1 k
--
fcall g 1 k
--
fcall nosuch 0
--
fcall f 2 k
--
fcall f -1 k
--
fcall f x k
--
function list libraryname x*
--
function list foo
--
function list libraryname
--
function list libraryname a libraryname b
--
function list withcode withcode
--
function stats
--
function delete lib
--
function delete lib
--
function kill
--
function flush x
--
function flush sync x
--
function flush async
--
function load
#!lua name=lib
redis.register_function{function_name="g",callback=function() return 1 end,flags={"no-writes"},description="reads"}
--
function list
--
function list withcode
--
function list libraryname l*
--
function flush
--
function load x
--
function load
#!lua
return 1
--
function load
#!lua name=lib
return 1
--
function load
#!lua name=a-b
redis.register_function("f",function() end)
--
function load
#! 
x
--
function load
#! name=l
x
--
function load
#!js name=l
x
--
function load
#!lua name=l foo=x
x
--
function load
#!lua name=l name=k
x
--
function load
#!lua name=
x
--
function load
#!lua name=l
bad code here
--
function load
#!lua name=l
error("x")
--
function load
#!lua name=l
redis.call("get","x")
--
function load
#!lua name=l
redis.register_function("a-b",function() end)
--
function load
#!lua name=l
redis.register_function("a",5)
--
function load
#!lua name=l
redis.register_function("a")
--
function load
#!lua name=l
redis.register_function()
--
function load
#!lua name=l
redis.register_function("a",function() end,5)
--
function load
#!lua name=l
redis.register_function(5,function() end)
--
function load
#!lua name=l
redis.register_function(function() end,"a")
--
function load
#!lua name=l
redis.register_function{}
--
function load
#!lua name=l
redis.register_function{function_name="a"}
--
function load
#!lua name=l
redis.register_function{function_name="a",callback=5}
--
function load
#!lua name=l
redis.register_function{function_name=5,callback=function() end}
--
function load
#!lua name=l
redis.register_function{function_name="a",callback=function() end,x=1}
--
function load
#!lua name=l
redis.register_function{function_name="a",callback=function() end,flags={"x"}}
--
function load
#!lua name=l
redis.register_function{function_name="a",callback=function() end,flags="x"}
--
function load
#!lua name=l
redis.register_function{function_name="a",callback=function() end,description=5}
--
function load
#!lua name=l
redis.register_function{function_name="a",callback=function() end,[1]=5}
--
function load
#!lua name=l
redis.register_function("a",function() end) redis.register_function("a",function() end)
--
function load
#!lua name=l
redis.register_function("a",function() return redis.register_function end)
redis.register_function("b",function() return x end)
redis.register_function("c",function() x=1 end)
redis.register_function("d",function() return KEYS end)
redis.register_function("e",function() error("boo") end)
redis.register_function("h",function() return redis.call("nosuch") end)
redis.register_function("gl",function() local t={} for k in pairs(_G) do t[#t+1]=k~="server" and k or nil end table.sort(t) return t end)
redis.register_function("rd",function() local t={} for k in pairs(redis) do t[#t+1]=k end table.sort(t) return t end)
--
fcall a 0
--
fcall b 0
--
fcall c 0
--
fcall d 0
--
fcall e 0
--
fcall h 0
--
fcall gl 0
--
function load
#!lua name=m
redis.register_function("a",function() end)
--
function load
#!lua name=m
x=1
--
function load
#!lua name=m
local y=x
--
function load
#!lua name=m
redis.log(redis.LOG_NOTICE,"x") redis.register_function("z",function() end)
--
function load
#!lua name=m2
redis.setresp(3)
--
function load
#!lua name=m2
local t={} for k in pairs(_G) do t[#t+1]=k end table.sort(t) error(table.concat(t," "))
--
function load
#!lua name=m2
local t={} for k in pairs(redis) do t[#t+1]=k end table.sort(t) error(table.concat(t," "))
--
function load
#!lua name=m2
local l = redis redis.register_function("zz",function() return l.call("get","x") end)
--
fcall zz 0
--
function restore x
--
function restore x foo
--
function stats
--
function load replace
#!lua name=m
redis.register_function("a",function() end)
--
function foo
--
function load
--
function load a b
--
function load replace a b
--
eval return redis.call("fcall","a",0) 0
--
eval return redis.call("function","list") 0
--
eval return redis.call("function","flush") 0
--
function flush
--
function load replace
#!js name=l
x
--
function load replace
#!lua name=l
bad code here
--
function load replace
#!lua name=l
error("x")
--
function load replace
#!lua name=l
redis.call("get","x")
--
function load replace
#!lua name=l
redis.register_function("a-b",function() end)
--
function load replace
#!lua name=l
redis.register_function("a",5)
--
function load replace
#!lua name=l
redis.register_function("a")
--
function load replace
#!lua name=l
redis.register_function()
--
function load replace
#!lua name=l
redis.register_function("a",function() end,5)
--
function load replace
#!lua name=l
redis.register_function(5,function() end)
--
function load replace
#!lua name=l
redis.register_function(function() end,"a")
--
function load replace
#!lua name=l
redis.register_function{}
--
function load replace
#!lua name=l
redis.register_function{function_name="a"}
--
function load replace
#!lua name=l
redis.register_function{function_name="a",callback=5}
--
function load replace
#!lua name=l
redis.register_function{function_name=5,callback=function() end}
--
function load replace
#!lua name=l
redis.register_function{function_name="a",callback=function() end,x=1}
--
function load replace
#!lua name=l
redis.register_function{function_name="a",callback=function() end,flags={"x"}}
--
function load replace
#!lua name=l
redis.register_function{function_name="a",callback=function() end,flags="x"}
--
function load replace
#!lua name=l
redis.register_function{function_name="a",callback=function() end,description=5}
--
function load replace
#!lua name=l
redis.register_function{function_name="a",callback=function() end,[1]=5}
--
function load replace
#!lua name=l
redis.register_function("a",function() end) redis.register_function("a",function() end)
--
function load replace
#!lua name=l
redis.register_function("a",function() return redis.register_function end)
redis.register_function("b",function() return x end)
redis.register_function("c",function() x=1 end)
redis.register_function("d",function() return KEYS end)
redis.register_function("e",function() error("boo") end)
redis.register_function("h",function() return redis.call("nosuch") end)
redis.register_function("gl",function() local t={} for k in pairs(_G) do t[#t+1]=k~="server" and k or nil end table.sort(t) return t end)
redis.register_function("rd",function() local t={} for k in pairs(redis) do t[#t+1]=k end table.sort(t) return t end)
--
fcall a 0
--
fcall b 0
--
fcall c 0
--
fcall d 0
--
fcall e 0
--
fcall h 0
--
fcall gl 0
--
function load replace
#!lua name=m
redis.register_function("a",function() end)
--
function load replace
#!lua name=m
x=1
--
function load replace
#!lua name=m
local y=x
--
function load replace
#!lua name=m
redis.log(redis.LOG_NOTICE,"x") redis.register_function("z",function() end)
--
function load replace
#!lua name=m
redis.register_function("a",function() end)
--
function load replace
#!lua name=q
local x=_G
--
function load replace
#!lua name=q
local x=string
--
function load replace
#!lua name=q
local x=math
--
function load replace
#!lua name=q
local x=cjson
--
function load replace
#!lua name=q
local x=KEYS
--
function load replace
#!lua name=q
local x=pcall
--
function load replace
#!lua name=q
local x=tostring
--
function load replace
#!lua name=q
local x=type
--
function load replace
#!lua name=q
local x=setmetatable
--
function load replace
#!lua name=q
local x=bit
--
function load replace
#!lua name=q
local x=unpack
--
fcall_ro e 0
