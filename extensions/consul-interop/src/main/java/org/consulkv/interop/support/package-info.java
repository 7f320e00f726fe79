/// The releases and features of HashiCorp Consul that work with these servers, and those that do
/// not.
@NullMarked
package org.consulkv.interop.support;

import org.jspecify.annotations.NullMarked;
