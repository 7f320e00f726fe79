/// `consul troubleshoot`.
@NullMarked
package org.consulkv.cli.troubleshoot;

import org.jspecify.annotations.NullMarked;
