package org.consulkv.runtime.secure;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.base.file.DurableFiles;
import org.consulkv.base.file.TextFiles;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.security.SecureConfig;
import org.consulkv.environment.directory.MirroredFile;
import org.consulkv.hcl.JsonSyntaxParser;
import org.consulkv.hcl.SyntaxException;
import org.consulkv.hcl.SyntaxNode;
import org.consulkv.pki.CertificateRequest;
import org.consulkv.pki.Issuer;
import org.consulkv.routing.tls.ServerNames;
import org.consulkv.routing.tls.TlsFiles;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.PrettyPrinter;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.DefaultPrettyPrinter;

/// The directory `secure` in the data directory, and the join files: JSON objects with the names
/// and contents of the files that another agent needs. Only the owner can read them.
record SecureFiles(Path directory) {
  static final String CA = "ca.pem";
  static final String CA_KEY = "ca-key.pem";
  static final String GOSSIP_KEY = "gossip.key";
  static final String AGENT_TOKEN = "agent.token";
  static final String SERVER_TOKEN = "server.token";
  static final String MANAGEMENT_TOKEN = "management.token";
  static final String CERTIFICATE = "server.pem";
  static final String KEY = "server-key.pem";
  static final String JOIN_SERVER = "join-server.json";
  static final String JOIN_CLIENT = "join-client.json";
  static final String CLI = "cli.env";

  /// The additional names of the last certificate that had any, and that certificate. Without this
  /// file, names that were removed from the configuration would look like those of a certificate
  /// that the operator has installed.
  private static final String NAMES = "server.names";

  /// Settings of the cluster. Written last, so its presence means that the directory is complete.
  static final String CLUSTER = "cluster.hcl";

  private static final List<String> OF_CLIENTS = List.of(CA, GOSSIP_KEY, AGENT_TOKEN, CLUSTER);
  private static final List<String> OF_SERVERS =
      List.of(CA, CA_KEY, GOSSIP_KEY, AGENT_TOKEN, SERVER_TOKEN, MANAGEMENT_TOKEN, CLUSTER);

  /// The other files are derived from these at every start.
  private static final List<String> MIRRORED =
      List.of(
          CA,
          CA_KEY,
          GOSSIP_KEY,
          AGENT_TOKEN,
          SERVER_TOKEN,
          MANAGEMENT_TOKEN,
          CERTIFICATE,
          KEY,
          CLUSTER);

  private static final Duration LIFE = Duration.ofDays(3650);
  private static final int GOSSIP_KEY_BYTES = 32;
  private static final int MAX_JOIN_FILE_BYTES = 1 << 20;

  static SecureFiles in(Path dataDirectory) {
    return new SecureFiles(dataDirectory.toAbsolutePath().normalize().resolve("secure"));
  }

  Path path(String name) {
    return directory.resolve(name);
  }

  /// An error of the disk does not count as a missing file.
  boolean has(String name) {
    return Files.isDirectory(directory) && !Files.notExists(path(name));
  }

  /// Updates the copies of the files.
  void mirror(Executor logging) throws IOException {
    for (String name : MIRRORED) {
      var _ = MirroredFile.secret(path(name)).loggingOn(logging).read(text -> text);
    }
  }

  /// Restores damaged files from their copies.
  void repair(Executor logging) throws IOException {
    for (String name : MIRRORED) {
      Optional<String> intact = MirroredFile.secret(path(name)).loggingOn(logging).repair();
      // TLS reads these files by their names, so a repair only in memory is not enough.
      if (intact.isPresent() && !contains(name, intact.get())) {
        throw new IOException(path(name) + " is corrupt, and cannot be restored from its copy");
      }
    }
  }

  private boolean contains(String name, String text) {
    try {
      return Files.readString(path(name)).equals(text);
    } catch (IOException _) {
      return false; // missing or damaged
    }
  }

