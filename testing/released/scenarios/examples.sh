# shellcheck shell=bash
# Writes the test data of the released examples. Sourced by testing/released/make, which defines the functions used here.

# The ticket server's snapshots are JSON.
write_ticket() {
  for _ in {1..10}; do ask TICKET; done
  update TICKET
}

write_timeseries() {
  local i
  for i in {1..10}; do ask WRITE "$1" "$i.5" "${i}000000000"; done
  ask WRITE "$1" 42
  query QUERY "$1" 0 4000000000000000000
  query STATS "$1"
}

# The state of kvdb is on disk. Its first run is in RocksDB, and its second run is only in the log.
write_kvdb() {
  local session
  ask SET "$1:string" value
  ask SET "$1:gone" soon
  ask DEL "$1:gone"
  ask SET "$1:expires" later EX 999999999
  ask SET "$1:expired" soon EX 0.1
  ask SETRANDQUOTE "$1:quote"
  ask SET overwritten "$1"
  sleep 0.2
  ask SET "$1:once" value
  session=$(reply RAFT SESSION OPEN)
  ask RAFT SESSION DO "$session" 1 1 DEL "$1:once"
  local key
  for key in "$1:"{string,gone,expires,expired,quote} overwritten; do query GET "$key"; done
  query RAFT SESSION DO "$session" 1 1 DEL "$1:once"
  query KEYS "$1:*"
  query DBSIZE
  update DEL "$1:string" "$1:gone"
}
