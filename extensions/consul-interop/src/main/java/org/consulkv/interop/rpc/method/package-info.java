/// The methods that Consul's client agents call, each as a translation to requests of the API.
@NullMarked
package org.consulkv.interop.rpc.method;

import org.jspecify.annotations.NullMarked;
