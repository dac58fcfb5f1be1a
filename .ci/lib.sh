# shellcheck shell=bash
# Functions that .ci/run and .ci/long share: installing programs, calling Maven, and listing what was skipped.

skips=$(mktemp)
scratch=$(mktemp)
tools=$PWD/target/tools

say() { printf '== [%d:%02d] %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$*"; }
skipped() { printf 'SKIPPED %s\n' "$*" >>"$skips"; }

finish() {
  local status=$? job
  for job in $(jobs -pr); do kill -- "-$job" 2>/dev/null || true; done
  say 'skipped'
  if [[ -s $skips ]]; then sort -u "$skips"; else echo 'nothing was skipped'; fi
  rm -f "$skips" "$scratch"
  if ((status == 0)); then say 'passed'; else say 'FAILED'; fi
}
trap finish EXIT
trap 'exit 1' INT TERM HUP

# debian PACKAGE…: installs the missing packages. A test reports itself as skipped if a package that it needs is absent.
debian() {
  local package missing=()
  for package; do
    [[ $(dpkg-query -W -f '${Status}' "$package" 2>/dev/null) == *' installed' ]] || missing+=("$package")
  done
  ((${#missing[@]} > 0)) || return 0
  if [[ $(id -u) != 0 ]] || ! command -v apt-get >/dev/null; then
    skipped "installing ${missing[*]}: that needs root and apt-get"
    return 0
  fi
  say "installing ${missing[*]}"
  apt-get -qq update || true
  apt_install "${missing[@]}" && return 0
  # Install one by one, so that an unavailable package does not prevent the others.
  for package in "${missing[@]}"; do
    apt_install "$package" || skipped "installing $package: $(tail -n 1 "$scratch")"
  done
}

apt_install() {
  DEBIAN_FRONTEND=noninteractive apt-get -qq install -y --no-install-recommends "$@" >"$scratch" 2>&1
}

# conda NAME[=VERSION]: installs a package of conda-forge into $tools/NAME.
conda() {
  local folder=$tools/${1%=*}
  [[ ! -d $folder/bin ]] || return 0
  say "installing $1"
  command -v micromamba >/dev/null && micromamba create -q -y -p "$folder" -c conda-forge "$1" >"$scratch" 2>&1
}

# The package is unpacked instead of installed, because installing it would start its service.
install_promtool() {
  PATH=$tools/prometheus/usr/bin:$PATH
  if command -v promtool >/dev/null || ! command -v dpkg >/dev/null; then
    return 0
  fi
  mkdir -p "$tools/prometheus"
  (
    cd "$tools/prometheus" &&
      { apt-get -qq download prometheus || { apt-get -qq update && apt-get -qq download prometheus; }; } &&
      dpkg -x prometheus_*.deb . && rm -- *.deb
  ) >"$scratch" 2>&1 || skipped "installing promtool: $(tail -n 1 "$scratch")"
}

# The clone is compared with Redis 8.8. Only the server goes on the path, because its folder also has an openssl.
install_reference_redis() {
  if conda redis-server=8.8; then
    mkdir -p "$tools/reference-redis"
    ln -sf "$tools/redis-server/bin/redis-server" "$tools/reference-redis/"
    PATH=$tools/reference-redis:$PATH
  else
    skipped 'installing Redis 8.8: micromamba could not install it'
  fi
}

# install_node_clients MODULE
install_node_clients() {
  command -v npm >/dev/null || debian nodejs npm
  (cd "$1/src/test/node" && npm ci --silent) || skipped "installing the clients of node for $1: npm failed"
}

# jdk_version FOLDER: prints the major version of the JDK in FOLDER; nothing if there is no JDK.
jdk_version() {
  [[ -x $1/bin/javac ]] || return 0
  "$1/bin/javac" -version 2>&1 | sed -n 's/^javac \([0-9]*\).*/\1/p'
}

# Sets jdk25 to JAVA25_HOME or to a JDK 25 of the system, and installs one if there is none.
find_jdk_25() {
  for jdk25 in ${JAVA25_HOME:+"$JAVA25_HOME"} ${JAVA_HOME:+"$JAVA_HOME"} /usr/lib/jvm/*25*; do
    [[ $(jdk_version "$jdk25") != 25 ]] || return 0
  done
  jdk25=$tools/openjdk/lib/jvm
  conda openjdk=25 && return 0
  skipped 'everything on JDK 25: none was found or could be installed; set JAVA25_HOME'
  return 1
}

# Installs the programs that both scripts need.
install_common() {
  [[ -n ${JAVA_HOME:-} ]] || command -v javac >/dev/null || debian openjdk-17-jdk-headless
  command -v mvn >/dev/null || debian maven
  command -v mvn >/dev/null || {
    echo 'Maven 3.8.7 or later and JDK 17 or later are needed: install them' >&2
    exit 1
  }
  debian redis-tools redis-server python3-redis curl
  install_reference_redis
  install_promtool
  install_node_clients example-clone
}

# maven ARGUMENT…: runs Maven, and records the tests that it skipped. The log store tests use a fixed seed, so that no run fails
# by chance.
maven() {
  rm -f target/skipped.txt
  # Failsafe adds to the summary of an earlier run, so one failure would fail all later runs.
  find . -name node_modules -prune -o -name failsafe-summary.xml -exec rm {} +
  mvn -B -ntp -Dhuck.log.seed=101 "$@" || return
  [[ ! -f target/skipped.txt ]] || cat target/skipped.txt >>"$skips"
}

# run_tests PATTERNS [ARGUMENT…]: runs the classes that match one of the comma-separated PATTERNS, in Surefire's syntax. Each
# pattern is completed with Test and with IT.
run_tests() {
  local patterns=$1
  shift
  maven verify -Pquick "-Dtest=${patterns//,/Test,}Test" "-Dit.test=${patterns//,/IT,}IT" \
    -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false "$@"
}