  /// @throws IOException also if the file is empty
  String read(String name) throws IOException {
    String content = TextFiles.read(path(name)).strip();
    if (content.isEmpty()) {
      throw new IOException(path(name) + " is empty");
    }
    return content;
  }

  /// The agent token. Without [#SERVER_TOKEN], servers share that of the client agents.
  String agentToken(boolean server) throws IOException {
    return read(server && has(SERVER_TOKEN) ? SERVER_TOKEN : AGENT_TOKEN);
  }

  /// Leaves a file with the same content untouched, so a restart works on a full disk.
  void write(String name, String content) throws IOException {
    String text = content.strip() + "\n";
    if (!contains(name, text)) {
      DurableFiles.writeSecret(path(name), text);
    }
  }

  /// Creates the secrets of a new cluster for its first server.
  void create(String clusterSettings) throws IOException, GeneralSecurityException {
    for (Map.Entry<String, String> secret : newSecrets().entrySet()) {
      write(secret.getKey(), secret.getValue());
    }
    write(CLUSTER, clusterSettings);
  }

  /// Creates the join files of a new cluster, and the files that its operator needs.
  List<Path> createJoinFiles(String clusterSettings) throws IOException, GeneralSecurityException {
    List<Path> created =
        Stream.of(JOIN_SERVER, JOIN_CLIENT, MANAGEMENT_TOKEN, CA).map(this::path).toList();
    for (Path file : created) {
      if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
        throw new IOException(file + " already exists");
      }
    }
    Map<String, String> secrets = newSecrets();
    secrets.put(CLUSTER, clusterSettings);
    write(JOIN_SERVER, joinFile(true, secrets));
    write(JOIN_CLIENT, joinFile(false, secrets));
    for (String name : List.of(MANAGEMENT_TOKEN, CA)) {
      write(name, Objects.requireNonNull(secrets.get(name)));
    }
    return created;
  }

  private static Map<String, String> newSecrets() throws GeneralSecurityException {
    Map<String, String> secrets = new HashMap<>();
    KeyPair keys = Issuer.newKeys();
    String name = "Consul Agent CA " + UUID.randomUUID();
    secrets.put(
        CA,
        Issuer.of(name, keys)
            .sign(
                CertificateRequest.ofAuthority(name, LIFE),
                keys.getPublic(),
                InstantSource.system()));
    secrets.put(CA_KEY, Issuer.pem(keys.getPrivate()));
    byte[] gossipKey = new byte[GOSSIP_KEY_BYTES];
    new SecureRandom().nextBytes(gossipKey);
    secrets.put(GOSSIP_KEY, Base64.getEncoder().encodeToString(gossipKey));
    secrets.put(AGENT_TOKEN, UUID.randomUUID().toString());
    secrets.put(SERVER_TOKEN, UUID.randomUUID().toString());
    secrets.put(MANAGEMENT_TOKEN, UUID.randomUUID().toString());
    return secrets;
  }

  /// Creates this server's certificate if it is missing, or if the configuration has other
  /// additional names than when it was created. A lifetime shorter than the authority's would
  /// protect nothing, because the authority's key is in the same directory.
  ///
  /// For other names the key stays, so that a crash cannot leave a key without its certificate.
  void certify(AgentConfig config) throws IOException, GeneralSecurityException {
    SecureConfig secure = config.secure();
    String additional =
        Stream.concat(
                secure.dnsNames().stream().map(name -> "DNS:" + name + "\n"),
                secure.addresses().stream().map(address -> "IP:" + address + "\n"))
            .distinct()
            .sorted()
            .collect(Collectors.joining());
    boolean exists = has(CERTIFICATE);
    if (exists && (additional.isEmpty() ? !has(NAMES) : contains(NAMES, namesFile(additional)))) {
      return;
    }
    TlsFiles.requireMatchingKey(path(CA), path(CA_KEY));
    PublicKey key = exists ? Issuer.parse(read(CERTIFICATE)).getPublicKey() : createKey();
    String name = ServerNames.of(config.node()).toString();
    List<String> names = union(List.of(name, "localhost"), secure.dnsNames());
    List<String> addresses =
        union(List.of("127.0.0.1", "::1", config.addresses().advertise()), secure.addresses());
    String certificate =
        Issuer.read(path(CA), path(CA_KEY))
            .sign(
                CertificateRequest.ofAgent(name, names, addresses, LIFE),
                key,
                InstantSource.system());
    if (additional.isEmpty()) {
      write(CERTIFICATE, certificate);
      DurableFiles.delete(path(NAMES));
    } else {
      write(NAMES, additional + certificate);
      write(CERTIFICATE, certificate);
    }
  }

  /// The contents of [#NAMES] if the present certificate was created with these names.
  private String namesFile(String additionalNames) throws IOException {
    return additionalNames + read(CERTIFICATE) + "\n";
  }

  private PublicKey createKey() throws IOException, GeneralSecurityException {
    KeyPair keys = Issuer.newKeys();
    write(KEY, Issuer.pem(keys.getPrivate()));
    return keys.getPublic();
  }

  private static List<String> union(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).distinct().toList();
  }

  /// Writes the join file for servers or for client agents.
  void writeJoinFile(boolean server, String clusterSettings) throws IOException {
    Map<String, String> contents = new HashMap<>();
    for (String name : server ? OF_SERVERS : OF_CLIENTS) {
      if (has(name)) {
        contents.put(name, name.equals(CLUSTER) ? clusterSettings : read(name));
      }
    }
    write(server ? JOIN_SERVER : JOIN_CLIENT, joinFile(server, contents));
  }

  /// Encodes those of the files that an agent with this role may have.
  private static String joinFile(boolean server, Map<String, String> contents) {
    StringWriter text = new StringWriter();
    var indented =
        new ObjectWriteContext.Base() {
          @Override
          public PrettyPrinter getPrettyPrinter() {
            return new DefaultPrettyPrinter();
          }
        };
    try (JsonGenerator json = new JsonFactory().createGenerator(indented, text)) {
      json.writeStartObject();
      for (String name : server ? OF_SERVERS : OF_CLIENTS) {
        if (contents.containsKey(name)) {
          json.writeStringProperty(name, contents.get(name));
        }
      }
      json.writeEndObject();
    }
    return text.toString();
  }

  /// Copies the contents of a join file. Writes nothing if it is incomplete or for the other role.
  void importJoinFile(Path file, boolean server) throws IOException {
    Map<String, String> contents = parse(file);
    for (String name : OF_CLIENTS) {
      if (!contents.containsKey(name)) {
        throw new IOException(file + " is not a join file: " + name + " is missing");
      }
    }
    if (contents.containsKey(CA_KEY) != server) {
      throw new IOException(
          file
              + (server
                  ? " is for client agents; a server needs " + JOIN_SERVER
                  : " is for servers; add -server, or use " + JOIN_CLIENT));
    }
    for (String name : server ? OF_SERVERS : OF_CLIENTS) {
      String content = contents.get(name);
      if (content != null) {
        write(name, content);
      }
    }
  }

  private static Map<String, String> parse(Path file) throws IOException {
    Map<String, String> contents = new HashMap<>();
    try (InputStream in = Files.newInputStream(file)) {
      String text = TextFiles.decode(in.readNBytes(MAX_JOIN_FILE_BYTES), file.toString());
      for (SyntaxNode.Field field : JsonSyntaxParser.parse(text).entries()) {
        if (field.value() instanceof SyntaxNode.Text(var content, _) && !content.isBlank()) {
          contents.put(field.name(), content);
        }
      }
    } catch (SyntaxException _) { // its message may quote a secret
      throw new IOException(file + " is not a join file: malformed JSON");
    }
    return contents;
  }
}
