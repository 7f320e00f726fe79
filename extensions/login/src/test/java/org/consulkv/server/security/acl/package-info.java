/// Tests of logins that need the package-private fixture `AclServer`.
@NullMarked
package org.consulkv.server.security.acl;

import org.jspecify.annotations.NullMarked;
