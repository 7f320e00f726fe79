/// The endpoints of the service mesh: `/v1/config`, `/v1/connect`, `/v1/agent/connect`,
/// `/v1/discovery-chain`, and those of `/v1/internal/ui` that show intentions.
@NullMarked
package org.consulkv.mesh.routes;

import org.jspecify.annotations.NullMarked;
