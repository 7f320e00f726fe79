/// `consul doctor`, which prints the findings of an agent.
@NullMarked
package org.consulkv.cli.doctor;

import org.jspecify.annotations.NullMarked;
