/// Receives DNS queries, and sends the responses.
@NullMarked
package org.consulkv.dns.listener;

import org.jspecify.annotations.NullMarked;
