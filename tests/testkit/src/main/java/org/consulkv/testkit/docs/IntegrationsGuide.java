package org.consulkv.testkit.docs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The files that docs/guides/integrations.md shows: code blocks whose first line is `# NAME`.
public final class IntegrationsGuide {
  private static final String PAGE = "docs/guides/integrations.md";

  /// Returns the text of a file, without the line that names it.
  public static String file(String name) throws IOException {
    return file(PAGE, name);
  }

  /// The same for another page.
  public static String file(String page, String name) throws IOException {
    Matcher block =
        Pattern.compile("(?s)```\\w+\n# " + Pattern.quote(name) + "\n(.*?)```").matcher(read(page));
    if (!block.find()) {
      throw new AssertionError(page + " has no file " + name);
    }
    return block.group(1);
  }

  /// Returns the rules in the file `NAME-policy.hcl`.
  public static String policy(String name) throws IOException {
    return file(name + "-policy.hcl");
  }

  /// Reads a page by its path in the repository.
  public static String read(String page) throws IOException {
    for (Path root = Path.of("").toAbsolutePath(); root != null; root = root.getParent()) {
      if (Files.exists(root.resolve(page))) {
        return Files.readString(root.resolve(page));
      }
    }
    throw new AssertionError(page + " is not found from the working directory");
  }

  private IntegrationsGuide() {}
}
