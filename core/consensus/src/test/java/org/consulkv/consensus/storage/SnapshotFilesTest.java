package org.consulkv.consensus.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotFilesTest {
  @TempDir Path directory;

  private SnapshotFiles files;

  @BeforeEach
  void open() {
    files = new SnapshotFiles(directory.resolve("sm"));
  }

  @Test
  void thereIsNoNewestSnapshotInitially() throws IOException {
    assertThat(files.newest()).isEmpty();
  }

  @Test
  void theNewestSnapshotIsTheLastOneWritten() throws IOException {
    write(10);
    write(20);
    assertThat(newestIndex()).contains(20L);
    files.retain(1, 0);
    assertThat(newestIndex()).contains(20L);
  }

  @Test
  void thePreviousSnapshotIsTheNewestAfterADamagedOneWasSetAside() throws IOException {
    write(10);
    files.setAside(write(20));
    assertThat(newestIndex()).contains(10L);
  }

  @Test
  void findsSnapshotsThatAreAddedByOthersWhenTheDirectoryIsListed() throws IOException {
    SnapshotFiles.Snapshot old = write(10);
    Files.copy(old.file(), old.file().resolveSibling("snapshot.2_30"));
    assertThat(files.newestFirst()).hasSize(2);
    assertThat(newestIndex()).contains(30L);
  }

  private SnapshotFiles.Snapshot write(long index) throws IOException {
    return files.write(out -> out.write(1), TermIndex.valueOf(1, index));
  }

  private Optional<Long> newestIndex() throws IOException {
    return files.newest().map(snapshot -> snapshot.at().getIndex());
  }
}
