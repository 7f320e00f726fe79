package org.consulkv.interop.snapshot;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.collection.HashTables;
import org.consulkv.base.msgpack.MalformedException;
import org.consulkv.base.msgpack.MsgMap;
import org.consulkv.base.text.FoldedName;
import org.consulkv.interop.support.ConsulFeature;
import org.consulkv.pki.KeyEncryption;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.state.Snapshot;
import org.consulkv.state.StateImage;
import org.consulkv.state.Table;
import org.consulkv.state.acl.AclTables;
import org.consulkv.state.acl.AuthMethod;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.autopilot.AutopilotTable;
import org.consulkv.state.ca.CaTable;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.CheckHistory;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigTable;
import org.consulkv.state.connect.ServiceCaTable;
import org.consulkv.state.coordinate.CoordinateTable;
import org.consulkv.state.coordinate.NodeCoordinate;
import org.consulkv.state.kv.FenceOffset;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.query.PreparedQuery;
import org.consulkv.state.query.QueryTable;
import org.consulkv.state.session.Session;
import org.consulkv.state.session.SessionId;
import org.consulkv.state.session.SessionTable;
import org.consulkv.state.store.Store;
import org.consulkv.state.store.Tables;

/// Converts the `state.bin` of Consul to a state image, in one pass and without keeping the rows in
/// memory.
///
/// Unknown records and fields are reported. If an omission may restrict access, the file is refused
/// unless the request has `force`, because scripts do not read reports.
///
/// Threading: confined to one thread.
public final class ConsulImport {
  /// The new state continues this far above the index of the snapshot. The old cluster usually
  /// keeps running after the snapshot, and clients then send its later indexes to the new one.
  public static final long INDEX_GAP = FenceOffset.GAP;

  private static final OutputStream DISCARD = OutputStream.nullOutputStream();
  private static final List<Table<?>> ACL_TABLES =
      List.of(
          AclTables.TOKENS,
          AclTables.POLICIES,
          AclTables.ROLES,
          AclTables.AUTH_METHODS,
          AclTables.BINDING_RULES,
          AclTables.BOOTSTRAP);

  /// The cluster that gets the state.
  ///
  /// @param state its present state
  /// @param following whether it runs beside the old cluster instead of replacing it. Then sessions
  ///   and the membership of the old cluster are omitted.
  /// @param members names of the nodes that keep their present catalog entries, folded
  /// @param encryption for the key of the certificate authority
  public record Target(
      Snapshot state, boolean following, Set<String> members, KeyEncryption encryption) {
    public Target {
      members = HashTables.copyOf(members);
    }

    public static Target replacing(Snapshot state, KeyEncryption encryption) {
      return new Target(state, false, Set.of(), encryption);
    }
  }

  /// Receives each record of a file.
  public interface RecordVisitor {
    /// @param key the key of an entry of the key-value store; otherwise empty
    void record(String type, String key, long bytes);
  }

  private final RecordReader records;
  private final Target target;
  private final boolean previewing;
  private final long lastIndex;
  private final long newIndex;
  private final StateImage.Writer out;
  private final ConversionReport report = new ConversionReport();
  private final ImportedNames names = new ImportedNames(report);
  private final AuthorityRecords authority = new AuthorityRecords();
  private final Map<String, Long> indexes = new HashMap<>();
  private final Set<String> nodes = new HashSet<>();
  private final Set<String> services = new TreeSet<>(FoldedName.ORDER);
  private final Map<SessionId, Session.Behavior> sessions = new HashMap<>();
  private final Set<SessionId> refusedSessions = new HashSet<>();
  private final Map<String, ConfigEntry> intentions = new TreeMap<>();
  private final Set<Table<?>> filled = new HashSet<>();

  private ConsulImport(RecordReader records, Target target, OutputStream image) throws IOException {
    this.records = records;
    this.target = target;
    previewing = image.equals(DISCARD);
    RecordFields header = RecordFields.of(records.value());
    if (!header.has("LastIndex")) {
      throw header.invalid("LastIndex", "is missing");
    }
    lastIndex = header.index("LastIndex");
    newIndex = Math.max(lastIndex + INDEX_GAP, target.state().index() + 1);
    out = StateImage.Writer.converting(image, target.state().version(), newIndex, lastIndex);
  }

  /// Whether a `state.bin` with this first byte is Consul's, which starts with a MessagePack map.
  public static boolean recognizes(int firstByte) {
    return (firstByte & ~0x0f) == 0x80;
  }

  /// @throws IOException if the file is invalid; the message names the record
  public static ConversionReport convert(InputStream state, Target target, OutputStream image)
      throws IOException {
    var records = new RecordReader(state);
    try {
      var conversion = new ConsulImport(records, target, image);
      while (records.next()) {
        conversion.add();
        conversion.addPlainKeys();
      }
      conversion.finish();
      return conversion.report;
    } catch (IllegalArgumentException | MalformedException e) {
      throw records.invalid(String.valueOf(e.getMessage()));
    }
  }

