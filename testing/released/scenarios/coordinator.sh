# shellcheck shell=bash
# Writes the test data of a released coordinator. Sourced by testing/released/make, which defines the functions used here.

# Writes every kind of node and of claim, below the path /$1.
write_coordinator() {
  local p=/$1 holder waiter closed token owned
  ask BLOB PUT "$p/blob" first
  ask BLOB PUT "$p/blob" second TYPE text/plain IF VALUE first
  fails BLOB PUT "$p/blob" third IF MISSING
  ask BLOB PUT "$p/gone" soon
  ask DELETE "$p/gone"
  ask BLOB PUT "$p/expired" soon TTL 1
  ask BLOB PUT "$p/expires" later TTL 1000000000
  ask CREATE queue "$p/queue"
  ask QUEUE PUSH "$p/queue" a
  ask QUEUE PUSH "$p/queue" b
  ask QUEUE POP "$p/queue"
  ask CREATE set "$p/set"
  ask SET INSERT "$p/set" member

  # Time without a leader does not count against a session, so these are open whenever the directory is used.
  holder=$(reply SESSION OPEN TTL 3600 LABEL holder)
  waiter=$(reply SESSION OPEN TTL 3600 LABEL waiter)
  closed=$(reply SESSION OPEN TTL 3600 LABEL closed)

  # Keys of sessions; the second is deleted with its session.
  ask BLOB PUT "$p/registered" address SESSION "$holder"
  ask BLOB PUT "$p/unregistered" address SESSION "$closed"

  # A lock that is held, with a request in its queue.
  token=$(reply LOCK ACQUIRE "$p/held" SESSION "$holder" REQUEST 1)
  ask LOCK ACQUIRE "$p/held" SESSION "$waiter" REQUEST 1 QUEUE
  ask CAS LOCK "$p/held" "$token" THEN BLOB PUT "$p/fenced" "$token"

  # Blocked requests that are granted when the holder's session is closed, and when it expires.
  ask LOCK ACQUIRE "$p/passed" SESSION "$closed"
  waiting LOCK ACQUIRE "$p/passed" SESSION "$waiter" REQUEST 2
  ask SESSION CLOSE "$closed"
  served
  ask LOCK ACQUIRE "$p/abandoned" TTL 5
  waiting LOCK ACQUIRE "$p/abandoned" SESSION "$waiter" REQUEST 3
  served
  waiting BARRIER ENTER "$p/barrier" 2 SESSION "$waiter" REQUEST 4
  ask BARRIER ENTER "$p/barrier" 2 SESSION "$holder" REQUEST 2
  served

  ask LOCK ACQUIRE "$p/shared" SHARED SESSION "$holder" REQUEST 3
  ask LOCK ACQUIRE "$p/shared" SHARED SESSION "$waiter" REQUEST 5
  ask ELECTION CAMPAIGN "$p/election" host:1234 SESSION "$holder" REQUEST 4
  ask SEMAPHORE SET "$p/semaphore" 5
  ask SEMAPHORE ACQUIRE "$p/semaphore" PERMITS 3 SESSION "$holder" REQUEST 5
  ask SESSION RENEW "$holder"
  ask KEY REFRESH "$p/expires" TTL 999999999

  # An empty session of a user with limited key patterns, which no other such user may close.
  ask ACL SETUSER "$1-owner" on nopass "~$p/*" +@all
  ask ACL SETUSER "$1-other" on nopass "~$p/*" +@all
  owned=$(reply_as "$1-owner" SESSION OPEN TTL 3600 LABEL owned)

  query LS "$p"
  query KEY GET "$p/blob"
  query KEY GET "$p/registered"
  query BLOB GET "$p/expires"
  query BLOB GET "$p/fenced"
  query QUEUE FRONT "$p/queue"
  query SET UNION "$p/set"
  query CHANGES 0 PATH "$p" SUBTREE
  query SESSION GET "$holder"
  query SESSION GET "$waiter"
  query SESSION GET "$closed"
  query LOCK LIST "$p"
  query ELECTION LEADER "$p/election"
  query SEMAPHORE GET "$p/semaphore"
  query BARRIER GET "$p/barrier"
  # A repeated request finds its grant.
  query LOCK ACQUIRE "$p/held" SESSION "$holder" REQUEST 1
  update LOCK RELEASE "$p/held" "$token"
  update LOCK GET "$p/held"
  update AUTH "$1-other" any
  update SESSION CLOSE "$owned"
  update AUTH "$1-owner" any
  update SESSION CLOSE "$owned"
  update AUTH default any
}
