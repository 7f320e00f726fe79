package org.consulkv.cli.command;

import org.consulkv.base.release.Release;

/// The version that `consul version` prints.
///
/// @param number such as `1.10.12`, without a leading `v`
public record ProgramVersion(String number, Release release) {}
