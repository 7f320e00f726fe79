/// `/v1/agent`: the local agent, its services and its checks.
@NullMarked
package org.consulkv.http.agent;

import org.jspecify.annotations.NullMarked;
