package org.consulkv.state.connect;

import org.consulkv.state.Command;

/// A change to the certificate authority for services.
public sealed interface ServiceCaCommand extends Command {
  /// Replaces the authority, unless another command has changed it in the meantime.
  ///
  /// @param ca has the ModifyIndex of the row that it replaces; 0 if there is none
  record Replace(ServiceCa ca) implements ServiceCaCommand {}
}
