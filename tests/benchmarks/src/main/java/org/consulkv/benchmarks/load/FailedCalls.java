package org.consulkv.benchmarks.load;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.consulkv.benchmarks.load.Applications.Call;
import org.consulkv.benchmarks.load.Workload.Measurement;
import org.consulkv.benchmarks.load.Workload.Setting;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.machine.RealConsul;

/// Counts the calls that fail while three backends restart one after the other, and after one of
/// them is killed. The steps and the conditions are the same for every way to discover the
/// backends.
enum FailedCalls implements Scenario {
  JAVA("calls-java"),
  JAVA_CALL("calls-java-call"),
  GRPC("calls-grpc"),
  SPRING("calls-spring"),
  HAPROXY("calls-haproxy"),
  SPRING_CLOUD_CONSUL("calls-spring-cloud-consul");

  private static final int BACKENDS = 3;

  /// A phase ends after this time without a failure. It is the timeout of a call, so none that
  /// hangs is missed.
  private static final Duration QUIET = Duration.ofSeconds(5);

  /// A phase ends after this time if its failures continue.
  private static final Duration LIMIT = Duration.ofSeconds(60);

  /// Defaults, except that it repeats no connection and accepts several ports on one address.
  private static final String HAPROXY_CONFIG =
      """
      global
        maxconn 1000
      resolvers consul
        nameserver agent 127.0.0.1:DNS_PORT
        accepted_payload_size 8192
      listen backend
        bind 127.0.0.1:PROXY_PORT
        mode http
        balance roundrobin
        retries 0
        timeout connect 5s
        timeout client 30s
        timeout server 30s
        server-template web 6 _backend._tcp.service.consul resolvers consul resolve-prefer ipv4 resolve-opts allow-dup-ip init-addr none
      """;

  final String row;

  FailedCalls(String row) {
    this.row = row;
  }

  @Override
  public Map<String, Measurement> rows(Setting setting) throws IOException {
    Path consul = this == SPRING_CLOUD_CONSUL ? Path.of(RealConsul.executable()) : setting.consul();
    try (var applications = Applications.withClientAgents(consul)) {
      List<Integer> ports = Stream.generate(FreePort::next).limit(BACKENDS).toList();
      List<Process> backends = new ArrayList<>();
      for (int port : ports) {
        backends.add(applications.start(backend(applications, port)));
      }
      applications.awaitPassing(BACKENDS);
      long start = System.nanoTime();
      applications.startCaller(caller(applications));
      for (Process backend : backends) {
        awaitDiscovered(applications, backend, start);
      }
      if (!awaitQuiet(applications)) {
        throw new IllegalStateException("calls fail although no backend was stopped");
      }
      var rows = new LinkedHashMap<String, Measurement>();
      start = System.nanoTime();
      for (int i = 0; i < BACKENDS; i++) {
        Process old = backends.get(i);
        old.destroy();
        applications.await("the exit of a backend", () -> !old.isAlive());
        backends.set(i, applications.start(backend(applications, ports.get(i))));
        awaitDiscovered(applications, backends.get(i), System.nanoTime());
      }
      rows.put(": rolling restart", count(applications, start, "the first SIGTERM"));

      awaitDiscovered(applications, backends.getFirst(), System.nanoTime());
      ProcessHandle victim = program(backends.getFirst());
      start = System.nanoTime();
      victim.destroyForcibly();
      rows.put(": kill -9", count(applications, start, "the kill"));
      return rows;
    }
  }

  private List<String> backend(Applications applications, int port) throws IOException {
    return switch (this) {
      case JAVA, JAVA_CALL -> Applications.java("HttpBackend", "" + port, "register");
      case GRPC -> Applications.java("GrpcApplication", "" + port);
      case SPRING, SPRING_CLOUD_CONSUL -> spring("backend", "--server.port=" + port);
      case HAPROXY ->
          Stream.concat(
                  Stream.of(
                      applications.consul().toString(),
                      "services",
                      "run",
                      "-name=backend",
                      "-id=backend-" + port,
                      "-port=" + port,
                      "--"),
                  Applications.java("HttpBackend", "" + port).stream())
              .toList();
    };
  }

