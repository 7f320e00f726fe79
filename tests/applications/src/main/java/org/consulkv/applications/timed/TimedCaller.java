package org.consulkv.applications.timed;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// An application that makes calls with one library, and times them.
///
/// Arguments: the library, the server's URL, the authority's file, the secret, and `platform` or
/// `virtual`. Each line of the input names a task, the threads, the bytes of a value, and the
/// milliseconds of the run and of the pauses. The answer is `timed` and the result of [Timing#of].
///
/// Threading: confined to the main thread.
public final class TimedCaller {
  private static final String FOLDER = "bench/folder";
  private static final int FOLDER_KEYS = 10_000;
  private static final int FILLERS = 50;

  private final String library;
  private final Target target;
  private final Store shared;

  private record Seen(long number, long nanos) {}

  private TimedCaller(String library, Target target) throws Exception {
    this.library = library;
    this.target = target;
    shared = connect();
  }

  public static void main(String[] args) throws Exception {
    // The threads of the libraries would keep a failed process alive.
    Thread.currentThread()
        .setUncaughtExceptionHandler((_, failure) -> {
          System.getLogger("caller").log(System.Logger.Level.ERROR, args[0] + " failed", failure);
          System.exit(1);
        });
    var caller =
        new TimedCaller(args[0], new Target(URI.create(args[1]), Path.of(args[2]), args[3]));
    var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      String[] words = line.split(" ", -1);
      var timing =
          new Timing(
              Integer.parseInt(words[1]),
              args[4].equals("virtual"),
              Duration.ofMillis(Long.parseLong(words[3])),
              Duration.ofMillis(Long.parseLong(words[4])));
      byte[] value = new byte[Integer.parseInt(words[2])];
      new Random(1).nextBytes(value);
      System.out.println("timed " + caller.run(words[0], timing, value));
    }
    System.exit(0);
  }

  private Store connect() throws Exception {
    return switch (library) {
      case "client" -> new ClientStore(target);
      case "socket" -> new SocketStore(target);
      case "curator" -> peer("CuratorStore");
      case "jetcd" -> peer("JetcdStore");
      default -> throw new IllegalArgumentException("unknown library " + library);
    };
  }

  /// The sources are in `peers`, because the static analysis of `src` lacks their libraries.
  private Store peer(String name) throws ReflectiveOperationException {
    return Class.forName(Store.class.getPackageName() + "." + name)
        .asSubclass(Store.class)
        .getDeclaredConstructor(Target.class)
        .newInstance(target);
  }

  /// Threads share the client, except for bare sockets and the rivals for a lock.
  private String run(String task, Timing timing, byte[] value) throws Exception {
    boolean shares = !library.equals("socket") && !task.equals("contend");
    List<Store> stores = new ArrayList<>();
    List<String> keys = new ArrayList<>();
    for (int thread = 0; thread < timing.threads(); thread++) {
      stores.add(shares ? shared : connect());
      keys.add("bench/" + task + "-" + value.length + "/" + thread);
    }
    timing.prepare(thread -> stores.get(thread).create(keys.get(thread), value));
    Store first = stores.getFirst();
    String result =
        switch (task) {
          case "put" -> timing.ofWhole(thread -> stores.get(thread).put(keys.get(thread), value));
          case "read" ->
              timing.ofWhole(
                  thread -> atLeast(value.length, stores.get(thread).read(keys.get(thread))));
          case "watch" -> watched(timing, first, keys.getFirst(), value);
          case "list" -> listed(timing, first, value);
          case "lookup" -> timing.ofWhole(_ -> atLeast(1, first.lookUp("bench")));
          case "lock" -> timing.ofWhole(_ -> first.lock("bench/free").end());
          case "contend" -> timing.of(thread -> waitForTurn(stores.get(thread)));
          default -> throw new IllegalArgumentException("unknown task " + task);
        };
    if (!shares) {
      timing.prepare(thread -> stores.get(thread).close());
    }
    return result;
  }

  private static void atLeast(int expected, int got) {
    if (got < expected) {
      throw new IllegalStateException("expected " + expected + ", but got " + got);
    }
  }

  private static long waitForTurn(Store store) throws Exception {
    long start = System.nanoTime();
    Store.Ending held = store.lock("bench/contended");
    long waited = System.nanoTime() - start;
    Thread.sleep(1);
    held.end();
    return waited;
  }

  private String listed(Timing timing, Store store, byte[] value) throws Exception {
    store.create(FOLDER + "/0", value);
    if (store.list(FOLDER) < FOLDER_KEYS) {
      new Timing(FILLERS, false, Duration.ZERO, Duration.ZERO)
          .prepare(thread -> {
            Store own = connect();
            for (int key = thread; key < FOLDER_KEYS; key += FILLERS) {
              own.create(FOLDER + "/" + key, value);
            }
            own.close();
          });
    }
    return timing.ofWhole(_ -> atLeast(FOLDER_KEYS, store.list(FOLDER)));
  }

  private String watched(Timing timing, Store writer, String key, byte[] value) throws Exception {
    BlockingQueue<Seen> seen = new LinkedBlockingQueue<>();
    Store watcher = connect();
    Store.Ending watch =
        watcher.watch(
            key, got -> seen.add(new Seen(ByteBuffer.wrap(got).getLong(), System.nanoTime())));
    var _ = arrival(seen, ByteBuffer.wrap(value).getLong());
    String result =
        timing.of(_ -> {
          long start = System.nanoTime();
          writer.put(key, ByteBuffer.wrap(value.clone()).putLong(start).array());
          return arrival(seen, start) - start;
        });
    watch.end();
    watcher.close();
    return result;
  }

  private static long arrival(BlockingQueue<Seen> seen, long number)
      throws InterruptedException, TimeoutException {
    while (true) {
      Seen next = seen.poll(30, TimeUnit.SECONDS);
      if (next == null) {
        throw new TimeoutException("the watcher missed a write");
      }
      if (next.number() == number) {
        return next.nanos();
      }
    }
  }
}
