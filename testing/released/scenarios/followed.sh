# shellcheck shell=bash
# shellcheck disable=SC2154 # make sets the port.
# Writes the test data of a released clone that has a follower. Sourced by testing/released/make, which defines the functions used here.

# psync ID OFFSET: connects as a follower at descriptor 3, and prints the first line of the reply that is not a keep-alive.
psync() {
  local line=
  exec 3<>"/dev/tcp/127.0.0.1/$port"
  printf 'PSYNC %s %s\r\n' "$1" "$2" >&3
  while [[ -z $line ]]; do read -r -t 60 line <&3 || fail "PSYNC was not answered"; done
  echo "${line%$'\r'}"
}

# Asks for a dump, leaves, and prints the dump's replication id and offset.
take_dump() {
  local answer
  answer=$(psync '?' -1)
  [[ $answer == '+FULLRESYNC '* ]] || fail "PSYNC was answered with $answer"
  until_true "the follower to leave" info_is followers:0
  echo "${answer#* }"
}

# continue_stream ID OFFSET END: prints the stream between two offsets.
continue_stream() (
  psync "$1" $(($2 + 1)) >"$work/answer"
  grep -q '^+CONTINUE ' "$work/answer" || fail "the follower can't continue: $(<"$work/answer")"
  timeout 60 head -c $(($3 - $2)) <&3
)

# Starts the stream, and writes more than the backlog keeps, so that the backlog does not begin at offset 0.
fill_backlog() {
  ask REPLICATION BACKLOG 64kb
  take_dump >/dev/null
  ask SET filler "$(printf '%070000d' 0)"
  ask DEL filler
}

write_followed_first() {
  update REPLICATION UNFENCE
  ask SHARDCHECK START
  write_clone before
}

write_followed_before_snapshot() {
  ask SET second-term value
  ask REPLICATION FENCE first.example:7481
}

# The first write and the last finding of SHARDCHECK depend on what the snapshot has.
write_followed_after_snapshot() {
  logged_error 'READONLY *first.example*' SET fenced value
  ask REPLICATION UNFENCE
  write_clone after
  printf '%s\n' MULTI 'SADD a member' 'SADD b member' EXEC | ask
  ask SHARDCHECK STOP
  ask REPLICATION FENCE second.example:7481
  query SHARDCHECK REPORT
  query REPLICATION STATUS
}
