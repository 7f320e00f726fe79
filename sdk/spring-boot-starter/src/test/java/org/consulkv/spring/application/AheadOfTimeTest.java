package org.consulkv.spring.application;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.consulkv.client.ConsulClient;
import org.consulkv.junit.ConsulTest;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplicationAotProcessor;

/// Builds an application as Spring Boot's build plugins do for AOT, and runs the generated code.
@ConsulTest(exportAddress = true)
@ProcessTier
class AheadOfTimeTest {
  private static final String CLASS_PATH = System.getProperty("java.class.path");
  private static final List<String> PROPERTIES =
      List.of(
          "--spring.application.name=shop",
          "--spring.config.import=consul-kv:",
          "--spring.cloud.consul.enabled=false",
          "--consul-kv.enabled=true",
          "--spring.cloud.refresh.enabled=false",
          "--spring.cloud.loadbalancer.eager-load.clients=shop",
          "--server.address=127.0.0.1",
          "--server.port=0",
          "--server.shutdown=immediate",
          "--consul-kv.registration.drain=0s");

  @TempDir Path folder;

  @Test
  @Timeout(value = 5, unit = TimeUnit.MINUTES)
  void theGeneratedCodeRegistersBalancesAndImports(ConsulClient consul)
      throws IOException, InterruptedException {
    consul.kv().put("config/shop/color", "red");
    Path sources = folder.resolve("sources");
    Path resources = folder.resolve("resources");
    Path classes = folder.resolve("classes");
    String processor = SpringApplicationAotProcessor.class.getName();
    String shop = AheadOfTimeShop.class.getName();
    java(
        CLASS_PATH,
        List.of(processor, shop, sources + "", resources + "", classes + "", "example", "shop"));

    String classPath = String.join(File.pathSeparator, classes + "", resources + "", CLASS_PATH);
    List<String> javac = new ArrayList<>(List.of("-J-XX:TieredStopAtLevel=1", "-proc:none"));
    javac.addAll(List.of("-parameters", "-cp", classPath, "-d", classes.toString()));
    files(sources).forEach(file -> javac.add(file.toString()));
    run("javac", javac);

    java(classPath, List.of("-Dspring.aot.enabled=true", shop));

    StringBuilder hints = new StringBuilder();
    for (Path file : files(resources.resolve("META-INF/native-image"))) {
      hints.append(Files.readString(file));
    }
    for (String type :
        List.of(
            "org.consulkv.spring.ConsulKvProperties$Balancing",
            "org.springframework.http.HttpStatusCode",
            "org.springframework.web.servlet.function.ServerResponse")) {
      assertTrue(hints.indexOf('"' + type + '"') >= 0, "no hint for " + type);
    }
  }

  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(Files::isRegularFile).toList();
    }
  }

  private void java(String classPath, List<String> program)
      throws IOException, InterruptedException {
    List<String> arguments =
        new ArrayList<>(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", classPath));
    arguments.addAll(program);
    arguments.addAll(PROPERTIES);
    arguments.add(
        "--consul-kv.addresses=http://127.0.0.1:" + System.getProperty("spring.cloud.consul.port"));
    run("java", arguments);
  }

  private void run(String tool, List<String> arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(arguments);
    command.add(0, Path.of(System.getProperty("java.home"), "bin", tool).toString());
    Path log = folder.resolve("output.log");
    Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      int status = process.waitFor();
      assertEquals(0, status, Files.readString(log));
    } finally {
      process.destroyForcibly();
    }
  }
}
