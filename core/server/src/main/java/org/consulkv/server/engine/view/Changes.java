package org.consulkv.server.engine.view;

import java.util.List;
import org.consulkv.base.binary.Bytes;

/// The difference between two views. Both lists are in the order of the ids.
///
/// @param changed the rows that are new or different
/// @param removed the ids of the rows that are gone
public record Changes<E>(List<E> changed, List<Bytes> removed) {}