  private List<String> caller(Applications applications) throws IOException {
    return switch (this) {
      case JAVA -> Applications.java("HttpCaller", "next");
      case JAVA_CALL -> Applications.java("HttpCaller", "call");
      case GRPC -> Applications.java("GrpcApplication");
      case SPRING, SPRING_CLOUD_CONSUL ->
          spring("caller", "--spring.main.web-application-type=none");
      case HAPROXY ->
          Applications.java("HttpCaller", "http://127.0.0.1:" + startProxy(applications));
    };
  }

  private List<String> spring(String name, String property) throws IOException {
    return Applications.java(
        "SpringApplications",
        property,
        "--spring.application.name=" + name,
        "--server.address=127.0.0.1",
        "--spring.cloud.consul.discovery.hostname=127.0.0.1",
        // By default, Spring Cloud Consul also calls critical instances.
        "--spring.cloud.consul.discovery.query-passing=true",
        this == SPRING ? "--spring.cloud.consul.enabled=false" : "--consul-kv.enabled=false");
  }

  private static int startProxy(Applications applications) throws IOException {
    int port = FreePort.next();
    String dns = "" + applications.callerAgent().dns().getPort();
    Path file = applications.folder().resolve("haproxy.cfg");
    Files.writeString(
        file, HAPROXY_CONFIG.replace("DNS_PORT", dns).replace("PROXY_PORT", "" + port));
    applications.start(List.of("haproxy", "-db", "-f", file.toString()));
    return port;
  }

  /// Returns the process that serves: with `services run`, that is its child.
  private static ProcessHandle program(Process backend) {
    return backend.descendants().reduce((_, last) -> last).orElse(backend.toHandle());
  }

  /// Waits until the backend has answered a call, and all are passing.
  private static void awaitDiscovered(Applications applications, Process backend, long startNanos)
      throws IOException {
    applications.awaitPassing(BACKENDS);
    applications.await(
        "an answer of the new backend",
        () -> {
          String pid = "" + program(backend).pid();
          return applications.calls(startNanos).stream().anyMatch(call -> call.text().equals(pid));
        });
    applications.awaitPassing(BACKENDS);
  }

  /// Returns false if calls still fail after the [#LIMIT].
  static boolean awaitQuiet(Applications applications) {
    long start = System.nanoTime();
    BooleanSupplier isOverdue = () -> System.nanoTime() - start > LIMIT.toNanos();
    applications.await(
        "the end of the failures",
        () -> {
          long from = System.nanoTime() - QUIET.toNanos();
          List<Call> recent = applications.calls(from);
          return isOverdue.getAsBoolean()
              || (from - start > 0 && !recent.isEmpty() && recent.stream().noneMatch(Call::failed));
        });
    return !isOverdue.getAsBoolean();
  }

  private static Measurement count(Applications applications, long startNanos, String event) {
    boolean ended = awaitQuiet(applications);
    List<Call> calls = applications.calls(startNanos);
    if (calls.isEmpty()) {
      throw new IllegalStateException("the caller has stopped");
    }
    List<Call> failed = calls.stream().filter(Call::failed).toList();
    if (failed.isEmpty()) {
      return Measurement.of(0, "0 of %d calls failed | |", calls.size());
    }
    String first = failed.getFirst().text();
    return Measurement.of(
        failed.size(),
        "%d of %d calls failed | | the last %d ms after %s; the first with %.120s",
        failed.size(),
        calls.size(),
        Duration.ofNanos(failed.getLast().endNanos() - startNanos).toMillis(),
        ended ? event : event + ", and they continue",
        first);
  }
}
