/// Access control on servers: the parser of rules, the resolver that finds the authorizer of a
/// token, and the operations on tokens, policies and roles.
@NullMarked
package org.consulkv.server.security.acl;

import org.jspecify.annotations.NullMarked;
