/// `/v1/acl`.
@NullMarked
package org.consulkv.http.acl;

import org.jspecify.annotations.NullMarked;
