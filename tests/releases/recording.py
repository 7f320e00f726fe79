"""The parts that `record` and `check` share: agents, their answers, and the contents of a recording."""

import json
import os
import re
import subprocess
import sys
import tarfile
import threading
import time
import urllib.error
import urllib.request
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
# They follow from the properties of a route, so they are recorded once.
COMMON_PARAMETERS = {"cached", "hash", "index", "leader", "max_stale", "pretty", "wait"}
MANAGEMENT_TOKEN = "10000000-0000-4000-8000-000000000000"
TARGET = "127.0.0.1:9000"  # of health checks
TIMEOUT_SECONDS = 180


def isolate():
    """Continues with a network and mounts of its own, so that all addresses are the same on every machine."""
    if "RECORDING_ISOLATED" not in os.environ:
        environment = {name: value for name, value in os.environ.items()
                       if not name.startswith("CONSUL_HTTP") and not name.lower().endswith("_proxy")}
        environment["RECORDING_ISOLATED"] = "1"
        os.execvpe("unshare", ["unshare", "--net", "--mount", sys.executable, *sys.argv], environment)
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    host, port = TARGET.split(":")
    threading.Thread(target=ThreadingHTTPServer((host, int(port)), Echo).serve_forever, daemon=True).start()


class Echo(BaseHTTPRequestHandler):
    """Returns the request of an HTTP check, so that the check's output shows its saved definition."""

    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"])) + f" {self.headers['X-Saved']}".encode()
        self.send_response(418)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


def until(what, attempt):
    """Repeats `attempt` until it returns a true value, and raises no AssertionError or OSError."""
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while True:
        try:
            if result := attempt():
                return result
            reason = ""
        except (AssertionError, OSError) as error:
            reason = f":\n{error}"
        if time.monotonic() > deadline:
            raise RuntimeError(f"timed out waiting until {what}{reason}")
        time.sleep(0.2)


class Agent:
    """An agent whose directory has its `config.json` and its data. Use it in a `with` statement."""

    def __init__(self, consul, directory, **more_config):
        self.consul, self.directory = consul, directory
        self.address = json.loads((directory / "config.json").read_text())["client_addr"] + ":8500"
        self.log = directory.with_suffix(".log")
        (directory.parent / f"{directory.name}.json").write_text(json.dumps(more_config))
        with self.log.open("a") as log:
            self.process = subprocess.Popen(
                [consul, "agent", "-config-file=config.json", f"-config-file=../{directory.name}.json"],
                cwd=directory, stdout=log, stderr=log)

    def __enter__(self):
        return self

    def __exit__(self, failure, *_):
        self.process.terminate()
        self.process.wait(TIMEOUT_SECONDS)
        if failure:
            print(f"the end of the log of {self.directory.name}:", *self.log.read_text().splitlines()[-25:], sep="\n")

    def token(self):
        secure = self.directory / "data/secure/management.token"
        return secure.read_text().strip() if secure.exists() else MANAGEMENT_TOKEN

    def request(self, method, path, body=None, token=None):
        """Returns the status, and the body as JSON if it is JSON."""
        if self.process.poll() is not None:
            raise RuntimeError(f"{self.directory.name} has ended with status {self.process.returncode}")
        data = body if body is None or isinstance(body, bytes) else json.dumps(body).encode()
        headers = {"X-Consul-Token": self.token() if token is None else token}
        try:
            response = urllib.request.urlopen(
                urllib.request.Request(f"http://{self.address}/v1/{path}", data, headers, method=method), timeout=30)
        except urllib.error.HTTPError as error:
            response = error
        content = response.read()
        is_json = content and "json" in response.headers.get_content_type()
        return response.status, json.loads(content) if is_json else content

    def call(self, method, path, body=None):
        status, answer = self.request(method, path, body)
        assert status == 200 and answer is not False, f"{method} {path}: {status} {answer}"
        return answer

    def get(self, path):
        return self.call("GET", path)

    def put(self, path, body=None):
        return self.call("PUT", path, body)

    def delete(self, path):
        return self.call("DELETE", path)

    def await_leader(self):
        until(f"{self.directory.name} answers", lambda: self.get("catalog/nodes"))

    def run(self, *arguments):
        subprocess.run([self.consul, *arguments], check=True, stdout=subprocess.DEVNULL,
                       env={**os.environ, "CONSUL_HTTP_ADDR": self.address, "CONSUL_HTTP_TOKEN": self.token()})

    def answer(self, question):
        """A question is a path, and after a space the token if it is not the management token."""
        path, space, token = question.partition(" ")
        status, answer = self.request("GET", path, token=token if space else None)
        assert status == 200, f"{question}: {status} {answer}"
        return answer

    def expect(self, answers):
        def compare():
            found = [line for question, expected in answers.items()
                     for line in differences(question, expected, self.answer(question))]
            assert not found, "\n".join(found)
            return True
        until(f"{self.directory.name} gives the recorded answers", compare)


def differences(where, expected, actual):
    """Objects may have further fields. Everything else must be equal."""
    if isinstance(expected, dict) and isinstance(actual, dict):
        for name, value in expected.items():
            yield from differences(f"{where} .{name}", value, actual.get(name, "(missing)"))
    elif isinstance(expected, list) and isinstance(actual, list) and len(expected) == len(actual):
        for position, pair in enumerate(zip(expected, actual)):
            yield from differences(f"{where} [{position}]", *pair)
    elif type(expected) is not type(actual) or expected != actual:
        yield f"{where}: expected {expected!r}, but got {actual!r}"


