package org.consulkv.state.ca;

import org.consulkv.state.Command;

/// A change to the built-in certificate authority.

public sealed interface CaCommand extends Command {
  /// Replaces the root, unless another command has replaced it in the meantime.
  ///
  /// @param root has the ModifyIndex of the root that it replaces; 0 if there is none
  record Replace(CaRoot root) implements CaCommand {}
}
