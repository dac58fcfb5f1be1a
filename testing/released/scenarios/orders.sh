# shellcheck shell=bash
# Writes the test data of the typed service in Orders.java. Sourced by testing/released/make, which defines the functions used here.

# order_request CUSTOMER COUNT [NOTE]: prints a Request. Only version 2 has the note.
order_request() {
  echo "{\"customer\":\"$1\",${3:+\"note\":\"$3\",}\"items\":[{\"article\":\"pen\",\"count\":$2,\"price\":1.50}]}"
}

# Writes what version 1 of the service has, for the customer $1.
write_orders_1() {
  local number session
  ask RESTOCK pen 10
  ask PLACE "$(order_request "$1" 1)" '"2030-05-17"'
  number=$(reply PLACE "$(order_request "$1" 2)")
  ask SHIP "$number" POST
  session=$(reply RAFT SESSION OPEN)
  ask RAFT SESSION DO "$session" 1 1 PLACE "$(order_request "$1" 3)"
  query RAFT SESSION DO "$session" 1 1 PLACE "$(order_request "$1" 3)"
  # A declared exception, without and with a session, and an undeclared exception.
  fails PLACE "$(order_request "$1" 1000)"
  logged_error 'OUTOFSTOCK *' PLACE "$(order_request "$1" 2000)"
  fails SHIP 0 POST
  # A repeated call with an idempotency key gets its first reply, and is not executed.
  ask HUCK.ONCE "$1-key" RESTOCK paper 5
  update HUCK.ONCE "$1-key" RESTOCK paper 5
  ask RAFT FEED COMMIT "$1" "$(reply RAFT FEED READ 0 | grep -xE '[0-9]+' | tail -n 1)"
  query RAFT FEED POSITION "$1"
}

# Writes what version 2 has added, for the customer $1.
write_orders_2() {
  local number
  number=$(reply PLACE "$(order_request "$1" 1 urgent)")
  ask SHIP "$number" COURIER
  ask CANCEL "$(reply PLACE "$(order_request "$1" 1)")"
}

# Uses a method, a component and a constant of version 2 while version 1 is in use. These writes are logged, and refused when applied.
write_orders_too_early() {
  fails CANCEL 1
  logged_error '*once all nodes are upgraded*' CANCEL 1
  logged_error '*invalid in version 1*' PLACE "$(order_request early 1 urgent)"
  logged_error '*invalid in version 1*' SHIP 1 COURIER
}

# Schedules timers whose texts begin with $1: two that run at once, of which one throws, one that is cancelled, one that is due when the
# directory is opened, and one that is due in a hundred years.
write_timers() {
  ask REMINDLATER "$1-fails" 0
  ask REMINDLATER "$1-fired" 0
  until_true "the timers to run" has_reminder "$1-fired"
  ask CANCELREMINDER "$(reply REMINDLATER "$1-cancelled" 86400)"
  ask REMINDLATER "$1-due" 86400
  update CANCELREMINDER "$(reply REMINDLATER "$1-pending" 3153600000)"
}

has_reminder() { [[ $(reply REMINDERS) == *"$1"* ]]; }

# Due timers run before the next write, so the reminders are read after the updates. The last id shows that no id is used again.
query_timers() {
  update REMINDERS
  update REMINDLATER later 86400
}

query_orders() {
  query ORDERS OPEN
  query ORDERS SHIPPED
  query ORDER 1
  query ORDER 0
  query STOCK
  query HISTORY
  query RAFT FEED READ 0
  update STOCK
  update PLACE "$(order_request later 1)"
  update PLACE "$(order_request later 1000)"
  update ACTIVEVERSION
}
