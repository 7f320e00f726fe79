@NullMarked
package org.consulkv.rpc;

import org.jspecify.annotations.NullMarked;
