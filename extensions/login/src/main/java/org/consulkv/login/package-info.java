/// Logins: exchanges the credentials of another system (a JWT, OpenID Connect, a Kubernetes service
/// account, AWS IAM) for a token. An auth method says how to verify them, and its binding rules say
/// what the token may do.
@NullMarked
package org.consulkv.login;

import org.jspecify.annotations.NullMarked;
