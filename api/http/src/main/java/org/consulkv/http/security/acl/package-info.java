/// `/v1/acl`.
@NullMarked
package org.consulkv.http.security.acl;

import org.jspecify.annotations.NullMarked;
