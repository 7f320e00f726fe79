package org.consulkv.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.consulkv.folder.FolderWatch;
import org.consulkv.rollout.Publication;
import org.consulkv.rollout.Revision;
import org.consulkv.rollout.Waves;
import org.junit.jupiter.api.Test;

class FirstChoiceTest {
  private static final Revision OLD = new Revision("aa", 5);
  private static final Revision NEW = new Revision("bb", 9);
  private static final Publication WITH_FILES = own(OLD, true);
  private static final Publication WITHOUT_FILES = own(Revision.NONE, true);
  private static final Peers TRYING = new Peers(List.of(OLD), List.of(OLD, NEW), List.of());
  private static final Peers PROVING = new Peers(List.of(NEW, OLD), List.of(OLD, NEW), List.of());
  private static final Peers REFUSING = new Peers(List.of(NEW, OLD), List.of(OLD), List.of(NEW));
  private static final FirstChoice KEPT = new FirstChoice.Kept();
  private static final FirstChoice NEWEST = new FirstChoice.Newest();

  @Test
  void aRestartLoadsOnlyWhatAPeerHasProvenAndNoneHasRefused() {
    assertThat(choice(WITH_FILES, Peers.NONE, Revision.NONE)).isEqualTo(KEPT);
    assertThat(choice(WITH_FILES, TRYING, Revision.NONE)).isEqualTo(KEPT);
    assertThat(choice(WITH_FILES, REFUSING, Revision.NONE)).isEqualTo(KEPT);
    assertThat(choice(WITH_FILES, PROVING, Revision.NONE)).isEqualTo(NEWEST);
    assertThat(choice(WITH_FILES, REFUSING, new Revision("bb", 10))).isEqualTo(NEWEST);
  }

  @Test
  void anInstanceWithoutFilesAsksForThoseOfItsPeers() {
    var ofPeers = new FirstChoice.OfPeers(List.of(OLD), NEWEST);

    assertThat(choice(WITHOUT_FILES, TRYING, Revision.NONE)).isEqualTo(ofPeers);
    assertThat(choice(WITHOUT_FILES, REFUSING, Revision.NONE)).isEqualTo(ofPeers);
    assertThat(choice(WITHOUT_FILES, PROVING, Revision.NONE)).isEqualTo(NEWEST);
    assertThat(choice(WITHOUT_FILES, Peers.NONE, Revision.NONE)).isEqualTo(NEWEST);
  }

  @Test
  void aRefusalAlsoHoldsWithoutTurns() {
    assertThat(choice(own(OLD, false), TRYING, Revision.NONE)).isEqualTo(NEWEST);
    assertThat(choice(own(OLD, false), REFUSING, Revision.NONE)).isEqualTo(KEPT);
  }

  private static Publication own(Revision proven, boolean takesTurns) {
    return Publication.of("web/", "process", takesTurns, proven, Waves.NONE).proving(proven);
  }

  private static FirstChoice choice(Publication own, Peers peers, Revision retry) {
    var newest = new FolderWatch.Keys(NEW, Map.of(), NEW.index(), false, retry, "");
    return FirstChoice.of(peers.adoptedBy(own, retry), newest, peers);
  }
}
