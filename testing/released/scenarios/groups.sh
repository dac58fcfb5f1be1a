# shellcheck shell=bash
# Writes the test data of clusters with several groups. Sourced by testing/released/make, which defines the functions used here.

# Creates the coordinator's namespace $1, drops another, replaces a third, and writes to those that remain.
write_namespaces() {
  local p=$1 session=6f1c2a34-5b7d-4e8f-9a0b-1c2d3e4f5a6b namespace
  ask CREATE-NAMESPACE "$p"
  ask CREATE-NAMESPACE dropped
  ask_in dropped BLOB PUT /blob gone
  ask DROP-NAMESPACE dropped
  ask CREATE-NAMESPACE "$p-replaced"
  ask_in "$p-replaced" BLOB PUT "/$p/lost" gone
  ask RAFT GROUP RESTORE "$p-replaced" EMPTY REPLACE
  ask ACL SETUSER "$p" on nopass '~*' +@all "group=$p"
  ask_in "$p" SESSION OPEN TTL 3600 ID "$session"
  ask_in "$p" LOCK ACQUIRE /lock SESSION "$session" REQUEST 1
  ask_in before BLOB PUT "/$p/registered" address SESSION "$session"
  for namespace in default before "$p" "$p-replaced"; do
    ask_in "$namespace" BLOB PUT "/$p/blob" "in-$namespace"
    query ENTER "$namespace"
    query KEY GET "/$p/blob"
    query LS "/$p"
    query LOCK LIST /
  done
  query ENTER default
  query LIST-NAMESPACES
  query ACL GETUSER "$p"
  update ENTER "$p"
  update SESSION CLOSE "$session"
  update LOCK GET /lock
}

# Writes keys that begin with $1 to every shard, and the data that all shards share.
write_shards() {
  local p=$1 sha session
  ask MSET "$p:a" 1 "$p:b" 2 "$p:c" 3 "$p:d" 4 "$p:e" 5 "$p:f" 6 "$p:g" 7 "$p:h" 8
  ask DEL "$p:a" "$p:b"
  ask SET "$p:expires" later EX 3153600000
  ask XADD "$p:stream" '*' field value
  printf '%s\n' MULTI "INCR {$p}:multi" "RPUSH {$p}:list a b" EXEC | ask
  sha=$(reply SCRIPT LOAD "return redis.call('INCRBY', KEYS[1], ARGV[1]) -- $p")
  ask EVALSHA "$sha" 1 "$p:c" 10
  ask FUNCTION LOAD "#!lua name=$p
    redis.register_function('${p}_add', function(keys, args) return redis.call('INCRBY', keys[1], args[1]) end)"
  ask FCALL "${p}_add" 1 "$p:d" 20
  session=$(reply RAFT SESSION OPEN)
  ask RAFT SESSION DO "$session" 1 1 INCR "$p:once"
  ask ACL SETUSER "$p" on nopass "~$p:*" +get

  query MGET "$p:"{a..h} "{$p}:multi"
  query PEXPIRETIME "$p:expires"
  query XRANGE "$p:stream" - +
  query LRANGE "{$p}:list" 0 -1
  query RAFT SESSION DO "$session" 1 1 INCR "$p:once"
  query GET "$p:once"
  query ACL GETUSER "$p"
  query RAFT GROUP NAMES
  query DBSIZE
  local key
  for key in "$p:"{e..h}; do
    update EVALSHA "$sha" 1 "$key" 100
    update FCALL "${p}_add" 1 "$key" 1000
  done
}

# Writes the clone's scenario to the default group, and a few keys to the group "orders".
write_clone_with_group() {
  write_clone "$1"
  ask_in orders RPUSH list "$1"
  ask_in orders SET "$1:string" in-orders
  query RAFT GROUP USE orders
  query LRANGE list 0 -1
  query GET "$1:string"
  query RAFT GROUP USE default
}
