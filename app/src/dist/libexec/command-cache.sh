# shellcheck shell=sh
# Java loads all classes of a start-up cache before it runs a command, so each command gets the smallest cache that suits it
# (ADR 0261). A wrong guess only costs time.

# find_command_cache ARGUMENT...: sets $_cache_name.
find_command_cache() {
  case "$* " in
    'activity '* | 'doctor '* | 'health '* | 'snapshot '* | 'validate '*) _cache_name=command-large ;;
    'config '* | 'connect ca '* | 'intention '*) _cache_name=command-large ;;
    'services register'*'.hcl '* | 'services register'*'.json '* | 'services deregister'*'.hcl '* | 'services deregister'*'.json '*)
      if uses_tls "$@"; then _cache_name=command-large; else _cache_name=command-run; fi # they have the agent's reader of files
      ;;
    'lock '* | 'services run '*) if uses_tls "$@"; then _cache_name=command-large; else _cache_name=command-run; fi ;;
    'watch '*) if uses_tls "$@"; then _cache_name=command-tls; else _cache_name=command-run; fi ;;
    *) if uses_tls "$@"; then _cache_name=command-tls; else _cache_name='command'; fi ;;
  esac
}

# uses_tls ARGUMENT...
uses_tls() {
  case "${CONSUL_HTTP_SSL-}|${CONSUL_HTTP_ADDR-} $*" in
    [1tT]* | *'|https://'* | *-http-addr[=\ ]https://*) return 0 ;;
    *' -context'[=\ ]* | *' --context'[=\ ]*) return 0 ;; # most contexts have TLS
    *'| '*-http-addr[=\ ]*) ;;
    *'| '*) [ ! -f "${XDG_CONFIG_HOME:-${HOME-}/.config}/consul-kv/contexts.json" ] || return 0 ;;
  esac
  return 1
}
