/// The HTTP endpoints of auth methods, binding rules and logins.
@NullMarked
package org.consulkv.login.routes;

import org.jspecify.annotations.NullMarked;
