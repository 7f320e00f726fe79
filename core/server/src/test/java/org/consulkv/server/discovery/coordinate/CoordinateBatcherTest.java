package org.consulkv.server.discovery.coordinate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.consulkv.server.TestServer;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.state.coordinate.Coordinate;
import org.consulkv.state.coordinate.CoordinateQueries;
import org.consulkv.state.coordinate.NodeCoordinate;
import org.consulkv.state.radix.WatchSet;
import org.junit.jupiter.api.Test;

class CoordinateBatcherTest {
  private final TestServer node = new TestServer();
  private final CoordinateBatcher coordinates =
      new CoordinateBatcher(node.server.writes(), node.time);

  @Test
  void writesTheNewestCoordinateOfEachNodeTogether() {
    long index = node.store.snapshot().index();
    coordinates.update(at("node1", 0.1));
    coordinates.update(at("node1", 0.2));
    assertThat(read()).isEmpty();
    node.time.advance(CoordinateBatcher.PERIOD);
    assertThat(read())
        .singleElement()
        .satisfies(row -> assertThat(row.coordinate().vector().getFirst()).isEqualTo(0.2));
    assertThat(node.store.snapshot().index()).isEqualTo(index + 1);
  }

  @Test
  void skipsUnknownNodes() {
    coordinates.update(at("nobody", 0.1));
    node.time.advance(CoordinateBatcher.PERIOD);
    assertThat(read()).isEmpty();
  }

  @Test
  void limitsTheNumberOfCoordinates() {
    long index = node.store.snapshot().index();
    for (int i = 0; i < 10_000; i++) {
      coordinates.update(at("n" + i, 0.1));
    }
    node.time.advance(CoordinateBatcher.PERIOD);
    assertThat(node.store.snapshot().index()).isEqualTo(index + CoordinateBatcher.BATCHES);
  }

  @Test
  void refusesLongNames() {
    assertThatThrownBy(() -> coordinates.update(at("n".repeat(2000), 0.1)))
        .hasMessageStartingWith("Invalid Node");
  }

  @Test
  void refusesInvalidCoordinates() {
    var flat = new NodeCoordinate("node1", "", new Coordinate(List.of(0.1), 1, 0, 0));
    assertThatThrownBy(() -> coordinates.update(flat)).isInstanceOf(ApiException.class);
    assertThatThrownBy(() -> coordinates.update(at("node1", Double.NaN)))
        .isInstanceOf(ApiException.class);
  }

  private List<NodeCoordinate> read() {
    return CoordinateQueries.all(node.store.snapshot(), WatchSet.NONE).value();
  }

  private static NodeCoordinate at(String node, double place) {
    return new NodeCoordinate(
        node, "", new Coordinate(List.of(place, 0.0, 0.0, 0.0, 0.0, 0.0, 0.0, 0.0), 1.5, 0, 1e-5));
  }
}
