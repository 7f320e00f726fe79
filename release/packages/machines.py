"""Debian machines for tests: real systemd in namespaces, on a root file system from debootstrap, without Java."""

import contextlib
import subprocess
import tempfile
import time
from pathlib import Path

HERE = Path(__file__).resolve().parent
PACKAGES = ["systemd", "curl", "iproute2", "bind9-dnsutils", "rpm", "haproxy", "openssh-server", "procps", "psmisc",
            "python3"]
ENVIRONMENT = {"PATH": "/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "HOME": "/root", "DEBIAN_FRONTEND": "noninteractive"}
TIMEOUT_SECONDS = 240


def host(*command, **options):
    """Runs a command outside the machines, and returns its output."""
    result = subprocess.run([str(word) for word in command], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                            stderr=subprocess.STDOUT, text=True, **options)
    assert result.returncode == 0, f"status {result.returncode} of {command[-1]!s}\n{result.stdout}"
    return result.stdout.strip()


def wait_for(what, condition):
    """Returns the first true result of the condition. A failed command counts as false."""
    deadline = time.monotonic() + TIMEOUT_SECONDS
    failure = ""
    while time.monotonic() < deadline:
        try:
            if result := condition():
                return result
        except AssertionError as error:
            failure = error
        time.sleep(0.3)
    raise AssertionError(f"timed out after {TIMEOUT_SECONDS} s waiting for {what}\n{failure}")


def base_system():
    """Returns the root file system of the oldest supported Debian, which is made once and never changed."""
    return Path(subprocess.check_output([HERE.parent / "debian-root", "bookworm", *PACKAGES], text=True).strip())


class Machine:
    def __init__(self, name, address, base, directory, cgroup):
        self.name = name
        self.address = address
        cgroup.mkdir()
        self.process = subprocess.Popen(
            ["sh", "-c", 'echo $$ >"$0/cgroup.procs" && exec "$@"', cgroup, "setpriv", "--pdeathsig=KILL",
             "unshare", "--mount", "--pid", "--net", "--uts", "--ipc", "--cgroup", "--fork", "--kill-child",
             HERE / "boot", base, directory, name], stdin=subprocess.DEVNULL)
        self.pid = None

    def await_boot(self):
        def first_process():
            for pid in host("ps", "-o", "pid=", "--ppid", self.process.pid).split():
                if Path(f"/proc/{pid}/comm").read_text() == "systemd\n":
                    return int(pid)

        self.pid = wait_for(f"the first process of {self.name}", first_process)
        wait_for(f"systemd on {self.name}", lambda: self.run("systemctl is-active multi-user.target"))

    def command(self, script):
        return ["nsenter", "--all", "--target", str(self.pid), "bash", "-ec", f"set -o pipefail; cd /root\n{script}"]

    def run(self, script):
        """Runs shell commands as root in /root, and returns their output. The first one that fails is an error."""
        return host(*self.command(script), env=ENVIRONMENT, timeout=TIMEOUT_SECONDS)

    def path(self, path):
        """Returns the path under which the host reaches a file. A relative one is in /root."""
        return Path(f"/proc/{self.pid}/root{Path('/root') / path}")

    def power_off(self):
        self.process.kill()
        self.process.wait()


@contextlib.contextmanager
def network(addresses):
    """Boots a machine for each name and address. The caller must have mount and network namespaces of its own."""
    base = base_system()
    with contextlib.ExitStack() as cleanup:
        work = Path(cleanup.enter_context(tempfile.TemporaryDirectory()))
        # systemd manages all control groups below its own, so each machine gets a new one.
        hierarchy = Path(tempfile.mkdtemp())
        cleanup.callback(hierarchy.rmdir)
        host("mount", "-t", "cgroup2", "cgroup2", hierarchy)
        cleanup.callback(host, "umount", hierarchy)
        own = next(line[4:] for line in Path("/proc/self/cgroup").read_text().splitlines() if line.startswith("0::"))
        cgroup = Path(tempfile.mkdtemp(prefix="consul-kv-", dir=hierarchy / own))
        cleanup.callback(wait_for, "the end of all processes",
                         lambda: host("find", cgroup, "-depth", "-type", "d", "-delete") == "")

        host("ip", "link", "add", "name", "switch", "up", "type", "bridge")
        cleanup.callback(host, "ip", "link", "delete", "switch")
        machines = []
        for name, address in addresses.items():
            machines.append(Machine(name, address, base, work / name, cgroup / name))
            cleanup.callback(machines[-1].power_off)
        for machine in machines:
            machine.await_boot()
            host("ip", "link", "add", "name", machine.name, "up", "master", "switch", "type", "veth",
                 "peer", "name", "eth0", "netns", machine.pid)
            machine.run(f"ip address add {machine.address}/16 dev eth0; ip link set eth0 up; ip link set lo up")
        try:
            yield machines
        except AssertionError:
            for machine in machines:
                print(f"-- journal of {machine.name}\n{machine.run('journalctl --no-pager -n 40')}")
            raise
