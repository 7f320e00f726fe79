/// Prepared queries: validation, templates and execution for HTTP and DNS.
@NullMarked
package org.consulkv.server.discovery.query;

import org.jspecify.annotations.NullMarked;
