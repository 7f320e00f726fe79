# shellcheck shell=sh
# Finds the JDK for the distribution in $_home.

# Sets $_java to the directory of a JDK, and $_java_version to its number, or exits. It prefers 25 to any later version.
find_java() {
  _later=
  try_java "$_home/runtime" "${JAVA_HOME-}" && return
  try_java /usr/lib/jvm/* && return
  try_java /usr/java/* /opt/java/* /opt/*jdk* "${HOME-}"/.sdkman/candidates/java/* "${HOME-}"/.jdks/* \
    /Library/Java/JavaVirtualMachines/* "${HOME-}"/Library/Java/JavaVirtualMachines/* \
    /opt/homebrew/opt/openjdk* /usr/local/opt/openjdk* /home/linuxbrew/.linuxbrew/opt/openjdk* && return
  if [ -x /usr/libexec/java_home ]; then # macOS
    try_java "$(/usr/libexec/java_home -v 25 2>/dev/null)" "$(/usr/libexec/java_home 2>/dev/null)" && return
  fi
  _java=$(command -v java) && _java=$(readlink -f "$_java") && try_java "${_java%/bin/java}" && return
  _java=$_later
  [ -n "$_java" ] && read_java_version "$_java" && return

  echo "consul: cannot find a JDK 25 or later." >&2
  echo "Install one (package temurin-25-jdk, openjdk-25-jdk or openjdk@25), or set JAVA_HOME to its directory." >&2
  [ -z "${JAVA_HOME-}" ] || echo "JAVA_HOME is $JAVA_HOME, which is not a JDK 25 or later." >&2
  exit 1
}

# try_java DIRECTORY...: succeeds, with $_java set, if one contains a JDK 25. Sets $_later to the first JDK of a later version.
try_java() {
  for _directory; do
    [ -d "$_directory" ] || continue
    # The further layouts are those of macOS, and of Homebrew on macOS and on Linux.
    for _java in "$_directory" "$_directory/Contents/Home" "$_directory/libexec/openjdk.jdk/Contents/Home" "$_directory/libexec"; do
      read_java_version "$_java" || continue
      [ "$_java_version" -ne 25 ] || return 0
      [ "$_java_version" -lt 25 ] || _later=${_later:-$_java}
    done
  done
  return 1
}

# read_java_version DIRECTORY: sets $_java_version to a number such as 25, or fails if there is no Java.
read_java_version() {
  [ -x "$1/bin/java" ] && [ -r "$1/release" ] || return 1
  while read -r _line; do
    case $_line in
      JAVA_VERSION=\"[0-9]*)
        _java_version=${_line#*\"}
        _java_version=${_java_version%%[!0-9]*}
        return 0
        ;;
    esac
  done <"$1/release"
  return 1
}
