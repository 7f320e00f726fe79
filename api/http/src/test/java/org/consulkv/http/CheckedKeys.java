package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.http.RunningApi.MANAGEMENT;

import java.time.Duration;
import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.Binding.OwnCheck;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.ExtendedKvCommand.CheckResult;
import org.consulkv.state.kv.Key;
import org.consulkv.state.radix.WatchSet;

/// Changes keys and their checks on the node `n`, which has the service `db`.
record CheckedKeys(RunningApi api) {
  CheckedKeys {
    api.send(
        MANAGEMENT,
        "PUT",
        "/v1/catalog/register",
        "{\"Node\":\"n\",\"Address\":\"10.0.0.1\",\"Service\":{\"Service\":\"db\"}}");
  }

  void send(String method, String target, String body) {
    var answer = api.send(MANAGEMENT, method, "/v1/" + target, body);
    assertThat(answer.status()).as(answer.text()).isEqualTo(200);
  }

  void put(String target) {
    send("PUT", "kv/" + target, "v");
  }

  /// The check with the id `node` checks the node, and all others the service.
  void check(String id, String status, String output) {
    send(
        "PUT",
        "catalog/register",
        """
        {"Node": "n", "SkipNodeUpdate": true, "Check":
         {"CheckID": "%s", "Name": "c", "ServiceID": "%s", "Status": "%s", "Output": "%s"}}
        """
            .formatted(id, id.equals("node") ? "" : "db", status, output));
  }

  void removeCheck(String id) {
    send("PUT", "catalog/deregister", "{\"Node\":\"n\",\"CheckID\":\"" + id + "\"}");
  }

  void bindOwn(String key) {
    Bytes definition = Bytes.utf8("{\"HTTP\":\"http://target\",\"Header\":{\"A\":[\"secret\"]}}");
    var own = new OwnCheck("n", "http", "http://target", definition, Duration.ZERO, "critical");
    var binding = new Binding(List.of(), own, Duration.ofMinutes(10));
    api.server
        .writes()
        .propose(new ExtendedKvCommand.Bind(new Key(Bytes.utf8(key)), binding))
        .join();
  }

  void report(String key, String status, String output) {
    var bound =
        api.store.snapshot().first(BindingTables.ID, new Key(Bytes.utf8(key)), WatchSet.NONE);
    var result = new CheckResult(bound.orElseThrow().ownId(), status, output);
    api.server.writes().propose(new ExtendedKvCommand.Report("n", List.of(result))).join();
  }
}
