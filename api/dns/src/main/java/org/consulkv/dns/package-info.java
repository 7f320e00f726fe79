/// The DNS interface of an agent: names of nodes, services and prepared queries, over UDP and TCP.
@NullMarked
package org.consulkv.dns;

import org.jspecify.annotations.NullMarked;
