/// `/v1/session`.
@NullMarked
package org.consulkv.http.keyvalue.session;

import org.jspecify.annotations.NullMarked;
