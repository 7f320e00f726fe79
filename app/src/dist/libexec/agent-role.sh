# shellcheck shell=sh
# Guesses the role of an agent, which Java must know before it can read the configuration. The agent warns if the guess is wrong.

# find_agent_role ARGUMENT...: sets $_role to dev, server or client. Flags override the configuration, as in the agent.
find_agent_role() {
  _dev='' _role=''
  for _argument; do
    case $_argument in
      -dev | --dev | -dev=[1tT]* | --dev=[1tT]*) _dev=dev ;;
      -dev=* | --dev=*) _dev= ;;
      -server | --server | -server=[1tT]* | --server=[1tT]*) _role=server ;;
      -server=* | --server=*) _role=client ;;
    esac
  done
  _role=${_dev:-$_role}
  [ -n "$_role" ] || if may_configure_server "$@"; then _role=server; else _role=client; fi
}

# Succeeds if the configuration that the arguments name may set `server`. If unsure, as with a pipe that must not be read here, the
# answer is yes: a client agent merely needs more memory with the options of a server.
may_configure_server() {
  _previous=
  for _argument; do
    case $_previous in
      -config-file | -config-dir | --config-file | --config-dir) _argument=$_previous=$_argument ;;
    esac
    _previous=$_argument
    case $_argument in
      -config-file=* | -config-dir=* | --config-file=* | --config-dir=*)
        _path=${_argument#*=}
        if [ -d "$_path" ]; then
          case $* in
            *-config-format*) sets_server "$_path"/* "$_path"/.* ;; # the agent reads files of any name
            *) sets_server "$_path"/*.hcl "$_path"/*.json "$_path"/.*.hcl "$_path"/.*.json ;;
          esac && return 0
        elif [ ! -f "$_path" ] || sets_server <"$_path"; then
          return 0
        fi 2>/dev/null
        ;;
      *[sS][eE][rR][vV][eE][rR]*true*) printf %s "$_argument" | sets_server && return 0 ;;
    esac
  done
  return 1
}

# sets_server [FILE...]: succeeds if the HCL or JSON contains `server = true`, except in lines that are comments.
sets_server() {
  LC_ALL=C grep -ahvE -- '^[[:space:]]*(#|//)' "$@" | LC_ALL=C tr -d ' \t\r\n"' | LC_ALL=C grep -qiE 'server[=:][[]?true'
}

# Succeeds if Linux lets this process use at most one processor, by its affinity or by the quota of its container (cgroups v2).
has_one_cpu() {
  if [ -r /sys/fs/cgroup/cpu.max ] && read -r _quota _period </sys/fs/cgroup/cpu.max; then
    [ "$_quota" = max ] || [ "$_quota" -gt "$_period" ] || return 0
  fi
  [ -r /proc/self/status ] || return 1
  while read -r _field _value; do
    case $_field$_value in
      Cpus_allowed_list:*[,-]*) return 1 ;;
      Cpus_allowed_list:*) return 0 ;;
    esac
  done </proc/self/status
  return 1
}
