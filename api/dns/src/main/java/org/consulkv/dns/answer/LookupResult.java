package org.consulkv.dns.answer;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.dns.answer.DnsCalls.Choice;
import org.consulkv.dns.answer.DnsCalls.ResourceRecord;
import org.consulkv.dns.limit.DnsLimits;
import org.consulkv.dns.lookup.Answer;
import org.consulkv.dns.lookup.Answer.RecordGroup;
import org.consulkv.server.discovery.catalog.HealthFilter;
import org.consulkv.server.discovery.query.InstanceMatcher;
import org.consulkv.server.discovery.query.QueryResult;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.HeapSize;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.query.PreparedQuery.ServiceQuery;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/// An [Answer] as plain data, which can be sent, compared, measured and saved. Its SOA record only
/// marks the place of the agent's own, whose serial number changes every second.
///
/// @param rcode `REFUSED` if there is no answer, so that the agent asks its recursors
/// @param query the prepared query that has selected the instances
public record LookupResult(
    int rcode,
    List<Choice> choices,
    Answer.Order order,
    int most,
    List<ResourceRecord> authority,
    List<ResourceRecord> extras,
    boolean restricted,
    boolean belowThreshold,
    Optional<ServiceQuery> query)
    implements SharedAnswers.Value {
  static final LookupResult NO_ANSWER =
      of(Answer.empty(Rcode.REFUSED), Name.root, Map.of(), Optional.empty());
  static final LookupResult NO_NAME =
      of(Answer.empty(Rcode.NXDOMAIN), Name.root, Map.of(), Optional.empty());

  /// As [#NO_NAME], for a token that may not read all names.
  static final LookupResult NO_READABLE_NAME =
      of(Answer.empty(Rcode.NXDOMAIN).asRestricted(), Name.root, Map.of(), Optional.empty());

  /// The type, the class, the TTL and the length, between the owner and the data of a record.
  private static final int FIXED_BYTES = 10;

  private static final int POINTER_BYTES = 2;
  private static final int SHORT_BYTES = 4096;

  /// @param asked the object that the lookup had as the name
  /// @param local the instances on the caller's node, by the first record of their choice
  static LookupResult of(
      Answer answer, Name asked, Map<Record, List<Health>> local, Optional<QueryResult> query) {
    Function<RecordGroup, Choice> toChoice =
        group ->
            new Choice(
                toData(group.records(), asked),
                toData(group.extras(), asked),
                local.isEmpty()
                    ? List.of()
                    : local.getOrDefault(group.records().getFirst(), List.of()));
    return new LookupResult(
        answer.rcode(),
        answer.choices().stream().map(toChoice).toList(),
        answer.order(),
        answer.most(),
        toData(answer.authority(), asked),
        toData(answer.extras(), asked),
        answer.restricted(),
        answer.belowThreshold(),
        query.map(result -> result.query().service()));
  }

  @SuppressWarnings("ReferenceEquality") // an equal name from another source keeps its spelling
  private static List<ResourceRecord> toData(List<Record> records, Name asked) {
    List<ResourceRecord> data = new ArrayList<>(records.size());
    for (Record record : records) {
      Name name = record.getName();
      byte[] wire = record.toWire(Section.ANSWER);
      Bytes owner = name == asked ? Bytes.EMPTY : Bytes.owning(name.toWire());
      byte[] rest = Arrays.copyOfRange(wire, name.length() + FIXED_BYTES, wire.length);
      data.add(new ResourceRecord(owner, record.getType(), record.getTTL(), Bytes.owning(rest)));
    }
    return data;
  }

  /// @param asked as the client has spelled it
  /// @throws ApiException if a record is malformed
  Optional<Answer> toAnswer(Name asked, Record soa) {
    if (rcode == Rcode.REFUSED) {
      return Optional.empty();
    }
    Function<List<ResourceRecord>, List<Record>> records =
        all -> all.stream().map(it -> it.type() == Type.SOA ? soa : toRecord(it, asked)).toList();
    List<RecordGroup> groups =
        choices.stream()
            .map(it -> new RecordGroup(records.apply(it.records()), records.apply(it.extras())))
            .toList();
    List<Record> proof = rcode == Rcode.NXDOMAIN ? List.of(soa) : records.apply(authority);
    return Optional.of(
        new Answer(
            rcode, groups, order, most, proof, records.apply(extras), restricted, belowThreshold));
  }

  private static Record toRecord(ResourceRecord data, Name asked) {
    try {
      Name owner = data.owner().isEmpty() ? asked : new Name(data.owner().shared());
      return Optional.ofNullable(
              Record.newRecord(owner, data.type(), DClass.IN, data.ttl(), data.data().shared()))
          .orElseThrow(IOException::new);
    } catch (IOException e) {
      throw new ApiException(ErrorKind.INTERNAL, "a server has sent a malformed DNS record", e);
    }
  }

  /// Whether nothing has the name, as opposed to records of the asked type.
  boolean isMiss() {
    return rcode == Rcode.NXDOMAIN || rcode == Rcode.REFUSED;
  }

  /// Whether the instances are sorted by their distance from the client.
  boolean dependsOnAsker() {
    return query.isPresent() && query.get().near().equals("_ip");
  }

  /// Leaves out the choices whose instances are all local, and all gone or failing.
  ///
  /// @param corrected the local instances that still exist, with their present checks
  /// @param onlyPassing applies unless a prepared query has its own rule
  LookupResult withHealthy(List<Health> corrected, boolean onlyPassing) {
    Set<String> healthy = new HashSet<>();
    for (Health one : corrected) {
      if (query.isPresent()
          ? InstanceMatcher.isHealthy(query.get(), one, belowThreshold)
          : HealthFilter.of(onlyPassing).admits(one, belowThreshold)) {
        healthy.add(one.service().id());
      }
    }
    Predicate<Health> isHealthy = one -> healthy.contains(one.service().id());
    return with(
        choices.stream()
            .filter(it -> it.local().isEmpty() || it.local().stream().anyMatch(isHealthy))
            .toList());
  }

  /// Keeps one choice more than the longest message can hold, so that the agent still reports the
  /// truncation. Each call selects others, unless the order matters. Node metadata goes first, as
  /// in [ResponseBuilder#answer].
  LookupResult forOneMessage() {
    if (fits(DnsLimits.MESSAGE_BYTES)) {
      return this;
    }
    int first = order == Answer.Order.ANY ? ThreadLocalRandom.current().nextInt(choices.size()) : 0;
    List<Choice> kept = new ArrayList<>();
    for (int bytes = 0; bytes <= DnsLimits.MESSAGE_BYTES && kept.size() < choices.size(); ) {
      Choice next = choices.get((first + kept.size()) % choices.size());
      List<ResourceRecord> addresses =
          next.extras().stream().filter(it -> it.type() != Type.TXT).toList();
      kept.add(new Choice(next.records(), addresses, next.local()));
      bytes += leastBytes(kept.getLast());
    }
    return with(kept);
  }

  private LookupResult with(List<Choice> kept) {
    int code = kept.isEmpty() && !choices.isEmpty() ? Rcode.NXDOMAIN : rcode;
    return new LookupResult(
        code, kept, order, most, authority, extras, restricted, belowThreshold, query);
  }

  /// Whether a network thread may encode it.
  boolean isShort() {
    return fits(SHORT_BYTES);
  }

  private boolean fits(int bytes) {
    return choices.size() <= bytes / FIXED_BYTES
        && choices.stream().mapToLong(LookupResult::leastBytes).sum() <= bytes;
  }

  /// The length in a message if all names are compressed.
  private static int leastBytes(Choice choice) {
    return Stream.concat(choice.records().stream(), choice.extras().stream())
        .mapToInt(record -> POINTER_BYTES + FIXED_BYTES + record.data().length())
        .sum();
  }

  @Override
  public int choiceCount() {
    return choices.size();
  }

  @Override
  public long heapBytes() {
    return HeapSize.of(this);
  }
}
