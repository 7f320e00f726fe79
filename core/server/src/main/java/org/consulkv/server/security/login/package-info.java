/// Logging in with the credentials of other systems: auth methods and binding rules.
@NullMarked
package org.consulkv.server.security.login;

import org.jspecify.annotations.NullMarked;
