package org.consulkv.dns.lookup;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.xbill.DNS.CNAMERecord;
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

    /// The targets for which it has no records.
    private List<Name> unresolvedTargets() {
      if (records.size() == 1 && records.getFirst() instanceof CNAMERecord alias) {
        return List.of(alias.getTarget());
      }
      return records.getFirst() instanceof SRVRecord service
              && extras.stream().allMatch(RecordGroup::isNodeMeta)
          ? List.of(service.getTarget())
          : List.of();
    }

    private RecordGroup completed(Name target, List<Record> found) {
      if (!unresolvedTargets().contains(target)) {
        return this;
      }
      if (!(records.getFirst() instanceof CNAMERecord alias)) {
        return new RecordGroup(records, Stream.concat(found.stream(), extras.stream()).toList());
      }
      List<Record> all = new ArrayList<>(List.of(alias));
      all.addAll(found);
      return new RecordGroup(all, extras);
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

  Answer asRestricted() {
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

  /// The names outside the agent's domains to which the records point.
  public List<Name> externalTargets(Zone zone) {
    return choices.stream()
        .flatMap(choice -> choice.unresolvedTargets().stream())
        .filter(name -> !zone.contains(name))
        .distinct()
        .toList();
  }

  /// This answer, completed with the records of a name to which it points.
  public Answer completed(Name target, List<Record> found) {
    return new Answer(
        rcode,
        choices.stream().map(choice -> choice.completed(target, found)).toList(),
        order,
        most,
        authority,
        extras,
        restricted,
        belowThreshold);
  }

  /// Whether a choice has node metadata among its additional records.
  public boolean hasNodeMeta() {
    return choices.stream()
        .anyMatch(choice -> choice.extras().stream().anyMatch(RecordGroup::isNodeMeta));
  }

  /// This answer without node metadata among the additional records of its choices.
  public Answer withoutNodeMeta() {
    List<RecordGroup> shortened = choices.stream().map(RecordGroup::withoutNodeMeta).toList();
    return new Answer(rcode, shortened, order, most, authority, extras, restricted, belowThreshold);
  }
}
