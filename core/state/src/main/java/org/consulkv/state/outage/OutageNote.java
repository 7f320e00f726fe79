package org.consulkv.state.outage;

import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.RandomSource;
import org.consulkv.state.Command;
import org.consulkv.state.StateView;
import org.consulkv.state.activity.Activity;
import org.consulkv.state.activity.Subject;
import org.consulkv.state.activity.Transition;
import org.consulkv.state.query.PreparedQuery;
import org.consulkv.state.query.QueryCommand;
import org.consulkv.state.query.QueryId;
import org.consulkv.state.query.QueryQueries;

/// A stored fact about an outage. It has the form of an unnamed prepared query with a [reserved
/// id][QueryId#isReserved], which release 2.1 can store and no client can create (ADR 0930). The
/// fields are its tags; their order is a stored format.
public record OutageNote(QueryId id, Type type, Outage outage) {
  private static final String SERVICE = "consul-outage-note";
  private static final int FIELDS = 9;

  /// The kinds of notes.
  public enum Type {
    /// This outage, and each earlier one of its subject, was dismissed.
    DISMISSAL("dismissal"),
    /// Stands for the row of the removal if the log evicts that.
    COPY("copy");

    private final String word;

    Type(String word) {
      this.word = word;
    }
  }

  /// Returns a note with a new id.
  public static OutageNote of(Type type, Outage outage, RandomSource random) {
    return new OutageNote(QueryId.reserved(random.uuid().getLeastSignificantBits()), type, outage);
  }

  /// Returns the stored notes.
  public static List<OutageNote> all(StateView state) {
    return QueryQueries.reserved(state).stream().flatMap(query -> parse(query).stream()).toList();
  }

  public Command put() {
    Activity row = outage.removal();
    Subject subject = outage.subject();
    List<String> fields =
        List.of(
            type.word,
            Long.toString(row.id()),
            Long.toString(row.index()),
            Long.toString(row.timeMillis()),
            subject.node(),
            subject.service(),
            subject.serviceId(),
            HexFormat.of().formatHex(subject.key().shared()),
            row.transition().reason());
    var content =
        new PreparedQuery.ServiceQuery(
            SERVICE, PreparedQuery.Failover.NONE, false, null, "", fields, null, null, false);
    return new QueryCommand.Put(
        new PreparedQuery(id, "", "", "", content, "", PreparedQuery.Template.NONE, 0, 0));
  }

  public Command delete() {
    return new QueryCommand.Delete(id);
  }

  /// Returns empty for a query that is no note: an operator can edit one on a server of 2.1.
  private static Optional<OutageNote> parse(PreparedQuery query) {
    List<String> fields = query.service().tags();
    if (fields == null
        || fields.size() != FIELDS
        || !fields.subList(1, 4).stream().allMatch(number -> number.matches("[0-9]{1,18}"))
        || fields.get(7).length() % 2 != 0
        || !fields.get(7).chars().allMatch(HexFormat::isHexDigit)) {
      return Optional.empty();
    }
    Bytes key = Bytes.owning(HexFormat.of().parseHex(fields.get(7)));
    Subject.Kind kind = key.isEmpty() ? Subject.Kind.INSTANCE : Subject.Kind.KEY;
    var subject = new Subject(kind, fields.get(4), fields.get(5), fields.get(6), "", key);
    var removal =
        new Activity(
            Long.parseLong(fields.get(1)),
            Long.parseLong(fields.get(2)),
            Long.parseLong(fields.get(3)),
            false,
            Transition.of(subject, "", Transition.REMOVED).because(fields.get(8)));
    return Stream.of(Type.values())
        .filter(type -> type.word.equals(fields.getFirst()))
        .findFirst()
        .map(type -> new OutageNote(query.id(), type, new Outage(removal)));
  }
}
