/// The encoding of DNS queries and responses.
@NullMarked
package org.consulkv.dns.message;

import org.jspecify.annotations.NullMarked;
