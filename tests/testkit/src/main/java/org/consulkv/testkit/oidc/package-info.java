/// An OpenID provider for tests of logins.
@NullMarked
package org.consulkv.testkit.oidc;

import org.jspecify.annotations.NullMarked;
