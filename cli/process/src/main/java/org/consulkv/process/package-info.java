/// What a tool needs of the operating system: its programs, signals, output and exit status.
@NullMarked
package org.consulkv.process;

import org.jspecify.annotations.NullMarked;
