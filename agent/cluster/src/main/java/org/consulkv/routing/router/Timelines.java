package org.consulkv.routing.router;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.CopyOnWriteArrayList;
import org.consulkv.server.engine.view.Provenance;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Notices from the answers to an agent's queries that the history of a datacenter was replaced.
/// What the agent has cached, and what it believes to have written, is then out of date.
///
/// A new cluster, a recovery and a restore show in the [Provenance]. Servers that return to a copy
/// of their data directories do not know that they did, and leave only two signs:
///
/// - Their state is earlier than one that the agent has seen. That is also true of a server that is
///   behind, so it counts only if the leader has confirmed the state after the agent saw the other.
/// - They have restarted. This is the only sign once the new history has overtaken the old one. So
///   a blocking query names the server process that answered the last one, and any other process
///   answers it at once. A process that is new to the agent means that the history may have been
///   replaced.
///
/// An answer from a server without state proves nothing, nor does one from another cluster's server
/// without a leader, which a recovery may have left behind.
///
/// Threading: guarded by its own lock, which is not held while listeners run.
public final class Timelines {
  private static final Logger LOG = LoggerFactory.getLogger("agent");
  private static final int MAX_PROCESSES = 32;

  private final Map<String, History> histories = new HashMap<>();
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();

  /// An event in the history of a datacenter.
  public enum Change {
    /// There is another cluster, or a later restore.
    REPLACED,
    /// The same cluster has returned to an earlier state, so its indexes have other meanings.
    REWOUND,
    /// A server process has answered for the first time. Usually the history is the same.
    NEW_SERVER
  }

  /// Receives changes before the query that has shown them completes. It must not block.
  public interface Listener {
    /// @param datacenter empty for this one
    void changed(String datacenter, Change change);
  }

  /// The latest state of a datacenter.
  ///
  /// @param rewinds counts [Change#REWOUND], so that concurrent queries report it once
  /// @param process that of the last answer to a blocking query; before one, of the first answer
  public record Known(
      long cluster, long restoreIndex, long stateIndex, long rewinds, long process) {}

  private static final class History {
    private long cluster;
    private long restoreIndex;
    private long stateIndex;
    private long rewinds;
    private long process;
    private final SequencedSet<Long> processes = new LinkedHashSet<>();

    void set(Provenance state) {
      cluster = state.cluster();
      restoreIndex = state.restoreIndex();
      stateIndex = state.stateIndex();
    }

    void raise(Provenance state) {
      restoreIndex = Math.max(restoreIndex, state.restoreIndex());
      stateIndex = Math.max(stateIndex, state.stateIndex());
    }

    /// Returns whether the process is new, and not the first.
    boolean addProcess(long answering) {
      if (processes.isEmpty()) {
        process = answering;
      }
      boolean isNew = !processes.contains(answering) && !processes.isEmpty();
      processes.addLast(answering);
      if (processes.size() > MAX_PROCESSES) {
        processes.removeFirst();
      }
      return isNew;
    }
  }

  public void onChange(Listener listener) {
    listeners.add(listener);
  }

  /// Adds the state of an answer that the agent has saved before its restart.
  public synchronized void remember(String datacenter, Provenance saved) {
    History history = histories.computeIfAbsent(datacenter, _ -> new History());
    if (history.cluster == 0) {
      history.set(saved);
    } else if (history.cluster == saved.cluster()) {
      history.raise(saved);
    }
  }

  public synchronized Known known(String datacenter) {
    History history = histories.get(datacenter);
    return history == null
        ? new Known(0, 0, 0, 0, 0)
        : new Known(
            history.cluster,
            history.restoreIndex,
            history.stateIndex,
            history.rewinds,
            history.process);
  }

  /// Records the process that has answered a blocking query. Other queries must not count: some go
  /// to another server, and each of them would then end the next wait.
  public synchronized void waitedAt(String datacenter, Provenance answer) {
    History history = histories.get(datacenter);
    if (history != null && answer.cluster() != 0) {
      history.process = answer.process();
    }
  }

  /// Records the answer to a query.
  ///
  /// @param before from before the query was sent
  /// @param isConfirmed whether the query was linearizable
  /// @return whether the state is earlier than a known one, and a leader could confirm it
  public boolean answered(String datacenter, Known before, Provenance answer, boolean isConfirmed) {
    if (answer.cluster() == 0) {
      return false;
    }
    boolean isEarlier =
        answer.cluster() == before.cluster()
            && (answer.stateIndex() < before.stateIndex()
                || answer.restoreIndex() < before.restoreIndex());
    Change change = record(datacenter, before, answer, isEarlier && isConfirmed);
    if (change == Change.REWOUND) {
      LOG.atWarn()
          .addKeyValue("datacenter", datacenter.isEmpty() ? "local" : datacenter)
          .addKeyValue("index", answer.stateIndex())
          .addKeyValue("known_index", before.stateIndex())
          .log("the servers have returned to an earlier state, discarding cached answers");
    }
    if (change != null) {
      listeners.forEach(listener -> listener.changed(datacenter, change));
    }
    return isEarlier && !isConfirmed && answer.contact().knownLeader();
  }

  private synchronized @Nullable Change record(
      String datacenter, Known before, Provenance answer, boolean isRewound) {
    History history = histories.computeIfAbsent(datacenter, _ -> new History());
    Change ofProcess = history.addProcess(answer.process()) ? Change.NEW_SERVER : null;
    if (history.cluster == 0) {
      history.set(answer);
      return ofProcess;
    }
    if (history.cluster != answer.cluster()) {
      if (!answer.contact().knownLeader()) {
        return ofProcess;
      }
      history.set(answer);
      return Change.REPLACED;
    }
    if (isRewound && history.rewinds == before.rewinds()) {
      history.rewinds++;
      history.set(answer);
      return Change.REWOUND;
    }
    boolean isRestored = answer.restoreIndex() > history.restoreIndex;
    history.raise(answer);
    return isRestored ? Change.REPLACED : ofProcess;
  }
}
