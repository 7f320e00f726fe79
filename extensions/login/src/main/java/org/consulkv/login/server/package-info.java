/// Logging in with the credentials of other systems: auth methods and binding rules.
@NullMarked
package org.consulkv.login.server;

import org.jspecify.annotations.NullMarked;