  /// Reports what a restore of the file would include.
  public static ConversionReport preview(InputStream state) throws IOException {
    return convert(state, Target.replacing(new Store().snapshot(), KeyEncryption.NONE), DISCARD);
  }

  /// Lists the records of a file without converting them.
  public static void scan(InputStream state, RecordVisitor visitor) throws IOException {
    var records = new RecordReader(state);
    while (records.next()) {
      String key =
          records.type() == RecordType.KEY.number
                  && records.value() instanceof MsgMap entry
                  && entry.entries().get("Key") instanceof Bytes name
              ? name.toUtf8()
              : "";
      visitor.record(RecordType.label(records.type()), key, records.bytes());
    }
  }

  /// Passes on the keys and sessions of a file, except those of other namespaces and partitions.
  public static void scanKeys(InputStream state, Consumer<Object> visitor) throws IOException {
    var records = new RecordReader(state);
    try {
      while (records.next()) {
        boolean isKey = records.type() == RecordType.KEY.number;
        if (isKey || records.type() == RecordType.SESSION.number) {
          RecordFields in = RecordFields.of(records.value());
          if (in.otherScope().isEmpty()) {
            visitor.accept(isKey ? StoreRecords.key(in) : StoreRecords.session(in));
          }
        }
      }
    } catch (IllegalArgumentException e) {
      throw records.invalid(String.valueOf(e.getMessage()));
    }
  }

  private interface Converter {
    void convert(RecordFields in) throws IOException;
  }

  private void add() throws IOException, MalformedException {
    switch (RecordType.of(records.type())) {
      case REGISTER -> read(this::registration);
      case KEY -> read(in -> key(StoreRecords.key(in)));
      case TOMBSTONE ->
          read(in ->
              out.row(
                  KvTable.TOMBSTONES,
                  new KvTable.Tombstone(new Key(in.bytes("Key")), in.modifyIndex())));
      case SESSION -> read(in -> session(StoreRecords.session(in)));
      case COORDINATES -> coordinates();
      case QUERY -> read(in -> query(StoreRecords.query(in)));
      case AUTOPILOT ->
          read(in ->
              include("autopilot configuration", AutopilotTable.TABLE, StoreRecords.autopilot(in)));
      case TOKEN -> read(this::token);
      case POLICY -> read(in -> policy(AclRecords.policy(in)));
      case ROLE -> read(in -> include("roles", AclTables.ROLES, AclRecords.role(in)));
      case AUTH_METHOD -> read(in -> authMethod(AclRecords.authMethod(in)));
      case BINDING_RULE ->
          read(in -> include("binding rules", AclTables.BINDING_RULES, AclRecords.bindingRule(in)));
      case CONFIG_ENTRY -> configEntry(ConfigRecords.entry(records.value()));
      case INTENTION ->
          read(in -> {
            ConfigEntry entry = ConfigRecords.intention(in);
            names.add(entry);
            intentions.merge(
                FoldedName.fold(entry.data().text("Namespace") + "/" + entry.name()),
                entry,
                ConfigRecords::merge);
          });
      case INDEX -> read(in -> raise(in.text("Key"), in.index("Value")));
      case CA_ROOT -> read(authority::root);
      case CA_PROVIDER -> read(authority::key);
      case CA_CONFIG -> read(authority::configuration);
      case FEDERATION ->
          report.omit("federation states", "federation through mesh gateways is not supported");
      case CHUNKS, METADATA -> {} // Consul's own bookkeeping.
      case UNKNOWN -> report.omit("records of type " + records.type(), "the type is not supported");
    }
  }

  private void addPlainKeys() throws IOException {
    long count = 0;
    for (KvEntry entry = records.nextPlainKey(newIndex);
        entry != null;
        entry = records.nextPlainKey(newIndex)) {
      if (!previewing) {
        out.row(KvTable.TABLE, entry);
      }
      count++;
    }
    if (count > 0) {
      filled.add(KvTable.TABLE);
      report.include("keys", count);
    }
  }

  private void read(Converter converter) throws IOException {
    RecordFields in = RecordFields.of(records.value());
    String type = RecordType.label(records.type());
    Optional<String> scope = in.otherScope();
    if (scope.isPresent()) {
      report.use(ConsulFeature.OTHER_SCOPE, "", scope.get());
      report.omit(type + " records", "namespaces, partitions and peers are not supported");
      return;
    }
    if (in.modifyIndex() > newIndex) {
      throw in.invalid("ModifyIndex", "is greater than the index of the snapshot");
    }
    converter.convert(in);
    BiConsumer<String, String> omit =
        RecordType.of(records.type()).controlsAccess() ? report::omitProtection : report::omit;
    in.forEachUnread(
        field -> omit.accept("values of " + type + "." + field, "the field is not supported"));
  }

