/// Agent processes and their environment: settings, files, file systems and requests.
@NullMarked
package org.consulkv.faults.node;

import org.jspecify.annotations.NullMarked;
