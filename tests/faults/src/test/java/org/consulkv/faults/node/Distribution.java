package org.consulkv.faults.node;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.consulkv.testkit.machine.RealConsul;

/// An unpacked distribution.
///
/// @param executable its program `consul`
/// @param environment variables for its program
/// @param isConsul whether it is HashiCorp Consul
public record Distribution(Path executable, Map<String, String> environment, boolean isConsul) {
  public Distribution {
    environment = Map.copyOf(environment);
  }

  /// The distribution under test, built by `mvn package`. The system property `consul.dist` names
  /// its directory.
  public static Distribution current() {
    Path folder = Path.of(System.getProperty("consul.dist", "../../app/target/dist"));
    return in(folder.toAbsolutePath().normalize());
  }

  /// HashiCorp Consul.
  static Distribution consul() {
    return new Distribution(Path.of(RealConsul.executable()), Map.of(), true);
  }

  private static Distribution in(Path folder) {
    return new Distribution(folder.resolve("bin/consul"), Map.of(), false);
  }

  /// Release 1.0.0, which the first call on a machine builds from its commit. Sources without that
  /// commit in their history are themselves that release, unless their version is later.
  public static Distribution firstRelease() {
    String folder =
        Shell.run(List.of("../releases/build-first")).lines().reduce("", (_, last) -> last);
    if (folder.isEmpty()) {
      System.out.println("the history has no commit that sets 1.0.0: the sources are that release");
      return current();
    }
    System.out.println("release 1.0.0 is " + folder);
    return in(Path.of(folder));
  }

  /// The program `consul`.
  Path program() {
    if (!Files.isExecutable(executable)) {
      throw new AssertionError("there is no " + executable + ": run `mvn package` first");
    }
    return executable;
  }
}
