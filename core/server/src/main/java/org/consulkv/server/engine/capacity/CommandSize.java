package org.consulkv.server.engine.capacity;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.Command;
import org.consulkv.state.HeapSize;
import org.consulkv.state.StateView;
import org.consulkv.state.agentless.AgentlessCommand;
import org.consulkv.state.cascade.CatalogApply;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.SyncCommand;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.restore.RestoreCommand;
import org.consulkv.state.txn.TxnCommand;
import org.consulkv.state.txn.TxnOp;
import org.jspecify.annotations.Nullable;

/// Estimates the memory that a command adds to the state, which can be many times its length.
public final class CommandSize {
  /// The limit for commands whose objects are larger than their encoding.
  private static final long MAX_BYTES = CatalogApply.MAX_COPIED_BYTES;

  /// A stored row also has index entries, and larger objects than its command.
  private static final int STORED_FACTOR = 2;

  private static final int ROW_BYTES = 128;

  /// The row of a check's history, and one change. Its output is part of the command.
  private static final int HISTORY_BYTES = 256;

  private CommandSize() {}

  /// Call it before the command is encoded, because encoding multiplies what its parts share.
  ///
  /// @return 0 if the encoded length is a good estimate
  /// @throws ApiException if the command is too large for any server
  public static long of(Command command, StateView state) {
    long bytes =
        switch (command) {
          case ExtendedKvCommand.Write write ->
              write.binding() == null
                  ? 0
                  : HeapSize.of(write.write()) + of(write.write().key(), write.binding());
          case ExtendedKvCommand.Bind bind -> of(bind.key(), bind.binding());
          case ExtendedKvCommand.Report report -> HeapSize.of(report);
          case KvCommand _, ExtendedKvCommand _, RestoreCommand _ -> 0;
          case CatalogCommand.Register register ->
              HeapSize.of(command)
                  + copied(
                      state, register.service().map(List::of).orElse(List.of()), register.checks());
          case AgentlessCommand.Register register ->
              HeapSize.of(command)
                  + copied(state, register.service().stream().toList(), register.initialRows());
          case SyncCommand.Stage stage -> SyncCommand.Edit.bytes(stage.edits());
          case SyncCommand.Commit commit -> SyncCommand.Edit.bytes(commit.edits());
          case TxnCommand txn -> of(txn.operations(), state);
          default -> HeapSize.of(command);
        };
    if (bytes > MAX_BYTES) {
      throw new ApiException(
          ErrorKind.TOO_LARGE,
          "the request would store more than " + (MAX_BYTES >> 20) + " MB; split it");
    }
    return STORED_FACTOR * bytes;
  }

  /// A key's own check has two further rows, and each row has a copy of the key.
  private static long of(Key key, @Nullable Binding binding) {
    if (binding == null || binding.isEmpty()) {
      return 0;
    }
    return HeapSize.of(binding) + (binding.own() == null ? 1 : 3) * (ROW_BYTES + HeapSize.of(key));
  }

  private static long of(List<TxnOp> operations, StateView state) {
    long bytes = 0;
    List<Service> services = new ArrayList<>();
    List<Check> checks = new ArrayList<>();
    for (TxnOp operation : operations) {
      bytes +=
          operation instanceof TxnOp.KvOp kv ? of(kv.key(), kv.binding()) : HeapSize.of(operation);
      if (operation instanceof TxnOp.ServiceOp op && op.writes()) {
        services.add(op.service());
      } else if (operation instanceof TxnOp.CheckOp op && op.writes()) {
        checks.add(op.check());
      }
    }
    return bytes + copied(state, services, checks);
  }

  /// Returns the bytes that checks copy from their services, which are stored or in the same
  /// command, and those of their histories.
  private static long copied(StateView state, List<Service> written, List<Check> checks) {
    long largest = 0;
    for (Service service : written) {
      largest = Math.max(largest, service.bytesPerCheck());
    }
    long bytes = (long) checks.size() * HISTORY_BYTES;
    for (int i = 0; i < checks.size() && bytes <= MAX_BYTES; i++) {
      Check check = checks.get(i);
      if (!check.serviceId().isEmpty()) {
        var id = new CatalogTables.NodeScopedId(check.node(), check.serviceId());
        long stored =
            state
                .first(CatalogTables.SERVICE_ID, id, WatchSet.NONE)
                .map(Service::bytesPerCheck)
                .orElse(0L);
        bytes += Math.max(largest, stored);
      }
    }
    return bytes;
  }
}
