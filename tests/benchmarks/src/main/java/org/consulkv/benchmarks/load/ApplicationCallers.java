package org.consulkv.benchmarks.load;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// The callers of the [ApplicationTable], and their clusters.
///
/// Threading: confined to one thread.
final class ApplicationCallers implements AutoCloseable {
  private static final int INSTANCES = 50;

  private final List<ApplicationCaller> all = new ArrayList<>();
  private final List<Closeable> started = new ArrayList<>();
  private final boolean atFollower = Boolean.getBoolean("follower");

  List<ApplicationCaller> all() {
    return List.copyOf(all);
  }

  /// @param executables by the suffixes of their callers' labels
  void start(List<String> names, Map<String, Path> executables, Security security)
      throws IOException {
    List<String> ours =
        names.stream().filter(name -> !ApplicationTable.PEERS.contains(name)).toList();
    for (Map.Entry<String, Path> executable : executables.entrySet()) {
      if (!ours.isEmpty()) {
        ServerProcess server = startServers(executable.getValue(), security);
        registerInstances(server);
        for (String name : ours) {
          add(name, executable.getKey(), server);
        }
      }
    }
    if (names.contains("curator")) {
      ZooKeeperCluster cluster =
          ZooKeeperCluster.start(
              new Workload.Setting(
                  Path.of("zookeeper"), Duration.ZERO, Duration.ZERO, security, new Turns()));
      started.add(cluster::close);
      add("curator", "", atFollower ? cluster.follower() : cluster.leader());
    }
    if (names.contains("jetcd")) {
      ServerProcess server = startServers(ServerProcess.ETCD, security);
      requireUser(server);
      add("jetcd", "", server);
    }
  }

  private ServerProcess startServers(Path executable, Security security) throws IOException {
    ThreeServers servers = ThreeServers.start(executable, "", security);
    started.add(servers::close);
    return atFollower ? servers.follower() : servers.leader();
  }

  private void add(String name, String suffix, ServerProcess server) throws IOException {
    ApplicationCaller caller = ApplicationCaller.start(name, suffix, server);
    started.add(caller::close);
    all.add(caller);
  }

  private static void registerInstances(ServerProcess server) throws IOException {
    try (Client client = Client.connect(server.http())) {
      for (int i = 0; i < INSTANCES; i++) {
        client.sendOk(
            Requests.putOnce(
                "/v1/catalog/register",
                """
                {"Node": "node-NUMBER", "Address": "127.0.0.1", "Service": {"Service": "bench", "Port": 8080},
                 "Check": {"Name": "bench", "ServiceID": "bench", "Status": "passing"}}
                """
                    .replace("NUMBER", Integer.toString(i))));
      }
    }
  }

  /// Turns on etcd's access control, with a user that may write `bench/`.
  private static void requireUser(ServerProcess etcd) throws IOException {
    String secret = etcd.security().secret();
    if (secret == null) {
      return;
    }
    try (Client client = Client.connect(etcd.http())) {
      for (String name : List.of("root", "bench")) {
        auth(client, "user/add", "{'name':'" + name + "','password':'" + secret + "'}");
        auth(client, "role/add", "{'name':'" + name + "'}");
        auth(client, "user/grant", "{'user':'" + name + "','role':'" + name + "'}");
      }
      auth(
          client,
          "role/grant",
          String.format(
              Locale.ROOT,
              "{'name':'bench','perm':{'permType':'READWRITE','key':'%s','range_end':'%s'}}",
              Requests.base64("bench/"),
              Requests.base64("bench0")));
      auth(client, "enable", "{}");
    }
  }

  private static void auth(Client client, String path, String json) throws IOException {
    client.sendOk(Requests.once("POST", "/v3/auth/" + path, json.replace('\'', '"')));
  }

  @Override
  public void close() throws IOException {
    for (Closeable next : started.reversed()) {
      next.close();
    }
  }
}
