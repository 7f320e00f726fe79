package org.consulkv.benchmarks.soak;

import java.io.IOException;
import java.net.http.HttpClient;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.Base64;

/// The faults and the work of an operator. Each round rotates all certificates, saves a snapshot,
/// and has one fault.
record Disruptions(Cluster cluster, HttpClient http, Activities activities, Storms storms) {
  /// Long enough for an election, and for gossip to report the server as failed.
  private static final Duration OUTAGE = Duration.ofSeconds(12);

  /// @param round from 1
  void run(int round, Duration length) {
    Duration outage = OUTAGE.compareTo(length.dividedBy(2)) < 0 ? OUTAGE : length.dividedBy(2);
    activities.run("rotations of the root", round, _ -> rotateRoot());
    activities.run("rotations of TLS certificates", round, _ -> rotateTls(round));
    activities.run("snapshots", round, _ -> api(cluster.server(round % 2)).get("snapshot"));
    switch (round % 5) {
      case 1 -> activities.run("changes of leader", round, _ -> lead(cluster.server(round % 2)));
      case 2 -> activities.run("paused leaders", round, _ -> pause(leader(), outage));
      case 3 -> activities.run("retry storms", round, _ -> storms.run(round));
      case 4 -> activities.run("killed leaders", round, _ -> kill(outage));
      default -> activities.run("paused clients", round, _ -> pause(cluster.client(), outage));
    }
  }

  private Api api(Agent agent) {
    return Api.plain(http, agent);
  }

  private void rotateRoot() throws IOException {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(256);
      String key =
          Base64.getEncoder().encodeToString(generator.generateKeyPair().getPrivate().getEncoded());
      api(cluster.server(0))
          .put(
              "connect/ca/configuration",
              """
              {'Provider':'consul','Config':{'LeafCertTTL':'1h',
              'PrivateKey':'-----BEGIN PRIVATE KEY-----\\nENCODED\\n-----END PRIVATE KEY-----\\n'}}
              """
                  .replace("ENCODED", key));
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot generate a key", e);
    }
  }

  private void rotateTls(int generation) throws IOException {
    cluster.replaceCertificates(generation);
    for (Agent agent : cluster.agents().reversed()) {
      api(agent).put("agent/reload", "");
    }
  }

  private Agent leader() throws IOException {
    String address = api(cluster.server(0)).get("status/leader");
    return cluster.agents().stream()
        .filter(agent -> address.contains(":" + agent.ports().server() + '"'))
        .findFirst()
        .orElseThrow(() -> new IOException("no leader"));
  }

  private void lead(Agent server) throws IOException {
    if (!leader().equals(server)) {
      api(server).send("POST", "operator/raft/transfer-leader?id=" + server.id(), "", 200);
    }
  }

  private static void pause(Agent agent, Duration outage) throws IOException, InterruptedException {
    agent.signal("STOP");
    try {
      Pause.await(outage);
    } finally {
      agent.signal("CONT");
    }
  }

  private void kill(Duration outage) throws IOException, InterruptedException {
    Agent victim = cluster.victim();
    lead(victim);
    victim.kill();
    Pause.await(outage);
    victim.start();
    // The next round removes the certificate for a moment, which a start does not survive.
    cluster.await("the start of " + victim.name(), () -> api(victim).get("status/leader"));
  }
}
