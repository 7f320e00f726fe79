/// The keys that encrypt gossip: `consul keygen` and `consul keyring`.
@NullMarked
package org.consulkv.cli.keyring;

import org.jspecify.annotations.NullMarked;
