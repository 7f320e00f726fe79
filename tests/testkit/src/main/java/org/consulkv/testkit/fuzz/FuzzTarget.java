package org.consulkv.testkit.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.consulkv.base.binary.Bytes;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

/// A decoder of outside input with its oracle. As a unit test it replays the corpus;
/// `tests/fuzz/run` lets Jazzer call it. See docs/internals/testing.md.
///
/// Threading: confined to one thread, whose allocations it measures.
public abstract class FuzzTarget {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final int ALLOCATION_PER_INPUT_BYTE = 4096;

  /// Decodes an input and checks the result. Any exception is a finding.
  protected abstract void decode(byte[] input) throws Exception;

  /// Returns valid inputs that are encoded or recorded, in addition to those of the [Corpus].
  protected List<byte[]> seeds() throws Exception {
    return List.of();
  }

  /// The bytes that an input may allocate, however short it is.
  protected long baseAllocationBytes() {
    return 16 << 20;
  }

  /// Returns the seeds, the empty input and the lines of the corpus file.
  public final List<byte[]> corpus() throws Exception {
    List<byte[]> inputs = new ArrayList<>(seeds());
    inputs.add(new byte[0]);
    inputs.addAll(Corpus.read(getClass().getSimpleName().replace("FuzzTest", "")));
    return inputs;
  }

  /// Checks one input of the corpus or of the fuzzer.
  public final void check(byte[] compact) throws Exception {
    byte[] input = Corpus.expand(compact);
    long limitBytes = baseAllocationBytes() + (long) ALLOCATION_PER_INPUT_BYTE * input.length;
    // The first attempt may have loaded classes.
    if (allocatedBytes(input) > limitBytes) {
      long bytes = allocatedBytes(input);
      if (bytes > limitBytes) {
        throw new AssertionError(input.length + " bytes of input allocated " + bytes);
      }
    }
  }

  private long allocatedBytes(byte[] input) throws Exception {
    long before = THREADS.getCurrentThreadAllocatedBytes();
    decode(input);
    return THREADS.getCurrentThreadAllocatedBytes() - before;
  }

  @Test
  public final void decodesOrRefusesEachInputOfTheCorpus() throws Exception {
    List<byte[]> inputs = corpus();

    Assertions.assertAll(inputs.stream().map(input -> () -> replay(input)));
  }

  private void replay(byte[] input) {
    Assertions.assertDoesNotThrow(() -> check(input), () -> Corpus.line(input));
  }

  /// A step of a target that may fail.
  public interface Step<T> {
    void accept(T value) throws Exception;
  }

  /// Runs a decoder that may refuse its input, but only with the declared error.
  public static <T> void attempt(Class<? extends Throwable> declared, Callable<T> decoder)
      throws Exception {
    attempt(declared, decoder, _ -> {});
  }

  /// @param accepted checks the result; here the declared error is a finding, too
  public static <T> void attempt(
      Class<? extends Throwable> declared, Callable<T> decoder, Step<T> accepted) throws Exception {
    T result;
    try {
      result = decoder.call();
    } catch (Exception | Error e) {
      if (declared.isInstance(e)) {
        return;
      }
      throw e;
    }
    accepted.accept(result);
  }

  /// An input for a target with several decoders: the name of one, a space, and the content.
  public record Named(String name, Bytes content) {
    public static Named of(byte[] input) {
      int end = 0;
      while (end < input.length && input[end] != ' ') {
        end++;
      }
      return new Named(
          new String(input, 0, end, UTF_8),
          Bytes.owning(input).slice(Math.min(end + 1, input.length), input.length));
    }

    public static byte[] input(String name, byte[] content) {
      return Bytes.utf8(name + " ").concat(Bytes.owning(content)).shared();
    }
  }
}
