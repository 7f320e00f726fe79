package org.consulkv.runtime.driver;

import java.io.IOException;
import java.util.function.Consumer;
import org.consulkv.consensus.RatisLog;
import org.consulkv.consensus.config.RatisLogConfig;
import org.consulkv.consensus.peer.RaftPeerFilter;
import org.consulkv.ports.AddressBook;
import org.consulkv.ports.DurableLog;
import org.consulkv.ports.StateMachine;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.state.Outcome;

/// Starts the log of a server, which also listens on the server port.
@FunctionalInterface
public interface LogFactory {
  /// As [RatisLog#start].
  DurableLog<Outcome> start(
      RatisLogConfig config,
      StateMachine<Outcome> machine,
      Consumer<? super Throwable> fatal,
      AddressBook addresses,
      RpcMethods methods,
      RaftPeerFilter peerFilter)
      throws IOException;
}
