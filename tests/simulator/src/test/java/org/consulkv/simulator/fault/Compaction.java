package org.consulkv.simulator.fault;

import org.consulkv.ports.AsyncErrors;
import org.consulkv.server.Server;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.workload.Caller;

/// Makes all servers truncate their logs. A follower that is down, cut off or paused meanwhile has
/// to install a snapshot, and a server that restarts loads one.
public final class Compaction implements Fault {
  @Override
  public void inject(Caller operator) {
    Fault.announce(operator, "compacts the logs");
    for (Node node : operator.cluster().servers()) {
      node.process()
          .ifPresent(agent ->
              agent
                  .process()
                  .execute(
                      () -> node.server().map(Server::compact).ifPresent(AsyncErrors::report)));
    }
  }
}
