/// Tokens and their rules, logging in, and the certificates of agents.
@NullMarked
package org.consulkv.server.security;

import org.jspecify.annotations.NullMarked;
