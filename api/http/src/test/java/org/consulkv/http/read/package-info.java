@NullMarked
package org.consulkv.http.read;

import org.jspecify.annotations.NullMarked;