  private <T> void include(String what, Table<T> table, T row) throws IOException {
    out.row(table, row);
    filled.add(table);
    report.include(what, 1);
  }

  private void raise(String name, long index) {
    indexes.merge(FoldedName.fold(name), Math.min(index, newIndex), Math::max);
  }

  private void registration(RecordFields in) throws IOException {
    Node node = CatalogRecords.node(in);
    Service service =
        in.has("Service") ? CatalogRecords.service(node.name(), in.object("Service")) : null;
    Check check = in.has("Check") ? CatalogRecords.check(in.object("Check")) : null;
    if (isMember(node.name())) {
      report.omit("registrations of agents of the new cluster", "they register themselves");
      return;
    }
    if (!names.admit("nodes", node)) {
      return;
    }
    if (nodes.add(FoldedName.fold(node.name()))) {
      // Older releases do not save the indexes of nodes.
      include(
          "nodes",
          CatalogTables.NODES,
          node.modifyIndex() == 0 ? node.withIndexes(lastIndex, lastIndex) : node);
    }
    if (service != null) {
      CatalogRecords.reportFeatures(service, in, report);
      service(service);
    }
    if (check != null) {
      if (!FoldedName.same(check.node(), node.name())) {
        throw in.invalid("Check.Node", "names another node");
      }
      check(check);
    }
  }

  private boolean isMember(String node) {
    return target.members().contains(FoldedName.fold(node));
  }

  private void service(Service service) throws IOException {
    if (target.following() && service.id().equals("consul")) {
      report.omit("instances of the service consul", "they are the servers of the old cluster");
    } else if (names.admit("services", service)) {
      services.add(service.name());
      include("services", CatalogTables.SERVICES, service);
    }
  }

  /// The leader would mark a node with `serfHealth` as failed, because its agent is in another
  /// pool.
  private void check(Check check) throws IOException {
    if (target.following()
        && check.id().equals(Check.SERF_HEALTH)
        && check.status().equals(Check.PASSING)) {
      report.omit(
          "passing serfHealth checks",
          "their nodes are external until their agents join the new cluster");
    } else if (names.admit("checks", check)) {
      include("checks", CatalogTables.CHECKS, check);
      out.row(CheckHistory.TABLE, CheckHistory.undated(check));
    }
  }

  private void coordinates() throws IOException, MalformedException {
    if (!(records.value() instanceof List<?> batch)) {
      throw new MalformedException("expected a list");
    }
    for (Object value : batch) {
      NodeCoordinate row = CatalogRecords.coordinate(RecordFields.of(value), lastIndex);
      if (nodes.contains(FoldedName.fold(row.node())) && row.coordinate().isValid()) {
        include("coordinates", CoordinateTable.TABLE, row);
      } else {
        report.omit("coordinates", "they are invalid, or their node is not imported");
      }
    }
  }

  private void session(Session session) throws IOException {
    sessions.put(session.id(), session.behavior());
    if (!names.admit("sessions", session)) {
      refusedSessions.add(session.id());
      return;
    }
    if (target.following()) {
      report.omit("sessions", "they are renewed in the old cluster; clients must create new ones");
    } else {
      include("sessions", SessionTable.TABLE, session);
    }
  }

  private boolean isImported(SessionId session) {
    return !target.following()
        && sessions.containsKey(session)
        && !refusedSessions.contains(session);
  }

  /// A lock whose session is omitted ends as if the session had been destroyed.
  private void key(KvEntry entry) throws IOException {
    if (entry.key().encoded().isEmpty()) {
      throw new IllegalArgumentException("field Key is empty");
    }
    if (entry.holder() == null || isImported(entry.holder())) {
      include("keys", KvTable.TABLE, entry);
      return;
    }
    raise(KvTable.TABLE.name(), newIndex);
    if (sessions.get(entry.holder()) == Session.Behavior.DELETE) {
      report.omit("locked keys", "they are deleted with their session");
      out.row(KvTable.TOMBSTONES, new KvTable.Tombstone(entry.key(), newIndex));
    } else {
      report.omit("locks", "their session is not imported; clients must acquire them again");
      include(
          "keys",
          KvTable.TABLE,
          new KvEntry(
              entry.key(),
              entry.value(),
              entry.flags(),
              entry.lockIndex(),
              null,
              entry.createIndex(),
              newIndex));
    }
  }

  private void query(PreparedQuery query) throws IOException {
    if (!query.session().isEmpty()
        && SessionId.parse(query.session()).filter(this::isImported).isEmpty()) {
      report.omit("prepared queries", "they are deleted with their session");
      raise(QueryTable.TABLE.name(), newIndex);
    } else if (names.admit("prepared queries", query)) {
      include("prepared queries", QueryTable.TABLE, query);
    }
  }

