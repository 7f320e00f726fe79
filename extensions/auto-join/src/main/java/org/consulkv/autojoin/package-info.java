/// Finds the addresses to join: from Kubernetes, from AWS, or with a command. The credentials of
/// AWS also sign the bearer token of `consul login`.
@NullMarked
package org.consulkv.autojoin;

import org.jspecify.annotations.NullMarked;
