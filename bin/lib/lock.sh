# shellcheck shell=bash disable=SC2154
# Locks for launchers that start together.

# with_lock FILE SECONDS COMMAND…: runs COMMAND while no other process holds the lock FILE. Fails after waiting SECONDS for it.
with_lock() {
  local lock=$1 timeout=$2 end=$((SECONDS + $2)) status=0
  shift 2
  if command -v flock >/dev/null; then
    {
      if flock -w "$timeout" 9; then
        "$@"
        return
      fi
    } 9>"$lock"
  else
    lock+=.pid
    while ((SECONDS < end)); do
      if try_lock "$lock"; then
        "$@" || status=$?
        rm -f "$lock"
        return "$status"
      fi
      sleep 0.2
    done
  fi
  echo "$program: another process has held $lock for $timeout seconds; end that process, or delete the file" >&2
  return 1
}

# try_lock LINK: takes a lock without flock. The lock is a symbolic link to its owner's process id, because a link is created
# atomically.
try_lock() {
  local owner
  ln -s $$ "$1" 2>/dev/null && return 0
  owner=$(readlink "$1") || return 1
  # A dead owner's link is removed under a second lock, or else two waiters could remove each other's new links.
  if ! is_other_process "$owner" && try_lock "$1.$owner"; then
    [[ $(readlink "$1") != "$owner" ]] || rm -f "$1"
    rm -f "$1.$owner"
  fi
  return 1
}

# Whether another process has this id. ps is needed because kill -0 also fails for the processes of other users.
is_other_process() {
  [[ $1 != "$$" ]] && { kill -0 "$1" || ps -p "$1"; } >/dev/null 2>&1
}
