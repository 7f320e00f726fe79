package org.consulkv.server.engine.operation;

import java.util.Optional;
import org.consulkv.server.engine.log.Replication;

/// A read whose result comes from configuration entries or intentions.
public interface ConfigRead<T> extends Read<T> {
  @Override
  default Optional<Replication.Data> replicatedData(Context context) {
    return Optional.of(Replication.Data.CONFIG);
  }
}
