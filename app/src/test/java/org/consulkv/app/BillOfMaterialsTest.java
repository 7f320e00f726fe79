package org.consulkv.app;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonReader;
import org.junit.jupiter.api.Test;

/// Keeps the bill of materials of the web interface equal to the libraries that the build copies.
class BillOfMaterialsTest {
  private static final Pattern COPIED_PACKAGE = Pattern.compile("(?m)^copy (\\S+)");

  @Test
  void listsEveryLibraryOfTheWebInterfaceByItsNpmName() throws Exception {
    JsonObject locked = read("../api/ui/package-lock.json").object("packages");
    List<String> packages =
        COPIED_PACKAGE
            .matcher(Files.readString(Path.of("../api/ui/src/build/copy-libraries")))
            .results()
            .map(copy -> copy.group(1))
            .map(name -> name + "@" + locked.object("node_modules/" + name).text("version"))
            .toList();
    List<JsonObject> components = read("src/dist/share/sbom-ui.cdx.json").objects("components");

    assertThat(components)
        .isNotEmpty()
        .map(component -> component.text("name") + "@" + component.text("version"))
        .isEqualTo(packages);
    assertThat(components)
        .map(component -> component.text("purl"))
        .isEqualTo(
            packages.stream().map(name -> "pkg:npm/" + name.replaceFirst("^@", "%40")).toList());
  }

  private static JsonObject read(String file) throws IOException {
    return (JsonObject) requireNonNull(JsonReader.read(Files.readAllBytes(Path.of(file))));
  }
}
