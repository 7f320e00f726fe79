package org.consulkv.faults.node;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.instruction.ConstantInstruction;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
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

  /// The release from which the current build is upgraded. The system property
  /// `consul.previous.dist` names its directory.
  public static Distribution previous() {
    String folder =
        Objects.requireNonNull(
            System.getProperty("consul.previous.dist"), "run this test with: tests/run upgrade");
    return in(Path.of(folder).toAbsolutePath());
  }

  /// The current build, except that the intervals of anti-entropy of ten seconds or more last
  /// hours. So no periodic full sync repairs a change that an agent has failed to report.
  ///
  /// @param scratch receives the changed class, which precedes the jars on the class path
  public static Distribution withRareFullSyncs(Path scratch) {
    var changed = new AtomicBoolean();
    Distribution distribution =
        withChangedClass(
            scratch.resolve("rare-full-syncs"),
            "org/consulkv/registry/sync/SyncIntervals.class",
            ClassTransform.transformingMethodBodies(
                method -> method.methodName().equalsString("<clinit>"),
                (code, element) -> {
                  if (element instanceof ConstantInstruction constant
                      && constant.constantValue() instanceof Long seconds
                      && seconds >= 10) {
                    code.loadConstant(seconds * 1_000);
                    changed.set(true);
                  } else {
                    code.with(element);
                  }
                }));
    if (!changed.get()) {
      throw new AssertionError("SyncIntervals has no constant of ten seconds or more");
    }
    return distribution;
  }

  private static Distribution withChangedClass(Path classes, String name, ClassTransform change) {
    Path executable = current().program();
    Path jar = executable.resolveSibling("../lib/consul.jar").normalize();
    try (var jars = new URLClassLoader(new URL[] {jar.toUri().toURL()}, null);
        InputStream original = Objects.requireNonNull(jars.getResourceAsStream(name), name)) {
      ClassFile format = ClassFile.of();
      Files.createDirectories(classes.resolve(name).getParent());
      Files.write(
          classes.resolve(name),
          format.transformClass(format.parse(original.readAllBytes()), change));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    // The start-up caches contain the original class.
    return new Distribution(
        executable, Map.of("CONSUL_LIB", classes + ":" + jar, "CONSUL_AOT", "-Xshare:auto"), false);
  }

  /// The program `consul`.
  public Path program() {
    if (!Files.isExecutable(executable)) {
      throw new AssertionError("there is no " + executable + ": run `mvn package` first");
    }
    return executable;
  }
}
