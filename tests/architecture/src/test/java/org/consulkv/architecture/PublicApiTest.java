package org.consulkv.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.tdk.signaturetest.Setup;
import com.sun.tdk.signaturetest.SignatureTest;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaType;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileElement;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.FieldTransform;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.attribute.RuntimeVisibleTypeAnnotationsAttribute;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;

/// Compares the API of the Java libraries with the signatures of the last release, using SigTest.
/// `-Dapi.record=true` records them instead (docs/internals/releasing.md).
class PublicApiTest {
  private static final List<String> LIBRARIES =
      List.of("client", "embedded", "grpc", "junit", "spring-boot-starter");

  private static final String SAMPLE =
      """
      package sample;
      public final class Library {
        public Library() {}
        public java.util.List<String> keys(int limit) { return null; }
        public void close() {}
        private @org.jspecify.annotations.Nullable String name;
        public @org.jspecify.annotations.Nullable String name() { return name; }
        public interface Listener { void elected(); }
        public enum Kind { TIMEOUT, DENIED }
        public @interface Settings { int servers() default 1; }
      }
      """;

  /// SigTest logs its arguments in every run. The field keeps the logger and its level alive.
  private static final Logger SIGTEST_LOG = Logger.getLogger("com.sun.tdk.signaturetest");

  @TempDir Path directory;

  @BeforeAll
  static void logOnlyWarnings() {
    SIGTEST_LOG.setLevel(Level.WARNING);
  }

