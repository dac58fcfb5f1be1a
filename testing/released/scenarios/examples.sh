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
