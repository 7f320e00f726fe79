@NullMarked
package org.consulkv.http.keyvalue.session;

import org.jspecify.annotations.NullMarked;
