/// Commands of Consul that consul-kv excludes. The help lists them as not available.
@NullMarked
package org.consulkv.cli.excluded;

import org.jspecify.annotations.NullMarked;
