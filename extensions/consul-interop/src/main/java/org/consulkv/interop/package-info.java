/// Works with HashiCorp Consul: the entry points of the extension.
@NullMarked
package org.consulkv.interop;

import org.jspecify.annotations.NullMarked;
