package org.consulkv.dns.lookup;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Type;

/// The complete answer to a question, before it is shuffled and truncated for a client.
///
/// @param rcode a response code of [Rcode]
/// @param choices the answers; a client may receive only some of them
/// @param order the order in which clients receive them
/// @param most maximum number of choices for a client; 0 for no limit
/// @param authority the records of the authority section
/// @param extras additional records that do not belong to a choice, and may be omitted
/// @param restricted whether it is empty, and the caller may not read everything of its kind
/// @param belowThreshold whether failing checks were ignored, because too few instances pass
public record Answer(
    int rcode,
    List<RecordGroup> choices,
    Order order,
    int most,
    List<Record> authority,
    List<Record> extras,
    boolean restricted,
    boolean belowThreshold) {

  /// The order of the choices.
  public enum Order {
    /// Random for each client, which distributes the load.
    ANY,
    /// As listed.
    FIXED,
    /// By distance from the client, nearest first; such an answer is valid for this client only.
    NEAREST
  }

  /// Records that a client receives together, or not at all.
  ///
  /// @param records at least one; the first answers the question
  /// @param extras additional records that the client would ask for next; omitted if they do not
  ///   fit
  public record RecordGroup(List<Record> records, List<Record> extras) {
    public RecordGroup {
      records = List.copyOf(records);
      extras = List.copyOf(extras);
    }

    static RecordGroup of(Record record) {
      return new RecordGroup(List.of(record), List.of());
    }

    private static boolean isNodeMeta(Record extra) {
      return extra.getType() == Type.TXT;
    }

    private RecordGroup withoutNodeMeta() {
      return new RecordGroup(records, extras.stream().filter(extra -> !isNodeMeta(extra)).toList());
    }

    private boolean isService() {
      return records.getFirst() instanceof SRVRecord;
    }

    /// The first record, and those that lead from its target to addresses.
    private List<Record> chain() {
      return isService()
          ? Stream.concat(records.stream(), extras.stream().filter(it -> !isNodeMeta(it))).toList()
          : records;
    }

    /// The name outside the agent's domains at which its records end without an address.
    public Optional<Name> externalTarget(Zone zone) {
      return target(chain().getLast()).filter(name -> !zone.contains(name));
    }

    private static Optional<Name> target(Record record) {
      return switch (record) {
        case SRVRecord service -> Optional.of(service.getTarget());
        case CNAMERecord alias -> Optional.of(alias.getTarget());
        default -> Optional.empty();
      };
    }

    /// Adds the aliases and addresses of its [#externalTarget].
    public RecordGroup completed(List<Record> found) {
      return withTarget(Stream.concat(chain().stream().skip(1), found.stream()));
    }

    /// Gives the addresses at the end of a chain of aliases as those of the first record's target,
    /// with the shortest TTL of that chain.
    public RecordGroup flattened() {
      if (records.size() == 1
          && (extras.isEmpty() || !(extras.getFirst() instanceof CNAMERecord))) {
        return this;
      }
      Name target = target(records.getFirst()).orElseThrow();
      List<Record> rest = chain().stream().skip(1).toList();
      long ttl = rest.stream().mapToLong(Record::getTTL).min().orElse(0);
      return withTarget(rest.stream().filter(Answer::isAddress).map(it -> copy(it, target, ttl)));
    }

    /// Replaces the records about the first one's target.
    private RecordGroup withTarget(Stream<Record> about) {
      return isService()
          ? new RecordGroup(
              records,
              Stream.concat(about, extras.stream().filter(RecordGroup::isNodeMeta)).toList())
          : new RecordGroup(Stream.concat(Stream.of(records.getFirst()), about).toList(), extras);
    }
  }

  public Answer {
    choices = List.copyOf(choices);
    authority = List.copyOf(authority);
    extras = List.copyOf(extras);
  }

  /// An answer without an Extended DNS Error.
  public Answer(
      int rcode,
      List<RecordGroup> choices,
      Order order,
      int most,
      List<Record> authority,
      List<Record> extras) {
    this(rcode, choices, order, most, authority, extras, false, false);
  }

  public Answer asRestricted() {
    return new Answer(rcode, choices, order, most, authority, extras, true, belowThreshold);
  }

  /// An answer without records.
  public static Answer empty(int rcode) {
    return new Answer(rcode, List.of(), Order.FIXED, 0, List.of(), List.of());
  }

  /// The answer that the name, or its records of this type, do not exist.
  ///
  /// @param order [Order#NEAREST] if another client, or a later question, may get another answer
  static Answer nothing(int rcode, Record soa, Order order) {
    return new Answer(rcode, List.of(), order, 0, List.of(soa), List.of());
  }

  static Answer of(List<RecordGroup> choices) {
    return new Answer(Rcode.NOERROR, choices, Order.FIXED, 0, List.of(), List.of());
  }

  /// Whether the record is an IPv4 or IPv6 address.
  public static boolean isAddress(Record record) {
    return record.getType() == Type.A || record.getType() == Type.AAAA;
  }

  /// Copies the type and data of a record.
  public static Record copy(Record record, Name owner, long ttl) {
    return Record.newRecord(owner, record.getType(), DClass.IN, ttl, record.rdataToWireCanonical());
  }

  /// The number of choices for a client that accepts a response of any size.
  public int offered() {
    return most == 0 ? choices.size() : Math.min(most, choices.size());
  }

  /// Whether a choice has an [external target][RecordGroup#externalTarget].
  public boolean hasExternalTargets(Zone zone) {
    return choices.stream().anyMatch(choice -> choice.externalTarget(zone).isPresent());
  }

  /// This answer with other choices.
  public Answer with(List<RecordGroup> others) {
    return new Answer(rcode, others, order, most, authority, extras, restricted, belowThreshold);
  }

  /// Whether a choice has node metadata among its additional records.
  public boolean hasNodeMeta() {
    return choices.stream()
        .anyMatch(choice -> choice.extras().stream().anyMatch(RecordGroup::isNodeMeta));
  }

  /// This answer without node metadata among the additional records of its choices.
  public Answer withoutNodeMeta() {
    return with(choices.stream().map(RecordGroup::withoutNodeMeta).toList());
  }
}
