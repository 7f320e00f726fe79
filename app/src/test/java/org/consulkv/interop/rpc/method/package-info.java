/// Access to the translation of Consul's calls, for tests of the whole agent.
@NullMarked
package org.consulkv.interop.rpc.method;

import org.jspecify.annotations.NullMarked;
