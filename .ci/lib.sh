# shellcheck shell=bash
# Functions that the scripts in .ci share: installing programs, calling Maven and the linters, and listing what was skipped.

skips=$(mktemp)
scratch=$(mktemp)
tools=$PWD/target/tools
# Tests of file names that are not ASCII need a locale with UTF-8.
export LC_ALL=C.UTF-8

say() { printf '== [%d:%02d] %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$*"; }
skipped() { printf 'SKIPPED %s\n' "$*" >>"$skips"; }

# no_arguments [ARGUMENT…]: for a script without options. Prints the script's first comment and ends, if there is an argument.
no_arguments() {
  (($# > 0)) || return 0
  trap - EXIT
  rm -f "$skips" "$scratch"
  sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p}' ".ci/${0##*/}"
  [[ $1 == -h || $1 == --help ]] || exit 2
  exit 0
}

# Fails if a check was skipped that .ci/allowed-skips does not list.
refuse_skips() {
  local refused
  refused=$(sed 's/^SKIPPED //' "$skips" | sort -u | { grep -aEvx -f <(grep -Ev '^(#|$)' .ci/allowed-skips) || (($? == 1)); })
  [[ -n $refused ]] || return 0
  say 'these checks must not be skipped: install what they need, or add them to .ci/allowed-skips with a reason'
  echo "$refused"
  return 1
}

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

# conda_program NAME[=VERSION] [PROGRAM…]: installs a package of conda-forge, and puts its programs, by default NAME, first on the
# path. The package's own folder stays off the path, because it also has other programs, such as an openssl.
conda_program() {
  local name=${1%=*} program
  (($# > 1)) || set -- "$1" "$name"
  if conda "$1" && [[ -x $tools/$name/bin/$2 ]]; then
    mkdir -p "$tools/bin"
    for program in "${@:2}"; do ln -sf "$tools/$name/bin/$program" "$tools/bin/"; done
    PATH=$tools/bin:$PATH
  else
    skipped "installing $1: micromamba could not install it"
  fi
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

# install_node_clients MODULE
install_node_clients() {
  [[ $(node -v 2>/dev/null) =~ ^v(2[6-9]|[3-9][0-9]) ]] || conda_program nodejs=26 node npm
  (cd "$1/src/test/node" && npm ci --silent) || skipped "installing the clients of node for $1: npm failed"
}

# jdk_version FOLDER: prints the major version of the JDK in FOLDER; nothing if there is no JDK.
jdk_version() {
  [[ -x $1/bin/javac ]] || return 0
  "$1/bin/javac" -version 2>&1 | sed -n 's/^javac \([0-9]*\).*/\1/p'
}

# find_jdk VERSION: sets jdk to JAVA_HOME, JAVA<VERSION>_HOME or a JDK of the system with that version, and installs one if there is none.
find_jdk() {
  local named=JAVA$1_HOME
  for jdk in ${JAVA_HOME:+"$JAVA_HOME"} ${!named:+"${!named}"} /usr/lib/jvm/*"$1"*; do
    [[ $(jdk_version "$jdk") != "$1" ]] || return 0
  done
  jdk=$tools/jdk$1/openjdk/lib/jvm
  tools=$tools/jdk$1 conda "openjdk=$1" && return 0
  skipped "everything on JDK $1: none was found or could be installed; set $named"
  return 1
}

# Chooses JDK 25 and Maven 3.10. Debian 12 and conda-forge lack that Maven, so an older Maven fetches it.
install_maven() {
  local version=3.10.3
  find_jdk 25
  export JAVA_HOME=$jdk PATH=$jdk/bin:$tools/apache-maven-$version/bin:$PATH
  command -v mvn >/dev/null || debian maven
  [[ $(mvn -B -v) =~ Maven\ (3\.[1-9][0-9]|[4-9]) ]] && return 0
  say "installing Maven $version"
  mkdir -p "$tools"
  (cd / && mvn -B -q dependency:unpack "-Dartifact=org.apache.maven:apache-maven:$version:tar.gz:bin" \
    "-DoutputDirectory=$tools" "-Dproject.basedir=$tools" "-DmarkersDirectory=$tools/markers")
  hash -r
}

# Installs the programs that the tests of both .ci/run and .ci/long need.
install_common() {
  install_maven
  debian redis-tools redis-server python3-redis curl strace
  # The clone is compared with this version.
  conda_program redis-server=8.8
  conda_program kubernetes-helm helm
  install_promtool
  install_node_clients example-clone
}

install_kubernetes() {
  debian iproute2 jq openssl
  conda_program etcd
  conda_program minio-server minio
  conda_program kubernetes-client=1.34 kubectl
  conda_program kubernetes-server=1.34 kube-apiserver kube-controller-manager kube-scheduler
}

install_linters() {
  command -v shellcheck >/dev/null || debian shellcheck
  command -v actionlint >/dev/null || conda_program actionlint
}

lint() {
  if command -v shellcheck >/dev/null; then
    say 'shellcheck'
    # Shell scripts are recognized by their first line, because most have no extension.
    find . \( -name target -o -name node_modules -o -name .git -o -path './data*' \) -prune -o -type f -size -200k \
      -exec awk 'FNR == 1 && /^#!.*[ \/](ba)?sh$|^# shellcheck shell/ { print FILENAME } { nextfile }' {} + |
      xargs -d '\n' shellcheck -x
  fi
  if command -v actionlint >/dev/null; then
    say 'actionlint'
    actionlint .github/workflows/*.yml
  fi
  say 'mvn -Dlint'
  mvn -B -ntp -Dlint -Pcoverage
}

# maven ARGUMENT…: runs Maven, and records the tests that it skipped. The log store tests use a fixed seed, so that no run fails
# by chance.
maven() {
  rm -f target/skipped.txt
  # Failsafe adds to the summary of an earlier run, so one failure would fail all later runs.
  find . -name node_modules -prune -o -name failsafe-summary.xml -exec rm {} +
  mvn -B -ntp -Dhuck.log.seed=101 "$@" || return
  [[ $1 != verify ]] || cat target/skipped.txt >>"$skips"
}

# run_tests PATTERNS [ARGUMENT…]: runs the classes that match one of the comma-separated PATTERNS, in Surefire's syntax. Each
# pattern is completed with Test and with IT.
run_tests() {
  local patterns=$1
  shift
  maven verify "-Dtest=${patterns//,/Test,}Test" "-Dit.test=${patterns//,/IT,}IT" \
    -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false "$@"
}
