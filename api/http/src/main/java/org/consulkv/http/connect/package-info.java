/// Intentions, certificates of services and discovery chains.
@NullMarked
package org.consulkv.http.connect;

import org.jspecify.annotations.NullMarked;
