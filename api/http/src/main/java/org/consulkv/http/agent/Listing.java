package org.consulkv.http.agent;

import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consulkv.http.listener.HttpLimits;
import org.consulkv.http.listener.Response;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.limits.memory.OutputBudget;
import org.consulkv.server.format.json.Json;
import org.consulkv.state.HeapSize;
import org.consulkv.state.codec.EncodedList;

/// The entries that a route of the agent lists, with the memory that they keep from being freed.
/// They are never collected, because those of an [EncodedList] would then all be decoded at once.
///
/// Threading: immutable, so thread-safe.
final class Listing<T> implements Iterable<T> {
  /// The memory of an entry that only refers to rows of the state.
  private static final int REFERENCES_BYTES = 128;

  private final Supplier<Stream<T>> entries;
  private final LongSupplier bytes;
  private final long encodedBytes;
  private final long stateMark;

  private Listing(
      Supplier<Stream<T>> entries, LongSupplier bytes, long encodedBytes, long stateMark) {
    this.entries = entries;
    this.bytes = bytes;
    this.encodedBytes = encodedBytes;
    this.stateMark = stateMark;
  }

  /// Entries of this agent. All their memory counts, because nothing does when they are replaced.
  static <T> Listing<T> ofLocal(List<T> values) {
    return new Listing<>(
        values::stream, () -> HeapSize.of(values), 0, OutputBudget.Shared.NO_STATE);
  }

  /// The result of a remote operation, which another agent has sent or this server has read.
  ///
  /// @param stateMark the [OutputBudget#stateMark] before the operation
  static <T> Listing<T> ofReplicated(List<T> values, long stateMark) {
    if (values instanceof EncodedList<T> received) {
      long length = received.bytes();
      return new Listing<>(values::stream, () -> length, length, OutputBudget.Shared.NO_STATE);
    }
    return new Listing<>(
        values::stream, () -> (long) REFERENCES_BYTES * values.size(), 0, stateMark);
  }

  Stream<T> stream() {
    return entries.get();
  }

  @Override
  public Iterator<T> iterator() {
    return stream().iterator();
  }

  /// May visit all entries.
  long bytes() {
    return bytes.getAsLong();
  }

  /// Whether a visit of all entries would occupy an event loop for too long.
  boolean isCostly() {
    return encodedBytes > HttpLimits.WHOLE_ANSWER_BYTES;
  }

  /// @param step must give the same result each time
  <U> Listing<U> map(Function<Stream<T>, Stream<U>> step) {
    return new Listing<>(() -> step.apply(stream()), bytes, encodedBytes, stateMark);
  }

  /// Puts entries of this agent in front.
  Listing<T> after(List<T> local) {
    return new Listing<>(
        () -> Stream.concat(local.stream(), stream()),
        () -> HeapSize.of(local) + bytes(),
        encodedBytes,
        stateMark);
  }

  /// Tests each entry now, and only once.
  Listing<T> matching(Predicate<T> test) {
    var matches = new BitSet();
    int position = 0;
    for (T entry : this) {
      matches.set(position++, test.test(entry));
    }
    return map(all -> {
      PrimitiveIterator.OfInt positions = IntStream.iterate(0, i -> i + 1).iterator();
      return all.filter(_ -> matches.get(positions.nextInt()));
    });
  }

  /// Responds with JSON that is written from these entries.
  void send(ApiRequest request, Response reply, Json.Content content) {
    request
        .responder()
        .json(
            reply, encodedBytes, () -> new OutputBudget.Shared(this, bytes(), stateMark), content);
  }
}
