/// Background loops that survive failures.
@NullMarked
package org.consulkv.ports.loop;

import org.jspecify.annotations.NullMarked;
