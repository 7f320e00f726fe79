/// The agent's configuration: files in HCL and JSON and command-line flags, merged by Consul's
/// rules into one immutable record per section. `ConfigLoader` reads it, and `AgentConfig` lists
/// all sections. Their records are in `cluster`, `security`, `api`, `health` and `telemetry`.
@NullMarked
package org.consulkv.config;

import org.jspecify.annotations.NullMarked;
