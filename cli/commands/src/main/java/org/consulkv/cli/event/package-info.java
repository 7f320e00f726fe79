/// `consul event`.
@NullMarked
package org.consulkv.cli.event;

import org.jspecify.annotations.NullMarked;
