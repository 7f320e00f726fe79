"""Ports and settings of the servers that launchers start beside the agent of a scenario."""
import ctypes, os, signal, sys, time

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.append(os.path.join(HERE, "..", "..", "testkit"))
from ports import is_free

CONSUL = os.environ.get("AS_CONSUL", os.path.join(HERE, "..", "..", "..", "consul"))
# Settings of a single agent, which the additional servers must not have.
LOCAL = ("node_name", "node_id", "node_meta", "ports", "data_dir", "server", "bootstrap", "bootstrap_expect", "service", "services", "check",
         "checks", "watches", "dns_config", "http_config", "ui_config", "telemetry", "client_addr", "addresses", "domain", "alt_domain",
         "recursors", "log_file", "pid_file", "retry_join", "start_join")
JAVA_OPTIONS = "-XX:TieredStopAtLevel=1 -XX:-AOTReplayTraining"  # the agents end before more compilation pays off
PR_SET_PDEATHSIG = 1


def die_with_parent():
    ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, signal.SIGKILL)


def server_ports(servers):
    """Returns the ports of HTTP, RPC and gossip for each server, from those that the runner has reserved in AS_PORTS."""
    ports = [int(port) for port in os.environ["AS_PORTS"].split()]
    if len(ports) < 3 * servers:
        sys.exit(f"AS_PORTS has too few ports for {servers} servers: raise SPARE_PORTS in conform.py")
    # After a restart, the servers that were killed with the last agent may not have ended yet.
    deadline = time.monotonic() + 10
    while not all(map(is_free, ports)) and time.monotonic() < deadline:
        time.sleep(0.05)
    return [ports[3 * i:3 * i + 3] for i in range(servers)]
