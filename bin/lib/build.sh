# shellcheck shell=bash disable=SC2154
# Builds a program of a checkout when a launcher needs it.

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
    echo "$program: it has to be built, and mvn (Maven 3.10 or later) is not on the path" >&2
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
