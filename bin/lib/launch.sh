# shellcheck shell=bash disable=SC2154
# What the programs in bin share; sourced by them. $root is the project's folder, $program the name for messages.

# hide_secrets SCRIPT [ARGUMENT…]: everybody on the machine can read a program's arguments. So this starts SCRIPT again without the
# secrets among them, which it hands on in the environment.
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

# hide_urls SCRIPT [ARGUMENT…]: the same for arguments that may have a password before an @. The name of a variable takes the place
# of each.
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

# ensure_built MODULE [FLAG…]: builds the module in that folder, with Maven's FLAGs, when it has not been built or its sources are
# newer. Sets lib to the folder of its jars.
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
    # The programs share modules, and those started together build once: the others wait here, and find it done.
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

# try_lock LINK: a lock without flock. It is a symbolic link to its owner's process id, as a link is created in one step.
try_lock() {
  local owner
  ln -s $$ "$1" 2>/dev/null && return 0
  owner=$(readlink "$1") || return 1
  # The link of an owner that has died is removed under a second lock, or two waiters could remove each other's new links.
  if ! is_other_process "$owner" && try_lock "$1.$owner"; then
    [[ $(readlink "$1") != "$owner" ]] || rm -f "$1"
    rm -f "$1.$owner"
  fi
  return 1
}

# kill fails for the processes of other users too.
is_other_process() {
  [[ $1 != "$$" ]] && { kill -0 "$1" || ps -p "$1"; } >/dev/null 2>&1
}

# artifact_id POM: sets artifact to the id of the module itself, which has the least indentation.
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

# has_jar MODULE: whether the jar of the module in that folder is in $lib.
has_jar() {
  local artifact=
  [[ -f $root/$1/pom.xml ]] && artifact_id "$root/$1/pom.xml" && compgen -G "$lib/$artifact-[0-9]*.jar" >/dev/null
}

# The build empties lib and puts the module's own jar there last, so that one says whether the rest is there.
is_built() {
  has_jar "$module"
}

# The sources are those of the modules whose jars the build has put into lib. A folder counts as a source too: deleting a file
# from it makes it newer.
stale() {
  is_built || return 0
  local sources=("$root/pom.xml" "$root/modules/huck-bom/pom.xml") part
  while read -r part; do
    if has_jar "$part"; then
      sources+=("$root/$part/pom.xml" "$root/$part/src/main")
    fi
  done < <(sed -n 's:.*<module>\(.*\)</module>.*:\1:p' "$root/pom.xml")
  [[ -n $(find "${sources[@]}" -newer "$lib" -print -quit 2>/dev/null) ]]
}

# Progress, on standard error: standard output belongs to the program.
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

# build [FLAG…]: only what $module runs, without tests, linters and archives.
build() {
  command -v mvn >/dev/null || {
    echo "$program: it has to be built, and mvn (Maven 3.8.7 or later) is not on the path" >&2
    return 1
  }
  local target=$root/$module/target
  # What is edited while the build runs must count as newer than its result.
  touch "$target/build.started"
  if ! mvn -B -f "$root/pom.xml" -pl "$module" -am -Pquick -Dmaven.test.skip=true -Dassembly.skipAssembly=true "$@" package \
    </dev/null 2>&1 | tee "$target/build.log" | progress; then
    grep -E '^\[ERROR\]' "$target/build.log" | head -n 20 >&2 || true
    echo "$program: the build failed; all of it is in $target/build.log" >&2
    return 1
  fi
  touch -r "$target/build.started" "$lib"
}

