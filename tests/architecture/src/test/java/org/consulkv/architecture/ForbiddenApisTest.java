package org.consulkv.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import de.thetaphi.forbiddenapis.Checker;
import de.thetaphi.forbiddenapis.ForbiddenApiException;
import de.thetaphi.forbiddenapis.Logger;
import de.thetaphi.forbiddenapis.ParseException;
import java.io.File;
import java.io.IOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consulkv.testkit.tier.AnalysisTier;
import org.junit.jupiter.api.Test;

@AnalysisTier
class ForbiddenApisTest {
  /// Copies Latin-1 text without an intermediate array; it is listed only because it is deprecated.
  private static final List<String> ALLOWED =
      List.of("java.lang.String#getBytes(int,int,byte[],int)");

  private static final Pattern CALLING_FILE = Pattern.compile("\\((\\w+)\\.java");
  private static final String CLOCK_AND_RANDOMNESS = "clock-and-chance.txt";
  private static final String IO_AND_THREADS = "io-and-threads.txt";

  @Test
  void noModuleUsesForbiddenApis() throws Exception {
    assertThat(violations(Repository.modules(), "anywhere.txt", "jdk-unsafe")).isEmpty();
  }

  /// The other classes measure the heap, and derive no share from it.
  @Test
  void onlyTheMemoryPlanAsksForTheSizeOfTheHeap() throws Exception {
    assertThat(violations(Repository.modules(), "heap-size.txt"))
        .map(CALLING_FILE::matcher)
        .filteredOn(Matcher::find)
        .map(call -> call.group(1))
        .containsOnly("MemoryPlan", "SystemHeap", "StoreCapacity", "ProcessGauges");
  }

  @Test
  void stateUsesNoClockRandomnessInputOutputOrThreads() throws Exception {
    List<Path> state = List.of(Repository.module("state"));

    assertThat(violations(state, CLOCK_AND_RANDOMNESS)).isEmpty();
    assertThat(violations(state, IO_AND_THREADS)).isEmpty();
  }

  @Test
  void theServerUsesClockAndRandomnessThroughPorts() throws Exception {
    assertThat(violations(List.of(Repository.module("server")), CLOCK_AND_RANDOMNESS)).isEmpty();
    assertThat(violations(List.of(Repository.module("extensions/mesh")), CLOCK_AND_RANDOMNESS))
        .isEmpty();
    assertThat(violations(List.of(Repository.module("extensions/login")), CLOCK_AND_RANDOMNESS))
        .isEmpty();
    assertThat(violations(List.of(Repository.module("consul-interop")), CLOCK_AND_RANDOMNESS))
        .noneMatch(line -> line.contains("org.consulkv.interop.snapshot."));
  }

  /// The Java client cannot depend on `base`, so it has one such place of its own.
  @Test
  void filesAreRenamedInOnePlaceOnly() throws Exception {
    List<Path> others =
        Repository.modules().stream().filter(module -> !module.endsWith("base")).toList();
    assertThat(violations(others, "renames.txt"))
        .map(CALLING_FILE::matcher)
        .filteredOn(Matcher::find)
        .map(call -> call.group(1))
        .containsExactly("StateDirectory");
  }

  @Test
  void programsAreStartedWithTheLocaleOfTheUser() throws Exception {
    List<Path> modules = agentAnd("server", "http", "cli");
    assertThat(violations(modules, "processes.txt")).isEmpty();
  }

  @Test
  void agentsStartPoolsAndProgramsInOnePlaceOnly() throws Exception {
    List<Path> modules =
        agentAnd("limits", "rpc", "consensus", "gossip", "server", "http", "dns", "app");
    assertThat(violations(modules, "threads.txt")).isEmpty();
  }

  @Test
  void certificatesAreVerifiedInOnePlaceOnly() throws Exception {
    List<Path> modules = agentAnd("rpc", "server", "http", "cli", "app");
    assertThat(violations(modules, "tls.txt")).isEmpty();
  }

  /// Lookups and ACL rules must agree on which spellings are one name.
  @Test
  void modulesThatHandleNamesDoNotUseTheCaseTablesOfTheJdk() throws Exception {
    List<Path> modules = agentAnd("state", "server", "gossip", "http", "dns");
    assertThat(violations(modules, "case.txt")).isEmpty();
  }

  @Test
  void modulesThatEveryServerLoadsCalculateDurationsWithoutBigDecimal() throws Exception {
    List<Path> modules =
        agentAnd("ports", "limits", "rpc", "consensus", "server", "gossip", "http", "dns");
    assertThat(violations(modules, "durations.txt")).isEmpty();
  }

  /// The modules in `agent/` and `extensions/`, and the named ones.
  private static List<Path> agentAnd(String... names) {
    return Stream.concat(
            Repository.modules().stream()
                .filter(it ->
                    Stream.of("agent", "extensions")
                        .map(Repository.ROOT::resolve)
                        .anyMatch(it::startsWith)),
            Stream.of(names).map(Repository::module))
        .toList();
  }

  private static List<String> violations(List<Path> modules, String list, String... bundled)
      throws IOException, ParseException {
    var found = new ArrayList<String>();
    try (URLClassLoader loader = new URLClassLoader(classPath())) {
      Checker checker =
          new Checker(new ErrorsTo(found), loader, EnumSet.of(Checker.Option.FAIL_ON_VIOLATION));
      for (String signatures : bundled) {
        checker.addBundledSignatures(signatures, "25");
      }
      if (bundled.length > 0) {
        checker.setSignaturesSeverity(ALLOWED, Checker.ViolationSeverity.SUPPRESS);
      }
      checker.parseSignaturesFile(
          ForbiddenApisTest.class.getResourceAsStream("/forbidden/" + list), list);
      // The commands of extensions follow the rules of the module `cli`.
      boolean withCommands = modules.contains(Repository.module("api/cli"));
      for (Path module : modules) {
        List<File> classes =
            Repository.filesUnder(Repository.classes(module), ".class")
                .filter(
                    file -> withCommands || !file.endsWith(Path.of("cli", file.toFile().getName())))
                .map(Path::toFile)
                .toList();
        checker.addClassesToCheck(classes);
      }
      checker.run();
    } catch (ForbiddenApiException e) {
      found.add(e.getMessage());
    }
    return found;
  }

  /// The classes of all modules and all libraries of the distribution, so that inherited methods
  /// are found.
  private static URL[] classPath() throws MalformedURLException {
    Path libraries = Repository.module("app").resolve("target/dist/lib");
    List<Path> entries =
        Stream.concat(
                Repository.modules().stream().map(Repository::classes),
                libraries.toFile().isDirectory()
                    ? Repository.filesUnder(libraries, ".jar")
                    : Stream.empty())
            .toList();
    var urls = new URL[entries.size()];
    for (int i = 0; i < urls.length; i++) {
      urls[i] = entries.get(i).toUri().toURL();
    }
    return urls;
  }

  private record ErrorsTo(List<String> found) implements Logger {
    @Override
    public void error(String message) {
      found.add(message);
    }

    @Override
    public void warn(String message) {}

    @Override
    public void info(String message) {}

    @Override
    public void debug(String message) {}
  }
}
