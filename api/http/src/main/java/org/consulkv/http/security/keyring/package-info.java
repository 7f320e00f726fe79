/// `/v1/operator/keyring`.
@NullMarked
package org.consulkv.http.security.keyring;

import org.jspecify.annotations.NullMarked;
