/// The ACL tokens that an agent uses for its own calls.
@NullMarked
package org.consulkv.routing.acl;

import org.jspecify.annotations.NullMarked;
