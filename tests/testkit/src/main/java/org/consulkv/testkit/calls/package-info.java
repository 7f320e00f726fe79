/// Requests for the server port, encoded by hand as an attacker's.
@NullMarked
package org.consulkv.testkit.calls;

import org.jspecify.annotations.NullMarked;
