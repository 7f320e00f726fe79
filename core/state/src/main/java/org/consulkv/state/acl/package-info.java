/// Access control: tokens, the policies and roles they are linked to, and the auth methods and
/// binding rules by which tokens are created at login.
@NullMarked
package org.consulkv.state.acl;

import org.jspecify.annotations.NullMarked;
