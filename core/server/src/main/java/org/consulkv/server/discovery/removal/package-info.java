/// Decides when an automatic removal has to wait: after an outage, and while much fails at once.
@NullMarked
package org.consulkv.server.discovery.removal;

import org.jspecify.annotations.NullMarked;