  @ParameterizedTest
  @FieldSource("LIBRARIES")
  void isCompatibleWithTheRelease(String library) throws IOException {
    Path signatures = Repository.module(library).resolve("api.sig");
    String name = packageOf(library);
    String classPath =
        copyForSigTest(LIBRARIES.stream().map(Repository::module).map(Repository::classes).toList())
            + File.pathSeparator
            + System.getProperty("java.class.path");
    if (Boolean.getBoolean("api.record")) {
      record(signatures, name, classPath);
      assertComplete(Files.readString(signatures), name);
    }
    assertThat(signatures).content().contains("CLSS public final " + name + ".");
    assertThat(incompatibilities(signatures, name, classPath)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          public void close() {} | ''                               | close
          public void close      | void close                       | close
          close()                | close() throws Exception         | close
          String name()          | Object name()                    | name
          int limit              | long limit                       | keys
          List<String>           | List<Integer>                    | keys
          void elected();        | void elected(); void revoked();  | revoked
          , DENIED               | ''                               | DENIED
          default 1;             | default 1; String token();       | token
          ' default 1'           | ''                               | servers
          public enum            | enum                             | Kind
          """)
  void reportsAnIncompatibleChange(String before, String after, String member) throws IOException {
    assertThat(change(before, after)).get().asString().contains(member);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          void close() {} | void close() {} public void open() {} public class Added {}
          void elected(); | void elected(); default void revoked() {}
          DENIED          | DENIED, REFUSED
          default 1;      | default 1; String token() default "";
          """)
  void acceptsAnAddition(String before, String after) throws IOException {
    assertThat(change(before, after)).isEmpty();
  }

  /// The exceptions are the registry in which an embedded agent records its metrics, and the
  /// frameworks of the adapters.
  @Test
  void signaturesUseOnlyTheApiAndTheJdk() {
    assertThat(
            ArchitectureTest.CLASSES.stream()
                .filter(PublicApiTest::isApi)
                .flatMap(PublicApiTest::exposedTypes)
                .map(JavaClass::getBaseComponentType)
                .filter(type -> !type.isPrimitive() && !type.getName().matches("javax?\\..*"))
                .filter(
                    type -> !type.getName().equals("io.micrometer.core.instrument.MeterRegistry"))
                .filter(type -> !type.getName().matches("(io\\.grpc|org\\.springframework)\\..*")))
        .isNotEmpty()
        .allMatch(PublicApiTest::isApi);
  }

  /// SigTest records a class without its methods if it cannot parse it, and reports success.
  private static void assertComplete(String signatures, String packageName) {
    for (JavaClass type : ArchitectureTest.CLASSES.getPackage(packageName).getClasses()) {
      if (isApi(type) && !type.isArray()) {
        // Type parameters may follow the name.
        String declaration = "\nCLSS [^\n<]* " + Pattern.quote(type.getName()) + "[<\n]";
        assertThat(signatures).containsPattern(declaration);
        String members = signatures.split(declaration, 2)[1].split("\nCLSS ", 2)[0];
        type.getMethods().stream()
            .filter(PublicApiTest::isVisible)
            .forEach(method -> assertThat(members).contains(" " + method.getName() + "("));
      }
    }
  }

  private static Stream<JavaClass> exposedTypes(JavaClass type) {
    Stream<JavaType> declaration =
        Stream.of(
                type.getSuperclass().stream().toList(),
                type.getInterfaces(),
                type.getTypeParameters())
            .flatMap(types -> types.stream().map(JavaType.class::cast));
    Stream<JavaClass> thrown =
        type.getCodeUnits().stream()
            .filter(PublicApiTest::isVisible)
            .flatMap(code -> code.getExceptionTypes().stream());
    return Stream.of(
            declaration.flatMap(part -> part.getAllInvolvedRawTypes().stream()),
            thrown,
            type.getMembers().stream()
                .filter(PublicApiTest::isVisible)
                .map(JavaMember::getAllInvolvedRawTypes)
                .flatMap(types -> types.stream()))
        .flatMap(types -> types);
  }

  private static boolean isApi(JavaClass type) {
    return LIBRARIES.stream().anyMatch(name -> type.getPackageName().equals(packageOf(name)))
        && isVisible(type)
        && type.getEnclosingClass().map(PublicApiTest::isApi).orElse(true);
  }

  private static String packageOf(String library) {
    return "org.consulkv." + library.replace("-boot-starter", "");
  }

  private static boolean isVisible(HasModifiers element) {
    return element.getModifiers().contains(JavaModifier.PUBLIC)
        || element.getModifiers().contains(JavaModifier.PROTECTED);
  }

  /// Records the sample, replaces a part of its source, and compares the result with the record.
  private Optional<String> change(String before, String after) throws IOException {
    assertThat(SAMPLE).contains(before);
    Path signatures = directory.resolve("api.sig");
    record(signatures, "sample", compile("before", SAMPLE));
    return incompatibilities(signatures, "sample", compile("after", SAMPLE.replace(before, after)));
  }

  private String compile(String name, String source) throws IOException {
    String jspecify =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
            .filter(entry -> entry.contains("jspecify"))
            .collect(Collectors.joining(File.pathSeparator));
    Path classes = Files.createDirectory(directory.resolve(name));
    Path file = Files.writeString(classes.resolve("Library.java"), source);
    ToolProvider javac = ToolProvider.findFirst("javac").orElseThrow();
    String target = classes.toString();
    assertThat(
            javac.run(
                System.out,
                System.err,
                "-proc:none",
                "-cp",
                jspecify,
                "-d",
                target,
                file.toString()))
        .isZero();
    return copyForSigTest(List.of(classes)) + File.pathSeparator + jspecify;
  }

  /// Copies classes without annotations of types, such as `@Nullable`, which SigTest cannot parse.
  private Path copyForSigTest(List<Path> folders) throws IOException {
    ClassTransform strip =
        ClassTransform.dropping(PublicApiTest::isTypeAnnotation)
            .andThen(
                ClassTransform.transformingFields(
                    FieldTransform.dropping(PublicApiTest::isTypeAnnotation)))
            .andThen(
                ClassTransform.transformingMethods(
                    MethodTransform.dropping(PublicApiTest::isTypeAnnotation)));
    ClassFile format = ClassFile.of();
    Path copies = Files.createTempDirectory(directory, "classes");
    for (Path folder : folders) {
      for (Path file : Repository.filesUnder(folder, ".class").toList()) {
        Path copy = copies.resolve(folder.relativize(file));
        Files.createDirectories(Objects.requireNonNull(copy.getParent()));
        Files.write(copy, format.transformClass(format.parse(file), strip));
      }
    }
    return copies;
  }

  private static boolean isTypeAnnotation(ClassFileElement element) {
    return element instanceof RuntimeVisibleTypeAnnotationsAttribute;
  }

  private static void record(Path signatures, String packageName, String classPath) {
    StringWriter report = new StringWriter();
    Setup setup = new Setup();
    setup.run(options(signatures, packageName, classPath), new PrintWriter(report), null);
    assertThat(setup.isPassed()).as("%s%s", report, setup).isTrue();
  }

  /// Returns the report of SigTest if code for the recorded API might not compile or link.
  private static Optional<String> incompatibilities(
      Path signatures, String packageName, String classPath) {
    for (String mode : List.of("src", "bin")) {
      StringWriter report = new StringWriter();
      SignatureTest test = new SignatureTest();
      test.run(
          options(signatures, packageName, classPath, "-Backward", "-Mode", mode),
          new PrintWriter(report),
          null);
      if (!test.isPassed()) {
        return Optional.of(report.toString() + test);
      }
    }
    return Optional.empty();
  }

  private static String[] options(
      Path signatures, String packageName, String classPath, String... more) {
    List<String> options = new ArrayList<>(List.of(more));
    options.addAll(List.of("-Static", "-FileName", signatures.toString()));
    options.addAll(List.of("-PackageWithoutSubpackages", packageName, "-Classpath", classPath));
    // SigTest's own copy of the JDK's signatures, so that the result does not depend on the JDK.
    options.addAll(List.of("-BootCP", "17"));
    return options.toArray(String[]::new);
  }
}
