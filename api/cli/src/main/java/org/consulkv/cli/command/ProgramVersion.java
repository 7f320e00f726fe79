package org.consulkv.cli.command;

/// The version that `consul version` prints.
///
/// @param number such as `1.10.12`, without a leading `v`
/// @param revision the revision of the source code; empty if unknown
public record ProgramVersion(String number, String revision) {}
