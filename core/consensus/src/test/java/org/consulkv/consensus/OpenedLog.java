package org.consulkv.consensus;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.consulkv.consensus.config.RatisLogConfig;
import org.consulkv.consensus.peer.RaftPeerFilter;
import org.consulkv.consensus.ratis.RaftRpc;
import org.consulkv.consensus.storage.DiskSpaceGuard;
import org.consulkv.ports.StateMachine;
import org.consulkv.ports.rpc.RpcMethods;

/// Starts a [RatisLog], waits until it is opened, and throws the error of that.
final class OpenedLog {
  private OpenedLog() {}

  /// For a server that knows the addresses of others only from the configuration in its log.
  static <R> RatisLog<R> open(
      RatisLogConfig config, StateMachine<R> machine, Consumer<? super Throwable> fatal)
      throws IOException {
    return await(
        RatisLog.start(
            config, machine, fatal, _ -> Optional.empty(), new RpcMethods(), RaftPeerFilter.NONE));
  }

  static <R> RatisLog<R> open(
      RatisLogConfig config,
      StateMachine<R> machine,
      Consumer<? super Throwable> fatal,
      RaftRpc rpc,
      DiskSpaceGuard disk)
      throws IOException {
    var log = new RatisLog<>(config, machine, fatal, rpc, disk);
    log.load();
    return await(log);
  }

  private static <R> RatisLog<R> await(RatisLog<R> log) throws IOException {
    try {
      log.opened().join();
      return log;
    } catch (CompletionException failed) {
      log.close();
      if (failed.getCause() instanceof IOException known) {
        throw known;
      }
      throw failed;
    }
  }
}
