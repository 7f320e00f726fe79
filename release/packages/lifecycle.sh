# shellcheck shell=sh
# The steps of installation, upgrade and removal. The build copies this file into each script of both packages.
# No step deletes or changes configuration, data or the user: HashiCorp's package uses the same ones.

# Exists while the agent is stopped for an upgrade.
stopped_for_upgrade=/run/consul-kv.upgrade

has_systemd() {
  [ -d /run/systemd/system ]
}

# Sends the signal with which the installed unit restarts the agent, and waits up to a minute for its exit. Does nothing if that is
# SIGTERM.
stop_as_for_restart() {
  # It reads the files, because systemd before 244 does not know this property.
  [ "$(systemctl cat consul.service | sed -n 's/^RestartKillSignal=//p' | tail -n 1)" = SIGSTKFLT ] || return 0
  agent=$(systemctl show --value --property=MainPID consul.service)
  [ "$agent" -gt 0 ] && kill -16 "$agent" || return 0
  for _ in $(seq 600); do
    kill -0 "$agent" 2>/dev/null || return 0
    sleep 0.1
  done
}

# Java opens jars and libraries when it first needs them, so a running agent would mix the files of two releases.
before_upgrade() {
  if has_systemd; then
    case $(systemctl is-active consul.service) in
      active | activating | reloading)
        touch $stopped_for_upgrade
        stop_as_for_restart
        systemctl stop consul.service
        ;;
    esac
  fi
  for process in $(find /proc/[0-9]*/exe -lname '/usr/lib/consul-kv/*' 2>/dev/null | cut -d/ -f3); do
    echo "consul-kv: process $process runs the old release outside consul.service: restart it after the upgrade" >&2
  done
}

create_user_and_directories() {
  getent group consul >/dev/null || groupadd --system consul
  getent passwd consul >/dev/null ||
    useradd --system --gid consul --home-dir /opt/consul --no-create-home --shell /usr/sbin/nologin consul
  [ -e /opt/consul ] || install -d -o consul -g consul -m 750 /opt/consul
  [ -e /var/backups/consul ] || install -d -o consul -g consul -m 700 /var/backups/consul
  if [ ! -e /etc/consul.d ]; then
    install -d -g consul -m 750 /etc/consul.d
    install -g consul -m 640 /usr/lib/consul-kv/share/default.hcl /etc/consul.d/consul.hcl
  fi
}

# Also runs when an upgrade was rolled back. A new installation starts nothing, because it is not configured yet.
after_installation() {
  has_systemd || return 0
  systemctl daemon-reload
  if [ -e $stopped_for_upgrade ]; then
    # A failure is reported, so that the operator does not continue with the next server.
    systemctl start consul.service || return
    rm $stopped_for_upgrade
  fi
}

before_removal() {
  rm -f $stopped_for_upgrade
  ! has_systemd || systemctl stop consul.service
  ! command -v systemctl >/dev/null || systemctl --quiet disable consul.service || :
}

after_removal() {
  ! has_systemd || systemctl daemon-reload
}
