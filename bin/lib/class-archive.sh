# shellcheck shell=bash disable=SC2154
# Makes nodes start faster with an archive of their classes.

# Adds a class data sharing archive to flags, with which a node starts a third faster. The AOT cache of Java 25 also links the
# classes, which saves another sixth. The first start with each Java creates the archive from a trial node that has answered a
# client; the arguments are the command line of that node. If anything fails here, nodes start without an archive.
add_class_archive() {
  local release archive folder
  if [[ "${flags[*]} ${JDK_JAVA_OPTIONS:-} ${JAVA_TOOL_OPTIONS:-}" =~ Archive|AOT|-Xshare ]]; then
    return 0 # The user has configured class data sharing. Java 25 does not start with both -Xshare and an AOT cache.
  fi
  release=$(readlink -f "$(command -v "$java")" 2>/dev/null) || return 0
  release=${release%/bin/java}/release
  folder=$(dirname "$lib")
  if [[ ! -f $release || ! -w $folder ]]; then
    return 0
  fi
  # A JVM accepts an archive only from the same JDK build and the same jars. Programs that share a folder each get their own
  # archive. Without TIME_STYLE, the dates that ls prints depend on the clock and the time zone.
  archive=$folder/classes-$({ cat "$release" && TIME_STYLE=+%s ls -lL "$lib" && echo "$*"; } | cksum | cut -d' ' -f1).jsa
  if [[ ! -e $archive ]]; then
    # Of several nodes that start together, only one creates the archive.
    with_lock "$folder/classes.lock" 60 make_class_archive "$archive" "$@" 2>/dev/null || true
  fi
  # An empty file means that creating the archive failed, and is not tried again.
  if [[ -s $archive ]] && (($(java_version) >= 25)); then
    flags+=("-XX:AOTCache=$archive" -Xlog:aot=off:stderr -Xlog:aot=off)
  elif [[ -s $archive ]]; then
    flags+=("-XX:SharedArchiveFile=$archive" -Xlog:cds=off:stderr -Xlog:cds=off)
  fi
}

# Java 25 also stores method profiles, which save later nodes about half of the JIT compiler's work in their first seconds. So the
# trial node at descriptor 8 serves commands, first as the leader of the node $second and then as its follower.
train() {
  local end=$((SECONDS + 10)) round members=
  until [[ $members == *true*true*true* ]]; do # one leader, two voters
    kill -0 "$second" && ((SECONDS < end)) || return 0
    sleep 0.05
    members=$(converse 'RAFT SERVER LIST') || return 0
  done
  for _ in leader follower; do
    for ((round = 0; round < 1000 && SECONDS < end; round++)); do
      converse "SET key$round value" "SET other$round value" "GET key$round" >/dev/null || return 0
    done
    converse 'RAFT TRANSFER' >/dev/null || return 0
  done
}

# converse COMMAND…: sends the commands to descriptor 8, and prints the replies.
converse() {
  local line all
  printf -v all '%s\r\n' "$@" PING
  echo -n "$all" >&8
  while read -r -t 5 line <&8; do
    [[ $line != +PONG* ]] || return 0
    echo "$line"
  done
  return 1
}

# Creates the archive in a subshell, which removes its processes and its folder when it is interrupted.
make_class_archive() (
  archive=$1
  shift
  [[ ! -e $archive ]] || exit 0
  # The nodes below do not inherit the lock.
  exec 9>&-
  # The trial node must not join the real node's cluster, nor tell systemd that it is ready.
  unset "${!HUCK_@}" NOTIFY_SOCKET
  folder=$(mktemp -d "$archive.XXXXXX") || exit 1
  node=
  second=
  output=ArchiveClassesAtExit
  (($(java_version) < 25)) || output=AOTCacheOutput
  trap '[[ -z $node ]] || kill -9 "$node"; [[ -z $second ]] || kill -9 "$second" || :; wait; rm -rf "$folder"' EXIT
  trap 'exit 1' INT TERM HUP
  : >"$folder/out"
  # The archive depends on the size of pointers, and so on the heap's size.
  "$java" -XX:+UseG1GC "$DEFAULT_HEAP_SIZE" -Xlog:disable "-XX:$output=$folder/jsa" "$@" -p 0 -d "$folder/data" \
    </dev/null >"$folder/out" 2>&1 &
  node=$!
  end=$((SECONDS + 30))
  reply=
  # A new node prints the port on which it listens, and answers once it has elected itself.
  while [[ $reply != +OK* ]] && kill -0 "$node" && ((SECONDS < end)); do
    sleep 0.05
    port=$(sed -n 's/^listening on .*://p' "$folder/out")
    if [[ -n $port ]] && exec 8<>"/dev/tcp/127.0.0.1/$port"; then
      # SET may be unknown to this server, but every server has RAFT READY, which no state machine can override.
      printf 'SET a b\r\nRAFT READY\r\n' >&8
      read -r -t 5 reply <&8
      read -r -t 5 reply <&8
      exec 8>&-
    fi
  done
  if [[ $reply == +OK* && $output == AOTCacheOutput ]]; then
    "$java" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xlog:disable "$@" -p 0 -d "$folder/second" -j "$port" \
      </dev/null >/dev/null 2>&1 &
    second=$!
    # Use a subshell, because a write to a dead node's socket would kill the shell.
    (train 8<>"/dev/tcp/127.0.0.1/$port")
  fi
  # The node writes the archive when it exits, which takes long on a busy machine. Java 25 starts another JVM for it.
  [[ $reply != +OK* ]] || end=$((SECONDS + 90))
  kill "$node"
  while kill -0 "$node" && ((SECONDS < end)); do
    sleep 0.05
  done
  kill -0 "$node" || node=
  # A node that has not exited has written at most a part of the archive.
  if [[ -z $node && -e $folder/jsa ]]; then
    mv -f "$folder/jsa" "$archive"
  else
    : >"$folder/none"
    mv -f "$folder/none" "$archive"
  fi
  # If the clock is behind, even the new archive looks older than the jars.
  find "$(dirname "$archive")" -name 'classes-*.jsa' ! -name "${archive##*/}" ! -newer "$lib" -exec rm -f {} +
)