  private void token(RecordFields in) throws IOException {
    if (in.text("AccessorID").isEmpty()) {
      in.ignore("SecretID", "Description", "Type", "Rules", "Hash", "CreateTime", "CreateIndex");
      report.omit("legacy tokens without an accessor id", "let Consul upgrade them first");
    } else {
      include("tokens", AclTables.TOKENS, AclRecords.token(in));
    }
  }

  /// A policy with invalid rules is kept: without its `deny` rules, tokens could do more than
  /// before.
  private void policy(Policy policy) throws IOException {
    include("policies", AclTables.POLICIES, policy);
    AclRecords.reportIneffectiveRules(policy, report, names);
  }

  private void authMethod(AuthMethod method) throws IOException {
    include("auth methods", AclTables.AUTH_METHODS, method);
    if (!AuthMethod.TYPES.contains(method.type())) {
      report.omit(
          "login with auth method " + method.name(),
          "its type " + method.type() + " is not supported");
    }
  }

  private void configEntry(ConfigEntry entry) throws IOException {
    ConfigRecords.reportFeature(entry, report);
    try {
      ConfigEntry normalized = ConfigRecords.normalize(entry);
      if (names.admit("configuration entries", normalized)) {
        include("configuration entries", ConfigTable.TABLE, normalized);
      }
    } catch (ApiException e) {
      // An unknown kind or setting may restrict access, too.
      report.omitProtection(
          "configuration entry " + entry.kind() + "/" + entry.name(),
          String.valueOf(e.getMessage()));
    }
    raise(ConfigTable.TABLE.name(), entry.modifyIndex());
  }

  private void finish() throws IOException {
    for (ConfigEntry entry : intentions.values()) {
      configEntry(entry);
    }
    names.finish();
    if (target.following()) {
      keepMembers();
    }
    writeIndexes();
    boolean hasAuthority = authority.writeTo(out, target, newIndex, report);
    for (Table<?> table : Tables.SCHEMA.tables()) {
      // Without tokens, a cluster with access control is unusable, and any caller could bootstrap
      // it.
      boolean keep =
          table == CaTable.TABLE
              || (table == ServiceCaTable.TABLE && !hasAuthority)
              || (ACL_TABLES.contains(table) && !filled.contains(AclTables.TOKENS))
              || (table == AutopilotTable.TABLE && !filled.contains(table));
      if (keep) {
        out.copy(target.state(), table);
        report.keep(table.name());
      }
    }
    out.finish();
  }

  private void keepMembers() throws IOException {
    keep(CatalogTables.NODES, Node::name);
    keep(CatalogTables.SERVICES, Service::node).forEach(service -> services.add(service.name()));
    keep(CatalogTables.CHECKS, Check::node);
    keep(CheckHistory.TABLE, CheckHistory::node);
    keep(CoordinateTable.TABLE, NodeCoordinate::node);
    services.forEach(name -> raise(IndexNames.service(name), newIndex));
    raise(IndexNames.service(""), newIndex);
    raise(SessionTable.TABLE.name(), newIndex);
  }

  private <T> List<T> keep(Table<T> table, Function<T, String> node) throws IOException {
    List<T> kept =
        target.state().rows(table).toList().stream()
            .filter(row -> isMember(node.apply(row)))
            .toList();
    for (T row : kept) {
      out.row(table, row);
    }
    raise(table.name(), newIndex);
    return kept;
  }

  /// Where the file has no index under the name that Consul 1.10 uses, that of the whole snapshot
  /// is never too low.
  private void writeIndexes() throws IOException {
    if (indexes.containsKey(IndexNames.service(""))) {
      services.add("");
    }
    for (String name : services) {
      out.row(
          CatalogTables.SERVICE_CHANGES,
          new CatalogTables.ServiceChange(
              name, indexes.getOrDefault(FoldedName.fold(IndexNames.service(name)), lastIndex)));
    }
    Long bootstrap = indexes.get(IndexNames.BOOTSTRAP);
    if (bootstrap != null) {
      out.row(AclTables.BOOTSTRAP, new AclTables.Bootstrapped(bootstrap));
    }
    indexes.computeIfPresent(
        KvTable.TABLE.name(),
        (_, index) -> Math.max(index, indexes.getOrDefault(KvTable.TOMBSTONES.name(), 0L)));
    for (Table<?> table : IndexNames.TABLES) {
      out.start(table, indexes.getOrDefault(table.name(), filled.contains(table) ? lastIndex : 0));
    }
    out.start(CheckHistory.TABLE, indexes.getOrDefault(CheckHistory.TABLE.name(), lastIndex));
  }
}
