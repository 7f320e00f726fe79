package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonReader;
import org.junit.jupiter.api.Test;

/// Keeps the bill of materials of the web interface equal to the libraries that the build copies.
class BillOfMaterialsTest {
  private static final Pattern NPM_PACKAGE =
      Pattern.compile(
          "<groupId>org.(?:webjars.npm|mvnpm)(.*)<.*\\s+<artifactId>(.+)<.*\\s+<version>(.+)<");

  @Test
  void listsEveryLibraryOfTheWebInterfaceByItsNpmName() throws Exception {
    List<String> packages =
        NPM_PACKAGE
            .matcher(Files.readString(Path.of("../api/ui/pom.xml")))
            .results()
            .map(jar ->
                jar.group(1).replaceFirst(".at.(.+)", "@$1/") + jar.group(2) + "@" + jar.group(3))
            .toList();
    Object bill = JsonReader.read(Files.readAllBytes(Path.of("src/dist/share/sbom-ui.cdx.json")));
    List<JsonObject> components =
        bill instanceof JsonObject object ? object.objects("components") : List.of();

    assertThat(components)
        .isNotEmpty()
        .map(component -> component.text("name") + "@" + component.text("version"))
        .isEqualTo(packages);
    assertThat(components)
        .map(component -> component.text("purl"))
        .isEqualTo(
            packages.stream().map(name -> "pkg:npm/" + name.replaceFirst("^@", "%40")).toList());
  }
}
