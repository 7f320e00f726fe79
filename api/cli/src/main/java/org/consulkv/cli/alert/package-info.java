/// Alerts that survive a server: a watch of the activity log that several agents share, and the
/// commands `consul alert`. Start at [org.consulkv.cli.alert.SharedWatch].
@NullMarked
package org.consulkv.cli.alert;

import org.jspecify.annotations.NullMarked;
