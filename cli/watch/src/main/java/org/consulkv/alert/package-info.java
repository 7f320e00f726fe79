/// Alerts that survive a server: a watch of the activity log that several agents share. Start at
/// [org.consulkv.alert.AlertWatch].
@NullMarked
package org.consulkv.alert;

import org.jspecify.annotations.NullMarked;
