package org.consulkv.state;

/// Checksum of the whole state after one command. All servers have the same checksum at the same
/// index, whether they applied every command or loaded a snapshot.
///
/// @param index the index of the state
public record Checksum(long index, long value) {}
