/// `consul doctor`: [Examination] collects facts, [Diagnosis] judges them, and [Report] prints the
/// result.
@NullMarked
package org.consulkv.cli.doctor;

import org.jspecify.annotations.NullMarked;