def unpack(archive, target):
    with tarfile.open(archive) as files:
        files.extractall(target)


def schemas():
    """Lists what the .proto files of the sources put on disk or on the wire: each declaration after its scope."""
    declarations = []
    for file in sorted(ROOT.glob("*/*/src/main/proto/*.proto")):
        text = re.sub(r'//.*| \[(?!packed)[^]]*]', "", file.read_text())
        scope = [re.search(r"package org\.consulkv\.(\S+);", text)[1]]
        for statement, end in re.findall(r"([^;{}]*)([;{}])", text):
            statement = " ".join(statement.split())
            if end == "}":
                scope.pop()
                continue
            if re.match(r"rpc |option \(\S*\b(kind|table|method)\)|(?!option |syntax ).* = \d", statement):
                declarations.append(f"{'.'.join(scope)}: {statement}")
            if end == "{":
                scope.append(re.match(r"\w+ ([\w.]+)", statement)[1])
    return declarations


def state_version():
    """The result of StateVersion.latest in the sources, which is a number or the name of a constant."""
    source = (ROOT / "core/state/src/main/java/org/consulkv/state/StateVersion.java").read_text()
    latest = re.search(r"int latest\(\) {\s*return (\w+);", source)[1]
    return int(latest if latest.isdigit() else re.search(rf"int {latest} = (\d+);", source)[1])


def names(openapi):
    """The routes and parameters, commands, options and variables, keys and metrics that the OpenAPI document and the
    reference describe."""
    def rows(page, headings=r"#+ (.*)"):
        """Yields the heading and each name in the first column of a generated page; None for the heading itself."""
        for line in (ROOT / "docs/reference" / page).read_text().splitlines():
            if match := re.match(headings, line):
                heading = match[1]
                yield heading, None
            elif line.startswith("| `"):
                yield from ((heading, name) for name in re.findall(r"(?:^\||,) `([^`=\[]+)", line.split(" | ")[0]))
            elif line.startswith("Accepts "):  # Options that the page explains elsewhere.
                yield from ((heading, option) for option in re.findall(r"`(-[\w-]+)`", line.split(" except ")[0]))

    found = set()
    for path, methods in openapi["paths"].items():
        route = re.sub(r"{\w+}", "{}", path.removeprefix("/v1/"))
        if route.startswith("internal/"):
            continue
        for method, operation in methods.items():
            endpoint = f"route {method.upper()} {route}"
            found.add(endpoint)
            for name in (parameter["name"] for parameter in operation["parameters"] if parameter["in"] == "query"):
                found.add(f"parameter {name}" if name in COMMON_PARAMETERS else f"{endpoint} ?{name}")
    variables = re.findall(r"\| `(CONSUL_\w+)` \|", (ROOT / "docs/reference/commands.md").read_text())
    found.update(f"variable {name}" for name in variables)
    # The options of `consul agent` are in groups, whose headings are not those of commands.
    for heading, option in rows("commands.md", r"(?:##? |#+ (?=consul ))(.*)"):
        if heading.startswith("consul ") or heading == "Common options":
            found.add(f"command {heading} {option or ''}".strip())
    for heading, key in rows("configuration.md"):
        if heading.startswith("`") or key and heading.startswith(("Top-level", "Renamed", "Inactive", "Ignored")):
            found.add(f"key {key or heading.strip('`')}")
    found.update(f"metric {name}" for _, name in rows("metrics.md") if name and name.startswith("consul."))
    return found


def varint(data, at):
    value = shift = 0
    while data[at] & 0x80:
        value |= (data[at] & 0x7F) << shift
        at, shift = at + 1, shift + 7
    return value | data[at] << shift, at + 1


def delimited(data, at):
    length, at = varint(data, at)
    return data[at:at + length], at + length


def fields(message):
    """Yields the numbers and values of a protobuf message that has only varints and bytes."""
    at = 0
    while at < len(message):
        tag, at = varint(message, at)
        value, at = (delimited if tag & 7 == 2 else varint)(message, at)
        yield tag >> 3, value


def stored(directory):
    """The tables that have rows in a server's Raft snapshot, and the kinds of commands in the log after it."""
    found, covered = set(), -1
    for snapshot in sorted(directory.glob("data/raft/**/snapshot.*_*"), key=last_index)[-1:]:
        data, at, covered = snapshot.read_bytes(), 8, last_index(snapshot)
        while length := int.from_bytes(data[at:at + 4], "big"):
            for number, value in fields(data[at + 8:at + 8 + length]):
                if number == 2:
                    table = dict(fields(value))[1].decode()
                elif number == 3:
                    found.add(f'table "{table}"')
            at += 8 + length
    for segment in directory.glob("data/raft/**/log_*"):
        data, at = segment.read_bytes(), 8
        while at < len(data) and data[at]:
            encoded, at = delimited(data, at)
            at += 4  # the checksum
            entry = dict(fields(encoded))  # LogEntryProto of Ratis: 2 is the index, 3 has our entry in its field 1
            if entry.get(2, 0) > covered and 3 in entry:
                commands, position = dict(fields(entry[3]))[1], 1
                while position < len(commands):
                    command, position = delimited(commands, position)
                    found.add(f"kind {next(fields(command))[1]}")
    return found


def last_index(snapshot):
    return int(snapshot.name.rpartition("_")[2])
