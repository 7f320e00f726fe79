/// Access control on servers: the language of rules, authorizers that are compiled from them, the
/// resolver that finds the authorizer of a token, and checked writes of tokens, policies and roles.
@NullMarked
package org.consulkv.server.acl;

import org.jspecify.annotations.NullMarked;
