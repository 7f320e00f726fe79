/// The commands `consul alert`.
@NullMarked
package org.consulkv.cli.alert;

import org.jspecify.annotations.NullMarked;
