package org.consulkv.benchmarks.load;

import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import org.consulkv.benchmarks.load.DatacenterCatalog.Listed;
import org.consulkv.benchmarks.load.DatacenterCatalog.Service;
import org.jspecify.annotations.Nullable;

/// Keeps a copy of the passing instances of one service from the events of a change stream, and
/// checks each event: an instance has its initial state until it has its changed state for good.
///
/// Threading: thread-safe; guarded by its own lock.
final class InstanceWatcher {
  private final Service service;
  private final Listener listener;
  private final BitSet changed = new BitSet();

  /// The state of each instance; null before the first `sync`.
  private int @Nullable [] view;

  /// The states since a `reset`; null unless `sync` is still to come.
  private int @Nullable [] loading;

  private String lastId = "";
  private String incompleteLine = "";

  interface Listener {
    /// Reports the first complete view.
    void synced();

    /// Reports that a later `reset` has replaced the view.
    void reloaded();

    /// Reports, once, that the view has the changed state of an instance.
    void changeArrived(int instance);

    void wrongAnswer(String description);
  }

  InstanceWatcher(Service service, Listener listener) {
    this.service = service;
    this.listener = listener;
  }

  Service service() {
    return service;
  }

  String path() {
    return "/v1/health/service/" + service.name() + "?passing&changes";
  }

  /// Forgets an incomplete event, and returns the headers that open or resume the stream.
  synchronized Map<String, String> prepareRequest(String token) {
    incompleteLine = "";
    var headers = new HashMap<>(Map.of("accept", "application/x-ndjson", "x-consul-token", token));
    if (!lastId.isEmpty()) {
      headers.put("last-event-id", lastId);
    }
    return headers;
  }

  synchronized boolean hasView(int[] states) {
    return Arrays.equals(view, states);
  }

  /// Processes the next part of the response.
  synchronized void receive(String data) {
    String text = incompleteLine.isEmpty() ? data : incompleteLine + data;
    int start = 0;
    for (int end; (end = text.indexOf('\n', start)) >= 0; start = end + 1) {
      process(text.substring(start, end));
    }
    incompleteLine = text.substring(start);
  }

  private void process(String event) {
    switch (field(event, "Type")) {
      case "reset" -> loading = new int[service.size()];
      case "put" -> {
        Listed listed = DatacenterCatalog.instancesIn(event).getFirst();
        set(listed.instance(), listed.port());
      }
      case "delete" ->
          set(
              DatacenterCatalog.numberInId(event, valueStart(event, "ServiceID")),
              DatacenterCatalog.ABSENT);
      case "sync" -> finishLoading();
      case "heartbeat" -> {}
      default -> {
        return; // an error, after which the stream ends
      }
    }
    lastId = field(event, "ID");
  }

  private void set(int instance, int state) {
    int[] states = loading != null ? loading : view;
    int offset = instance - service.first();
    if (states == null || offset < 0 || offset >= service.size()) {
      listener.wrongAnswer("unexpected instance " + instance + " in a stream of " + service);
      return;
    }
    states[offset] = state;
    if (loading == null) {
      check(offset, state);
    }
  }

  private void finishLoading() {
    int[] states = loading;
    if (states == null) {
      return;
    }
    for (int offset = 0; offset < states.length; offset++) {
      check(offset, states[offset]);
    }
    if (view == null) {
      listener.synced();
    } else {
      listener.reloaded();
    }
    view = states;
    loading = null;
  }

  private void check(int offset, int state) {
    int instance = service.first() + offset;
    if (state == DatacenterCatalog.changedState(instance)) {
      if (!changed.get(offset)) {
        changed.set(offset);
        listener.changeArrived(instance);
      }
    } else if (state != DatacenterCatalog.initialState(instance) || changed.get(offset)) {
      listener.wrongAnswer("instance " + instance + " has the old or unknown state " + state);
    }
  }

  /// Returns the first text field of this name, or an empty string.
  private static String field(String json, String name) {
    int start = valueStart(json, name);
    return start < 0 ? "" : json.substring(start, json.indexOf('"', start));
  }

  private static int valueStart(String json, String name) {
    String prefix = '"' + name + "\":\"";
    int at = json.indexOf(prefix);
    return at < 0 ? at : at + prefix.length();
  }
}
