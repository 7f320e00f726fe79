/// `consul activity`, and the reader of the activity log that watches share with it.
@NullMarked
package org.consulkv.cli.activity;

import org.jspecify.annotations.NullMarked;
