/// Disks of server processes that hang, fail, lose unsynced writes and flip bits.
@NullMarked
package org.consulkv.faults.disk;

import org.jspecify.annotations.NullMarked;
