# shellcheck shell=bash disable=SC2154
# Functions that the launchers in bin source. $root is the project's folder, and $program the launcher's name for messages.

DEFAULT_HEAP_SIZE=-XX:MaxRAMPercentage=60

# hide_secrets SCRIPT [ARGUMENT…]: restarts SCRIPT with the secrets moved from its arguments into the environment, because every
# user of the computer can read a program's arguments.
hide_secrets() {
  local script=$1 name variable found=
  local kept=()
  shift
  while (($# > 0)); do
    case ${1%%=*} in
      -auth | --auth) name=--auth variable=HUCK_ARGUMENT_AUTH ;;
      -peer-secret | --peer-secret) name=--peer-secret variable=HUCK_ARGUMENT_PEER_SECRET ;;
      -peer-secret-before | --peer-secret-before)
        name=--peer-secret-before variable=HUCK_ARGUMENT_PEER_SECRET_BEFORE
        ;;
      -tls-keystore-password | --tls-keystore-password)
        name=--tls-keystore-password variable=HUCK_ARGUMENT_TLS_KEYSTORE_PASSWORD
        ;;
      -tls-truststore-password | --tls-truststore-password)
        name=--tls-truststore-password variable=HUCK_ARGUMENT_TLS_TRUSTSTORE_PASSWORD
        ;;
      *)
        kept+=("$1")
        shift
        continue
        ;;
    esac
    if [[ $found == *" $name "* ]]; then
      echo "$program: $name is given twice" >&2
      exit 2
    elif [[ $1 == *=* ]]; then
      export "$variable=${1#*=}"
    elif (($# > 1)); then
      export "$variable=$2"
      shift
    else
      echo "$program: $name has no value" >&2
      exit 2
    fi
    found+=" $name "
    shift
  done
  [[ -z $found ]] || exec "$BASH" "$script" ${kept[@]+"${kept[@]}"}
}

# hide_urls SCRIPT [ARGUMENT…]: like hide_secrets, for URLs that may have a password before an @. Each such argument is replaced
# by the name of the variable that holds it.
hide_urls() {
  local script=$1 argument found=
  local kept=()
  shift
  for argument; do
    if [[ $argument == *:*@* ]]; then
      found=HUCK_ARGUMENT_${#kept[@]}
      export "$found=$argument"
      argument=$found
    fi
    kept+=("$argument")
  done
  [[ -z $found ]] || exec "$BASH" "$script" "${kept[@]}"
}

# ensure_built MODULE [FLAG…]: builds the module in the folder MODULE, with Maven's FLAGs, if it has not been built or its sources
# have changed. Sets lib to the folder of the module's jars.
ensure_built() {
  # In an unpacked archive there is nothing to build.
  if [[ -d $root/lib ]]; then
    lib=$root/lib
    return 0
  fi
  module=$1
  shift
  lib=$root/$module/target/app/lib
  if [[ ${HUCK_BUILD:-} == never ]]; then
    is_built || {
      echo "$program: nothing is built, and HUCK_BUILD=never forbids it: leave that out, or run mvn package" >&2
      exit 1
    }
  elif stale; then
    mkdir -p "$root/target" "$root/$module/target"
    # Launchers share modules, so when several start together, one builds and the others wait here for its result.
    with_lock "$root/target/build.lock" 3600 build_if_stale "$@" || exit 1
  fi
}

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

# artifact_id POM: sets artifact to the module's own artifact id, which is the least indented one in POM.
artifact_id() {
  local line
  while IFS= read -r line; do
    if [[ $line == '  <artifactId>'* ]]; then
      line=${line#*>}
      artifact=${line%%<*}
      return 0
    fi
  done <"$1"
}

# has_jar MODULE: whether $lib has the jar of the module in the folder MODULE.
has_jar() {
  local artifact=
  [[ -f $root/$1/pom.xml ]] && artifact_id "$root/$1/pom.xml" && compgen -G "$lib/$artifact-[0-9]*.jar" >/dev/null
}

# The build empties lib and copies the module's own jar last, so that jar shows that the folder is complete.
is_built() {
  has_jar "$module"
}

# Whether a source of any module with a jar in lib is newer than the build. Folders count as sources too, because deleting a file
# updates its folder's time.
stale() {
  is_built || return 0
  local sources=("$root/pom.xml" "$root/library/huck-bom/pom.xml") part
  while read -r part; do
    if has_jar "$part"; then
      sources+=("$root/$part/pom.xml" "$root/$part/src/main")
    fi
  done < <(sed -n 's:.*<module>\(.*\)</module>.*:\1:p' "$root/pom.xml")
  [[ -n $(find "${sources[@]}" -newer "$lib" -print -quit 2>/dev/null) ]]
}

# Prints Maven's progress on standard error, because standard output belongs to the program.
progress() {
  awk '
    /Building .*\[[0-9]+\/[0-9]+\]/ { sub(/^[^B]*Building /, ""); gsub(/ +/, " "); print "  " $0; fflush(); next }
    /Downloaded from/ { if (++files % 50 == 0) { print "  " files " files downloaded"; fflush() } }
  ' >&2
}

build_if_stale() {
  stale || return 0
  if [[ -d $lib ]]; then
    echo "$program: sources are newer than the build; building" >&2
  else
    echo "$program: building for the first time" >&2
  fi
  build "$@"
}

# build [FLAG…]: builds only $module and its dependencies, without their tests.
build() {
  command -v mvn >/dev/null || {
    echo "$program: it has to be built, and mvn (Maven 3.8.7 or later) is not on the path" >&2
    return 1
  }
  local target=$root/$module/target
  # A file that is edited during the build must count as newer than the build's result.
  touch "$target/build.started"
  if ! mvn -B -f "$root/pom.xml" -pl "$module" -am -Dmaven.test.skip=true "$@" package \
    </dev/null 2>&1 | tee "$target/build.log" | progress; then
    grep -E '^\[ERROR\]' "$target/build.log" | head -n 20 >&2 || true
    echo "$program: the build failed; all of it is in $target/build.log" >&2
    return 1
  fi
  touch -r "$target/build.started" "$lib"
}

# Sets java to the executable in JAVA_HOME, or else to the one on the path.
find_java() {
  # In the C locale Java cannot decode non-ASCII characters, and would misread folder names and node ids that contain them.
  case ${LC_ALL:-${LC_CTYPE:-${LANG:-C}}} in
    C | POSIX) export LC_ALL=C.UTF-8 ;;
  esac
  java=java
  if [[ -n ${JAVA_HOME:-} ]]; then
    java=$JAVA_HOME/bin/java
  fi
  command -v "$java" >/dev/null || {
    echo "$program: no Java: $java is not there; set JAVA_HOME to Java 17 or later" >&2
    exit 1
  }
}

# Prints the major version of $java from the JDK's release file, without starting Java; 0 if the version is unknown.
java_version() {
  local binary version=
  binary=$(readlink -f "$(command -v "$java")")
  local release=${binary%/bin/java}/release
  if [[ -f $release ]]; then
    version=$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$release")
  fi
  echo "${version:-0}"
}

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
    end=$((SECONDS + 90)) # At its exit, the node starts another JVM that assembles the cache.
  fi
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

# Sets lib to a copy of the jars in the cache directory of a systemd service. A JVM opens some jars long after its start, and an
# upgrade of the package replaces the installed jars while the node runs.
use_cached_jars() {
  local copy
  copy=$CACHE_DIRECTORY/huck-jars-$(cat "$lib"/*.jar | cksum | cut -d' ' -f1)
  if [[ ! -d $copy ]]; then
    with_lock "$CACHE_DIRECTORY/huck-jars.lock" 60 copy_jars "$copy" || {
      echo "$program: can't copy the jars to $CACHE_DIRECTORY; restart this node right after an upgrade" >&2
      return 0
    }
  fi
  touch "$copy"
  lib=$copy/lib
}

# copy_jars FOLDER: also deletes all earlier copies but the most recently used one, which another node may still use.
copy_jars() {
  local staging=$CACHE_DIRECTORY/huck-jars.new newest='' old
  [[ ! -d $1 ]] || return 0
  for old in "$CACHE_DIRECTORY"/huck-jars-*; do
    if [[ $old -nt $newest ]]; then
      rm -rf "$newest"
      newest=$old
    else
      rm -rf "$old"
    fi
  done
  rm -rf "$staging"
  mkdir "$staging" && cp -RL "$lib" "$staging/lib" || return
  [[ ! -f $lib/../chronicle-jvm.args ]] || cp "$lib/../chronicle-jvm.args" "$staging" || return
  # Without the sync, a power failure could leave a folder with the right name and empty jars.
  sync "$staging"/lib/* "$staging/lib" "$staging" && mv "$staging" "$1"
}

# Whether $java has the module that a server needs to start G1's cycles itself. A runtime image may lack it.
can_pace_collections() {
  local binary modules
  binary=$(readlink -f "$(command -v "$java")")
  modules=$(grep -s '^MODULES=' "${binary%/bin/java}/release") || return 0
  [[ $modules =~ [\"\ ]jdk\.management[\"\ ] ]]
}

# Sets heap to the flags for the garbage collector and the heap's size, leaving out what the user has chosen.
choose_heap_flags() {
  local given="${HUCK_JVM:-} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}"
  heap=()
  # Only the memory that the data needs becomes resident, so several nodes can share a computer.
  [[ $given =~ -Xmx|MaxHeapSize|MaxRAM ]] || heap+=("$DEFAULT_HEAP_SIZE")
  if [[ $given =~ -XX:\+Use(Serial|Parallel|Z|Shenandoah|Epsilon)GC ]]; then
    return 0
  fi
  # G1's pauses do not grow with the data if it collects the old generation in many short steps. An object that outlives two
  # collections is data, and is not copied again.
  heap+=(-XX:+UseG1GC -XX:MaxGCPauseMillis=50 -XX:G1MixedGCCountTarget=256 -XX:MaxTenuringThreshold=1)
  # The heap grows with the data, not with the load. The server starts most concurrent cycles itself (G1CollectionPacer).
  if [[ ! $given =~ HeapFreeRatio|PeriodicGC ]] && can_pace_collections; then
    heap+=(-XX:+UnlockExperimentalVMOptions -XX:G1ExpandByPercentOfAvailable=0 -XX:MinHeapFreeRatio=10 -XX:MaxHeapFreeRatio=15
      -XX:G1ReservePercent=5 -XX:G1HeapWastePercent=2 -XX:-G1UseAdaptiveIHOP -XX:InitiatingHeapOccupancyPercent=95)
  fi
  # A heap below a gigabyte has a small young generation anyway, and its full collections are short.
  if [[ $given =~ -Xmx|MaxHeapSize && ! $given =~ (-Xmx|MaxHeapSize=)([0-9]+[gGtT]|[0-9]{4,}[mM]) ]]; then
    return 0
  fi
  # A node measures a nearly full heap with System.gc().
  heap+=(-XX:+ExplicitGCInvokesConcurrent)
  # A small young generation keeps pauses short and a node small.
  if [[ ! $given =~ -Xmn|NewSize ]]; then
    heap+=(-XX:G1HeapRegionSize=4m -XX:MaxNewSize=56m)
    [[ $given =~ -Xms|InitialHeapSize|InitialRAM ]] || heap+=(-Xms96m)
  fi
}

# run_server MODULE_PATH_ENTRY_POINT [ARGUMENT…]: replaces this shell by a node. Runs the main class of a module in $lib with JVM
# flags that suit a node; HUCK_JVM has more flags, which take precedence. HUCK_JARS is a folder with more jars.
run_server() {
  local main=$1 version native node
  shift
  [[ ! -w ${CACHE_DIRECTORY:-} ]] || use_cached_jars

  # -UsePerfData: the JVM's statistics file can stall every thread when its disk does.
  # Xlog: the JVM's own warnings go to standard error, not into standard output, and never wait for its reader.
  read -r -a flags <<<"-XX:-UsePerfData -Xlog:disable -Xlog:async -Xlog:all=warning:stderr ${HUCK_JVM:-}"
  choose_heap_flags
  flags=(${heap[@]+"${heap[@]}"} "${flags[@]}")

  # A node that freezes for too long loses its leadership, and allocating a command of hundreds
  # of megabytes may take a second.
  # PretenureSizeThreshold: SerialGC does not copy long commands from the young to the old generation.
  # GuaranteedSafepointInterval: the JVM does not stop all threads once a second, which would make them wait for an allocation. That
  #   is the default of newer versions.
  # AsyncDeflationInterval: an idle node does not wake up four times a second to look for unused monitors.
  # FreqInlineSize, InlineSmallCode: the JIT compiler otherwise inlines the whole path of a command into a few huge
  #   methods, and compiles them again for seconds whenever clients send another kind of command.
  # Tier3DelayOn, Tier3DelayOff: a method that waits for the optimizing compiler runs without slow profiling.
  # leakDetection: Netty records no stack traces for a sample of its buffers.
  flags=(-XX:FreqInlineSize=80 -XX:InlineSmallCode=700 -XX:Tier3DelayOn=1 -XX:Tier3DelayOff=0
    -Dio.netty.leakDetection.level=disabled "${flags[@]}")
  version=$(java_version)
  if ((version >= 17 && version <= 25)); then
    flags=(-XX:PretenureSizeThreshold=8m "${flags[@]}")
  else
    # A Java that is newer than the tested ones, or of an unknown version, may have dropped any of the flags.
    flags=(-XX:+IgnoreUnrecognizedVMOptions "${flags[@]}")
  fi
  if ((version >= 17 && version < 25)); then
    flags=(-XX:+UnlockDiagnosticVMOptions -XX:GuaranteedSafepointInterval=0 -XX:AsyncDeflationInterval=5000 "${flags[@]}")
  fi

  # The JVM warns if a named module is absent, so name only the modules that are in lib.
  native=io.netty.common
  ! compgen -G "$lib/jffi-*.jar" >/dev/null || native+=,org.jnrproject.jffi
  ! compgen -G "$lib/script-lua-*.jar" >/dev/null || native+=,dev.huck.script.lua,party.iroiro.luajava.lua51
  ! compgen -G "$lib/rocksdbjni-*.jar" >/dev/null || native+=,rocksdbjni
  node=("--enable-native-access=$native")
  # The native libraries for Lua and for notifying systemd are unpacked into the temporary folder, and /tmp may be mounted noexec.
  [[ ! -w ${CACHE_DIRECTORY:-} ]] || flags=("-Djava.io.tmpdir=$CACHE_DIRECTORY" "${flags[@]}")
  # Chronicle Queue needs access to JDK internals, and uses Unsafe memory access, about which newer JVMs warn.
  if [[ -f $lib/../chronicle-jvm.args ]] && compgen -G "$lib/log-chronicle-*.jar" >/dev/null; then
    node+=("@$lib/../chronicle-jvm.args")
    ((version < 23)) || node+=(--sun-misc-unsafe-memory-access=allow)
  fi
  if [[ -z ${HUCK_CONFIG:-} && -f $root/conf/$program.conf ]]; then
    export HUCK_CONFIG=$root/conf/$program.conf
  fi
  if [[ -n ${HUCK_JARS:-} ]]; then
    compgen -G "$HUCK_JARS/*.jar" >/dev/null || {
      echo "$program: HUCK_JARS=$HUCK_JARS: no jars are there" >&2
      exit 1
    }
    # Use the class path, because not every library works as a module.
    node=(--enable-native-access=ALL-UNNAMED --class-path "$lib/*:$HUCK_JARS/*" "${main#*/}")
  else
    node+=(--module-path "$lib" --add-modules ALL-MODULE-PATH --module "$main")
    add_class_archive "${node[@]}"
  fi

  # Like Redis, a node ignores SIGHUP from a closed terminal or a supervisor's "reload", as it has nothing to reload. Java keeps
  # ignoring a signal that is ignored when it starts.
  trap '' HUP

  # With exec, the node keeps this process id, so it receives the signals and sets the exit code.
  exec "$java" "${flags[@]}" "${node[@]}" "$@"
}
