/// Finds the answers to queries: in the state of a server, or in the views of an agent.
@NullMarked
package org.consulkv.dns.answer;

import org.jspecify.annotations.NullMarked;
