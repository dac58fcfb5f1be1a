# shellcheck shell=bash
# Writes the test data of a released clone. Sourced by testing/released/make, which defines the functions used here.

# Writes every kind of value and of log entry, under keys that begin with $1.
write_clone() {
  local p=$1 sha session key
  ask SET "$p:string" value
  ask APPEND "$p:string" -appended
  ask SET "$p:gone" soon
  ask DEL "$p:gone"
  ask INCRBYFLOAT "$p:float" 10.1
  ask SETBIT "$p:bits" 100 1
  ask PFADD "$p:hll" a b c d
  ask RPUSH "$p:list" c a b
  ask SORT "$p:list" ALPHA STORE "$p:sorted"
  ask HSET "$p:hash" one 1 two 2
  ask ZADD "$p:zset" 1.5 a 2 b 3 c
  ask GEOADD "$p:geo" 13.361389 38.115556 Palermo
  ask -n 3 SET "$p:string" "in database 3"

  # Results that depend on the replicated time or random numbers.
  ask SADD "$p:set" {1..20}
  ask SPOP "$p:set" 7
  ask XADD "$p:stream" '*' field first
  ask XADD "$p:stream" '*' field second
  ask XGROUP CREATE "$p:stream" group 0
  ask XREADGROUP GROUP group reader COUNT 1 STREAMS "$p:stream" '>'

  # Expiries: one in a hundred years, one that has passed, and one that PERSIST removes in time.
  ask SET "$p:expires" later EX 3153600000
  ask SET "$p:expired" 10 PX 100
  ask SET "$p:persisted" 10 PX 60000
  ask INCR "$p:persisted"
  ask PERSIST "$p:persisted"
  sleep 0.2
  ask INCR "$p:expired"

  # Commands of Redis 7.4 and 8, and the order of small hashes and sets.
  ask HSET "$p:fields" z 1 expires 2 expired 3 taken 4 a 5
  ask HEXPIRE "$p:fields" 1000000000 FIELDS 1 expires
  ask HPEXPIRE "$p:fields" 1 FIELDS 1 expired
  ask HSETEX "$p:fields" EX 1000000000 FIELDS 1 set 6
  ask HGETDEL "$p:fields" FIELDS 1 taken
  ask SADD "$p:numbers" 10 9 100
  ask MSETEX 2 "$p:compared" old "$p:deleted" old EX 1000000000
  ask SET "$p:compared" new IFEQ old
  ask DELIFEQ "$p:deleted" old
  ask XADD "$p:acknowledged" 1-1 field first
  ask XADD "$p:acknowledged" 2-1 field second
  ask XGROUP CREATE "$p:acknowledged" group 0
  ask XREADGROUP GROUP group reader STREAMS "$p:acknowledged" '>'
  ask XACKDEL "$p:acknowledged" group IDS 1 1-1
  ask XNACK "$p:acknowledged" group FAIL IDS 1 2-1
  ask INCREX "$p:bounded" BYINT 5 EX 1000000000

  # Transactions: plain, watched, and one that WATCH aborts.
  printf '%s\n' MULTI "INCR $p:multi" "LPUSH $p:multi-list x" "INCRBY $p:multi 10" EXEC \
    "WATCH $p:multi" MULTI "INCRBY $p:multi 100" EXEC \
    "WATCH $p:multi" "INCRBY $p:multi 1000" MULTI "SET $p:multi aborted" EXEC | ask

  # Scripts: by text and by hash, with the libraries, one that fails halfway, and a function.
  ask EVAL "return redis.call('SET', KEYS[1], ARGV[1] .. math.random(1000000) .. ':' .. redis.call('TIME')[1])" \
    1 "$p:eval" random:
  ask EVAL "local all = {} for k, v in pairs({x = 1, y = 2.5, z = 'three'}) do all[#all + 1] = k .. '=' .. v end
    return redis.call('RPUSH', KEYS[1], table.concat(all, ','), cjson.encode({1, {a = 0.1}}),
      string.format('%5.2f', 22 / 7), bit.tohex(bit.bxor(255, 4096)), redis.sha1hex(cmsgpack.pack({1, 'a'})))" \
    1 "$p:libraries"
  fails EVAL "redis.call('INCR', KEYS[1]) error('halfway')" 1 "$p:failed"
  sha=$(reply SCRIPT LOAD "return redis.call('INCRBY', KEYS[1], ARGV[1]) -- $p")
  ask EVALSHA "$sha" 1 "$p:evalsha" 7
  ask FUNCTION LOAD "#!lua name=$p
    redis.register_function('${p}_add', function(keys, args) return redis.call('HINCRBY', keys[1], 'sum', args[1]) end)"
  ask FCALL "${p}_add" 1 "$p:function" 5
  ask FCALL before_add 1 "$p:function" 30

  # Blocking pops that are served, two of them in order, and one that times out.
  ask XGROUP CREATE "$p:events" group 0 MKSTREAM
  waiting BLPOP "$p:jobs" 0
  waiting BLMOVE "$p:jobs" "$p:working" LEFT RIGHT 0
  waiting BZPOPMIN "$p:ranked" 0
  waiting XREADGROUP GROUP group reader BLOCK 0 STREAMS "$p:events" '>'
  ask RPUSH "$p:jobs" first second third
  ask EVAL "return redis.call('ZADD', KEYS[1], 1, 'low', 2, 'high')" 1 "$p:ranked"
  ask XADD "$p:events" 1-1 field value
  served
  ask BRPOP "$p:late" 0.1
  ask RPUSH "$p:late" stays
  # An element whose delivery is not confirmed would be pushed back later.
  until_true "pops to be confirmed" info_is unconfirmed_pops:0

  session=$(reply RAFT SESSION OPEN)
  ask RAFT SESSION DO "$session" 1 1 INCR "$p:once"
  ask ACL SETUSER "$p" on nopass "~$p:*" +get
  ask PUBLISH "$p:channel" message

  query MGET "$p:"{string,gone,float,expires,expired,persisted,multi,eval,failed,evalsha,once,compared,deleted,bounded}
  for key in list sorted multi-list libraries jobs working late; do query LRANGE "$p:$key" 0 -1; done
  for key in zset ranked geo; do query ZRANGE "$p:$key" 0 -1 WITHSCORES; done
  for key in expires expired persisted; do query PEXPIRETIME "$p:$key"; done
  for key in stream events acknowledged; do
    query XRANGE "$p:$key" - +
    query XPENDING "$p:$key" group
  done
  query BITPOS "$p:bits" 1
  query PFCOUNT "$p:hll"
  query HMGET "$p:hash" one two
  query HGETALL "$p:fields"
  query HPEXPIRETIME "$p:fields" FIELDS 4 expires expired set a
  query SMEMBERS "$p:numbers"
  query SORT_RO "$p:set"
  query HGETALL "$p:function"
  query SCRIPT EXISTS "$sha"
  query FUNCTION LIST LIBRARYNAME "$p"
  query ACL GETUSER "$p"
  # A repeated command gets its first reply, and is not applied again.
  query RAFT SESSION DO "$session" 1 1 INCR "$p:once"
  query GET "$p:once"
  query EVAL_RO "redis.call('SELECT',3)return(redis.call('GET',KEYS[1]))" 1 "$p:string"
  query DBSIZE
  update EVALSHA "$sha" 1 "$p:evalsha" 1
  update FCALL "${p}_add" 1 "$p:function" 1
}

# Writes keys that begin with $1, and depend on the time of day. The absolute expiry lies between the time of day and the replicated time.
write_times() {
  local key
  ask SET "$1:absolute" value EXAT $(($(date +%s) + 40 * 365 * 86400))
  ask SET "$1:relative" value EX 3153600000
  ask XADD "$1:stream" '*' field value
  for key in absolute relative; do
    query GET "$1:$key"
    query PEXPIRETIME "$1:$key"
  done
  query XRANGE "$1:stream" - +
}
