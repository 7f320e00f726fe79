package org.consulkv.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Instance 1 moves from port 8080 to 8081, and instance 2 fails.
class InstanceWatcherTest implements InstanceWatcher.Listener {
  private static final String RESET = "{\"Type\":\"reset\",\"ID\":\"0\"}\n";
  private static final String SYNC = "{\"Type\":\"sync\",\"ID\":\"7-a\"}\n";

  private final List<String> reports = new ArrayList<>();
  private final InstanceWatcher watcher =
      new InstanceWatcher(new DatacenterCatalog.Service("web", 1, 2), this);

  private static String put(int instance, int port) {
    return """
    {"Type":"put","ID":"8-a","Instance":{"Service":{"ID":"web-%d","Port":%d,"Tags":[]}}}
    """
        .formatted(instance, port);
  }

  @Test
  void reportsEachChangeOnceWhetherItComesAsAnEventOrWithAReset() {
    String events = RESET + put(1, 8080) + put(2, 8080) + SYNC + put(1, 8081);
    events.chars().forEach(character -> watcher.receive(Character.toString(character)));
    watcher.receive(RESET + put(1, 8081) + SYNC);

    assertThat(reports).containsExactly("synced", "changed 1", "changed 2", "reloaded");
    assertThat(watcher.hasView(new int[] {8081, DatacenterCatalog.ABSENT})).isTrue();
    assertThat(watcher.prepareRequest("secret")).containsEntry("last-event-id", "7-a");
  }

  @Test
  void reportsAViewThatGoesBack() {
    watcher.receive(RESET + put(1, 8081) + put(2, 8080) + SYNC + put(1, 8080));

    assertThat(reports).containsExactly("changed 1", "synced", "wrong");
  }

  @Override
  public void synced() {
    reports.add("synced");
  }

  @Override
  public void reloaded() {
    reports.add("reloaded");
  }

  @Override
  public void changeArrived(int instance) {
    reports.add("changed " + instance);
  }

  @Override
  public void wrongAnswer(String description) {
    reports.add("wrong");
  }
}
