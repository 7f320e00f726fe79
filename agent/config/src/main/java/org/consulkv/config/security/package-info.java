/// Configuration of access control, TLS, certificates and the audit log.
@NullMarked
package org.consulkv.config.security;

import org.jspecify.annotations.NullMarked;
