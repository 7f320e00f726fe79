package org.consulkv.state.connect;

import org.consulkv.state.Outcome;

/// The result of a change to the certificate authority for services.
public sealed interface ServiceCaOutcome extends Outcome {
  record Stored(ServiceCa ca) implements ServiceCaOutcome {}

  record StaleIndex() implements ServiceCaOutcome {}
}
