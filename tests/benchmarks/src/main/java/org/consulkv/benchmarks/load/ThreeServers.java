package org.consulkv.benchmarks.load;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// A cluster of three servers on the loopback address.
///
/// Threading: confined to one thread.
record ThreeServers(List<ServerProcess> all) implements AutoCloseable {
  private static final int COUNT = 3;

  ThreeServers {
    all = List.copyOf(all);
  }

  interface Choice {
    ServerProcess of(ThreeServers servers) throws IOException;
  }

  private interface Launcher {
    /// @param ports by which the servers find each other, this one's first
    ServerProcess start(List<Integer> ports) throws IOException;
  }

  /// Starts the servers and waits until writes succeed through each of them.
  static ThreeServers start(Path consul) throws IOException {
    return start(consul, "");
  }

  /// @param settings further fields of the configuration in JSON, each followed by a comma
  static ThreeServers start(Path consul, String settings) throws IOException {
    return start(
        ports -> ServerProcess.member(consul, ports, settings), Requests.put("bench/first"));
  }

  private static ThreeServers start(Launcher launcher, Requests.Numbered write) throws IOException {
    List<Integer> ports = new ArrayList<>();
    for (int i = 0; i < COUNT; i++) {
      ports.add(ServerProcess.freePort());
    }
    List<ServerProcess> started = new ArrayList<>();
    try {
      for (int i = 0; i < COUNT; i++) {
        started.add(launcher.start(ports));
        Collections.rotate(ports, 1);
      }
      ThreeServers servers = new ThreeServers(started);
      servers.awaitWritable(write);
      return servers;
    } catch (IOException e) {
      new ThreeServers(started).close();
      throw e;
    }
  }

  /// Runs a workload through one of the servers. CPU time is the total of all three.
  static Workload through(Choice choice, Throughput workload) {
    return setting -> {
      try (ThreeServers servers = start(setting.consul())) {
        return workload.measure(setting, choice.of(servers), servers.all());
      }
    };
  }

  /// The same with access control, HTTPS and TLS between the servers.
  static Workload securedThrough(Choice choice, Throughput workload) {
    Workload secured =
        setting -> {
          Certificates tls = Certificates.create(setting.consul());
          Launcher launcher = ports -> ServerProcess.securedMember(setting.consul(), ports, tls);
          try (ThreeServers servers = start(launcher, Requests.put("bench/first"))) {
            setting.security().createTokens(choice.of(servers));
            return workload.measure(setting, choice.of(servers), servers.all());
          }
        };
    return secured.with(Security.HTTPS);
  }

  /// Runs a workload through the leader or a follower of three members of etcd.
  static Workload throughEtcd(boolean leader, Throughput workload) {
    return setting -> {
      try (ThreeServers servers = start(ServerProcess::etcd, Requests.etcdPut("bench/first"))) {
        for (ServerProcess member : servers.all()) {
          if (member.text("/metrics").contains("\netcd_server_is_leader 1") == leader) {
            return workload.measure(setting, member, servers.all());
          }
        }
        throw new IOException("etcd has no leader");
      }
    };
  }

  /// Waits until writes succeed through each server.
  void awaitWritable() throws IOException {
    awaitWritable(Requests.put("bench/first"));
  }

  private void awaitWritable(Requests.Numbered write) throws IOException {
    for (ServerProcess server : all) {
      Client.awaitOk(server, write.with(0));
    }
  }

  ServerProcess leader() throws IOException {
    String address = all.getFirst().text("/v1/status/leader").replace("\"", "").strip();
    for (ServerProcess server : all) {
      if (server.serverAddress().equals(address)) {
        return server;
      }
    }
    throw new IOException("the leader is at " + address + ", where no server is");
  }

  ServerProcess follower() throws IOException {
    return followers().getFirst();
  }

  List<ServerProcess> followers() throws IOException {
    ServerProcess leader = leader();
    return all.stream().filter(server -> server != leader).toList();
  }

  @Override
  public void close() throws IOException {
    for (ServerProcess server : all) {
      server.close();
    }
  }
}
