# shellcheck shell=sh
# A lock that lets one instance of a script run at a time. It is a symbolic link to the pid of its owner, because macOS has no flock.

# is_locked LOCK SCRIPT: succeeds if the owner still runs. After a crash, another program may have its pid.
is_locked() {
  owner=$(readlink "$1") || return 1
  { tr '\0' ' ' <"/proc/$owner/cmdline" || ps -ww -o args= -p "$owner"; } 2>/dev/null | grep -qF "$2"
}

# acquire_lock LOCK MESSAGE: prints the message if it has to wait.
acquire_lock() {
  message=$2
  until mkdir -p "${1%/*}" 2>/dev/null && ln -s $$ "$1" 2>/dev/null; do
    if [ ! -L "$1" ]; then # it has just been released, or cannot be created
      mkdir -p "${1%/*}" && ln -s $$ "$1" && return
      [ -L "$1" ] || exit 1
    elif is_locked "$1" "${0##*/}" && [ "$owner" != $$ ]; then
      [ -z "$message" ] || echo "$message" >&2
      message=
      sleep 1
    elif [ "$(readlink "$1")" = "$owner" ]; then
      rm -f "$1" || exit
    fi
  done
}

release_lock() {
  [ "$(readlink "$1")" != $$ ] || rm -f "$1"
}