# Sets java to JAVA_HOME's, else to the one on the path.
find_java() {
  # Without a locale Java has no letters beyond ASCII, and takes a folder or an id with some for another one.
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

# The major version of $java, from the file that a JDK has for it, without starting it; 0 when it says nothing.
java_version() {
  local binary version=
  binary=$(readlink -f "$(command -v "$java")")
  local release=${binary%/bin/java}/release
  if [[ -f $release ]]; then
    version=$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$release")
  fi
  echo "${version:-0}"
}

# Adds to flags an archive of the app's classes, with which a node answers a third sooner; that of Java 25 also has them linked,
# which saves another sixth. The first start with each Java makes it, from what a node has done when it has answered a client.
# What follows is the command for such a node. Whatever goes wrong here, nodes start all the same.
add_class_archive() {
  local release archive folder
  if [[ ${flags[*]} == *Archive* || ${flags[*]} == *AOT* ]]; then
    return 0 # Somebody has one of their own.
  fi
  release=$(readlink -f "$(command -v "$java")" 2>/dev/null) || return 0
  release=${release%/bin/java}/release
  # An installed program belongs to root; its service has a folder for such things.
  folder=$(dirname "$lib")
  [[ -w $folder ]] || folder=${CACHE_DIRECTORY:-$folder}
  if [[ ! -f $release || ! -w $folder ]]; then
    return 0
  fi
  # A JVM takes the archives of its own build only, and of the very jars that it finds. Programs that share a folder have each
  # one of their own.
  archive=$folder/classes-$({ cat "$release" && ls -lL "$lib" && echo "$*"; } | cksum | cut -d' ' -f1).jsa
  if [[ ! -e $archive ]]; then
    # Nodes started together make one.
    with_lock "$folder/classes.lock" 60 make_class_archive "$archive" "$@" 2>/dev/null || true
  fi
  # Empty: none could be made, and that is not tried again.
  if [[ -s $archive ]] && (($(java_version) >= 25)); then
    flags+=("-XX:AOTCache=$archive" -Xlog:aot=off:stderr -Xlog:aot=off)
  elif [[ -s $archive ]]; then
    flags+=("-XX:SharedArchiveFile=$archive" -Xlog:cds=off:stderr -Xlog:cds=off)
  fi
}

# Java 25 also stores how often which code has run, which saves later nodes about half of the compiler's work in their first
# seconds. So the node at descriptor 8 serves commands as the leader of the node $second, and then as its follower.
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

# converse COMMAND…: sends them to descriptor 8, and prints the replies.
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

# In a shell of its own, which leaves neither a process nor a folder when it is interrupted.
make_class_archive() (
  archive=$1
  shift
  [[ ! -e $archive ]] || exit 0
  # The nodes below do not inherit the lock.
  exec 9>&-
  # This node must not join the cluster of the one to come, nor tell systemd that it is ready.
  unset "${!HUCK_@}" NOTIFY_SOCKET
  folder=$(mktemp -d "$archive.XXXXXX") || exit 1
  node=
  second=
  output=ArchiveClassesAtExit
  (($(java_version) < 25)) || output=AOTCacheOutput
  trap '[[ -z $node ]] || kill -9 "$node"; [[ -z $second ]] || kill -9 "$second" || :; wait; rm -rf "$folder"' EXIT
  trap 'exit 1' INT TERM HUP
  : >"$folder/out"
  "$java" -XX:+UseSerialGC -Xlog:disable "-XX:$output=$folder/jsa" "$@" -p 0 -d "$folder/data" \
    </dev/null >"$folder/out" 2>&1 &
  node=$!
  end=$((SECONDS + 30))
  reply=
  # A new node says at which port it listens, and answers once it has elected itself.
  while [[ $reply != +OK* ]] && kill -0 "$node" && ((SECONDS < end)); do
    sleep 0.05
    port=$(sed -n 's/^listening on .*://p' "$folder/out")
    if [[ -n $port ]] && exec 8<>"/dev/tcp/127.0.0.1/$port"; then
      # The first command may be unknown to this server; every server has the second, and no machine can replace it.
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
    # In a shell of its own, as a write to a node that has died ends it.
    (train 8<>"/dev/tcp/127.0.0.1/$port")
    end=$((SECONDS + 30))
  fi
  kill "$node"
  while kill -0 "$node" && ((SECONDS < end)); do
    sleep 0.05
  done
  kill -0 "$node" || node=
  # One that does not end has written a part of it at most.
  if [[ -z $node && -e $folder/jsa ]]; then
    mv -f "$folder/jsa" "$archive"
  else
    : >"$folder/none"
    mv -f "$folder/none" "$archive"
  fi
  find "$(dirname "$archive")" -name 'classes-*.jsa' ! -newer "$lib" -exec rm -f {} +
)

# run_server MODULE_PATH_ENTRY_POINT [ARGUMENT…]: becomes a node. Runs the main class of a module in $lib with the flags that
# suit a node; HUCK_JVM replaces those that are a matter of choice. HUCK_JARS is a folder with more jars.
run_server() {
  local main=$1 version native node
  shift

  # SerialGC: several nodes share a machine, and its footprint and its work per write are the smallest; for a state of
  #   gigabytes, whose collection would take longer than an election timeout, set HUCK_JVM to a collector that does not stop.
  # Xms, MinHeapFreeRatio: a collection of all of the heap stops the node, and there are few while a part of it is free. What
  #   is not used yet takes no memory.
  # NewSize, MaxNewSize, NewRatio: most of what is new is a command on its way, which is best gone before it is taken for old. An
  #   idle node does with little.
  # -UsePerfData: the JVM's statistics file can stall every thread when its disk does.
  # Xlog: the JVM's own warnings go to standard error, not into standard output.
  read -r -a flags <<<"${HUCK_JVM:--XX:+UseSerialGC -Xms96m -XX:NewSize=8m -XX:MaxNewSize=56m -XX:NewRatio=1 -XX:MinHeapFreeRatio=15 -XX:-UsePerfData -Xlog:disable -Xlog:all=warning:stderr}"

  # These apply whatever HUCK_JVM says. A node that freezes for too long loses its leadership, and allocating a command of hundreds
  # of megabytes may take a second.
  # PretenureSizeThreshold: SerialGC does not copy long commands from the young to the old generation.
  # GuaranteedSafepointInterval: the JVM does not stop all threads once a second, which would make them wait for an allocation. That
  #   is the default of newer versions.
  # AsyncDeflationInterval: an idle node does not wake up four times a second to look for unused monitors.
  flags=(-XX:PretenureSizeThreshold=8m "${flags[@]}")
  version=$(java_version)
  if ((version >= 17 && version < 25)); then
    flags=(-XX:+UnlockDiagnosticVMOptions -XX:GuaranteedSafepointInterval=0 -XX:AsyncDeflationInterval=5000 "${flags[@]}")
  fi

  # A module that is not there may not be named, or the JVM complains.
  native=io.netty.common
  ! compgen -G "$lib/jffi-*.jar" >/dev/null || native+=,org.jnrproject.jffi
  ! compgen -G "$lib/script-lua-*.jar" >/dev/null || native+=,dev.huck.script.lua,party.iroiro.luajava.lua51
  node=("--enable-native-access=$native")
  # Chronicle Queue looks into the JDK, from 17 on, and uses memory in a way that newer JVMs warn of.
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
    # The class path, as not every library can be a module.
    node=(--enable-native-access=ALL-UNNAMED --class-path "$lib/*:$HUCK_JARS/*" "${main#*/}")
  else
    node+=(--module-path "$lib" --add-modules ALL-MODULE-PATH --module "$main")
    add_class_archive "${node[@]}"
  fi

  # A terminal that hangs up, or a supervisor's "reload", does not end a node, as it does not end a Redis: there is nothing
  # to load anew. Java leaves a signal alone that is ignored when it starts.
  trap '' HUP

  # exec, so that this process is the node: signals and the exit code are its own.
  exec "$java" "${flags[@]}" "${node[@]}" "$@"
}
