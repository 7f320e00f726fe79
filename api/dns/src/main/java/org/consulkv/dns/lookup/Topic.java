package org.consulkv.dns.lookup;

import java.util.Optional;
import org.consulkv.dns.lookup.ParsedName.OfQuery;
import org.consulkv.dns.lookup.ParsedName.OfService;

/// The parts of a question that decide where its answer comes from.
///
/// @param datacenter empty for the zone's own
/// @param service present if the instances of this service decide the answer, apart from aliases
/// @param query the name or id of a prepared query
public record Topic(String datacenter, Optional<String> service, Optional<String> query) {
  public static Topic of(Zone zone, Question question) {
    int type = question.type();
    ParsedName name =
        zone.contains(question.name())
            ? ParsedName.of(zone.labels(question.name()), type)
            : new ParsedName.Unknown();

    return new Topic(
        zone.isElsewhere(name) ? name.datacenter().orElseThrow() : "",
        name instanceof OfService it && !question.isAboutZone()
            ? Optional.of(it.service())
            : Optional.empty(),
        name instanceof OfQuery it ? Optional.of(it.nameOrId()) : Optional.empty());
  }
}
